package main

// Remote calls. A Call becomes a message, and its goroutine waits for another message with the reply.

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"hash/fnv"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"
)

type network struct {
	outbox  []message
	calls   map[uint32]int // for each digest, how many were made
	waiting []*pendingCall
}

type message struct {
	To      string `json:"to"`
	Type    string `json:"type"`
	Name    string `json:"name"`
	Text    string `json:"text"`
	Body    body   `json:"body"`
	saysYes bool   // whether one of its fields is true
}

type body struct {
	Call      callID
	Term      int // in the request
	IsPreVote bool
	Method    string
	Type      string
	IsReply   bool
	Data      []byte
}

// isBallotOf reports whether this asks for a real vote in a term, or answers such a request.
func (b body) isBallotOf(term int) bool {
	return b.Type == "RequestVote" && !b.IsPreVote && b.Term == term
}

// A callID is not simply a counter, so that a message stays the same when a story is shortened by the ones before it.
type callID struct {
	Life   int
	Digest uint32
	Count  int
}

type pendingCall struct {
	id          callID
	isUnderLock bool
	reply       chan []byte // nil for a failure
}

// callTimeout is how long a Call waits for its reply. The course's network takes between no time and seven seconds.
const callTimeout = time.Second

func (s *server) call(to int, method string, args, reply any) bool {
	method = method[strings.LastIndex(method, ".")+1:]
	if s.raft != nil && !reflect.ValueOf(s.raft).MethodByName(method).IsValid() {
		panic(fmt.Sprintf("labrpc: unknown method %s", method))
	}
	request := body{Term: termIn(args), Method: method, Type: typeOf(method, args), Data: encode(args)}
	request.IsPreVote = request.Type == "RequestVote" && (strings.Contains(method, "Pre") || saysPreVote.MatchString(describe(reflect.ValueOf(args))))
	digest := fnv.New32a()
	fmt.Fprintf(digest, "%d %s %s", to, method, request.Data)
	s.calls[digest.Sum32()]++
	request.Call = callID{s.life, digest.Sum32(), s.calls[digest.Sum32()]}
	pending := &pendingCall{request.Call, len(s.locks) > 0, make(chan []byte, 1)}
	s.waiting = append(s.waiting, pending)
	s.send(to, request, args)
	timer := time.AfterFunc(callTimeout, func() { s.finishCall(pending.id, nil) })
	data := <-pending.reply
	timer.Stop()
	if data != nil {
		decode(data, reply)
	}
	return data != nil
}

// finishCall reports whether the Call was still waiting.
func (s *server) finishCall(id callID, reply []byte) bool {
	i := slices.IndexFunc(s.waiting, func(pending *pendingCall) bool { return pending.id == id })
	if i >= 0 {
		s.waiting[i].reply <- reply
		s.waiting = slices.Delete(s.waiting, i, i+1)
	}
	return i >= 0
}

func (s *server) callsUnderLock() bool {
	return slices.ContainsFunc(s.waiting, func(call *pendingCall) bool { return call.isUnderLock })
}

func (s *server) failCalls() {
	for len(s.waiting) > 0 {
		s.finishCall(s.waiting[0].id, nil)
	}
}

func (s *server) send(to int, b body, value any) {
	text := strings.TrimSuffix(strings.TrimPrefix(describe(reflect.ValueOf(value)), "{"), "}")
	m := message{s.ids[to], b.Type, b.Method, text, b, strings.Contains(text, ": true")}
	if b.IsReply {
		m.Type, m.Name = m.Type+"Response", reflect.TypeOf(value).Elem().Name()
		if !aboutReplies.MatchString(m.Name) {
			m.Name = b.Method + "Reply"
		}
	}
	if to == s.me {
		s.receive(to, b)
	} else {
		s.outbox = append(s.outbox, m)
	}
}

