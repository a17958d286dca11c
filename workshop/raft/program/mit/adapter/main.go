// Command adapter runs a Raft from MIT's course behind the protocol of docs/test-your-raft/protocol.md. See ../../README.md.
//
//	adapter serve|describe WORK FIELDS STEPS
//
// WORK is where ../prepare has put the copy, and FIELDS is the value of --fields. STEPS limits the
// rehearsal. "describe" prints the number of each step as it begins, and then which fields were recognized. If one was not,
// the adapter prints a line for the Raft's author, and exits with code 3.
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

func main() {
	// With one processor, and a collector that runs only between calls, goroutines always take turns in the same order.
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(-1)
	debug.SetMaxStack(16 << 20) // ends an endless recursion sooner
	mode, named, steps := os.Args[1], os.Args[3], os.Args[4]
	mayBegin := func(step int) bool {
		if mode == "describe" {
			fmt.Fprintln(hooks.Stdout, step)
		}
		return fmt.Sprint(step) != steps
	}
	installHooks()
	// Only a test can use synctest.
	testing.Main(nil, []testing.InternalTest{{Name: "adapter", F: func(t *testing.T) {
		fields, err := recognize(rehearse(t, mayBegin), named)
		if err != nil {
			fmt.Fprintln(hooks.Stderr, err)
			os.Exit(3)
		}
		if mode == "describe" {
			fmt.Fprintln(hooks.Stdout, fields)
		} else {
			serve(t, fields)
		}
		os.Exit(0)
	}}}, nil, nil)
}

// Go cannot end the goroutines of a server that has crashed. After this many, the adapter asks for a new process.
const mostStarts = 1000

func serve(t *testing.T, fields *fields) {
	calls, replies := json.NewDecoder(os.Stdin), json.NewEncoder(hooks.Stdout)
	sessions := map[string]*session{}
	for count, starts := 1, 0; ; count++ {
		var c call
		if calls.Decode(&c) != nil {
			return
		}
		if c.Call == "start" {
			sessions[c.ID] = newSession(newServer(t, c.ID, c.Servers, c.Disk), fields, c.Disk)
			starts++
		}
		r := sessions[c.ID].answer(c)
		if starts > mostStarts {
			r["retire"] = true
		}
		if err := replies.Encode(r); err != nil {
			return
		}
		if count%20 == 0 {
			collectGarbage()
		}
	}
}

var liveBytes uint64

func collectGarbage() {
	var memory runtime.MemStats
	if runtime.ReadMemStats(&memory); memory.HeapAlloc > 2*liveBytes+32<<20 {
		runtime.GC()
		runtime.ReadMemStats(&memory)
		liveBytes = memory.HeapAlloc
	}
}
