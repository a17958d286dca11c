package main

// One life of one server, from Make until it crashes. It lives in a bubble of testing/synctest, which gives it a clock of its
// own. That clock moves only when the adapter waits.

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
	me, life  int
	raft      raft
	persister persister
	work      chan func()
	done      chan struct{}
	term      int // as GetState last returned them
	isLeader  bool
	question  invocation // of GetState
	isStale   bool       // whether the last one had to wait, so that the server may have moved on
	onState   func()     // is called when it returns, before any other goroutine runs
	notes     []string   // for the story
	failure   *failure
}

// The clock moves in steps of this size.
const tick = 5 * time.Millisecond

func newServer(t *testing.T, id string, ids []string, saved disk) *server {
	s := &server{ids: ids, me: slices.Index(ids, id), life: saved.Lives + 1, work: make(chan func()), done: make(chan struct{})}
	s.calls, s.onState = map[uint32]int{}, func() {}
	s.goroutines = newGoroutines(uint64(s.life*len(ids) + s.me))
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

// do calls f in the server's bubble, and returns when all its goroutines are blocked. Only f may use the other methods.
func (s *server) do(f func()) {
	switchTo(s)
	s.work <- f
	<-s.done
}

func (s *server) boot(saved disk) {
	maker := reflect.ValueOf(makeRaft)
	peers := make([]*labrpc.ClientEnd, len(s.ids))
	for to := range peers {
		peers[to] = &labrpc.ClientEnd{Send: func(method string, args, reply any) bool { return s.call(to, method, args, reply) }}
	}
	s.persister = reflect.New(maker.Type().In(2).Elem()).Interface().(persister)
	switch p := s.persister.(type) {
	case interface{ SaveStateAndSnapshot(state, snapshot []byte) }:
		p.SaveStateAndSnapshot(saved.State, saved.Snapshot)
	case interface{ Save(state, snapshot []byte) }:
		p.Save(saved.State, saved.Snapshot)
	}
	applyCh := s.startService(maker.Type().In(3).Elem(), saved.Snapshot)
	s.mustReturn("Make", func() {
		made := maker.Call([]reflect.Value{reflect.ValueOf(peers), reflect.ValueOf(s.me), reflect.ValueOf(s.persister), applyCh})
		s.raft = made[0].Interface().(raft)
		close(s.made)
	})
}

func (s *server) disk() disk {
	return disk{Lives: s.life, State: s.persister.ReadRaftState(), Snapshot: s.persister.ReadSnapshot()}
}

// waitUntil moves the clock until the condition holds, and reports whether it does.
func (s *server) waitUntil(limit time.Duration, condition func() bool) bool {
	for synctest.Wait(); !condition(); synctest.Wait() {
		if limit -= tick; limit < 0 || s.failure != nil {
			return false
		}
		s.turns = 0
		time.Sleep(tick)
	}
	return true
}

func (s *server) wait(duration time.Duration) {
	s.waitUntil(duration, func() bool { return false })
}

// mustReturn calls a method of the Raft on a new goroutine. It waits until that has returned, or a goroutine is held back.
func (s *server) mustReturn(name string, method func()) {
	var i invocation
	go i.run(name, method)
	s.await(&i)
}

// getState updates s.term and s.isLeader, and reports whether it has. Some Rafts keep their lock while they wait for replies.
// Such a Raft may be left alone, since no reply would ever be in time if the clock moved on until GetState returns.
func (s *server) getState(mayLeaveAlone bool) bool {
	if synctest.Wait(); s.failure != nil {
		return false
	}
	// The question is ours, and so it is no occasion to hold a goroutine back.
	armed := s.armed
	defer func() { s.armed = armed }()
	if s.armed = nil; !s.question.isRunning() {
		go s.question.run("GetState", func() {
			s.term, s.isLeader = s.raft.GetState()
			s.onState()
		})
	}
	synctest.Wait()
	if s.isStale = s.question.isRunning(); !s.isStale {
		return true
	}
	if mayLeaveAlone && s.callsUnderLock() {
		return false
	}
	if s.held != nil {
		s.note("The goroutine at %s goes on, since GetState waits for it.", s.held.place)
		s.release()
	}
	s.await(&s.question)
	return s.failure == nil
}
