package main

// How each of the Raft's fields is recognized: by the values that it must have had in the samples of rehearsal.go.
// Most functions here define the tests fits and isProved for a field's name, and pass them to choose in recognize.go.

import (
	"maps"
	"slices"
)

// firstIndexIn returns the log index of the first element of the log's slice. The sample's log must be fully applied.
func firstIndexIn(s sample, log string) int {
	return s.applied + 1 - len(s.values[log])
}

func appliedIndexIn(s sample) int { return s.applied }

// isBeforeSnapshots reports whether a sample is so early that its log cannot have been compacted.
func (r *recognizer) isBeforeSnapshots(s sample) bool {
	return r.firstSnapshot <= 0 || s.applied < r.firstSnapshot
}

// findLog finds the field that holds the command in each entry of the log.
func (r *recognizer) findLog() field {
	uncompacted := filter(r.samplesAt(settled), r.isBeforeSnapshots)
	fits := func(name string) bool {
		return isInSlice(name) && every(uncompacted, func(s sample) bool { return hasAllCommands(s, name) })
	}

	// A list of the applied commands would fit too, but it lacks the one that was just proposed.
	isProved := func(name string) bool {
		return slices.ContainsFunc(r.samplesAt(proposed), func(s sample) bool {
			return slices.Contains(s.values[name], cell{command: rehearsalCommand(s.commands)})
		})
	}

	// isProved is also passed as a preference, so that it outweighs a usual name.
	return r.choose(logRole, fits, isProved, isProved)
}

// hasAllCommands reports whether a slice has as many commands as the service, and ends with the latest.
func hasAllCommands(s sample, name string) bool {
	cells := s.values[name]
	commands := filter(cells, func(c cell) bool { return c.command != "" })
	return len(commands) == s.commands && cells[len(cells)-1].command == rehearsalCommand(s.commands-1)
}

// convertToLogIndexes changes the service's indexes in the samples to the log's, and reports whether they differ.
// They do if the Raft appends blank entries and hides them from the service.
func (r *recognizer) convertToLogIndexes(f *fields) (hidesEntries bool) {
	hidden := 0
	for i, s := range r.samples {
		if s.moment == settled && r.isBeforeSnapshots(s) {
			hidden = f.firstOfNewLog - firstIndexIn(s, f.commands.name)
		}
		r.samples[i].applied += hidden
	}

	if r.firstSnapshot > 0 {
		r.firstSnapshot += hidden
	}
	return hidden != 0
}

// findTerm finds the field that holds the term in each entry of the log.
func (r *recognizer) findTerm(log string) field {
	samples := r.samplesAt(started, proposed, settled)
	fits := func(name string) bool {
		if !isInSlice(name) || name == log {
			return false
		}
		return every(samples, func(s sample) bool { return r.areTermsOf(s.values[name], s.values[log]) })
	}

	isProved := func(string) bool { return len(r.samplesAt(settled)) > 0 }
	isInLog := func(name string) bool { return sliceOf(name) == sliceOf(log) }
	return r.choose(termRole, fits, isProved, isInLog)
}

// areTermsOf reports whether terms has, at the position of each command, the term in which that was proposed.
func (r *recognizer) areTermsOf(terms, commands []cell) bool {
	if len(commands) > 0 && len(terms) != len(commands) {
		return false
	}

	for i, c := range commands {
		if c.command != "" && terms[i].number != r.terms[c.command] {
			return false
		}
	}
	return true
}

// offsetOf returns what must be added to a field to get the wanted number in the first sample, and whether the same
// offset works in all samples. Of a slice, only the first element counts, and an empty slice is skipped.
func offsetOf(name string, samples []sample, wanted func(sample) int) (offset int, isConstant bool) {
	hasOffset := false
	for _, s := range samples {
		values := s.values[name]
		if len(values) == 0 {
			if isInSlice(name) {
				continue
			}
			return offset, false
		}

		value := values[0]
		if !hasOffset {
			offset = wanted(s) - value.number
			hasOffset = true
		}
		if !value.isNumber || value.number+offset != wanted(s) {
			return offset, false
		}
	}
	return offset, true
}

