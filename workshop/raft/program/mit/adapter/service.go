package main

// The service above the Raft. Like the course's tester, it is one goroutine that reads applyCh and takes snapshots. Its
// state is the list of the commands that it has got.

import (
	"bytes"
	"encoding/gob"
	"reflect"
	"slices"
)

// A command has a type of its own, so that nothing that a Raft puts in its log by itself is taken for one.
type command string

func init() { gob.RegisterName("command", command("")) }

type service struct {
	state
	applied           []delivery // since the last reply
	made              chan struct{}
	snapshotNow       chan struct{}
	snapshotAfterNext bool
	lastSnapshot      int // the index of the last that it has taken or restored. The tester never takes one twice.
	saved             struct {
		snapshot []byte
		index    int
	} // see savedIndex
	isSpoiled   bool
	serviceCall invocation
}

type state struct {
	Index    int
	Commands []string
}

// A delivery is a command, a blank entry or a snapshot.
type delivery struct {
	index, expected int
	command         command
	restored        *state
}

func (s state) endsWith(c command) bool {
	return len(s.Commands) > 0 && s.Commands[len(s.Commands)-1] == string(c)
}

// startService returns applyCh.
func (s *server) startService(applyMsg reflect.Type, snapshot []byte) reflect.Value {
	applyCh := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, applyMsg), 0)
	s.made, s.snapshotNow = make(chan struct{}), make(chan struct{}, 1)
	if len(snapshot) > 0 {
		s.restore(readSnapshot(snapshot))
	}
	cases := []reflect.SelectCase{{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(s.snapshotNow)}, {Dir: reflect.SelectRecv, Chan: applyCh}}
	go func() {
		for {
			switch chosen, m, isOpen := reflect.Select(cases); {
			case !isOpen:
				return
			case chosen == 0:
				s.takeSnapshot()
			case m.FieldByName("SnapshotValid").IsValid() && m.FieldByName("SnapshotValid").Bool():
				s.install(intField(m, "SnapshotTerm"), intField(m, "SnapshotIndex"), m.FieldByName("Snapshot").Bytes())
			case m.FieldByName("CommandValid").Bool():
				s.apply(intField(m, "CommandIndex"), m.FieldByName("Command").Interface())
			}
		}
	}()
	return applyCh
}

func intField(m reflect.Value, name string) int {
	n, _ := integer(m.FieldByName(name))
	return n
}

func (s *server) apply(index int, value any) {
	if index <= s.Index && serviceIgnoresOldCommands {
		return
	}
	c, _ := value.(command)
	s.applied = append(s.applied, delivery{index: index, expected: s.Index + 1, command: c})
	if c != "" {
		s.Commands = append(s.Commands, string(c))
	}
	// After a wrong index, a snapshot would be wrong too, and might be blamed instead.
	s.Index, s.isSpoiled = index, s.isSpoiled || index != s.Index+1
	if s.snapshotAfterNext {
		s.snapshotAfterNext = false
		s.note("Its service calls Snapshot(%d).", index)
		s.takeSnapshot()
	}
}

func (s *server) takeSnapshot() {
	<-s.made
	if raft, ok := s.raft.(interface{ Snapshot(int, []byte) }); ok && s.Index > s.lastSnapshot && !s.isSpoiled {
		s.lastSnapshot = s.Index
		snapshot := encode(s.Index, s.Commands) // the tester's snapshots also begin with the index
		s.serviceCall.run("Snapshot", func() { raft.Snapshot(s.Index, snapshot) })
	}
}

func (s *server) install(term, index int, snapshot []byte) {
	if raft, ok := s.raft.(interface{ CondInstallSnapshot(int, int, []byte) bool }); ok && serviceAsksBeforeInstalling {
		s.serviceCall.run("CondInstallSnapshot", func() { ok = raft.CondInstallSnapshot(term, index, snapshot) })
		if !ok {
			return
		}
	}
	s.restore(state{index, readSnapshot(snapshot).Commands})
}

func (s *server) restore(to state) {
	s.lastSnapshot = to.Index
	s.state, s.applied = state{to.Index, slices.Clone(to.Commands)}, append(s.applied, delivery{index: to.Index, restored: &to})
}

// savedIndex returns the index of the Persister's snapshot. Decoding that in every step would slow the search down.
func (s *server) savedIndex() int {
	if now := s.persister.ReadSnapshot(); !bytes.Equal(now, s.saved.snapshot) {
		s.saved.snapshot, s.saved.index = now, readSnapshot(now).Index
	}
	return s.saved.index
}

// readSnapshot returns an empty state for anything that is not a snapshot.
func readSnapshot(snapshot []byte) state {
	read := state{Commands: []string{}}
	if decoder := gob.NewDecoder(bytes.NewReader(snapshot)); decoder.Decode(&read.Index) != nil || decoder.Decode(&read.Commands) != nil {
		return state{Commands: []string{}}
	}
	return read
}
