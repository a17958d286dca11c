// Given. Dispatches calls to the functions in this folder. docs/languages.md describes the lines it reads and writes.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"os"
	"reflect"
	"runtime"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

var functions = map[string]any{
	"the_log.lastIndex": lastIndex, "the_log.lastTerm": lastTerm, "the_log.termAt": termAt,
	"the_log.entriesFrom": entriesFrom, "the_log.appendNewCommand": appendNewCommand, "the_log.appendEntries": appendEntries,
	"log_replication.lead": lead, "log_replication.step": replicate,
	"consensus.step": commit, "consensus.startService": startService, "consensus.serve": serve,
	"leader_election.campaign": campaign, "leader_election.step": step,
}
var input, output = json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)

func read(line any) {
	if input.Decode(line) != nil {
		os.Exit(0)
	}
}

func reply(id int64, results []any, problem any) {
	if err := output.Encode(map[string]any{"id": id, "results": results, "error": problem}); err != nil {
		log.Fatal(err)
	}
}

// running is the id of the call in progress, or 0. Setting a timer for each call would be much slower.
var running atomic.Int64

// watch reports where a call is stuck after a second. Go cannot stop a goroutine, so the program then restarts itself.
func watch() {
	var id int64
	for ticks := 0; ticks < 10; ticks++ {
		time.Sleep(100 * time.Millisecond)
		if now := running.Load(); now == 0 || now != id {
			id, ticks = now, 0
		}
	}
	stacks := make([]byte, 1<<16)
	_, stack, _ := strings.Cut(string(stacks[:runtime.Stack(stacks, true)]), "goroutine 1 ")
	reply(id, nil, map[string]any{"name": "TimeoutError", "message": "it took too long: an infinite loop?", "stack": stack})
	log.Fatal(syscall.Exec(os.Args[0], os.Args, os.Environ()))
}

func main() {
	os.Stdout = os.Stderr // keeps your own output out of the replies
	go watch()
	for {
		var call struct {
			ID   int64
			Call string
			Args []JSON
		}
		read(&call)
		results, problem := run(call.ID, reflect.ValueOf(functions[call.Call]), call.Args)
		reply(call.ID, results, problem)
	}
}

func run(id int64, function reflect.Value, args []JSON) (results []any, problem any) {
	defer func() {
		if cause := recover(); cause != nil {
			name := strings.TrimPrefix(fmt.Sprintf("%T", cause), "main.")
			problem = map[string]any{"name": name, "message": fmt.Sprint(cause), "stack": string(debug.Stack())}
		}
	}()
	values := make([]reflect.Value, function.Type().NumIn())
	for i := range values {
		value := reflect.New(function.Type().In(i)) // a missing argument is the zero value
		if i < len(args) {
			json.Unmarshal(args[i], value.Interface())
		}
		values[i] = value.Elem()
	}
	running.Store(id)
	defer running.Store(0)
	for _, result := range function.Call(values) {
		results = append(results, result.Interface())
	}
	return results, nil
}

func (machine Machine) apply(state, command JSON) (JSON, JSON) {
	output.Encode(map[string]any{"ask": machine.Apply, "args": []JSON{state, command}})
	var answer struct{ Value struct{ State, Result JSON } }
	read(&answer)
	return answer.Value.State, answer.Value.Result
}
