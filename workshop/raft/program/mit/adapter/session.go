package main

// What each of the workshop's calls does to a server. docs/test-your-raft/protocol.md defines the calls.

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
	fields *fields

	observed        view // the state when GetState last returned
	observedApplied int  // the length of s.applied at that time

	reported        view
	reportedDisk    disk
	reportedChoices []string

	voteTerm     int // the last term in which the server was seen to vote
	lastVotedFor int // the last value of the Raft's field for its vote
}

const (
	// longestTimer is how long a timer may take to make a server send something.
	longestTimer = 5 * time.Second

	// Many Rafts react to a change only when a polling goroutine next wakes up. They get this long.
	shortPoll = 20 * time.Millisecond
	longPoll  = 150 * time.Millisecond
)

func newSession(server *server, fields *fields, saved disk) *session {
	s := &session{server: server, fields: fields, voteTerm: saved.VoteTerm}

	// If the fields were read any later, the next holder of the lock could have changed them, and they would not fit
	// the term.
	s.onState = func() {
		s.observed = fields.view(server)
		s.observedApplied = len(s.applied)
	}
	return s
}

func (s *session) answer(c call) (r reply) {
	s.do(func() {
		if s.failure == nil {
			s.handle(c)
		}

		policy := s.waitPolicyAfter(c)
		isVisible := s.getState(policy)
		if isVisible {
			s.letApply()
		}

		isVisible = s.getState(policy)
		if s.failure == nil {
			r = s.buildReply(c, isVisible)
		}
		if s.failure != nil { // buildReply may also have found one
			r = reply{s.failure.kind: s.failure.what, "where": s.failure.where}
		}
	})

	if len(s.notes) > 0 {
		r["note"] = strings.Join(s.notes, " ")
		s.notes = nil
	}
	return r
}

// waitPolicyAfter makes sure that the state behind a start, a new command or a reply is shown at once.
func (s *session) waitPolicyAfter(c call) waitPolicy {
	sendsReply := slices.ContainsFunc(s.outbox, func(m message) bool { return m.Body.IsReply })
	if c.Call == "start" || c.Call == "propose" || sendsReply {
		return alwaysWait
	}
	return skipIfCalling
}

func (s *session) handle(c call) {
	switch c.Call {
	case "timeout", "heartbeat":
		s.waitForTimer()
	case "propose":
		s.propose(command(c.Command))
	case "receive":
		s.deliver(c.From, c.Body)
	case "snapshot":
		if len(s.snapshotNow) == 0 {
			s.snapshotNow <- struct{}{}
		}
	case "choose":
		s.choose(c.Choice)
	}
}

// waitForTimer moves the clock until the server sends something, or another goroutine is held back.
func (s *session) waitForTimer() {
	heldBefore := s.held
	s.waitUntil(longestTimer, func() bool {
		if len(s.ids) == 1 { // a single server sends nothing, so wait until it leads and has committed its log
			isVisible := s.getState(skipIfCalling)
			return isVisible && s.isLeader && s.observed.commit >= s.reported.lastIndex()
		}

		isNewlyHeld := s.held != nil && s.held != heldBefore
		return len(s.outbox) > 0 || isNewlyHeld
	})
}

// deliver passes a message to the Raft, and gives it time to react.
func (s *session) deliver(from string, b body) {
	hasReturned := s.receive(slices.Index(s.ids, from), b)
	s.waitUntil(longPoll, func() bool { return hasReturned() || s.held != nil })

	mayDecideElection := s.reported.role == "candidate" && b.IsReply && b.Type == "RequestVote"
	if mayDecideElection {
		s.waitUntil(shortPoll, func() bool {
			isVisible := s.getState(skipIfCalling)
			isDecided := s.isLeader || s.term != s.reported.term
			return !isVisible || isDecided || s.held != nil
		})
	}
}

// propose calls Start, and gives the Raft time to append the command to its log.
func (s *session) propose(c command) {
	isAccepted := false
	s.mustReturn("Start", func() { _, _, isAccepted = s.raft.Start(c) })

	isInLog := func() bool {
		log := s.fields.view(s.server).log
		return slices.ContainsFunc(log, func(e entry) bool { return e.command == c })
	}
	s.waitUntil(longPoll, func() bool { return !isAccepted || isInLog() })
}

// letApply gives the Raft time to apply what it has just committed, and the service time to finish.
func (s *session) letApply() {
	if s.observed.commit > s.reported.commit {
		last := s.observed.lastCommittedCommand()
		s.waitUntil(longPoll, func() bool { return last == "" || s.endsWith(last) || s.held != nil })
	}
	s.await(&s.serviceCall)
}

// The choices that the adapter offers to the search, in the words of a counterexample.
const (
	timePasses   = "50 ms pass"
	callsFail    = "every Call that is waiting for a reply fails"
	snapshotSoon = "the service will call Snapshot as soon as it gets a command"
)

func describeHold(place string) string {
	return "the next goroutine to reach " + place + " will be held back"
}

// choices lists what may happen besides the workshop's own events. A choice that is repeated is more likely.
func (s *session) choices() []string {
	others := []string{timePasses, callsFail}
	if s.fields.first != nil {
		others = append(others, snapshotSoon)
	}

	if s.held != nil {
		const releaseWeight = 9 // so that a goroutine is usually not held for long
		release := "the goroutine at " + s.held.place + " goes on"
		return append(others, slices.Repeat([]string{release}, releaseWeight)...)
	}

	// The other choices are repeated, so that they are not crowded out in a Raft with many hold points.
	const holdPointsPerRepeat = 10
	choices := slices.Repeat(others, 1+len(holdPoints)/holdPointsPerRepeat)
	for _, place := range holdPoints {
		choices = append(choices, describeHold(place))
	}
	return choices
}

func (s *session) choose(choice string) {
	i := slices.IndexFunc(holdPoints, func(place string) bool { return describeHold(place) == choice })
	switch {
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
