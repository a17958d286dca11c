package main

// Before the first call, the adapter runs a cluster of three through a few easy situations, in which it knows what the log,
// the commit index and the vote must be. recognize.go then looks for the fields that had these values. The rehearsal gives
// no verdict: if the Raft fails, it just ends early.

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
	asker        int // for the moment "asked"
}

type moment int

const (
	started     moment = iota
	asked              // it has just handled a request for its vote
	proposed           // it is the leader, and has an entry that is not committed
	settled            // it has applied all of its log
	recovered          // the same, after it has installed a snapshot or restarted. Its commit index may lag.
	overwritten        // the same, after a new leader has replaced several of its entries by fewer
)

type rehearsal struct {
	t             *testing.T
	servers       []*server
	cutOff        int
	delivered     int
	sources       map[string]source
	samples       []sample
	terms         map[command]int // of the commands, as Start returned them
	firstSnapshot int             // its index, or 0
	trouble       string          // why it ended early
}

var three = []string{"n1", "n2", "n3"}

// rehearsed returns the commands that are proposed, from number 0 on.
func rehearsed(number int) command { return command(fmt.Sprint("rehearsed", number)) }

// rehearse calls mayBegin before each of its steps, with the number of those before it.
func rehearse(t *testing.T, mayBegin func(step int) bool) *rehearsal {
	r := &rehearsal{t: t, cutOff: nobody, sources: map[string]source{}, terms: map[command]int{}}
	for _, id := range three {
		r.servers = append(r.servers, newServer(t, id, three, disk{}))
	}
	if r.hasFailed() {
		return r
	}
	r.sample(r.servers[0], started)
	for i, step := range []func() bool{
		r.commit, r.commit, r.commit,
		r.changeLeader, r.changeLeader,
		r.planSnapshots, r.snapshot, r.commit, r.commit, r.snapshot, r.commit,
		r.installSnapshot, r.restart, r.overwrite,
	} {
		if !mayBegin(i) {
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

func (r *rehearsal) installSnapshot() bool {
	r.cutOff = (r.leader().me + 1) % len(three)
	isDone := r.commit() && r.commit() && r.snapshot()
	r.cutOff = nobody
	return isDone && r.settle(recovered) && r.propose() && r.settle(recovered)
}

func (r *rehearsal) restart() bool {
	old := r.servers[(r.leader().me+1)%len(three)]
	r.servers[old.me] = newServer(r.t, three[old.me], three, old.disk())
	return r.propose() && r.settle(recovered)
}

const doomed = command("doomed")

func (r *rehearsal) overwrite() bool {
	old := r.leader()
	old.do(func() {
		for range 5 {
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
	s, c := r.leader(), rehearsed(len(r.terms))
	s.do(func() {
		s.mustReturn("Start", func() {
			_, r.terms[c], _ = s.raft.Start(c)
		})
	})
	r.sample(s, proposed)
	return !r.hasFailed()
}

// settle runs until the servers have applied every command.
func (r *rehearsal) settle(m moment) bool {
	isBehind := func(s *server) bool { return len(s.Commands) < len(r.terms) }
	if !r.runUntil("a command was not applied", func() bool { return r.leader() != nil && !slices.ContainsFunc(r.connected(), isBehind) }) {
		return false
	}
	for _, s := range r.connected() {
		for i, c := range s.Commands {
			if command(c) != rehearsed(i) || s.isSpoiled {
				r.trouble = "applyCh delivered a wrong command or index"
				return false
			}
		}
		r.sample(s, m)
	}
	return true
}

func (r *rehearsal) connected() []*server {
	return slices.DeleteFunc(slices.Clone(r.servers), func(s *server) bool { return s.me == r.cutOff })
}

// leader returns the server that all who are connected follow, or nil.
func (r *rehearsal) leader() (leader *server) {
	connected := r.connected()
	for _, s := range connected {
		if s.term != connected[0].term {
			return nil
		} else if s.isLeader {
			leader = s
		}
	}
	return leader
}

// runUntil moves the clocks together, and delivers messages at once. The clock of a server that is cut off stands still.
func (r *rehearsal) runUntil(otherwise string, condition func() bool) bool {
	const step, mostMessages = 2 * tick, 10_000
	for range 20 * time.Second / step {
		for _, s := range r.connected() {
			s.do(func() { s.wait(step); s.getState(true) })
			r.deliver()
		}
		if r.hasFailed() || condition() {
			return r.trouble == ""
		}
		if r.delivered > mostMessages {
			break
		}
	}
	r.trouble = otherwise
	return false
}

func (r *rehearsal) deliver() {
	const rounds = 4 // some Rafts answer every reply with a request
	for range rounds {
		for _, from := range r.servers {
			messages := from.outbox
			from.outbox = nil
			for _, m := range messages {
				to := r.servers[slices.Index(three, m.To)]
				if from.me != r.cutOff && to.me != r.cutOff && !r.hasFailed() {
					r.delivered++
					to.do(func() { to.receive(from.me, m.Body); to.getState(true) })
					if m.Type == "RequestVote" && !m.Body.IsPreVote {
						r.sample(to, asked)
						r.samples[len(r.samples)-1].asker = from.me
					}
				}
			}
		}
	}
}

func (r *rehearsal) hasFailed() bool {
	for _, s := range r.servers {
		if s.failure != nil {
			if r.trouble = s.failure.what; s.failure.where != "" {
				r.trouble += " (at " + s.failure.where + ")"
			}
		}
	}
	return r.trouble != ""
}

func (r *rehearsal) sample(s *server, m moment) {
	sources, values := sourcesIn(s.raft), map[string][]cell{}
	for name, source := range sources {
		values[name] = source.read(s.raft)
	}
	maps.Copy(r.sources, sources)
	snapshotTerm := r.terms[rehearsed(len(readSnapshot(s.disk().Snapshot).Commands)-1)]
	r.samples = append(r.samples, sample{values: values, moment: m, server: s.me, applied: s.Index, commands: len(s.Commands), snapshotTerm: snapshotTerm})
}

// at returns the samples from moments of these kinds.
func (r *rehearsal) at(moments ...moment) []sample {
	return slices.DeleteFunc(slices.Clone(r.samples), func(s sample) bool { return !slices.Contains(moments, s.moment) })
}
