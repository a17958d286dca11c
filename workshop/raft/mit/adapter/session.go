package main

// The protocol: what each call does to a server, and how the server is described afterwards.

import (
	"bytes"
	"slices"
	"strings"
	"time"
)

type call struct {
	Call, ID, From, Command, Choice string
	Servers                         []string
	Disk                            disk
	Body                            body
}

type reply = map[string]any

// A session is a server, and what the workshop has been told about it.
type session struct {
	*server
	fields      *fields
	told        view
	toldTerm    int
	toldDisk    disk
	toldChoices []string
	isCandidate bool
}

const (
	// longestTimer is how long a timer may take to make a server send something.
	longestTimer = 5 * time.Second
	// Many Rafts react to a change only when a goroutine next wakes up and looks. They get this long.
	shortPoll, longPoll = 20 * time.Millisecond, 150 * time.Millisecond
)

func (s *session) answer(c call) (r reply) {
	s.do(func() {
		if s.failure == nil {
			s.handle(c)
			s.letApply()
		}
		if s.failure == nil {
			r = s.describe(c)
		} else {
			r = reply{s.failure.kind: s.failure.what, "where": s.failure.where}
		}
	})
	if len(s.notes) > 0 {
		r["note"], s.notes = strings.Join(s.notes, " "), nil
	}
	return r
}

func (s *session) handle(c call) {
	wasHeld := s.held
	isNewlyHeld := func() bool { return s.held != nil && s.held != wasHeld }
	switch c.Call {
	case "timeout", "heartbeat":
		sent := len(s.outbox)
		s.waitUntil(longestTimer, func() bool {
			if len(s.ids) == 1 { // it has nobody to send to
				s.getState()
				return s.isLeader && s.Index >= s.told.last()
			}
			return len(s.outbox) > sent || isNewlyHeld()
		})
	case "propose":
		s.propose(command(c.Command))
	case "receive":
		hasReturned := s.receive(slices.Index(s.ids, c.From), c.Body)
		s.waitUntil(longPoll, func() bool { return hasReturned() || s.held != nil })
		if s.isCandidate && c.Body.IsReply && c.Body.Type == "RequestVote" {
			s.waitUntil(shortPoll, func() bool { s.getState(); return s.isLeader || s.term != s.toldTerm || s.held != nil })
		}
	case "snapshot":
		if s.serviceIsIn == "" {
			s.snapshotNow <- struct{}{}
		}
	case "choose":
		s.choose(c.Choice)
	}
}

func (s *session) propose(c command) {
	isAccepted := false
	s.mustReturn("Start", func() { _, _, isAccepted = s.raft.Start(c) })
	s.waitUntil(longPoll, func() bool {
		return !isAccepted || slices.ContainsFunc(s.fields.view(s.server).log, func(e entry) bool { return e.command == c })
	})
}

// letApply gives the Raft time to apply what it has just committed, and the service time to finish.
func (s *session) letApply() {
	if s.getState(); s.failure != nil {
		return
	}
	if commit := s.fields.commitIndex(s.server); commit > s.told.commit {
		s.waitUntil(longPoll, func() bool { return s.Index >= commit || s.held != nil })
	}
	if !s.waitUntil(patience, func() bool { return s.serviceIsIn == "" || s.held != nil }) {
		s.hang(s.serviceIsIn)
	}
	s.getState()
}

const (
	timePasses   = "50 ms pass"
	callsFail    = "every Call that is waiting for a reply fails"
	snapshotSoon = "the service will call Snapshot as soon as it gets a command"
)

func willHold(place string) string {
	return "the next goroutine to reach " + place + " will be held back"
}

// choices lists what may happen besides the workshop's own events. A choice that is repeated is more likely.
func (s *session) choices() []string {
	others := []string{timePasses, callsFail}
	if s.fields.first != nil {
		others = append(others, snapshotSoon)
	}
	if s.held != nil {
		return append(others, slices.Repeat([]string{"the goroutine at " + s.held.place + " goes on"}, 9)...)
	}
	choices := slices.Repeat(others, 1+len(holdPoints)/10)
	for _, place := range holdPoints {
		choices = append(choices, willHold(place))
	}
	return choices
}

func (s *session) choose(choice string) {
	switch i := slices.IndexFunc(holdPoints, func(place string) bool { return willHold(place) == choice }); {
	case i >= 0:
		s.armed = append(s.armed, holdPoints[i])
	case choice == timePasses:
		s.wait(50 * time.Millisecond)
	case choice == callsFail:
		s.failCalls()
	case choice == snapshotSoon:
		s.snapshotAfterNext = true
	default:
		s.release()
	}
}

func (s *session) describe(c call) reply {
	now := s.fields.view(s.server)
	if s.held != nil && s.term == s.toldTerm && now.vote == nobody {
		now.vote = s.told.vote // the goroutine may be between clearing the vote and raising the term
	} else if s.held != nil && s.term != s.toldTerm && now.vote == s.told.vote {
		now.vote = nobody // or the other way round
	}
	kept := now.inCommonWith(s.told)
	r := reply{"role": s.role(c), "term": s.term, "commit": now.commit, "keep": now.base + kept, "log": now.log[kept:]}
	if kept == 0 {
		r["keep"] = 0
	}
	if now.vote != nobody {
		r["vote"] = s.ids[now.vote]
	}
	if s.fields.first != nil {
		r["base"] = reply{"index": now.base}
	}
	r["apply"], s.applied = s.applied, nil
	if c.Call != "start" { // the protocol wants them with the next reply
		r["send"], s.outbox = s.outbox, nil
	}
	if disk := s.disk(); c.Call == "start" || !bytes.Equal(disk.State, s.toldDisk.State) || !bytes.Equal(disk.Snapshot, s.toldDisk.Snapshot) {
		r["save"], s.toldDisk = disk, disk
	}
	if choices := s.choices(); !slices.Equal(choices, s.toldChoices) {
		r["choices"], s.toldChoices = choices, choices
	}
	s.told, s.toldTerm = now, s.term
	return r
}

// role tells a candidate from a follower by what it does, since GetState does not: it has raised its term by itself.
func (s *session) role(c call) string {
	isRequest := c.Call == "receive" && !c.Body.IsReply
	asksForVotes := slices.ContainsFunc(s.outbox, func(m message) bool { return m.Type == "RequestVote" })
	switch {
	case s.isLeader:
		s.isCandidate = false
		return "leader"
	case s.term != s.toldTerm:
		s.isCandidate = c.Call == "timeout" || asksForVotes
	case isRequest && c.Body.Type != "RequestVote" && c.Body.Term >= s.term:
		s.isCandidate = false
	}
	if s.isCandidate {
		return "candidate"
	}
	return "follower"
}
