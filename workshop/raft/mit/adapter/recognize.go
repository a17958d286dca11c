package main

// Finds the fields with the log, the commit index and the vote. A field must have had the right values in the rehearsal, so
// its name alone is never enough if the values speak against it. Names decide between fields with the same values, and
// where the Raft failed before the rehearsal could tell.

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// A role is something that a field can be, and a key of --fields.
type role struct {
	key, what string
	// The first pattern is for the usual names, which need no evidence. The others only decide a tie.
	names []string
	// What "none" gives up, if it is allowed.
	without string
}

var (
	logRole    = role{"log", "the log, a slice of entries", []string{`(logs?|entries)\[\]\.(commands?|cmd)$`, `log|entries`}, ""}
	termRole   = role{"term", "the term in an entry of the log", []string{`\[\]\.term$`, `term`}, ""}
	commitRole = role{"commit", "the commit index", []string{`(^|\.)commit(t?ed)?_?(index|idx)?$`, `commit`}, ""}
	voteRole   = role{"vote", "the vote, a server's number", []string{`(^|\.)voted?_?(for|to)$`, `vot`}, "votes"}
	firstRole  = role{"first", "where the log begins after a snapshot", []string{`\[\]\.(log)?index$|lastincluded?index$`, `\[\]`, `base|offset|start|first`, `include|snap`}, "snapshots"}
)

type recognizer struct {
	*rehearsal
	named map[string]string
	errs  []error
}

// recognize returns an error for the Raft's author. named is the value of --fields.
func recognize(rehearsed *rehearsal, named string) (*fields, error) {
	if len(rehearsed.samples) == 0 {
		return nil, fmt.Errorf("a new server does not start: %s", rehearsed.trouble)
	}
	r := &recognizer{rehearsal: rehearsed, named: map[string]string{}}
	for pair := range strings.SplitSeq(named, ",") {
		key, name, _ := strings.Cut(pair, "=")
		r.named[key] = strings.TrimPrefix(name, "rf.")
	}
	f := &fields{}
	if f.commands = r.log(); r.errs == nil {
		f.firstOfNewLog = 1 - len(r.samples[0].values[f.commands.name])
		f.terms, f.commit, f.vote, f.first = r.terms(f.commands.name), r.commit(), r.vote(), r.first(f)
	}
	return f, errors.Join(r.errs...)
}

func sliceOf(name string) string {
	slice, _, _ := strings.Cut(name, "[]")
	return slice
}

func isInSlice(name string) bool { return strings.Contains(name, "[]") }

func every(samples []sample, holds func(sample) bool) bool {
	return !slices.ContainsFunc(samples, func(s sample) bool { return !holds(s) })
}

func where(names []string, holds func(string) bool) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !holds(name) })
}

func matches(pattern string) func(string) bool {
	return regexp.MustCompile("(?i)" + pattern).MatchString
}

// choose returns the one field for a role. fits says that no value speaks against a field, and isProved that its values
// leave no doubt. Each of the preferences narrows the choice, unless it would leave nothing.
func (r *recognizer) choose(role role, fits, isProved func(name string) bool, preferences ...func(string) bool) field {
	all, isUsual := slices.Sorted(maps.Keys(r.sources)), matches(role.names[0])
	left := where(all, func(name string) bool { return fits(name) && (isUsual(name) || isProved(name)) })
	if named := r.named[role.key]; named != "" {
		// The author knows best, even if the values are wrong: they may be the bug.
		left = where(all, func(name string) bool {
			return name == named || role.key == "log" && sliceOf(name) == named && fits(name)
		})
		if preferences = append(preferences, isProved); len(left) == 0 {
			r.errs = append(r.errs, fmt.Errorf("--fields %s=%s: the Raft has no such field that could be %s", role.key, named, role.what))
			return field{}
		}
	}
	for _, pattern := range role.names {
		preferences = append(preferences, matches(pattern))
	}
	for _, isPreferred := range preferences {
		if preferred := where(left, isPreferred); len(preferred) > 0 {
			left = preferred
		}
	}
	if len(left) != 1 {
		r.errs = append(r.errs, r.explain(role, left, where(all, isUsual)))
		return field{}
	}
	return field{name: left[0], source: r.sources[left[0]]}
}

func (r *recognizer) explain(role role, tied, usual []string) error {
	why := "no field has the values that were expected in a short run"
	switch {
	case len(tied) > 1:
		why = "it could be " + strings.Join(tied, " or ")
	case r.trouble != "":
		why = "a short run without faults went wrong: " + r.trouble
	case len(usual) > 0:
		why = fmt.Sprintf("%s does not have the values that were expected in a short run", usual[0])
	}
	advice := fmt.Sprintf("Name it with --fields %s=NAME", role.key)
	if role.without != "" {
		advice += fmt.Sprintf(", or test without %s: --fields %s=none", role.without, role.key)
	}
	return fmt.Errorf("cannot recognize %s: %s. %s", role.what, why, advice)
}

