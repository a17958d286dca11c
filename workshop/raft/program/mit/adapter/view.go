package main

// A server's log, commit index and vote, read from the fields that recognize.go has found.

import (
	"cmp"
	"encoding/json"
	"fmt"
)

// fields says where a Raft keeps its state, and how it counts.
type fields struct {
	commands, terms, commit field
	vote                    *field      // nil if votes are not checked
	first                   *firstField // nil if snapshots are not tested
	last                    *field      // nil if the log ends where its slice does
	snapshotTerms           []source

	firstOfNewLog    int    // the index of the first element of a new log's slice: 0 for a placeholder, or else 1
	commitIsPosition bool   // whether the commit field is a position in the slice, and not an index
	hidesEntries     bool   // whether the service's indexes leave out blank entries
	trouble          string // why the run in rehearsal.go ended early, or ""
}

type field struct {
	name string
	source
	offset int // what is added to its value: 1 in a Raft that counts from 0
}

// A firstField gives the index of the first element of the log's slice, after a snapshot.
type firstField struct {
	field
	initial        cell // the field's value before any snapshot
	hasPlaceholder bool // whether the first element only stands for the snapshot's last entry
}

const nobody = -1

// A view is a server's state in the terms of the workshop's protocol.
type view struct {
	role     string
	term     int
	commit   int
	vote     int     // a server's number, or nobody
	base     int     // the index of the last entry that was compacted, or 0
	baseTerm *int    // nil if it is not known
	log      []entry // after the base
}

type entry struct {
	term    int
	command command // "" for anything that was not proposed
}

func (e entry) MarshalJSON() ([]byte, error) {
	if e.command == "" {
		return json.Marshal([]any{e.term, nil})
	}
	return json.Marshal([]any{e.term, e.command})
}

func (f *fields) String() string {
	text := fmt.Sprintf("log=%s, commit=%s", sliceOf(f.commands.name), f.commit.name)
	if f.vote != nil {
		text += ", vote=" + f.vote.name
	}
	if f.first != nil {
		text += ", first=" + f.first.name
	}
	if f.trouble != "" {
		text += "; a short run without faults went wrong: " + f.trouble
	}
	return text
}

// number reads an integer field, and adds its offset.
func (f field) number(raft raft) int {
	return f.read(raft)[0].number + f.offset
}

func (f *fields) view(s *server) view {
	v := view{term: s.term, commit: f.commit.number(s.raft), vote: nobody}
	if f.vote != nil {
		v.vote = serverIn(f.vote.read(s.raft), len(s.ids))
	}

	first := f.firstOfNewLog
	if f.first != nil {
		index, isCompacted := f.first.index(f.first.read(s.raft), s.savedIndex)
		if isCompacted {
			first = index
			v.base = f.first.baseFor(index)
			if s.savedIndex() == v.base { // a log need not begin where the snapshot ends
				v.baseTerm = f.snapshotTerm(s.raft)
			}
		}
	}

	if f.commitIsPosition {
		v.commit += first
	}
	v.commit = max(0, v.commit)

	v.log = f.entriesFrom(s.raft, v.base+1-first)
	if f.last != nil {
		v.log = v.entriesUpTo(f.last.number(s.raft))
	}
	return v
}

// entriesFrom reads the log's slice from a position on.
func (f *fields) entriesFrom(raft raft, position int) []entry {
	commands := f.commands.read(raft)
	terms := f.terms.read(raft)

	entries := []entry{}
	for i := position; i < min(len(commands), len(terms)); i++ {
		entries = append(entries, entry{term: terms[i].number, command: commands[i].command})
	}
	return entries
}

// snapshotTerm returns nil if several fields disagree, since it is not known which of them the Raft uses.
func (f *fields) snapshotTerm(raft raft) (term *int) {
	for _, source := range f.snapshotTerms {
		values := source.read(raft)
		if len(values) == 0 || !values[0].isNumber {
			return nil
		}
		if term != nil && *term != values[0].number {
			return nil
		}
		term = &values[0].number
	}
	return term
}

// index returns the index of the slice's first element, given the field's values. If the field is in the log's entries
// and there are none, only the saved snapshot can say where the log begins.
func (f *firstField) index(values []cell, savedSnapshot func() int) (index int, isCompacted bool) {
	if len(values) == 0 {
		return savedSnapshot() + 1, savedSnapshot() > 0
	}

	index = values[0].number + f.offset
	if values[0] != f.initial {
		return index, true
	}

	// In a Raft that counts from 0, a snapshot of the first entry may leave the field as it was.
	return index, f.baseFor(index) == 1 && savedSnapshot() == 1
}

// baseFor returns the base of a log whose slice begins at this index.
func (f *firstField) baseFor(index int) int {
	if f.hasPlaceholder {
		return max(0, index)
	}
	return max(0, index-1)
}

// serverIn returns the number of the server that a field holds, or nobody.
func serverIn(values []cell, servers int) int {
	if len(values) == 1 && values[0].isNumber && values[0].number >= 0 && values[0].number < servers {
		return values[0].number
	}
	return nobody
}

func (v view) lastIndex() int { return v.base + len(v.log) }

// entriesUpTo returns the entries up to and including an index, which may lie outside the log.
func (v view) entriesUpTo(index int) []entry {
	count := min(index-v.base, len(v.log))
	return v.log[:max(0, count)]
}

// lastCommittedCommand returns "" if the log has none.
func (v view) lastCommittedCommand() (last command) {
	for _, e := range v.entriesUpTo(v.commit) {
		last = cmp.Or(e.command, last)
	}
	return last
}

// inCommonWith counts the entries at the beginning of v.log that the earlier view also has.
func (v view) inCommonWith(earlier view) (count int) {
	if v.base != earlier.base {
		return 0
	}

	for count < min(len(v.log), len(earlier.log)) && v.log[count] == earlier.log[count] {
		count++
	}
	return count
}
