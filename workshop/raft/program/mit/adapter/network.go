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
	outbox     []message
	callCounts map[uint32]int // how many Calls were made with each digest
	waiting    []*pendingCall
}

type message struct {
	To           string `json:"to"`
	Type         string `json:"type"`
	Name         string `json:"name"`
	Text         string `json:"text"`
	Body         body   `json:"body"`
	hasTrueField bool   // in the reply to a RequestVote, this suggests that the vote is granted
}

// A body is the part of a message that the workshop passes on to the receiver.
type body struct {
	Call      callID
	Term      int // in the request
	IsPreVote bool
	Method    string
	Type      string
	IsReply   bool
	Data      []byte
}

// isBallotOf reports whether the message requests a real vote in a term, or answers such a request.
func (b body) isBallotOf(term int) bool {
	return b.Type == "RequestVote" && !b.IsPreVote && b.Term == term
}

// A callID matches a reply to its Call. It is not simply a counter, so that a message stays the same when earlier ones
// are removed to shorten a counterexample.
type callID struct {
	Life   int    // how often the caller has been started
	Digest uint32 // of the receiver, the method and the arguments
	Count  int    // tells Calls with the same digest apart
}

type pendingCall struct {
	id          callID
	isUnderLock bool
	reply       chan []byte // nil for a failure
}

// callTimeout is how long a Call waits for its reply. The course's network takes between no time and seven seconds.
const callTimeout = time.Second

// call implements labrpc's Call. hang.go looks for this method's name in stack traces.
func (s *server) call(to int, method string, args, reply any) bool {
	method = method[strings.LastIndex(method, ".")+1:] // "Raft.RequestVote" becomes "RequestVote"
	if s.raft != nil && !reflect.ValueOf(s.raft).MethodByName(method).IsValid() {
		panic(fmt.Sprintf("labrpc: unknown method %s", method))
	}

	request := newRequest(method, args)
	request.Call = s.nextCallID(to, request)
	pending := &pendingCall{id: request.Call, isUnderLock: len(s.locks) > 0, reply: make(chan []byte, 1)}
	s.waiting = append(s.waiting, pending)
	s.send(to, request, args)

	timer := time.AfterFunc(callTimeout, func() { s.finishCall(pending.id, nil) })
	data := <-pending.reply
	timer.Stop()
	if data == nil {
		return false
	}

	decode(data, reply)
	return true
}

func newRequest(method string, args any) body {
	request := body{Term: termIn(args), Method: method, Type: typeOf(method, args), Data: encode(args)}
	if request.Type == "RequestVote" {
		request.IsPreVote = strings.Contains(method, "Pre") || saysPreVote.MatchString(describeFields(args))
	}
	return request
}

func (s *server) nextCallID(to int, request body) callID {
	hash := fnv.New32a()
	fmt.Fprintf(hash, "%d %s %s", to, request.Method, request.Data)
	digest := hash.Sum32()

	s.callCounts[digest]++
	return callID{Life: s.life, Digest: digest, Count: s.callCounts[digest]}
}

// finishCall makes a Call return, with false if the reply is nil. It reports whether the Call was still waiting.
func (s *server) finishCall(id callID, reply []byte) bool {
	i := slices.IndexFunc(s.waiting, func(pending *pendingCall) bool { return pending.id == id })
	if i < 0 {
		return false
	}

	s.waiting[i].reply <- reply
	s.waiting = slices.Delete(s.waiting, i, i+1)
	return true
}

func (s *server) hasCallUnderLock() bool {
	return slices.ContainsFunc(s.waiting, func(call *pendingCall) bool { return call.isUnderLock })
}

func (s *server) failCalls() {
	for len(s.waiting) > 0 {
		s.finishCall(s.waiting[0].id, nil)
	}
}

