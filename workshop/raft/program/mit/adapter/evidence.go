package main

// For each role, the values that a field must have had in the rehearsal.

import (
	"maps"
	"slices"
)

// firstIn returns the index of the first element of the log's slice, in a sample in which all of the log is applied.
func firstIn(s sample, log string) int {
	return s.applied + 1 - len(s.values[log])
}

// beforeSnapshots returns the settled samples in which the log must be whole.
func (r *recognizer) beforeSnapshots() []sample {
	return slices.DeleteFunc(r.at(settled), func(s sample) bool { return r.firstSnapshot > 0 && s.applied >= r.firstSnapshot })
}

func (r *recognizer) log() field {
	// It has every command, and ends with the last.
	fits := func(name string) bool {
		return isInSlice(name) && every(r.beforeSnapshots(), func(s sample) bool {
			cells := s.values[name]
			commands := slices.DeleteFunc(slices.Clone(cells), func(c cell) bool { return c.command == "" })
			return len(commands) == s.commands && cells[len(cells)-1].command == rehearsed(s.commands-1)
		})
	}
	// A list of the applied commands lacks the one that was just proposed.
	isProved := func(name string) bool {
		return slices.ContainsFunc(r.at(proposed), func(s sample) bool {
			return slices.Contains(s.values[name], cell{command: rehearsed(s.commands)})
		})
	}
	return r.choose(logRole, fits, isProved, isProved /* even over a usual name */)
}

// countInLog changes the service's indexes in the samples to the log's. They differ if the Raft appends blank entries and
// hides them from the service. It reports whether they do.
func (r *recognizer) countInLog(f *fields) (hidesEntries bool) {
	hidden, whole := 0, r.firstSnapshot
	for i, s := range r.samples {
		if s.moment == settled && (whole == 0 || s.applied < whole) {
			hidden = f.firstOfNewLog - firstIn(s, f.commands.name)
		}
		r.samples[i].applied += hidden
	}
	if r.firstSnapshot > 0 {
		r.firstSnapshot += hidden
	}
	return hidden != 0
}

func (r *recognizer) term(log string) field {
	fits := func(name string) bool {
		return isInSlice(name) && name != log && every(r.at(started, proposed, settled), func(s sample) bool {
			for i, c := range s.values[log] {
				if len(s.values[name]) != len(s.values[log]) || c.command != "" && s.values[name][i].number != r.terms[c.command] {
					return false
				}
			}
			return true
		})
	}
	isInLog := func(name string) bool { return sliceOf(name) == sliceOf(log) }
	return r.choose(termRole, fits, func(string) bool { return len(r.at(settled)) > 0 }, isInLog)
}

// offsetOf returns what must be added to a field to get the wanted number in the first sample, and whether that works in all.
func offsetOf(name string, samples []sample, wanted func(sample) int) (offset int, isConstant bool) {
	seen := false
	isConstant = every(samples, func(s sample) bool {
		values := s.values[name]
		if len(values) == 0 {
			return isInSlice(name)
		}
		if !seen {
			offset, seen = wanted(s)-values[0].number, true
		}
		return values[0].isNumber && values[0].number+offset == wanted(s)
	})
	return offset, isConstant
}

// commit also reports whether the field is a position in the log's slice, which falls when the log is compacted.
func (r *recognizer) commit(f *fields) (found field, isPosition bool) {
	samples := r.at(settled)
	if len(samples) == 0 {
		samples = r.at(started)
	}
	index := func(s sample) int { return s.applied }
	position := func(s sample) int { return len(s.values[f.commands.name]) - 1 }
	isConstant := func(name string, wanted func(sample) int) bool {
		_, ok := offsetOf(name, samples, wanted)
		return ok && !isInSlice(name)
	}
	fits := func(name string) bool { return isConstant(name, index) || isConstant(name, position) }
	// The last index of the log grows when a command is proposed. lastApplied does not, so only its name can tell.
	isProved := func(name string) bool {
		return len(r.at(settled)) > 0 && !r.growsWhenProposed(name) && !matches(`appl[^.]*$`)(name)
	}
	found = r.choose(commitRole, fits, isProved)
	if isPosition = !isConstant(found.name, index) && isConstant(found.name, position); isPosition {
		found.offset, _ = offsetOf(found.name, samples, position)
	} else {
		found.offset, _ = offsetOf(found.name, samples, index)
	}
	return found, isPosition
}

