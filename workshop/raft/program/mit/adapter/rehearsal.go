package main

// The rehearsal: before the first call, the adapter runs a cluster of three through a few easy situations, in which it
// knows what the log, the commit index and the vote must be. recognize.go then looks for the fields that had these
// values. The rehearsal gives no verdict: if the Raft fails, it just ends early.

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"
)

// A sample has the values of all of one server's fields at one moment.
type sample struct {
	values       map[string][]cell
	moment       moment
	applied      int // the service's last index
	commands     int // how many the service has
	server       int
	snapshotTerm int // of the last command in its saved snapshot, or 0
	candidate    int // who requested the vote, if the moment is voteRequested
}

// A moment is the situation of a server when a sample is taken.
type moment int

const (
	started       moment = iota
	voteRequested        // the server has just handled a request for its vote
	proposed             // the server is the leader, and has an entry that is not committed
	settled              // the server has applied all of its log
	recovered            // like settled, after an installed snapshot or a restart. The commit index may lag.
	overwritten          // like settled, after a new leader has replaced several entries by fewer
)

type rehearsal struct {
	t             *testing.T
	servers       []*server
	cutOff        int // the server that is disconnected, or nobody
	delivered     int // the number of messages so far
	sources       map[string]source
	samples       []sample
	terms         map[command]int // of the commands, as Start returned them
	firstSnapshot int             // the index of the first snapshot, or 0
	trouble       string          // why the rehearsal ended early, or ""
}

var rehearsalIDs = []string{"n1", "n2", "n3"}

// rehearsalCommand returns the command that is proposed after this number of others.
func rehearsalCommand(number int) command { return command(fmt.Sprint("rehearsed", number)) }

// rehearse runs the rehearsal. Before each step, it calls beginStep with the step's number, counted from 0, and stops
// if that returns false.
func rehearse(t *testing.T, beginStep func(step int) bool) *rehearsal {
	r := &rehearsal{t: t, cutOff: nobody, sources: map[string]source{}, terms: map[command]int{}}
	for _, id := range rehearsalIDs {
		r.servers = append(r.servers, newServer(t, id, rehearsalIDs, disk{}))
	}
	if r.hasFailed() {
		return r
	}
	r.takeSample(r.servers[0], started)

	// Each step reports whether it has succeeded.
	steps := []func() bool{
		r.commit, r.commit, r.commit,
		r.changeLeader, r.changeLeader,
		r.planSnapshots, r.snapshot, r.commit, r.commit, r.snapshot, r.commit,
		r.installSnapshot, r.restart, r.overwrite,
	}
	for i, step := range steps {
		if !beginStep(i) {
			r.trouble = "the program crashed or got stuck"
		}
		if r.trouble != "" || !step() {
			break
		}
	}
	return r
}

func (r *rehearsal) commit() bool {
	return r.propose() && r.settle(settled)
}

func (r *rehearsal) changeLeader() bool {
	r.cutOff = r.leader().me
	isDone := r.commit()
	r.cutOff = nobody
	return isDone && r.commit()
}

// planSnapshots is a step of its own, so that it is taken even if the first snapshot brings the program down.
func (r *rehearsal) planSnapshots() bool {
	r.firstSnapshot = r.leader().Index
	return true
}

func (r *rehearsal) snapshot() bool {
	for _, s := range r.connected() {
		s.do(func() { s.mustReturn("Snapshot", s.takeSnapshot) })
	}
	return r.settle(settled)
}

// installSnapshot lets a follower fall so far behind that it needs the leader's snapshot.
func (r *rehearsal) installSnapshot() bool {
	r.cutOff = r.follower().me
	isDone := r.commit() && r.commit() && r.snapshot()
	r.cutOff = nobody
	return isDone && r.settle(recovered) && r.propose() && r.settle(recovered)
}

func (r *rehearsal) restart() bool {
	old := r.follower()
	r.servers[old.me] = newServer(r.t, rehearsalIDs[old.me], rehearsalIDs, old.disk())
	return r.propose() && r.settle(recovered)
}

// doomed is the command of the entries that get overwritten.
const doomed = command("doomed")

// overwrite gives the leader entries that reach nobody, and then has a new leader replace them.
func (r *rehearsal) overwrite() bool {
	const doomedEntries = 5 // more than the new leader appends

	old := r.leader()
	old.do(func() {
		for range doomedEntries {
			old.mustReturn("Start", func() { old.raft.Start(doomed) })
		}
		old.wait(shortPoll)
	})

	r.cutOff = old.me
	isDone := r.propose() && r.settle(overwritten)
	r.cutOff = nobody
	return isDone && r.settle(overwritten)
}

