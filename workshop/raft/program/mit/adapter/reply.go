package main

// How a server is described to the workshop after a call. docs/test-your-raft/protocol.md defines the reply's fields.

import (
	"fmt"
	"reflect"
	"slices"
)

// buildReply describes the server. If its state is not visible, because GetState is blocked, the last one is repeated.
func (s *session) buildReply(c call, isVisible bool) reply {
	now := s.reported
	r := reply{"stale": s.isStale}
	if isVisible {
		now = s.observed
		now.vote = s.inferVote(now.vote)
		now.role = s.inferRole(c, now.vote)
		r["apply"] = s.describeApplied()
		s.applied = s.applied[s.observedApplied:]
	} else {
		s.note("It keeps its lock while it waits for replies, so its state is not shown yet.")
	}

	s.addState(r, now)
	s.reported = now

	if c.Call != "start" {
		r["send"] = s.outbox
	} else if len(s.outbox) > 0 {
		// The reply to "start" has no place for messages, and a counterexample would be confusing if they came later.
		s.note("The messages that it sends at once are lost.")
	}
	s.outbox = nil

	s.addDiskIfChanged(r)
	s.addChoicesIfChanged(r)
	return r
}

func (s *session) addState(r reply, now view) {
	r["role"] = now.role
	r["term"] = now.term
	r["commit"] = now.commit
	if now.vote != nobody {
		r["vote"] = s.ids[now.vote]
	}

	// The entries that the workshop already has are not sent again.
	kept := now.inCommonWith(s.reported)
	r["log"] = now.log[kept:]
	if kept > 0 {
		r["keep"] = now.base + kept
	}
	if s.fields.first != nil {
		r["base"] = reply{"index": now.base, "term": now.baseTerm}
	}
}

func (s *session) addDiskIfChanged(r reply) {
	disk := s.disk()
	disk.VoteTerm = s.voteTerm
	if !reflect.DeepEqual(disk, s.reportedDisk) {
		r["save"] = disk
		s.reportedDisk = disk
	}
}

func (s *session) addChoicesIfChanged(r reply) {
	choices := s.choices()
	if !slices.Equal(choices, s.reportedChoices) {
		r["choices"] = choices
		s.reportedChoices = choices
	}
}

// describeApplied lists what has arrived on applyCh. The workshop checks the indexes of commands and snapshots, if they
// are the log's. The index of a blank entry, or of a command in a Raft that hides entries, is checked here.
func (s *session) describeApplied() (items []any) {
	hasLogIndexes := !s.fields.hidesEntries
	for _, d := range s.applied[:s.observedApplied] {
		switch {
		case d.restored != nil && hasLogIndexes:
			items = append(items, reply{"index": d.index, "commands": d.restored.Commands})
		case d.restored != nil:
			items = append(items, reply{"commands": d.restored.Commands})
		case d.command != "" && hasLogIndexes:
			items = append(items, reply{"index": d.index, "command": d.command})
		case d.index != d.expected:
			what := fmt.Sprintf("applyCh delivers CommandIndex %d, but the service expects %d", d.index, d.expected)
			s.fail("error", what, "")
		case d.command != "":
			items = append(items, d.command)
		}
	}
	return items
}

func (s *session) asksForVotes() bool {
	return slices.ContainsFunc(s.outbox, func(m message) bool { return m.Type == "RequestVote" })
}

// inferRole tells a candidate from a follower, which GetState does not: a candidate has raised its term by itself.
func (s *session) inferRole(c call, vote int) string {
	if s.isLeader {
		return "leader"
	}

	isNewTerm := s.term != s.reported.term && c.Call != "start"
	becomesCandidate := isNewTerm && (c.Call == "timeout" || s.asksForVotes())

	isFromLeader := c.Call == "receive" && !c.Body.IsReply && c.Body.Type != "RequestVote" && c.Body.Term >= s.term
	hasGivenUp := s.reported.vote == s.me && vote != s.me
	staysCandidate := !isNewTerm && s.reported.role == "candidate" && !isFromLeader && !hasGivenUp

	if becomesCandidate || staysCandidate {
		return "candidate"
	}
	return "follower"
}

// inferVote returns the server's vote, given the value of its field. It trusts the field only once a message has shown
// a vote in this term. Until then, the field may hold a vote from an earlier term, or a 0 that means nobody.
func (s *session) inferVote(votedFor int) int {
	hasChanged := votedFor != s.lastVotedFor
	s.lastVotedFor = votedFor

	showsVote := func(m message) bool {
		if !m.Body.isBallotOf(s.term) {
			return false
		}
		if m.Body.IsReply {
			candidate := slices.Index(s.ids, m.To)
			return votedFor == candidate && (m.hasTrueField || hasChanged)
		}
		return votedFor == s.me
	}
	if slices.ContainsFunc(s.outbox, showsVote) {
		s.voteTerm = s.term
	}

	switch {
	case s.voteTerm != s.term || s.term == 0:
		return nobody
	case s.held != nil && s.term == s.reported.term && s.reported.vote != nobody:
		return s.reported.vote // the goroutine may be between changing the vote and raising the term
	}
	return votedFor
}
