package main

// What the hooks do: they hold goroutines back, slow down loops that never block, and catch panics.

import (
	"fmt"
	"log"
	"math/rand/v2"
	"path"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"time"

	"workshop.local/adapter/hooks"
	"workshop.local/adapter/hooks/sync"
)

// goroutines is what the hooks keep for each server.
type goroutines struct {
	locks       []*sync.RWMutex // the locks that are taken
	armed       []string        // the places at which the next goroutine will be held back
	held        *hold           // at most one goroutine at a time
	iterations  int             // of all loops, since the clock last moved
	slowedLoop  string          // the place of the last loop that was slowed down
	slowedAt    time.Time
	random      *rand.PCG
	counters    []reflect.Value // this server's values of the shared counters
	lastLogLine string
}

// A hold is a goroutine that is held back. Its place is a line of the Raft, such as "raft.go:88".
type hold struct {
	place    string
	released chan struct{}
}

// A failure stops a server until it is restarted.
type failure struct {
	kind  string // a field of the protocol: "error" or "hang"
	what  string
	where string // a line of the Raft, or ""
}

// running is the only server whose goroutines can run.
var running *server

// counters are the Raft's package-level integers, which often number its messages. Each start of a server gets its own
// values, as if it were a process, or else a run could not be repeated.
var counters, initialCounters []reflect.Value

func installHooks() {
	for _, pointer := range hooks.Variables {
		variable := reflect.ValueOf(pointer).Elem()
		if isInteger(variable.Type()) {
			counters = append(counters, variable)
		}
	}
	initialCounters = copyOf(counters)

	running = &server{goroutines: newGoroutines(0)} // for goroutines that the Raft's package has started by itself
	hooks.Reach = func(place string) { running.reach(place) }
	hooks.Loop = func(place string) { running.loop(place) }
	runtime.WorkshopRandom = func() uint64 { return running.random.Uint64() }

	runtime.WorkshopPanic = func(value any) {
		failHere(fmt.Sprint("panic: ", value))
		// The panic was outside the Raft. This line breaks the protocol, so that the Raft is not blamed.
		fmt.Fprintln(hooks.Stdout, "a bug in the workshop:", value)
	}
	runtime.WorkshopExit = func(code int) {
		what := fmt.Sprintf("exit with code %d. %s", code, running.lastLogLine)
		failHere(strings.TrimSpace(what))
	}

	log.SetFlags(0)
	log.SetOutput(lastLineWriter{})
}

// lastLineWriter keeps the last line that the Raft has logged, so that the message of a log.Fatal can be shown.
type lastLineWriter struct{}

func (lastLineWriter) Write(line []byte) (int, error) {
	running.lastLogLine = string(line)
	return len(line), nil
}

func newGoroutines(seed uint64) goroutines {
	return goroutines{random: rand.NewPCG(seed, seed), counters: copyOf(initialCounters)}
}

func copyOf(variables []reflect.Value) (values []reflect.Value) {
	for _, variable := range variables {
		value := reflect.New(variable.Type()).Elem()
		value.Set(variable)
		values = append(values, value)
	}
	return values
}

// switchTo makes s the running server, and swaps its values into the shared counters.
func switchTo(s *server) {
	for i, counter := range counters {
		running.counters[i].Set(counter)
		counter.Set(s.counters[i])
	}

	running = s
	sync.Taken = &s.locks
	s.iterations = 0
}

// reach holds the calling goroutine back if the place is armed, as a busy machine may. It does not do so under a lock,
// where the state may be half changed.
func (s *server) reach(place string) {
	i := slices.Index(s.armed, place)
	if i < 0 || s.held != nil || len(s.locks) > 0 {
		return
	}

	s.armed = slices.Delete(s.armed, i, i+1)
	s.held = &hold{place: place, released: make(chan struct{})}
	s.note("A goroutine is held back at %s.", place)
	<-s.held.released
}

func (s *server) release() {
	close(s.held.released)
	s.held = nil
}

// How many iterations a loop may make before it has to sleep for a tick.
const (
	iterationsPerTick        = 1000
	pollingIterationsPerTick = 50 // for a loop that has just been slowed down, and so is known to poll
)

// loop makes a goroutine that polls without sleeping take time, as it does on a real machine. Nothing else could run
// otherwise. hang.go looks for this method's name in stack traces.
func (s *server) loop(place string) {
	limit := iterationsPerTick
	if place == s.slowedLoop && time.Since(s.slowedAt) <= tick {
		limit = pollingIterationsPerTick
	}

	s.iterations++
	if s.iterations > limit {
		s.iterations = 0
		s.slowedLoop = place
		s.slowedAt = time.Now()
		time.Sleep(tick)
	}
}

// note adds a sentence to the current step of a counterexample.
func (s *server) note(format string, args ...any) {
	s.notes = append(s.notes, fmt.Sprintf(format, args...))
}

func (s *server) fail(kind, what, where string) {
	if s.failure == nil {
		s.failure = &failure{kind: kind, what: what, where: where}
	}
}

// failHere fails the running server and blocks forever, if the Raft's code is on the stack. Otherwise, it returns.
func failHere(what string) {
	var stack [64]uintptr
	depth := runtime.Callers(0, stack[:])
	where := placeIn(stack[:depth])
	if where != "" {
		running.fail("error", what, where)
		select {}
	}
}

// placeIn returns the innermost line of the Raft's own code in a stack, or "".
func placeIn(stack []uintptr) string {
	frames := runtime.CallersFrames(stack)
	for {
		frame, more := frames.Next()
		place := placeInRaft(frame.File, fmt.Sprint(frame.Line))
		if place != "" || !more {
			return place
		}
	}
}

// placeInRaft returns a place such as "raft.go:88", or "" if the file is not the Raft's own code.
func placeInRaft(file, line string) string {
	if !strings.HasPrefix(file, hooks.RaftModule+"/") || path.Base(file) == "labgob.go" {
		return ""
	}
	return strings.TrimPrefix(file, hooks.RaftPackage+"/") + ":" + line
}
