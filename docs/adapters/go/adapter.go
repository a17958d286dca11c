// Lets the workshop test etcd's raft library, version 3.4, as Debian packages it. See docs/test-your-raft/README.md.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"runtime"
	"strconv"
	"strings"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

type call struct {
	Call, ID, Command string
	Servers           []string
	Disk              map[string][]byte
	MaxEntries        uint64
	Body              []byte
}

type reply struct {
	Role   string            `json:"role"`
	Term   uint64            `json:"term"`
	Vote   string            `json:"vote,omitempty"`
	Base   base              `json:"base"`
	Keep   uint64            `json:"keep"`
	Log    [][2]any          `json:"log"`
	Commit uint64            `json:"commit"`
	Apply  []any             `json:"apply,omitempty"`
	Save   map[string][]byte `json:"save,omitempty"`
	Send   []message         `json:"send,omitempty"`
}

type base struct {
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
}

type message struct {
	To   string `json:"to"`
	Type string `json:"type"`
	Name string `json:"name"`
	Text string `json:"text"`
	Body []byte `json:"body"`
}

type server struct {
	node     *raft.RawNode
	storage  *raft.MemoryStorage
	state    pb.HardState
	shown    uint64 // the workshop already knows the log up to this index
	members  pb.ConfState
	applied  uint64 // the state machine: how far it has got, and the commands up to there
	commands []string
}

var servers = map[string]*server{}

var roles = map[raft.StateType]string{raft.StateFollower: "follower", raft.StateCandidate: "candidate", raft.StateLeader: "leader"}

// For each of the library's messages, the nearest of Figure 2's four types.
var types = map[pb.MessageType]string{
	pb.MsgVote: "RequestVote", pb.MsgVoteResp: "RequestVoteResponse",
	pb.MsgApp: "AppendEntries", pb.MsgAppResp: "AppendEntriesResponse",
	pb.MsgHeartbeat: "AppendEntries", pb.MsgHeartbeatResp: "AppendEntriesResponse",
	pb.MsgSnap: "InstallSnapshot",
}

func main() {
	runtime.GOMAXPROCS(1) // there is one call at a time, and more threads only slow it down
	raft.SetLogger(quiet{&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}})

	in := json.NewDecoder(os.Stdin)
	out := json.NewEncoder(os.Stdout)
	for {
		var c call
		if in.Decode(&c) != nil {
			return
		}
		check(out.Encode(answer(c)))
	}
}

func answer(c call) (result any) {
	defer func() {
		if problem := recover(); problem != nil {
			result = map[string]string{"error": fmt.Sprint(problem), "where": whereItPanicked()}
		}
	}()

	r := reply{Save: map[string][]byte{}}
	switch s := servers[c.ID]; c.Call {
	case "start":
		servers[c.ID] = start(c, &r)
	case "timeout":
		s.node.Campaign()
	case "heartbeat":
		s.node.Tick()
	case "propose":
		s.node.Propose([]byte(c.Command))
	case "snapshot":
		snapshot := must(s.storage.CreateSnapshot(s.applied, &s.members, must(json.Marshal(s.commands))))
		r.Save["snapshot"] = must(snapshot.Marshal())
		check(s.storage.Compact(s.applied))
	case "receive":
		var m pb.Message
		check(m.Unmarshal(c.Body))
		s.node.Step(m)
	}

	servers[c.ID].drain(&r)
	servers[c.ID].describe(&r)
	return r
}

// start builds a server from its disk and nothing else. A new log begins with a snapshot that names the members.
func start(c call, r *reply) *server {
	s := &server{storage: raft.NewMemoryStorage(), state: pb.HardState{Term: 1, Commit: 1}}
	first := pb.SnapshotMetadata{Index: 1, Term: 1}
	for _, id := range c.Servers {
		first.ConfState.Voters = append(first.ConfState.Voters, must(strconv.ParseUint(id[1:], 10, 64)))
	}

	snapshot := pb.Snapshot{Metadata: first, Data: []byte("[]")}
	if saved := c.Disk["snapshot"]; saved != nil {
		snapshot.Reset()
		check(snapshot.Unmarshal(saved))
	}
	s.restore(snapshot, r)

	check(s.state.Unmarshal(c.Disk["state"]))
	if s.state.Commit < s.applied { // it is saved lazily, and the library refuses one that is behind the snapshot
		s.state.Commit = s.applied
	}
	check(s.storage.SetHardState(s.state))

	for index := s.applied + 1; len(c.Disk[fmt.Sprint(index)]) > 0; index++ {
		var entry pb.Entry
		check(entry.Unmarshal(c.Disk[fmt.Sprint(index)]))
		check(s.storage.Append([]pb.Entry{entry}))
	}

	s.node = must(raft.NewRawNode(&raft.Config{
		ID: must(strconv.ParseUint(c.ID[1:], 10, 64)), Storage: s.storage,
		ElectionTick: 1 << 30, HeartbeatTick: 1, // so the library's own random election timer never fires
		MaxSizePerMsg:            (c.MaxEntries - 1) * 1000, // in bytes; 0 means one entry
		MaxCommittedSizePerReady: 1 << 20, MaxInflightMsgs: 256,
	}))
	return s
}

