package main

// The protocol: how a server is described after a call.

import (
	"fmt"
	"reflect"
	"slices"
)

// describe repeats the earlier state if the present one is not visible.
func (s *session) describe(c call, isVisible bool) reply {
	now := s.told
	r := reply{"stale": s.isStale}
	if isVisible {
		now = s.seen
		now.vote = s.vote(now.vote)
		now.role = s.role(c, now.vote)
		r["apply"], s.applied = s.describeApplied(), s.applied[s.seenApplied:]
	} else {
		s.note("It keeps its lock while it waits for replies, so its state is not shown yet.")
	}
	kept := now.inCommonWith(s.told)
	r["role"], r["term"], r["commit"], r["log"] = now.role, now.term, now.commit, now.log[kept:]
	if kept > 0 {
		r["keep"] = now.base + kept
	}
	if now.vote != nobody {
		r["vote"] = s.ids[now.vote]
	}
	if s.fields.first != nil {
		r["base"] = reply{"index": now.base, "term": now.baseTerm}
	}
	if c.Call != "start" {
		r["send"] = s.outbox
	} else if len(s.outbox) > 0 { // the protocol has no place for them, and a story would be confusing if they came later
		s.note("The messages that it sends at once are lost.")
	}
	s.outbox = nil
	disk := s.disk()
	if disk.VoteTerm = s.voteTerm; !reflect.DeepEqual(disk, s.toldDisk) {
		r["save"], s.toldDisk = disk, disk
	}
	if choices := s.choices(); !slices.Equal(choices, s.toldChoices) {
		r["choices"], s.toldChoices = choices, choices
	}
	s.told = now
	return r
}

// describeApplied leaves the indexes to the workshop, if they are the log's and belong to its commands.
func (s *session) describeApplied() (items []any) {
	for _, d := range s.applied[:s.seenApplied] {
		switch isChecked := !s.fields.hidesEntries; {
		case d.restored != nil && isChecked:
			items = append(items, reply{"index": d.index, "commands": d.restored.Commands})
		case d.restored != nil:
			items = append(items, reply{"commands": d.restored.Commands})
		case d.command != "" && isChecked:
			items = append(items, reply{"index": d.index, "command": d.command})
		case d.index != d.expected:
			s.fail("error", fmt.Sprintf("applyCh delivers CommandIndex %d, but the service expects %d", d.index, d.expected), "")
		case d.command != "":
			items = append(items, d.command)
		}
	}
	return items
}

func (s *session) asksForVotes() bool {
	return slices.ContainsFunc(s.outbox, func(m message) bool { return m.Type == "RequestVote" })
}

// role tells a candidate from a follower by what it does, since GetState does not: it has raised its term by itself.
func (s *session) role(c call, vote int) string {
	isFromLeader := c.Call == "receive" && !c.Body.IsReply && c.Body.Type != "RequestVote" && c.Body.Term >= s.term
	hasGivenUp := s.told.vote == s.me && vote != s.me
	isNewTerm := s.term != s.told.term && c.Call != "start"
	switch {
	case s.isLeader:
		return "leader"
	case isNewTerm && (c.Call == "timeout" || s.asksForVotes()), !isNewTerm && s.told.role == "candidate" && !isFromLeader && !hasGivenUp:
		return "candidate"
	}
	return "follower"
}

// vote believes the field only once the server has been seen to vote in this term. Until then, the field may hold a vote
// from an earlier term, or a 0 that means nobody.
func (s *session) vote(field int) int {
	hasChanged := field != s.voteField
	showsVote := func(m message) bool {
		if m.Body.IsReply {
			return m.Body.isBallotOf(s.term) && slices.Index(s.ids, m.To) == field && (m.saysYes || hasChanged)
		}
		return m.Body.isBallotOf(s.term) && field == s.me
	}
	if s.voteField = field; slices.ContainsFunc(s.outbox, showsVote) {
		s.voteTerm = s.term
	}
	switch {
	case s.voteTerm != s.term || s.term == 0:
		return nobody
	case s.held != nil && s.term == s.told.term && s.told.vote != nobody:
		return s.told.vote // the goroutine may be between changing the vote and raising the term
	}
	return field
}