// send sends a request or a reply. value is the Raft's own struct, which b has in encoded form.
func (s *server) send(to int, b body, value any) {
	text := describeFields(value)
	m := message{
		To:           s.ids[to],
		Type:         b.Type,
		Name:         b.Method,
		Text:         text,
		Body:         b,
		hasTrueField: strings.Contains(text, ": true"),
	}
	if b.IsReply {
		m.Type += "Response"
		m.Name = reflect.TypeOf(value).Elem().Name()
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

// receive passes a message to the Raft, and does not wait for it to be handled. The returned function reports whether
// the handler, if there is one, has returned.
func (s *server) receive(from int, b body) (hasReturned func() bool) {
	if b.IsReply {
		wasWaiting := s.finishCall(b.Call, b.Data)
		if !wasWaiting {
			s.note("No Call is waiting for this reply any more.")
		}
		return func() bool { return true }
	}

	isDone := false
	go func() {
		reply := s.callHandler(b)
		b.Data = encode(reply)
		b.IsReply = true
		isDone = true
		s.send(from, b, reply)
	}()
	return func() bool { return isDone }
}

// callHandler calls the Raft's method for a request, such as RequestVote(args, reply), and returns the reply.
func (s *server) callHandler(request body) any {
	handler := reflect.ValueOf(s.raft).MethodByName(request.Method)
	args := reflect.New(handler.Type().In(0))
	reply := reflect.New(handler.Type().In(1).Elem())

	decode(request.Data, args.Interface())
	handler.Call([]reflect.Value{args.Elem(), reply})
	return reply.Interface()
}

// These patterns guess what the author's names for methods, types and fields mean.
var (
	aboutVotes     = regexp.MustCompile(`(?i)vote|elect|ballot`)
	saysPreVote    = regexp.MustCompile(`Pre\w*: true`)
	aboutOwnTerm   = regexp.MustCompile(`(?i)(^|\.)(curr?|current|candidate|leader)?_?term$`)
	aboutSnapshots = regexp.MustCompile(`(?i)snap`)
	aboutReplies   = regexp.MustCompile(`Rep|Res`)
)

// termFields caches, for each type of request, the fields that may hold its term, in the order in which they are tried.
var termFields = map[reflect.Type][]fieldPath{}

// termIn finds a request's term by its name, or else takes the first number, as in Figure 2.
func termIn(args any) int {
	t := reflect.TypeOf(args)
	if termFields[t] == nil {
		paths, _ := pathsIn(t, reflect.Value{}, nil)
		named := slices.IndexFunc(paths, func(p fieldPath) bool { return aboutOwnTerm.MatchString(p.String()) })
		termFields[t] = paths[max(0, named):]
	}

	value := reflect.ValueOf(args)
	for _, p := range termFields[t] {
		if term, ok := asInt(p.valueIn(value)); ok {
			return term
		}
	}
	return 0
}

// typeOf returns the nearest of the paper's three calls.
func typeOf(method string, args any) string {
	names := fmt.Sprintf("%s %T", method, args)
	switch {
	case aboutVotes.MatchString(names):
		return "RequestVote"
	case aboutSnapshots.MatchString(names):
		return "InstallSnapshot"
	}
	return "AppendEntries"
}

// encode uses gob, as the course's network does: fields in lower case are lost, and zero values overwrite nothing.
func encode(values ...any) []byte {
	var data bytes.Buffer
	encoder := gob.NewEncoder(&data)
	for _, value := range values {
		if err := encoder.Encode(value); err != nil {
			failWithGobError(err)
		}
	}
	return data.Bytes()
}

func decode(data []byte, into any) {
	if err := gob.NewDecoder(bytes.NewReader(data)).Decode(into); err != nil {
		failWithGobError(err)
	}
}

// failWithGobError fails the running server, at a line of the Raft if one is on the stack. It never returns.
func failWithGobError(err error) {
	what := fmt.Sprint("a message cannot be passed on: ", err)
	failHere(what)
	running.fail("error", what, "")
	select {}
}

// describeFields is describe without the outer braces.
func describeFields(value any) string {
	text := describe(reflect.ValueOf(value))
	return strings.TrimSuffix(strings.TrimPrefix(text, "{"), "}")
}

// describe shows a message with its author's names. Unlike %+v, it follows pointers, and leaves out what is not sent.
func describe(value reflect.Value) string {
	value = dereference(value)
	switch {
	case !value.IsValid():
		return "nil"
	case value.Kind() == reflect.Struct && value.Type() != reflect.TypeFor[time.Time]():
		return describeStruct(value)
	case value.Kind() == reflect.Slice && value.Type().Elem().Kind() == reflect.Uint8:
		return fmt.Sprintf("%d bytes", value.Len())
	case value.Kind() == reflect.Slice:
		return describeSlice(value)
	}
	return fmt.Sprint(value)
}

func describeStruct(value reflect.Value) string {
	var parts []string
	for i := range value.NumField() {
		field := value.Type().Field(i)
		if field.IsExported() {
			parts = append(parts, field.Name+": "+describe(value.Field(i)))
		}
	}
	return "{" + strings.Join(parts, ", ") + "}"
}

func describeSlice(value reflect.Value) string {
	const maxShown = 4

	var parts []string
	for i := range min(value.Len(), maxShown) {
		parts = append(parts, describe(value.Index(i)))
	}
	if value.Len() > maxShown {
		parts = append(parts, fmt.Sprintf("and %d more", value.Len()-maxShown))
	}
	return "[" + strings.Join(parts, ", ") + "]"
}
