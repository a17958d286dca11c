package main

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
	if index < log.Base.Index || index > lastIndex(log) {
		return nil
	}
	if index == log.Base.Index {
		return &log.Base.Term
	}
	return &log.Entries[position(log, index)].Term
}

func entriesFrom(log Log, index int, max *int) []Entry {
	entries := log.Entries[position(log, index):]
	if max != nil && *max < len(entries) {
		entries = entries[:*max]
	}
	return entries
}

func appendNewCommand(log Log, term int, command JSON) Log {
	return Log{log.Base, append(log.Entries, Entry{term, command})}
}

// appendEntries implements steps 2 to 4 of Figure 2's AppendEntries RPC.
func appendEntries(log Log, prevIndex, prevTerm int, entries []Entry) (success bool, after Log) {
	if !hasEntry(log, prevIndex, prevTerm) {
		return false, log
	}

	for i, entry := range entries {
		index := prevIndex + 1 + i
		if !hasEntry(log, index, entry.Term) {
			kept := log.Entries[:position(log, index)]
			return true, Log{log.Base, append(kept, entries[i:]...)}
		}
	}

	// The message may be late. Nothing conflicts, so nothing may be removed.
	return true, log
}

func hasEntry(log Log, index, term int) bool {
	ownTerm := termAt(log, index)
	return ownTerm != nil && *ownTerm == term
}

// position converts a log index to a position in Entries.
func position(log Log, index int) int {
	return index - log.Base.Index - 1
}
