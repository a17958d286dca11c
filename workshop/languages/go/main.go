// Given. Dispatches calls to the functions in this folder. docs/languages.md describes the lines it reads and writes.
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"
	"reflect"
	"runtime"
	"runtime/debug"
	"strings"
	"sync/atomic"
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

// ticks measures the current call in tenths of a second. On a busy machine, time spent waiting for the CPU is not counted.
var ticks atomic.Int64

// watch stops the program if it is in an infinite loop, and prints a stack trace.
func watch() {
	for ticks.Add(1) < 10 {
		time.Sleep(100 * time.Millisecond)
	}
	stacks := make([]byte, 1<<16)
	_, stack, _ := strings.Cut(string(stacks[:runtime.Stack(stacks, true)]), "goroutine 1 ")
	log.Fatal("it took too long: ", stack)
}

func read(line any) {
	ticks.Store(math.MinInt64) // the next call may not arrive for hours
	if input.Decode(line) != nil {
		os.Exit(0)
	}
	ticks.Store(0)
}

func main() {
	os.Stdout = os.Stderr // keeps your own output out of the replies
	go watch()
	for {
		var call struct {
			ID   int
			Call string
			Args []JSON
		}
		read(&call)
		results, problem := run(reflect.ValueOf(functions[call.Call]), call.Args)
		if err := output.Encode(map[string]any{"id": call.ID, "results": results, "error": problem}); err != nil {
			log.Fatal(err)
		}
	}
}

func run(function reflect.Value, args []JSON) (results []any, problem any) {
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