// restore replaces the log and the state machine.
func (s *server) restore(snapshot pb.Snapshot, r *reply) {
	check(s.storage.ApplySnapshot(snapshot))
	s.members = snapshot.Metadata.ConfState
	s.applied = snapshot.Metadata.Index
	s.shown = 0

	s.commands = nil
	check(json.Unmarshal(snapshot.Data, &s.commands))
	r.Apply = append(r.Apply, map[string]any{"index": s.applied, "commands": s.commands})
}

// drain is the loop that the library asks of every application: save, send, apply.
func (s *server) drain(r *reply) {
	for s.node.HasReady() {
		ready := s.node.Ready()
		if !raft.IsEmptyHardState(ready.HardState) {
			s.state = ready.HardState
		}

		hasSnapshot := !raft.IsEmptySnap(ready.Snapshot)
		if hasSnapshot {
			s.restore(ready.Snapshot, r)
			r.Save["snapshot"] = must(ready.Snapshot.Marshal())
			r.Save[fmt.Sprint(s.applied+1)] = nil // nil ends the log
		}
		if ready.MustSync || hasSnapshot { // false if only the commit index has changed, which a crash may therefore lose
			r.Save["state"] = must(s.state.Marshal())
		}

		for _, entry := range ready.Entries {
			r.Save[fmt.Sprint(entry.Index)] = must(entry.Marshal())
			r.Save[fmt.Sprint(entry.Index+1)] = nil
			if entry.Index <= s.shown {
				s.shown = entry.Index - 1
			}
		}
		check(s.storage.Append(ready.Entries))

		for _, m := range ready.Messages {
			r.Send = append(r.Send, message{fmt.Sprint("n", m.To), types[m.Type], m.Type.String(), text(m), must(m.Marshal())})
		}

		for _, entry := range ready.CommittedEntries {
			s.applied = entry.Index
			if len(entry.Data) > 0 {
				r.Apply = append(r.Apply, string(entry.Data))
				s.commands = append(s.commands, string(entry.Data))
			}
		}

		s.node.Advance(ready)
		for _, m := range ready.Messages {
			if m.Type == pb.MsgSnap { // the library sends that follower nothing more until it hears that the snapshot has left
				s.node.ReportSnapshot(m.To, raft.SnapshotFinish)
			}
		}
	}
}

func (s *server) describe(r *reply) {
	status := s.node.BasicStatus()
	r.Base.Index = must(s.storage.FirstIndex()) - 1
	r.Base.Term = must(s.storage.Term(r.Base.Index))
	if s.shown < r.Base.Index {
		s.shown = r.Base.Index
	}

	r.Role = roles[status.RaftState]
	r.Term = status.Term
	r.Commit = status.Commit
	r.Keep = s.shown
	if status.Vote != raft.None {
		r.Vote = fmt.Sprint("n", status.Vote)
	}

	for last := must(s.storage.LastIndex()); s.shown < last; s.shown++ {
		var command any // null for a new leader's no-op entry
		if at, _ := s.storage.Entries(s.shown+1, s.shown+2, 0); len(at) == 1 && len(at[0].Data) > 0 {
			command = string(at[0].Data)
		}
		r.Log = append(r.Log, [2]any{must(s.storage.Term(s.shown + 1)), command})
	}
}

// text describes a message in a trace.
func text(m pb.Message) string {
	switch {
	case m.Reject:
		return "refused"
	case m.Type == pb.MsgVote:
		return fmt.Sprintf("its log ends at entry %d of term %d", m.Index, m.LogTerm)
	case m.Type == pb.MsgApp:
		return fmt.Sprintf("%d after entry %d of term %d, commit %d", len(m.Entries), m.Index, m.LogTerm, m.Commit)
	case m.Type == pb.MsgAppResp:
		return fmt.Sprint("has everything up to ", m.Index)
	case m.Type == pb.MsgSnap:
		return fmt.Sprintf("up to entry %d of term %d", m.Snapshot.Metadata.Index, m.Snapshot.Metadata.Term)
	case m.Type == pb.MsgHeartbeat:
		return fmt.Sprint("commit ", m.Commit)
	}
	return "yes"
}

// whereItPanicked returns the innermost frame that belongs neither to the runtime nor to a logger.
func whereItPanicked() string {
	for depth := 2; ; depth++ {
		_, file, line, ok := runtime.Caller(depth)
		isRuntime := strings.Contains(file, "/runtime/")
		isLogger := strings.HasSuffix(file, "/log/log.go") || strings.HasSuffix(file, "/logger.go")
		if !ok || !(isRuntime || isLogger) {
			return fmt.Sprintf("%s:%d", file, line)
		}
	}
}

// quiet saves the time that formatting discarded lines would take.
type quiet struct{ *raft.DefaultLogger }

func (quiet) Infof(string, ...any) {}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
