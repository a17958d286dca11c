package main

import (
	"encoding/json"
	"fmt"
)

// Provided: the types for projects 3 to 7. Each contract.ts explains their fields.

// JSON is an opaque value that you pass along unchanged: commands and, in project 6, proposals and the machine's states
// and results.
type JSON = json.RawMessage

// RangeError is for code that chooses to validate its arguments. Example: panic(RangeError("index is below 0")).
type RangeError string
type NotImplemented string

type Entry struct {
	Term    int  `json:"term"`
	Command JSON `json:"command"`
}

func (entry Entry) String() string { return fmt.Sprintf("{%d %s}", entry.Term, entry.Command) }

type Log struct {
	Base struct {
		Index int `json:"index"`
		Term  int `json:"term"`
	} `json:"base"`
	Entries []Entry `json:"entries"`
}

// ServerID is a server's name, or "" where the specs say null.
type ServerID string

func (id ServerID) MarshalJSON() ([]byte, error) {
	if id == "" {
		return []byte("null"), nil
	}
	return json.Marshal(string(id))
}

type Node struct {
	ID           ServerID         `json:"id"`
	Voters       []ServerID       `json:"voters"`
	OldVoters    []ServerID       `json:"oldVoters"`
	CurrentTerm  int              `json:"currentTerm"`
	VotedFor     ServerID         `json:"votedFor"`
	Log          Log              `json:"log"`
	CommitIndex  int              `json:"commitIndex"`
	LastApplied  int              `json:"lastApplied"`
	Role         string           `json:"role"`
	Leader       ServerID         `json:"leader"`
	VotesGranted []ServerID       `json:"votesGranted"`
	NextIndex    map[ServerID]int `json:"nextIndex"`
	MatchIndex   map[ServerID]int `json:"matchIndex"`
}

// Event has the fields of all events and messages, and of the effects that project 6 receives. Type determines which
// fields are used.
type Event struct {
	Type                                    string
	From, To, Leader                        ServerID
	Term, Index, MatchIndex                 int
	PrevLogIndex, PrevLogTerm, LeaderCommit int
	LastLogIndex, LastLogTerm               int
	Success, VoteGranted                    bool
	Entries                                 []Entry
	Entry                                   Entry
	Command                                 JSON
}

// Effect is an action that a server requests, as in Effect{"type": "accepted", "index": 3, "term": 2}.
type Effect map[string]any

// Machine is the state machine that project 6 applies commands to.
type Machine struct{ Initial, Apply JSON }
