package main

// Finds the fields with the log, the commit index and the vote. A field must have had the right values in the rehearsal
// (see rehearsal.go), so its name alone is never enough if the values speak against it. Names decide between fields
// with the same values, and where the Raft failed before the rehearsal could tell.

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// A fieldRole is something that a field of the Raft can stand for.
type fieldRole struct {
	key         string // in --fields
	what        string // for error messages
	usualNames  string // a pattern for the names that need no proof
	likelyNames string // a pattern for the names that only decide a tie
	without     string // what is not tested with "none", or "" if that is not allowed
}

var (
	logRole = fieldRole{
		key:         "log",
		what:        "the log, a slice of entries",
		usualNames:  `(logs?|entries)\[\]\.(commands?|cmd)$`,
		likelyNames: `log|entries`,
	}

	termRole = fieldRole{
		key:         "term",
		what:        "the term in an entry of the log",
		usualNames:  `\[\]\.term$`,
		likelyNames: `term`,
	}

	commitRole = fieldRole{
		key:         "commit",
		what:        "the commit index",
		usualNames:  `(^|\.)commit(t?ed)?_?(index|idx)?$`,
		likelyNames: `commit`,
	}

	voteRole = fieldRole{
		key:         "vote",
		what:        "the vote, a server's number",
		usualNames:  `(^|\.)voted?_?(for|to)$`,
		likelyNames: `vot`,
		without:     "votes",
	}

	firstRole = fieldRole{
		key:         "first",
		what:        "where the log begins after a snapshot",
		usualNames:  `\[\]\.(log)?index$|lastincluded?index$`,
		likelyNames: `include|snap`,
		without:     "snapshots",
	}
)

type recognizer struct {
	*rehearsal
	named map[string]string // the names given with --fields, by their keys
	errs  []error
}

// recognize finds the fields for all roles. Its error is worded for the Raft's author.
func recognize(done *rehearsal, fieldsOption string) (*fields, error) {
	if len(done.samples) == 0 {
		return nil, fmt.Errorf("a new server does not start: %s", done.trouble)
	}

	r := &recognizer{rehearsal: done, named: parseFieldsOption(fieldsOption)}
	f := &fields{trouble: r.trouble}
	f.commands = r.findLog()
	if len(r.errs) > 0 {
		return f, errors.Join(r.errs...)
	}

	log := f.commands.name
	f.firstOfNewLog = 1 - len(r.samples[0].values[log]) // the first sample is of a new server
	f.hidesEntries = r.convertToLogIndexes(f)

	f.terms = r.findTerm(log)
	f.vote = r.findVote()
	f.first = r.findFirst(f)
	f.last = r.findLast(log)
	f.snapshotTerms = r.findSnapshotTerms(f)
	f.commit, f.commitIsPosition = r.findCommit(f)
	return f, errors.Join(r.errs...)
}

// parseFieldsOption parses the value of --fields, such as "log=entries,commit=rf.state.done".
func parseFieldsOption(option string) map[string]string {
	named := map[string]string{}
	for pair := range strings.SplitSeq(option, ",") {
		key, name, _ := strings.Cut(pair, "=")
		named[key] = strings.TrimPrefix(name, "rf.")
	}
	return named
}

// sliceOf returns "log" for "log[].Term".
func sliceOf(name string) string {
	slice, _, _ := strings.Cut(name, "[]")
	return slice
}

func isInSlice(name string) bool { return strings.Contains(name, "[]") }

func every(samples []sample, holds func(sample) bool) bool {
	return !slices.ContainsFunc(samples, func(s sample) bool { return !holds(s) })
}

func filter[T any](items []T, keep func(T) bool) (kept []T) {
	for _, item := range items {
		if keep(item) {
			kept = append(kept, item)
		}
	}
	return kept
}

// A fieldTest reports something about the field with this name.
type fieldTest func(name string) bool

func matches(pattern string) fieldTest {
	return regexp.MustCompile("(?i)" + pattern).MatchString
}

// choose returns the one field for a role, or records an error. fits says that no value speaks against a field, and
// isProved that its values leave no doubt. The preferences decide between several such fields.
func (r *recognizer) choose(role fieldRole, fits, isProved fieldTest, preferences ...fieldTest) field {
	all := slices.Sorted(maps.Keys(r.sources))
	isUsual := matches(role.usualNames)
	named := r.named[role.key]

	candidates := filter(all, fits)
	if named == "" {
		candidates = filter(candidates, func(name string) bool { return isUsual(name) || isProved(name) })
	} else {
		candidates = filter(candidates, func(name string) bool {
			return name == named || (role.key == "log" && sliceOf(name) == named)
		})
		if len(candidates) == 0 {
			const format = "--fields %s=%s: the Raft has no such field, or in a short run its values did not fit %s"
			r.errs = append(r.errs, fmt.Errorf(format, role.key, named, role.what))
			return field{}
		}
		preferences = append(preferences, isProved)
	}

	preferences = append(preferences, isUsual, matches(role.likelyNames))
	candidates = narrow(candidates, preferences)
	if len(candidates) != 1 {
		r.errs = append(r.errs, r.unrecognizedError(role, candidates, filter(all, isUsual)))
		return field{}
	}
	return field{name: candidates[0], source: r.sources[candidates[0]]}
}

// narrow filters the names by each preference in turn, but skips a preference that would leave none.
func narrow(names []string, preferences []fieldTest) []string {
	for _, isPreferred := range preferences {
		preferred := filter(names, isPreferred)
		if len(preferred) > 0 {
			names = preferred
		}
	}
	return names
}

func (r *recognizer) unrecognizedError(role fieldRole, tied, usual []string) error {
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
	if len(tied) == 0 && r.trouble != "" { // the Raft may be unfinished, and not have the field yet
		advice = fmt.Sprintf("If the Raft already has such a field, name it with --fields %s=NAME", role.key)
	}
	if role.without != "" {
		advice += fmt.Sprintf(", or test without %s: --fields %s=none", role.without, role.key)
	}

	return fmt.Errorf("cannot recognize %s: %s. %s", role.what, why, advice)
}
