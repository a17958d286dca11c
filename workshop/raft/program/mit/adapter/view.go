package main

// A server's log, commit index and vote, read from the fields that recognize.go has found.

import (
	"cmp"
	"encoding/json"
	"fmt"
)

type fields struct {
	commands, terms, commit field
	vote                    *field // nil if votes are not checked
	first                   *first // nil if snapshots are not tested
	last                    *field // nil if the log ends where its slice does
	snapshotTerms           []source
	firstOfNewLog           int    // the index of the first element: 0 for a placeholder, or else 1
	commitIsPosition        bool   // whether it counts from that element
	hidesEntries            bool   // whether the service's indexes leave out blank entries
	trouble                 string // see rehearsal
}

type field struct {
	name string
	source
	offset int // what is added to its value: 1 in a Raft that counts from 0
}

// first gives the index of the first element of the log's slice, after a snapshot.
type first struct {
	field
	initial        cell // its value until then
	hasPlaceholder bool // whether that element only stands for the snapshot's last entry
}

const nobody = -1

type view struct {
	role                     string
	term, base, commit, vote int
	baseTerm                 *int    // nil if it is not known
	log                      []entry // after the base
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

func (f *fields) view(s *server) view {
	v := view{term: s.term, commit: f.commit.read(s.raft)[0].number + f.commit.offset, vote: nobody, log: []entry{}}
	if f.vote != nil {
		v.vote = serverIn(f.vote.read(s.raft), len(s.ids))
	}
	first := f.firstOfNewLog
	if f.first != nil {
		if index, isCompacted := f.first.index(f.first.read(s.raft), s.savedIndex); isCompacted {
			first, v.base = index, f.first.baseFor(index)
			if s.savedIndex() == v.base { // a log need not begin where the snapshot ends
				v.baseTerm = f.snapshotTerm(s.raft)
			}
		}
	}
	if f.commitIsPosition {
		v.commit += first
	}
	v.commit = max(0, v.commit)
	commands, terms := f.commands.read(s.raft), f.terms.read(s.raft)
	for i := v.base + 1 - first; i < min(len(commands), len(terms)); i++ {
		v.log = append(v.log, entry{terms[i].number, commands[i].command})
	}
	if f.last != nil {
		v.log = v.log[:max(0, min(len(v.log), f.last.read(s.raft)[0].number+f.last.offset-v.base))]
	}
	return v
}

// snapshotTerm returns nil if several fields disagree, since it is not known which of them the Raft uses.
func (f *fields) snapshotTerm(raft raft) (term *int) {
	for _, source := range f.snapshotTerms {
		values := source.read(raft)
		if len(values) == 0 || !values[0].isNumber || term != nil && *term != values[0].number {
			return nil
		}
		term = &values[0].number
	}
	return term
}

// index interprets the field's values. If they are those of an empty slice, only the saved snapshot can say where it begins.
func (f *first) index(values []cell, savedSnapshot func() int) (index int, isCompacted bool) {
	if len(values) == 0 {
		return savedSnapshot() + 1, savedSnapshot() > 0
	}
	if values[0] != f.initial {
		return values[0].number + f.offset, true
	}
	// In a Raft that counts from 0, a snapshot of the first entry may leave the field as it was.
	index = values[0].number + f.offset
	return index, f.baseFor(index) == 1 && savedSnapshot() == 1
}

func (f *first) baseFor(index int) int {
	if f.hasPlaceholder {
		return max(0, index)
	}
	return max(0, index-1)
}

func serverIn(values []cell, servers int) int {
	if len(values) == 1 && values[0].isNumber && values[0].number >= 0 && values[0].number < servers {
		return values[0].number
	}
	return nobody
}

func (v view) last() int { return v.base + len(v.log) }

// lastCommittedCommand returns "" if the log has none.
func (v view) lastCommittedCommand() (last command) {
	for _, e := range v.log[:max(0, min(v.commit-v.base, len(v.log)))] {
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
