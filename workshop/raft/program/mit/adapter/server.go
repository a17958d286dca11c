package main

// One life of one server, from Make until it crashes. It runs in a bubble of testing/synctest, which gives it a clock
// of its own. That clock moves only when the adapter waits.

import (
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"workshop.local/adapter/hooks/labrpc"
)

// What a Raft and a Persister have in every year of the course.
type (
	raft interface {
		GetState() (term int, isLeader bool)
		Start(command any) (index, term int, isLeader bool)
	}
	persister interface {
		ReadRaftState() []byte
		ReadSnapshot() []byte
	}
)

// A disk is what survives a crash.
type disk struct {
	// Lives counts the starts, so that a reply to an earlier life is not taken for one to this.
	Lives int
	// VoteTerm is the last term in which the server was seen to vote.
	VoteTerm        int
	State, Snapshot []byte
}

type server struct {
	network
	service
	goroutines

	ids       []string
	me        int
	life      int // how often the server has been started, including this time
	raft      raft
	persister persister

	work chan func() // passes a function into the bubble; see do
	done chan struct{}

	term         int  // as GetState last returned it
	isLeader     bool // likewise
	getStateCall invocation
	isStale      bool   // whether the last GetState had to wait, so that the server may have moved on
	onState      func() // is called when GetState returns, before any other goroutine runs

	notes   []string // sentences for the current step of a counterexample
	failure *failure
}

// The clock moves in steps of this size.
const tick = 5 * time.Millisecond

func newServer(t *testing.T, id string, ids []string, saved disk) *server {
	s := &server{
		network: network{callCounts: map[uint32]int{}},
		ids:     ids,
		me:      slices.Index(ids, id),
		life:    saved.Lives + 1,
		work:    make(chan func()),
		done:    make(chan struct{}),
		onState: func() {},
	}
	seed := uint64(s.life*len(ids) + s.me) // differs for each life of each server
	s.goroutines = newGoroutines(seed)

	go synctest.Test(t, func(*testing.T) {
		for f := range s.work { // the clock stands still here, because this channel is from outside the bubble
			f()
			synctest.Wait()
			s.done <- struct{}{}
		}
	})

	s.do(func() { s.boot(saved) })
	return s
}

// do calls f in the server's bubble, and returns when all the server's goroutines are blocked. Methods that run the
// Raft or move its clock may be called only from f.
func (s *server) do(f func()) {
	switchTo(s)
	s.work <- f
	<-s.done
}

// boot calls Make(peers, me, persister, applyCh). It uses reflection, since the types differ from year to year.
func (s *server) boot(saved disk) {
	maker := reflect.ValueOf(makeRaft)
	persisterType := maker.Type().In(2).Elem()
	applyMsgType := maker.Type().In(3).Elem()

	peers := make([]*labrpc.ClientEnd, len(s.ids))
	for to := range peers {
		send := func(method string, args, reply any) bool { return s.call(to, method, args, reply) }
		peers[to] = &labrpc.ClientEnd{Send: send}
	}
	s.persister = newPersister(persisterType, saved)
	applyCh := s.startService(applyMsgType, saved.Snapshot)

	args := []reflect.Value{reflect.ValueOf(peers), reflect.ValueOf(s.me), reflect.ValueOf(s.persister), applyCh}
	s.mustReturn("Make", func() {
		results := maker.Call(args)
		s.raft = results[0].Interface().(raft)
		close(s.made)
	})
}

func newPersister(t reflect.Type, saved disk) persister {
	created := reflect.New(t).Interface().(persister)
	switch p := created.(type) {
	case interface{ SaveStateAndSnapshot(state, snapshot []byte) }:
		p.SaveStateAndSnapshot(saved.State, saved.Snapshot)
	case interface{ Save(state, snapshot []byte) }:
		p.Save(saved.State, saved.Snapshot)
	}
	return created
}

func (s *server) disk() disk {
	return disk{Lives: s.life, State: s.persister.ReadRaftState(), Snapshot: s.persister.ReadSnapshot()}
}

// waitUntil moves the clock until the condition holds, and reports whether it does.
func (s *server) waitUntil(limit time.Duration, condition func() bool) bool {
	for {
		synctest.Wait()
		if condition() {
			return true
		}

		limit -= tick
		if limit < 0 || s.failure != nil {
			return false
		}

		s.iterations = 0
		time.Sleep(tick)
	}
}

func (s *server) wait(duration time.Duration) {
	s.waitUntil(duration, func() bool { return false })
}

// mustReturn calls a method of the Raft on a new goroutine, and waits until it returns or a goroutine is held back.
func (s *server) mustReturn(name string, method func()) {
	var i invocation
	go i.run(name, method)
	s.await(&i)
}

// A waitPolicy says what to do if GetState blocks while the Raft keeps its lock during a Call. Waiting moves the clock
// until the Call fails, so if the adapter always waited, such a Raft would never get a reply in time.
type waitPolicy int

const (
	alwaysWait waitPolicy = iota
	skipIfCalling
)

// getState updates s.term and s.isLeader, and reports whether it has.
func (s *server) getState(policy waitPolicy) bool {
	synctest.Wait()
	if s.failure != nil {
		return false
	}

	// This GetState is only the adapter's way to observe the Raft, so no goroutine is held back during it.
	armed := s.armed
	s.armed = nil
	defer func() { s.armed = armed }()

	if !s.getStateCall.isRunning() {
		go s.getStateCall.run("GetState", func() {
			s.term, s.isLeader = s.raft.GetState()
			s.onState()
		})
	}
	synctest.Wait()

	s.isStale = s.getStateCall.isRunning()
	if !s.isStale {
		return true
	}
	if policy == skipIfCalling && s.hasCallUnderLock() {
		return false
	}

	if s.held != nil {
		s.note("The goroutine at %s goes on, since GetState waits for it.", s.held.place)
		s.release()
	}
	s.await(&s.getStateCall)
	return s.failure == nil
}