// findCommit finds the commit index. It also reports whether the field is a position in the log's slice, which falls
// when the log is compacted.
func (r *recognizer) findCommit(f *fields) (found field, isPosition bool) {
	samples := r.samplesAt(settled)
	hasSettled := len(samples) > 0
	if !hasSettled {
		samples = r.samplesAt(started)
	}

	lastPositionIn := func(s sample) int { return len(s.values[f.commands.name]) - 1 }
	tracks := func(name string, wanted func(sample) int) bool {
		_, isConstant := offsetOf(name, samples, wanted)
		return isConstant && !isInSlice(name)
	}
	fits := func(name string) bool { return tracks(name, appliedIndexIn) || tracks(name, lastPositionIn) }

	// Two other fields fit too. The log's last index differs in that it grows when a command is proposed, but
	// lastApplied differs only in its name.
	isNamedLikeLastApplied := matches(`appl[^.]*$`)
	isProved := func(name string) bool {
		return hasSettled && !r.growsWhenProposed(name) && !isNamedLikeLastApplied(name)
	}

	found = r.choose(commitRole, fits, isProved)
	isPosition = !tracks(found.name, appliedIndexIn) && tracks(found.name, lastPositionIn)
	if isPosition {
		found.offset, _ = offsetOf(found.name, samples, lastPositionIn)
	} else {
		found.offset, _ = offsetOf(found.name, samples, appliedIndexIn)
	}
	return found, isPosition
}

// findVote finds votedFor. It returns nil if votes cannot be checked.
func (r *recognizer) findVote() *field {
	if r.named["vote"] == "none" {
		return nil
	}

	fits := func(name string) bool { return !isInSlice(name) }
	isProved := func(name string) bool { return r.countCandidatesIn(name) > 1 }
	found := r.choose(voteRole, fits, isProved)

	// A usual name is not enough, since it does not say how the field numbers the servers.
	// But a rehearsal that ended early may have had only one election.
	endedEarly := r.trouble != ""
	if isProved(found.name) || (endedEarly && r.countCandidatesIn(found.name) > 0) {
		return &found
	}
	return nil
}

// countCandidatesIn counts the different candidates that a field held just after they had requested the vote.
// This tells the vote from the leader's id, which is not known yet at that moment.
func (r *recognizer) countCandidatesIn(name string) int {
	candidates := map[int]bool{}
	for _, s := range r.samplesAt(voteRequested) {
		if serverIn(s.values[name], len(rehearsalIDs)) == s.candidate {
			candidates[s.candidate] = true
		}
	}
	return len(candidates)
}

// findFirst finds the field that says where the log begins after a snapshot. It returns nil if snapshots cannot be
// tested.
func (r *recognizer) findFirst(f *fields) *firstField {
	if r.named["first"] == "none" {
		return nil
	}

	log := f.commands.name
	firstIndex := func(s sample) int { return firstIndexIn(s, log) }
	isCompacted := func(s sample) bool { return firstIndex(s) != f.firstOfNewLog }
	compacted := filter(r.samplesAt(settled, recovered), isCompacted)
	uncompacted := filter(r.samplesAt(settled), func(s sample) bool { return !isCompacted(s) })

	evidence := compacted
	if len(compacted) == 0 {
		if !r.failedAtFirstSnapshot(uncompacted) {
			return nil
		}
		evidence = uncompacted // snapshots are still tested, so that the search can show the failure
	}

	fits := func(name string) bool {
		offsetAfter, isConstantAfter := offsetOf(name, evidence, firstIndex)
		offsetBefore, isConstantBefore := offsetOf(name, uncompacted, firstIndex)
		if f.hidesEntries {
			// The service's indexes are off by the hidden entries, and they are all that a saved snapshot has.
			isServiceIndex := offsetAfter > offsetBefore+1
			needsSavedSnapshot := isInSlice(name) && len(evidence[0].values[log]) == 0
			if isServiceIndex || needsSavedSnapshot {
				return false
			}
		}

		isInOtherSlice := isInSlice(name) && sliceOf(name) != sliceOf(log)
		return isConstantAfter && isConstantBefore && !isInOtherSlice
	}

	wasCompactedTwice := len(compacted) > 0 && firstIndex(compacted[0]) != firstIndex(compacted[len(compacted)-1])
	isProved := func(string) bool { return wasCompactedTwice }

	// If a Raft has one field for the log's beginning and another for the snapshot's end, they can differ.
	isNamedLikeBeginning := matches(`(base|offset|start|first)[^.]*$`)
	chosen := r.choose(firstRole, fits, isProved, isInSlice, isNamedLikeBeginning)
	chosen.offset, _ = offsetOf(chosen.name, evidence, firstIndex)

	hasPlaceholder := f.firstOfNewLog == 0
	if len(compacted) > 0 {
		hasPlaceholder = firstIndex(compacted[0]) <= r.firstSnapshot
	}
	return &firstField{field: chosen, initial: earliestValue(chosen.name, uncompacted), hasPlaceholder: hasPlaceholder}
}

