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
	firstRole  = role{"first", "where the log begins after a snapshot", []string{`\[\]\.(log)?index$|lastincluded?index$`, `include|snap`}, "snapshots"}
)

type recognizer struct {
	*rehearsal
	named map[string]string
	errs  []error
}

// recognize returns an error for the Raft's author. named is the value of --fields.
func recognize(done *rehearsal, named string) (*fields, error) {
	if len(done.samples) == 0 {
		return nil, fmt.Errorf("a new server does not start: %s", done.trouble)
	}
	r := &recognizer{rehearsal: done, named: map[string]string{}}
	for pair := range strings.SplitSeq(named, ",") {
		key, name, _ := strings.Cut(pair, "=")
		r.named[key] = strings.TrimPrefix(name, "rf.")
	}
	f := &fields{trouble: r.trouble}
	if f.commands = r.log(); r.errs == nil {
		f.firstOfNewLog = 1 - len(r.samples[0].values[f.commands.name])
		f.hidesEntries = r.countInLog(f)
		f.terms, f.vote, f.first = r.term(f.commands.name), r.vote(), r.first(f)
		f.last, f.snapshotTerms = r.last(f.commands.name), r.snapshotTerms(f)
		f.commit, f.commitIsPosition = r.commit(f)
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
		left = where(all, func(name string) bool {
			return (name == named || role.key == "log" && sliceOf(name) == named) && fits(name)
		})
		if preferences = append(preferences, isProved); len(left) == 0 {
			r.errs = append(r.errs, fmt.Errorf("--fields %s=%s: the Raft has no such field, or in a short run its values did not fit %s", role.key, named, role.what))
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
	if len(tied) == 0 && r.trouble != "" { // it may be unfinished, and not have the field yet
		advice = fmt.Sprintf("If the Raft already has such a field, name it with --fields %s=NAME", role.key)
	}
	if role.without != "" {
		advice += fmt.Sprintf(", or test without %s: --fields %s=none", role.without, role.key)
	}
	return fmt.Errorf("cannot recognize %s: %s. %s", role.what, why, advice)
}