func (r *rehearsal) propose() bool {
	if !r.runUntil("no leader was elected", func() bool { return r.leader() != nil }) {
		return false
	}

	s := r.leader()
	c := rehearsalCommand(len(r.terms))
	s.do(func() {
		s.mustReturn("Start", func() {
			_, r.terms[c], _ = s.raft.Start(c)
		})
	})
	r.takeSample(s, proposed)
	return !r.hasFailed()
}

// settle runs until the connected servers have applied every command, and takes a sample of each.
func (r *rehearsal) settle(m moment) bool {
	isBehind := func(s *server) bool { return len(s.Commands) < len(r.terms) }
	isSettled := func() bool { return r.leader() != nil && !slices.ContainsFunc(r.connected(), isBehind) }
	if !r.runUntil("a command was not applied", isSettled) {
		return false
	}

	for _, s := range r.connected() {
		for i, c := range s.Commands {
			if command(c) != rehearsalCommand(i) || s.gotWrongIndex {
				r.trouble = "applyCh delivered a wrong command or index"
				return false
			}
		}
		r.takeSample(s, m)
	}
	return true
}

func (r *rehearsal) connected() []*server {
	return filter(r.servers, func(s *server) bool { return s.me != r.cutOff })
}

// leader returns the leader of the connected servers, or nil if they have none or are in different terms.
func (r *rehearsal) leader() (leader *server) {
	connected := r.connected()
	for _, s := range connected {
		if s.term != connected[0].term {
			return nil
		}
		if s.isLeader {
			leader = s
		}
	}
	return leader
}

// follower returns the server after the leader.
func (r *rehearsal) follower() *server {
	return r.servers[(r.leader().me+1)%len(r.servers)]
}

// runUntil moves the clocks together and delivers messages at once, until the condition holds. It reports whether that
// has succeeded. The clock of a server that is cut off stands still.
func (r *rehearsal) runUntil(troubleOnTimeout string, condition func() bool) bool {
	const (
		timeout     = 20 * time.Second
		interval    = 2 * tick
		maxMessages = 10_000
	)

	for range timeout / interval {
		for _, s := range r.connected() {
			s.do(func() {
				s.wait(interval)
				s.getState(skipIfCalling)
			})
			r.deliverAll()
		}

		if r.hasFailed() {
			return false
		}
		if condition() {
			return true
		}
		if r.delivered > maxMessages {
			break
		}
	}

	r.trouble = troubleOnTimeout
	return false
}

func (r *rehearsal) deliverAll() {
	const rounds = 4 // limited, since some Rafts answer every reply with a request
	for range rounds {
		for _, from := range r.servers {
			messages := from.outbox
			from.outbox = nil
			for _, m := range messages {
				r.deliver(from, m)
			}
		}
	}
}

func (r *rehearsal) deliver(from *server, m message) {
	to := r.servers[slices.Index(rehearsalIDs, m.To)]
	if from.me == r.cutOff || to.me == r.cutOff || r.hasFailed() {
		return
	}

	r.delivered++
	to.do(func() {
		to.receive(from.me, m.Body)
		to.getState(skipIfCalling)
	})

	if m.Type == "RequestVote" && !m.Body.IsPreVote {
		r.takeSample(to, voteRequested)
		r.samples[len(r.samples)-1].candidate = from.me
	}
}

// hasFailed records a server's failure in r.trouble, and reports whether there is any trouble.
func (r *rehearsal) hasFailed() bool {
	for _, s := range r.servers {
		if s.failure != nil {
			r.trouble = s.failure.what
			if s.failure.where != "" {
				r.trouble += " (at " + s.failure.where + ")"
			}
		}
	}
	return r.trouble != ""
}

func (r *rehearsal) takeSample(s *server, m moment) {
	sources := sourcesIn(s.raft)
	maps.Copy(r.sources, sources)

	values := map[string][]cell{}
	for name, source := range sources {
		values[name] = source.read(s.raft)
	}

	snapshot := readSnapshot(s.disk().Snapshot)
	lastInSnapshot := rehearsalCommand(len(snapshot.Commands) - 1)
	r.samples = append(r.samples, sample{
		values:       values,
		moment:       m,
		server:       s.me,
		applied:      s.Index,
		commands:     len(s.Commands),
		snapshotTerm: r.terms[lastInSnapshot],
	})
}

func (r *rehearsal) samplesAt(moments ...moment) []sample {
	return filter(r.samples, func(s sample) bool { return slices.Contains(moments, s.moment) })
}
