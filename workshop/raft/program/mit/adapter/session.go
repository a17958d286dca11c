package main

// The protocol: what each call does to a server.

import (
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
	seen        view // when GetState last returned
	seenApplied int  // how many of s.applied there were then
	told        view
	toldDisk    disk
	toldChoices []string
	voteTerm    int // see disk
	voteField   int // its last value
}

const (
	// longestTimer is how long a timer may take to make a server send something.
	longestTimer = 5 * time.Second
	// Many Rafts react to a change only when a goroutine next wakes up and looks. They get this long.
	shortPoll, longPoll = 20 * time.Millisecond, 150 * time.Millisecond
)

func newSession(server *server, fields *fields, saved disk) *session {
	s := &session{server: server, fields: fields, voteTerm: saved.VoteTerm}
	// If the fields were read any later, the next holder of the lock could have changed them, and they would not fit the term.
	s.onState = func() { s.seen, s.seenApplied = fields.view(server), len(s.applied) }
	return s
}

func (s *session) answer(c call) (r reply) {
	s.do(func() {
		if s.failure == nil {
			s.handle(c)
		}
		// The state behind a new command or a reply must be shown at once.
		mayLeaveAlone := c.Call != "start" && c.Call != "propose" && !slices.ContainsFunc(s.outbox, func(m message) bool { return m.Body.IsReply })
		if s.getState(mayLeaveAlone) {
			s.letApply()
		}
		if isVisible := s.getState(mayLeaveAlone); s.failure == nil {
			r = s.describe(c, isVisible)
		}
		if s.failure != nil {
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
		s.waitUntil(longestTimer, func() bool {
			if len(s.ids) == 1 { // it has nobody to send to
				return s.getState(true) && s.isLeader && s.seen.commit >= s.told.last()
			}
			return len(s.outbox) > 0 || isNewlyHeld()
		})
	case "propose":
		s.propose(command(c.Command))
	case "receive":
		hasReturned := s.receive(slices.Index(s.ids, c.From), c.Body)
		s.waitUntil(longPoll, func() bool { return hasReturned() || s.held != nil })
		if s.told.role == "candidate" && c.Body.IsReply && c.Body.Type == "RequestVote" {
			s.waitUntil(shortPoll, func() bool { return !s.getState(true) || s.isLeader || s.term != s.told.term || s.held != nil })
		}
	case "snapshot":
		if len(s.snapshotNow) == 0 {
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
	if s.seen.commit > s.told.commit {
		last := s.seen.lastCommittedCommand()
		s.waitUntil(longPoll, func() bool { return last == "" || s.endsWith(last) || s.held != nil })
	}
	s.await(&s.serviceCall)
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
