package raft

// Threads, timers and blocking calls around our Go solution, for the tests of --mit. It has only what the adapter needs of
// the course's interface, and would not pass the course's tests. course.ts adds the other files.

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"log"
	"math/rand"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"time"

	"course/labrpc"
)

type Raft struct {
	mu        sync.Mutex
	peers     []*labrpc.ClientEnd
	persister *Persister
	node      Node
	votedFor  int // node.VotedFor as a number
	snapshot  []byte
	deadline  time.Time
	applyCh   chan ApplyMsg
	toApply   []ApplyMsg
	hasWork   *sync.Cond
}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, persister: persister, applyCh: applyCh, snapshot: persister.ReadSnapshot()}
	rf.hasWork = sync.NewCond(&rf.mu)
	if saved := persister.ReadRaftState(); len(saved) > 0 {
		if err := gob.NewDecoder(bytes.NewReader(saved)).Decode(&rf.node); err != nil {
			log.Fatal(err)
		}
	}
	rf.node.ID, rf.node.Role = ServerID(fmt.Sprint(me)), "follower"
	rf.node.CommitIndex, rf.node.LastApplied = rf.node.Log.Base.Index, rf.node.Log.Base.Index
	for i := range peers {
		rf.node.Voters = append(rf.node.Voters, ServerID(fmt.Sprint(i)))
	}
	rf.votedFor = number(rf.node.VotedFor)
	rf.resetTimer()
	go rf.ticker()
	go rf.applier()
	return rf
}

func number(id ServerID) int {
	if n, err := strconv.Atoi(string(id)); err == nil {
		return n
	}
	return -1
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.node.CurrentTerm, rf.node.Role == "leader"
}

func (rf *Raft) Start(command interface{}) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.handle(Event{Type: "propose", Command: command}, nil)
	return lastIndex(rf.node.Log), rf.node.CurrentTerm, rf.node.Role == "leader"
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.node.Log.Base.Index {
		rf.compact(index, *termAt(rf.node.Log, index), entriesFrom(rf.node.Log, index+1, nil), snapshot)
		rf.persist()
	}
}

func (rf *Raft) compact(index, term int, rest []Entry, snapshot []byte) {
	rf.node.Log.Base.Index, rf.node.Log.Base.Term, rf.node.Log.Entries = index, term, rest
	rf.snapshot = snapshot
}

func (rf *Raft) RequestVote(args *Event, reply *Event) { rf.AppendEntries(args, reply) }

func (rf *Raft) AppendEntries(args *Event, reply *Event) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.handle(*args, reply)
}

// InstallSnapshot gets an AppendEntries that begins after the snapshot, with the snapshot as its command.
func (rf *Raft) InstallSnapshot(args *Event, reply *Event) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	index, own := args.PrevLogIndex, termAt(rf.node.Log, args.PrevLogIndex)
	if args.Term >= rf.node.CurrentTerm && index > rf.node.CommitIndex && (own == nil || *own != args.PrevLogTerm) {
		rf.compact(index, args.PrevLogTerm, nil, args.Command.([]byte))
		rf.node.CommitIndex, rf.node.LastApplied = index, index
		rf.apply(ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotIndex: index})
	}
	rf.handle(*args, reply)
}

// handle is called with the lock held.
func (rf *Raft) handle(event Event, reply *Event) {
	node, effects := step(rf.node, cutAtBase(event, rf.node.Log))
	rf.node, rf.votedFor = node, number(node.VotedFor)
	rf.persist()
	for _, effect := range effects {
		switch effect["type"] {
		case "resetElectionTimer":
			rf.resetTimer()
		case "apply":
			rf.apply(ApplyMsg{CommandValid: true, Command: effect["entry"].(Entry).Command, CommandIndex: effect["index"].(int)})
		case "needSnapshot":
			base := Effect{"prevLogIndex": node.Log.Base.Index, "prevLogTerm": node.Log.Base.Term, "command": rf.snapshot}
			go rf.call("InstallSnapshot", messageIn(send(node, "AppendEntries", effect["to"].(ServerID), base)))
		case "send":
			if message := messageIn(effect); strings.HasSuffix(message.Type, "Response") {
				*reply = message
			} else {
				go rf.call(message.Type, message)
			}
		}
	}
}

func messageIn(effect Effect) (message Event) {
	for key, value := range effect["message"].(Effect) {
		field := reflect.ValueOf(&message).Elem().FieldByName(strings.ToUpper(key[:1]) + key[1:])
		field.Set(reflect.Indirect(reflect.ValueOf(value)))
	}
	message.Entries = append([]Entry{}, message.Entries...)
	return message
}

func (rf *Raft) call(method string, args Event) {
	var reply Event
	if rf.peers[number(args.To)].Call("Raft."+method, &args, &reply) && reply.Type != "" {
		rf.mu.Lock()
		rf.handle(reply, nil)
		rf.mu.Unlock()
	}
}

func (rf *Raft) persist() {
	var state bytes.Buffer
	gob.NewEncoder(&state).Encode(Node{CurrentTerm: rf.node.CurrentTerm, VotedFor: rf.node.VotedFor, Log: rf.node.Log})
	rf.persister.Save(state.Bytes(), rf.snapshot)
}

func (rf *Raft) resetTimer() {
	rf.deadline = time.Now().Add(time.Duration(300+rand.Intn(300)) * time.Millisecond)
}

func (rf *Raft) ticker() {
	for {
		time.Sleep(50 * time.Millisecond)
		rf.mu.Lock()
		if rf.node.Role == "leader" {
			rf.handle(Event{Type: "heartbeatTimeout"}, nil)
		} else if time.Now().After(rf.deadline) {
			rf.handle(Event{Type: "electionTimeout"}, nil)
		}
		rf.mu.Unlock()
	}
}

func (rf *Raft) apply(m ApplyMsg) {
	rf.toApply = append(rf.toApply, m)
	rf.hasWork.Signal()
}

func (rf *Raft) applier() {
	for {
		rf.mu.Lock()
		for len(rf.toApply) == 0 {
			rf.hasWork.Wait()
		}
		next := rf.toApply[0]
		rf.toApply = rf.toApply[1:]
		rf.mu.Unlock()
		rf.applyCh <- next
	}
}

// cutAtBase removes the entries that the snapshot covers from an AppendEntries.
func cutAtBase(event Event, log Log) Event {
	discarded := log.Base.Index - event.PrevLogIndex
	if event.Type != "AppendEntries" || discarded <= 0 {
		return event
	}

	event.PrevLogIndex, event.PrevLogTerm = log.Base.Index, log.Base.Term
	event.Entries = event.Entries[min(discarded, len(event.Entries)):]
	return event
}
