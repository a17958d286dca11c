package main

import "fmt"

// Project 4: a single server's log.

func lastIndex(log Log) int {
	return log.Base.Index + len(log.Entries)
}

func lastTerm(log Log) int {
	if len(log.Entries) == 0 {
		return log.Base.Term
	}
	return log.Entries[len(log.Entries)-1].Term
}

func termAt(log Log, index int) *int {
	natural("index", index)
	at := index - log.Base.Index
	if at == 0 {
		return &log.Base.Term
	}
	if at < 0 || at > len(log.Entries) {
		return nil
	}
	return &log.Entries[at-1].Term
}

func entriesFrom(log Log, index int, max *int) []Entry {
	natural("index", index)
	first, last := index-log.Base.Index-1, len(log.Entries)
	if first < 0 || first > last {
		panic(RangeError(fmt.Sprintf("index %d is outside the log", index)))
	}
	if max != nil {
		natural("max", *max)
		if first+*max < last {
			last = first + *max
		}
	}
	return log.Entries[first:last]
}

func appendNewCommand(log Log, term int, command JSON) Log {
	natural("term", term)
	if term < lastTerm(log) {
		panic(RangeError(fmt.Sprintf("term %d is older than the log's last term", term)))
	}
	return Log{log.Base, append(log.Entries, Entry{term, command})}
}

func appendEntries(log Log, prevIndex, prevTerm int, entries []Entry) (success bool, after Log) {
	natural("prevIndex", prevIndex)
	natural("prevTerm", prevTerm)
	terms := []int{prevTerm}
	for _, entry := range entries {
		natural("the term of one of the entries", entry.Term)
		terms = append(terms, entry.Term)
	}
	if gone := log.Base.Index - prevIndex; gone > len(entries) {
		// The message ends below the base, so the only possible check is that terms never decrease.
		return terms[len(entries)] <= log.Base.Term, log
	} else if gone > 0 {
		return appendEntries(log, log.Base.Index, terms[gone], entries[gone:])
	}
	if term := termAt(log, prevIndex); term == nil || *term != prevTerm {
		return false, log
	}
	start := prevIndex - log.Base.Index
	for i, entry := range entries {
		if start+i == len(log.Entries) || log.Entries[start+i].Term != entry.Term {
			return true, Log{log.Base, append(log.Entries[:start+i], entries[i:]...)}
		}
	}
	return true, log
}

func natural(name string, value int) {
	if value < 0 {
		panic(RangeError(fmt.Sprintf("%s is %d, but must be a natural number", name, value)))
	}
}
