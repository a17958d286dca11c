// Command adapter runs a Raft from MIT's course behind the protocol of docs/test-your-raft/protocol.md.
// See ../../README.md.
//
//	adapter serve|describe WORK FIELDS STEPS
//
// WORK is where ../prepare has put the copy of the Raft, and FIELDS is the value of --fields. STEPS is "all", or how
// many steps to take of the rehearsal, the short run in which the Raft's fields are recognized.
//
// "describe" prints the number of each step as it begins, and then which fields were recognized. If one was not, the
// adapter prints a line for the Raft's author, and exits with code 3.
package main

import (
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"testing"

	"workshop.local/adapter/hooks"
)

const mebibyte = 1 << 20

// refusalExitCode tells ../index.ts that what was printed is for the Raft's author.
const refusalExitCode = 3

func main() {
	// With one processor, and a garbage collector that runs only between calls, goroutines always run in one order.
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(-1)
	debug.SetMaxStack(16 * mebibyte) // ends an endless recursion sooner
	installHooks()

	// Only a test can use synctest.
	testing.Main(nil, []testing.InternalTest{{Name: "adapter", F: runAdapter}}, nil, nil)
}

func runAdapter(t *testing.T) {
	mode := os.Args[1]
	fieldsOption := os.Args[3] // package hooks reads WORK
	stepLimit := os.Args[4]

	beginStep := func(step int) bool {
		if mode == "describe" {
			fmt.Fprintln(hooks.Stdout, step)
		}
		return fmt.Sprint(step) != stepLimit
	}
	finished := rehearse(t, beginStep)

	fields, err := recognize(finished, fieldsOption)
	if err != nil {
		fmt.Fprintln(hooks.Stderr, err)
		os.Exit(refusalExitCode)
	}

	if mode == "describe" {
		fmt.Fprintln(hooks.Stdout, fields)
	} else {
		serve(t, fields)
	}
	os.Exit(0)
}

// Go cannot end the goroutines of a crashed server. After this many starts, the adapter asks for a new process.
const maxStarts = 1000

const callsPerMemoryCheck = 20

// serve answers the workshop's calls until the input ends.
func serve(t *testing.T, fields *fields) {
	calls := json.NewDecoder(os.Stdin)
	replies := json.NewEncoder(hooks.Stdout)
	sessions := map[string]*session{}
	starts := 0

	for count := 1; ; count++ {
		var c call
		if err := calls.Decode(&c); err != nil {
			return
		}

		if c.Call == "start" {
			server := newServer(t, c.ID, c.Servers, c.Disk)
			sessions[c.ID] = newSession(server, fields, c.Disk)
			starts++
		}

		r := sessions[c.ID].answer(c)
		if starts > maxStarts {
			r["retire"] = true
		}
		if err := replies.Encode(r); err != nil {
			return
		}

		if count%callsPerMemoryCheck == 0 {
			collectGarbage()
		}
	}
}

// liveBytes is the size of the heap after the last collection.
var liveBytes uint64

// collectGarbage runs the collector if the heap has grown to well over twice its live size.
func collectGarbage() {
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	if memory.HeapAlloc > 2*liveBytes+32*mebibyte {
		runtime.GC()
		runtime.ReadMemStats(&memory)
		liveBytes = memory.HeapAlloc
	}
}