func (r *recognizer) vote() *field {
	if r.named["vote"] == "none" {
		return nil
	}
	fits := func(name string) bool { return !isInSlice(name) }
	// The id of the leader is not known yet when a server is asked for its vote.
	countVotes := func(name string) int {
		votes := map[int]bool{}
		for _, s := range r.at(asked) {
			if serverIn(s.values[name], len(three)) == s.asker {
				votes[s.asker] = true
			}
		}
		return len(votes)
	}
	isProved := func(name string) bool { return countVotes(name) > 1 }
	f := r.choose(voteRole, fits, isProved)
	// Its name does not say how a field counts the servers. A rehearsal that ended early may have had only one election.
	if !isProved(f.name) && (r.trouble == "" || countVotes(f.name) == 0) {
		return nil
	}
	return &f
}

func (r *recognizer) first(f *fields) *first {
	log := f.commands.name
	firstIn := func(s sample) int { return firstIn(s, log) }
	isWhole := func(s sample) bool { return firstIn(s) == f.firstOfNewLog }
	compacted := slices.DeleteFunc(r.at(settled, recovered), isWhole)
	whole := slices.DeleteFunc(r.at(settled), func(s sample) bool { return !isWhole(s) })
	hasFailedAtOnce := len(compacted) == 0 && r.firstSnapshot > 0 && r.trouble != "" &&
		every(whole, func(s sample) bool { return s.applied <= r.firstSnapshot })
	if r.named["first"] == "none" || len(compacted) == 0 && !hasFailedAtOnce {
		return nil
	}
	evidence := compacted
	if hasFailedAtOnce { // the search will show how
		evidence = whole
	}
	fits := func(name string) bool {
		after, ok := offsetOf(name, evidence, firstIn)
		before, isConstant := offsetOf(name, whole, firstIn)
		// The service's indexes are off by the hidden entries, and they are all that a saved snapshot has.
		if f.hidesEntries && (after > before+1 || isInSlice(name) && len(evidence[0].values[log]) == 0) {
			return false
		}
		return ok && isConstant && (!isInSlice(name) || sliceOf(name) == sliceOf(log))
	}
	isProved := func(name string) bool {
		return len(compacted) > 0 && firstIn(compacted[0]) != firstIn(compacted[len(compacted)-1])
	}
	// A Raft with a field for the log and another for the snapshot has them because they can differ.
	isOffset := matches(`(base|offset|start|first)[^.]*$`)
	found := &first{field: r.choose(firstRole, fits, isProved, isInSlice, isOffset), hasPlaceholder: f.firstOfNewLog == 0}
	found.offset, _ = offsetOf(found.name, evidence, firstIn)
	if i := slices.IndexFunc(whole, func(s sample) bool { return len(s.values[found.name]) > 0 }); i >= 0 {
		found.initial = whole[i].values[found.name][0]
	}
	if len(compacted) > 0 {
		found.hasPlaceholder = firstIn(compacted[0]) <= r.firstSnapshot
	}
	return found
}

// snapshotTerms returns the fields that had no term until the first snapshot, and then always had the term of its last
// entry, also in a later term.
func (r *recognizer) snapshotTerms(f *fields) (found []source) {
	if f.first == nil || every(r.at(overwritten), func(s sample) bool { return s.snapshotTerm == 0 }) {
		return nil
	}
	for name, source := range r.sources {
		isPlaceholder := name == f.terms.name && f.first.hasPlaceholder
		fits := func(s sample) bool {
			if s.snapshotTerm == 0 {
				return isPlaceholder || len(s.values[name]) == 0 || s.values[name][0].number <= 0
			}
			return len(s.values[name]) > 0 && s.values[name][0].number == s.snapshotTerm
		}
		if (isPlaceholder || !isInSlice(name)) && every(r.at(settled, recovered, overwritten), fits) {
			found = append(found, source)
		}
	}
	return found
}

// last is for a Raft that does not shorten its slice when it deletes entries, but has a field that says where they end.
// Without such a field, what remains in the slice is a part of the log, and a bug.
func (r *recognizer) last(log string) *field {
	hasRemains := func(s sample) bool { return slices.Contains(s.values[log], cell{command: doomed}) }
	if !slices.ContainsFunc(r.at(overwritten), hasRemains) {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(r.sources)) {
		offset, ok := offsetOf(name, r.at(settled), func(s sample) int { return s.applied })
		_, isTheSame := offsetOf(name, r.at(overwritten), func(sample) int { return 0 }) // on all servers
		if ok && !isInSlice(name) && r.growsWhenProposed(name) && isTheSame {
			return &field{name, r.sources[name], offset}
		}
	}
	return nil
}

// growsWhenProposed reports whether a field ever has its next settled value as soon as a command is proposed.
func (r *recognizer) growsWhenProposed(name string) (grows bool) {
	for i, s := range r.samples {
		isLater := func(later sample) bool { return later.moment == settled && later.server == s.server }
		if j := slices.IndexFunc(r.samples[i:], isLater); s.moment == proposed && j >= 0 {
			grows = grows || slices.Equal(s.values[name], r.samples[i+j].values[name])
		}
	}
	return grows
}
