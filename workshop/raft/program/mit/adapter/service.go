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
	applied           []delivery    // since the last reply
	made              chan struct{} // is closed when Make has returned
	snapshotNow       chan struct{} // asks the service to take a snapshot
	snapshotAfterNext bool          // whether to take a snapshot after the next command
	lastSnapshot      int           // the index of the last one taken or restored. The tester never takes one twice.
	saved             snapshotCache
	gotWrongIndex     bool       // whether a command has ever arrived out of order
	serviceCall       invocation // of Snapshot or CondInstallSnapshot
}

// A snapshotCache has the snapshot that savedIndex last decoded.
type snapshotCache struct {
	snapshot []byte
	index    int
}

type state struct {
	Index    int
	Commands []string
}

// A delivery is what has arrived on applyCh: a command, a blank entry or a snapshot.
type delivery struct {
	index    int
	expected int     // the index that an entry should have had
	command  command // "" for a blank entry or a snapshot
	restored *state  // nil unless this is a snapshot
}

func (s state) endsWith(c command) bool {
	return len(s.Commands) > 0 && s.Commands[len(s.Commands)-1] == string(c)
}

// startService restores the snapshot, if any, and starts the service's goroutine. It returns applyCh.
func (s *server) startService(applyMsg reflect.Type, snapshot []byte) reflect.Value {
	s.made = make(chan struct{})
	s.snapshotNow = make(chan struct{}, 1)
	if len(snapshot) > 0 {
		s.restore(readSnapshot(snapshot))
	}

	applyCh := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, applyMsg), 0)
	go s.runService(applyCh)
	return applyCh
}

func (s *server) runService(applyCh reflect.Value) {
	const (
		snapshotCase = iota
		applyCase
	)
	cases := []reflect.SelectCase{
		snapshotCase: {Dir: reflect.SelectRecv, Chan: reflect.ValueOf(s.snapshotNow)},
		applyCase:    {Dir: reflect.SelectRecv, Chan: applyCh},
	}

	for {
		chosen, m, isOpen := reflect.Select(cases)
		switch {
		case !isOpen:
			return
		case chosen == snapshotCase:
			s.takeSnapshot()
		case m.FieldByName("SnapshotValid").IsValid() && m.FieldByName("SnapshotValid").Bool():
			s.install(intField(m, "SnapshotTerm"), intField(m, "SnapshotIndex"), m.FieldByName("Snapshot").Bytes())
		case m.FieldByName("CommandValid").Bool():
			s.apply(intField(m, "CommandIndex"), m.FieldByName("Command").Interface())
		}
	}
}

func intField(m reflect.Value, name string) int {
	n, _ := asInt(m.FieldByName(name))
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
	if index != s.Index+1 {
		s.gotWrongIndex = true
	}
	s.Index = index

	if s.snapshotAfterNext {
		s.snapshotAfterNext = false
		s.note("Its service calls Snapshot(%d).", index)
		s.takeSnapshot()
	}
}

func (s *server) takeSnapshot() {
	<-s.made
	raft, hasMethod := s.raft.(interface{ Snapshot(int, []byte) })
	if !hasMethod || s.Index <= s.lastSnapshot || s.gotWrongIndex {
		return
	}

	s.lastSnapshot = s.Index
	snapshot := encode(s.Index, s.Commands) // the tester's snapshots also begin with the index
	s.serviceCall.run("Snapshot", func() { raft.Snapshot(s.Index, snapshot) })
}

func (s *server) install(term, index int, snapshot []byte) {
	raft, hasMethod := s.raft.(interface{ CondInstallSnapshot(int, int, []byte) bool })
	if hasMethod && serviceAsksBeforeInstalling {
		isAccepted := false
		s.serviceCall.run("CondInstallSnapshot", func() {
			isAccepted = raft.CondInstallSnapshot(term, index, snapshot)
		})
		if !isAccepted {
			return
		}
	}

	s.restore(state{Index: index, Commands: readSnapshot(snapshot).Commands})
}

func (s *server) restore(to state) {
	s.lastSnapshot = to.Index
	s.state = state{Index: to.Index, Commands: slices.Clone(to.Commands)}
	s.applied = append(s.applied, delivery{index: to.Index, restored: &to})
}

// savedIndex returns the index of the Persister's snapshot. Decoding that in every step would slow the search down.
func (s *server) savedIndex() int {
	snapshot := s.persister.ReadSnapshot()
	if !bytes.Equal(snapshot, s.saved.snapshot) {
		s.saved = snapshotCache{snapshot: snapshot, index: readSnapshot(snapshot).Index}
	}
	return s.saved.index
}

// readSnapshot returns an empty state for anything that is not a snapshot.
func readSnapshot(snapshot []byte) state {
	empty := state{Commands: []string{}}
	decoder := gob.NewDecoder(bytes.NewReader(snapshot))

	decoded := empty
	if err := decoder.Decode(&decoded.Index); err != nil {
		return empty
	}
	if err := decoder.Decode(&decoded.Commands); err != nil {
		return empty
	}
	return decoded
}
