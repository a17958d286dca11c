// Provided. Dispatches calls to the functions in this folder. docs/reference/language-protocol.md describes the lines
// it reads and writes.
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
	"sync"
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

var input = json.NewDecoder(os.Stdin)
var output = json.NewEncoder(os.Stdout)

func read(line any) {
	if input.Decode(line) != nil {
		os.Exit(0)
	}
}

var writing sync.Mutex

func write(line map[string]any) {
	writing.Lock()
	defer writing.Unlock()
	if err := output.Encode(line); err != nil {
		log.Fatal(err)
	}
}

// running is the id of the call in progress, or 0. Setting a timer for each call would be much slower.
var running atomic.Int64

// watch reports the stack of a slow call. The workshop decides whether it has taken too long.
func watch() {
	stacks := make([]byte, 1<<16)
	for {
		before := running.Load()
		time.Sleep(200 * time.Millisecond)
		if before != 0 && before == running.Load() {
			length := runtime.Stack(stacks, true)
			_, stack, _ := strings.Cut(string(stacks[:length]), "goroutine 1 ")
			write(map[string]any{"busy": stack})
		}
	}
}

func main() {
	os.Stdout = os.Stderr // keeps your own output out of the replies
	debug.SetGCPercent(800) // collect garbage less often: calls allocate a lot, but keep nothing
	go watch()

	for {
		var call struct {
			ID   int64
			Call string
			Args []JSON
		}
		read(&call)

		results, problem := run(call.ID, reflect.ValueOf(functions[call.Call]), call.Args)
		write(map[string]any{"id": call.ID, "results": results, "error": problem})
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
		results = append(results, withoutNil(result).Interface())
	}
	return results, nil
}

// withoutNil returns a copy in which nil slices and maps are empty ones. JSON would turn them into null.
func withoutNil(value reflect.Value) reflect.Value {
	kind, shape := value.Kind(), value.Type()
	switch {
	case kind == reflect.Interface && !value.IsNil():
		return withoutNil(value.Elem())
	case kind == reflect.Struct:
		copied := reflect.New(shape).Elem()
		copied.Set(value)
		for i := 0; i < shape.NumField(); i++ {
			if field := copied.Field(i); field.CanSet() {
				field.Set(withoutNil(field))
			}
		}
		return copied
	case kind == reflect.Map:
		copied := reflect.MakeMap(shape)
		for each := value.MapRange(); each.Next(); {
			copied.SetMapIndex(each.Key(), withoutNil(each.Value()))
		}
		return copied
	case shape == reflect.TypeOf(JSON{}), shape == reflect.TypeOf([]Entry{}) && !value.IsNil():
		return value // there is nothing to replace in these, and they can be long
	case kind == reflect.Slice:
		copied := reflect.MakeSlice(shape, value.Len(), value.Len())
		for i := 0; i < value.Len(); i++ {
			copied.Index(i).Set(withoutNil(value.Index(i)))
		}
		return copied
	}
	return value
}

func (machine Machine) apply(state, command JSON) (JSON, JSON) {
	write(map[string]any{"ask": machine.Apply, "args": []JSON{state, command}})
	var answer struct{ Value struct{ State, Result JSON } }
	read(&answer)
	return answer.Value.State, answer.Value.Result
}