// receive does not wait for the Raft. The result says whether the handler, if there is one, has returned.
func (s *server) receive(from int, b body) (hasReturned func() bool) {
	isDone := b.IsReply
	if !b.IsReply {
		go func() {
			handler := reflect.ValueOf(s.raft).MethodByName(b.Method)
			args, reply := reflect.New(handler.Type().In(0)), reflect.New(handler.Type().In(1).Elem())
			decode(b.Data, args.Interface())
			handler.Call([]reflect.Value{args.Elem(), reply})
			b.IsReply, b.Data, isDone = true, encode(reply.Interface()), true
			s.send(from, b, reply.Interface())
		}()
	} else if !s.finishCall(b.Call, b.Data) {
		s.note("No Call is waiting for this reply any more.")
	}
	return func() bool { return isDone }
}

var (
	aboutVotes     = regexp.MustCompile(`(?i)vote|elect|ballot`)
	saysPreVote    = regexp.MustCompile(`Pre\w*: true`)
	aboutOwnTerm   = regexp.MustCompile(`(?i)(^|\.)(curr?|current|candidate|leader)?_?term$`)
	aboutSnapshots = regexp.MustCompile(`(?i)snap`)
	aboutReplies   = regexp.MustCompile(`Rep|Res`)
)

// termFields has the fields of each type of request, from the one that is named like its term on.
var termFields = map[reflect.Type][]fieldPath{}

// termIn finds a request's term by its name, or else takes the first number, as in Figure 2. It serves to rule votes out.
func termIn(args any) int {
	value, t := reflect.ValueOf(args), reflect.TypeOf(args)
	if termFields[t] == nil {
		paths, _ := pathsIn(t, reflect.Value{}, nil)
		named := slices.IndexFunc(paths, func(p fieldPath) bool { return aboutOwnTerm.MatchString(p.String()) })
		termFields[t] = paths[max(0, named):]
	}
	for _, p := range termFields[t] {
		if term, ok := integer(p.from(value)); ok {
			return term
		}
	}
	return 0
}

// typeOf returns the nearest of the paper's three calls.
func typeOf(method string, args any) string {
	switch names := fmt.Sprintf("%s %T", method, args); {
	case aboutVotes.MatchString(names):
		return "RequestVote"
	case aboutSnapshots.MatchString(names):
		return "InstallSnapshot"
	}
	return "AppendEntries"
}

// encode uses gob, as the course's network does: fields in lower case are lost, and zero values do not overwrite anything.
func encode(values ...any) []byte {
	var data bytes.Buffer
	encoder := gob.NewEncoder(&data)
	for _, value := range values {
		if err := encoder.Encode(value); err != nil {
			failToCode(err)
		}
	}
	return data.Bytes()
}

func decode(data []byte, into any) {
	if err := gob.NewDecoder(bytes.NewReader(data)).Decode(into); err != nil {
		failToCode(err)
	}
}

func failToCode(err error) {
	what := fmt.Sprint("a message cannot be passed on: ", err)
	failHere(what)
	running.fail("error", what, "")
	select {}
}

// describe shows a message with its author's names. Unlike %+v, it follows pointers, and leaves out what is not sent.
func describe(value reflect.Value) string {
	var parts []string
	switch value = follow(value); {
	case !value.IsValid():
		return "nil"
	case value.Kind() == reflect.Struct && value.Type() != reflect.TypeFor[time.Time]():
		for i := range value.NumField() {
			if field := value.Type().Field(i); field.IsExported() {
				parts = append(parts, field.Name+": "+describe(value.Field(i)))
			}
		}
		return "{" + strings.Join(parts, ", ") + "}"
	case value.Kind() == reflect.Slice && value.Type().Elem().Kind() == reflect.Uint8:
		return fmt.Sprintf("%d bytes", value.Len())
	case value.Kind() == reflect.Slice:
		const mostShown = 4
		for i := range min(value.Len(), mostShown) {
			parts = append(parts, describe(value.Index(i)))
		}
		if value.Len() > mostShown {
			parts = append(parts, fmt.Sprintf("and %d more", value.Len()-mostShown))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	}
	return fmt.Sprint(value)
}