// failedAtFirstSnapshot reports whether the rehearsal reached its first snapshot, and failed before applying more.
func (r *recognizer) failedAtFirstSnapshot(samples []sample) bool {
	gotNoFurther := every(samples, func(s sample) bool { return s.applied <= r.firstSnapshot })
	return r.firstSnapshot > 0 && r.trouble != "" && gotNoFurther
}

func earliestValue(name string, samples []sample) cell {
	for _, s := range samples {
		if len(s.values[name]) > 0 {
			return s.values[name][0]
		}
	}
	return cell{}
}

// findSnapshotTerms returns the fields that had no term until the first snapshot, and then always had the term of the
// snapshot's last entry, even when the server was in a later term.
func (r *recognizer) findSnapshotTerms(f *fields) (found []source) {
	hasSnapshot := func(s sample) bool { return s.snapshotTerm != 0 }
	if f.first == nil || !slices.ContainsFunc(r.samplesAt(overwritten), hasSnapshot) {
		return nil
	}

	samples := r.samplesAt(settled, recovered, overwritten)
	for name, source := range r.sources {
		isPlaceholder := name == f.terms.name && f.first.hasPlaceholder
		if isInSlice(name) && !isPlaceholder {
			continue
		}

		fits := func(s sample) bool {
			values := s.values[name]
			if !hasSnapshot(s) {
				return isPlaceholder || len(values) == 0 || values[0].number <= 0
			}
			return len(values) > 0 && values[0].number == s.snapshotTerm
		}
		if every(samples, fits) {
			found = append(found, source)
		}
	}
	return found
}

// findLast finds the field that says where the log ends, in a Raft that does not shorten its slice when it deletes
// entries. Without such a field, it returns nil: what remains in the slice is then a part of the log, and a bug.
func (r *recognizer) findLast(log string) *field {
	afterOverwrite := r.samplesAt(overwritten)
	hasDeletedEntries := func(s sample) bool { return slices.Contains(s.values[log], cell{command: doomed}) }
	if !slices.ContainsFunc(afterOverwrite, hasDeletedEntries) {
		return nil
	}

	for _, name := range slices.Sorted(maps.Keys(r.sources)) {
		offset, tracksApplied := offsetOf(name, r.samplesAt(settled), appliedIndexIn)
		_, isSameOnAllServers := offsetOf(name, afterOverwrite, func(sample) int { return 0 })
		if tracksApplied && isSameOnAllServers && !isInSlice(name) && r.growsWhenProposed(name) {
			return &field{name: name, source: r.sources[name], offset: offset}
		}
	}
	return nil
}

// growsWhenProposed reports whether a field ever has its next settled value as soon as a command is proposed.
func (r *recognizer) growsWhenProposed(name string) bool {
	for i, s := range r.samples {
		if s.moment != proposed {
			continue
		}

		later := filter(r.samples[i:], func(other sample) bool {
			return other.moment == settled && other.server == s.server
		})
		if len(later) > 0 && slices.Equal(s.values[name], later[0].values[name]) {
			return true
		}
	}
	return false
}