// firstIn returns the index of a slice's first element, going by the commands in it. It is false if they disagree.
func (r *recognizer) firstIn(s sample, log string) (first int, ok bool) {
	first = s.applied + 1 - len(s.values[log])
	seen := false
	for i, c := range s.values[log] {
		if position, isKnown := r.entries[c.command]; isKnown {
			if seen && first != position.index-i {
				return 0, false
			}
			first, seen = position.index-i, true
		}
	}
	return first, true
}

func (r *recognizer) log() field {
	hasCommand := func(c cell) bool { return c.command != "" }
	fits := func(name string) bool {
		first := 1 - len(r.samples[0].values[name])
		return isInSlice(name) && every(r.at(settled), func(s sample) bool {
			index, ok := r.firstIn(s, name)
			mayBeCompacted := r.firstSnapshot > 0 && s.applied >= r.firstSnapshot
			return mayBeCompacted || ok && index == first && slices.ContainsFunc(s.values[name], hasCommand)
		})
	}
	// A list of the applied commands lacks the one that was just proposed.
	isProved := func(name string) bool {
		return slices.ContainsFunc(r.at(proposed), func(s sample) bool {
			return slices.ContainsFunc(s.values[name], func(c cell) bool { return r.entries[c.command].index > s.applied })
		})
	}
	return r.choose(logRole, fits, isProved, isProved)
}

func (r *recognizer) terms(log string) field {
	fits := func(name string) bool {
		return isInSlice(name) && name != log && every(r.at(started, proposed, settled), func(s sample) bool {
			for i, c := range s.values[log] {
				if len(s.values[name]) != len(s.values[log]) || c.command != "" && s.values[name][i].number != r.entries[c.command].term {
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

func (r *recognizer) commit() field {
	applied := func(s sample) int { return s.applied }
	samples := r.at(settled)
	if len(samples) == 0 {
		samples = r.at(started)
	}
	fits := func(name string) bool {
		_, ok := offsetOf(name, samples, applied)
		return ok && !isInSlice(name)
	}
	// The last index of the log differs while an entry is not committed. lastApplied never does, so its name must tell.
	isProved := func(name string) bool {
		_, ok := offsetOf(name, r.at(settled, proposed), applied)
		return ok && samples[0].applied != samples[len(samples)-1].applied && !matches("appl")(name[strings.LastIndex(name, ".")+1:])
	}
	f := r.choose(commitRole, fits, isProved)
	f.offset, _ = offsetOf(f.name, samples, applied)
	return f
}

func (r *recognizer) vote() *field {
	if r.named["vote"] == "none" {
		return nil
	}
	fits := func(name string) bool { return !isInSlice(name) }
	// The id of the leader is not known yet when a server is asked for its vote.
	isProved := func(name string) bool {
		votes := map[int]bool{}
		for _, s := range r.at(asked) {
			if serverIn(s.values[name], len(three)) == s.asker {
				votes[s.asker] = true
			}
		}
		return len(votes) > 1
	}
	f := r.choose(voteRole, fits, isProved)
	return &f
}

func (r *recognizer) first(f *fields) *first {
	log := f.commands.name
	firstIn := func(s sample) int {
		first, _ := r.firstIn(s, log)
		return first
	}
	isWhole := func(s sample) bool { return firstIn(s) == f.firstOfNewLog }
	compacted, whole := slices.DeleteFunc(r.at(settled), isWhole), slices.DeleteFunc(r.at(settled), func(s sample) bool { return !isWhole(s) })
	hasFailedAtOnce := len(compacted) == 0 && r.firstSnapshot > 0 && r.trouble != "" && every(whole, func(s sample) bool { return s.applied <= r.firstSnapshot })
	if r.named["first"] == "none" || len(compacted) == 0 && !hasFailedAtOnce {
		return nil
	}
	evidence := compacted
	if hasFailedAtOnce { // the search will show how
		evidence = whole
	}
	fits := func(name string) bool {
		_, ok := offsetOf(name, evidence, firstIn)
		_, isConstant := offsetOf(name, whole, firstIn)
		return ok && isConstant && (!isInSlice(name) || sliceOf(name) == sliceOf(log))
	}
	isProved := func(name string) bool {
		return len(compacted) > 0 && firstIn(compacted[0]) != firstIn(compacted[len(compacted)-1])
	}
	survivesRecovery := func(name string) bool {
		_, ok := offsetOf(name, append(slices.Clone(evidence), r.at(recovered)...), firstIn)
		return ok
	}
	found := &first{field: r.choose(firstRole, fits, isProved, survivesRecovery), hasPlaceholder: f.firstOfNewLog == 0}
	found.offset, _ = offsetOf(found.name, evidence, firstIn)
	if i := slices.IndexFunc(whole, func(s sample) bool { return len(s.values[found.name]) > 0 }); i >= 0 {
		found.initial = whole[i].values[found.name][0]
	}
	if len(compacted) > 0 {
		found.hasPlaceholder = firstIn(compacted[0]) <= r.firstSnapshot
	}
	return found
}
