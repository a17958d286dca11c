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

type goroutines struct {
	locks    []*sync.RWMutex // those that are taken
	armed    []string        // the places at which the next goroutine will be held back
	held     *hold           // at most one goroutine at a time
	turns    int             // of loops, since the clock last moved
	spinning string          // the last loop that was slowed down, and when
	spunAt   time.Time
	random   *rand.PCG
	counters []reflect.Value // this server's values of the shared counters
	lastLine string          // that it has logged
}

type hold struct {
	place string
	goOn  chan struct{}
}

// A failure ends a server's life. Its kind is a field of the protocol: "error" or "hang".
type failure struct{ kind, what, where string }

// running is the only server whose goroutines can run.
var running *server

// counters are the Raft's package-level integers, which often number its messages. Each life gets its own values, as if it
// were a process, or else it could not be repeated.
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
		fmt.Fprintln(hooks.Stdout, "a bug in the workshop:", value) // this breaks the protocol, so the Raft is not blamed
	}
	runtime.WorkshopExit = func(code int) {
		failHere(strings.TrimSpace(fmt.Sprintf("exit with code %d. %s", code, running.lastLine)))
	}
	log.SetFlags(0)
	log.SetOutput(lastLine{})
}

// lastLine keeps what log.Fatal says.
type lastLine struct{}

func (lastLine) Write(line []byte) (int, error) {
	running.lastLine = string(line)
	return len(line), nil
}

func newGoroutines(seed uint64) goroutines {
	return goroutines{random: rand.NewPCG(seed, seed), counters: copyOf(initialCounters)}
}

func copyOf(variables []reflect.Value) (values []reflect.Value) {
	for i, variable := range variables {
		values = append(values, reflect.New(variable.Type()).Elem())
		values[i].Set(variable)
	}
	return values
}

func switchTo(s *server) {
	for i, counter := range counters {
		running.counters[i].Set(counter)
		counter.Set(s.counters[i])
	}
	running, sync.Taken, s.turns = s, &s.locks, 0
}

// reach holds a goroutine back, as a busy machine may. It does not do so under a lock, where the state may be half changed.
func (s *server) reach(place string) {
	if i := slices.Index(s.armed, place); i >= 0 && s.held == nil && len(s.locks) == 0 {
		s.armed = slices.Delete(s.armed, i, i+1)
		s.held = &hold{place, make(chan struct{})}
		s.note("A goroutine is held back at %s.", place)
		<-s.held.goOn
	}
}

func (s *server) release() {
	close(s.held.goOn)
	s.held = nil
}

// loop makes a goroutine that polls without sleeping take time, as it does on a real machine. Nothing else could run otherwise.
func (s *server) loop(place string) {
	turnsInATick := 1000
	if place == s.spinning && time.Since(s.spunAt) <= tick {
		turnsInATick = 50 // now that it is known to poll
	}
	if s.turns++; s.turns > turnsInATick {
		s.turns, s.spinning, s.spunAt = 0, place, time.Now()
		time.Sleep(tick)
	}
}

func (s *server) note(format string, args ...any) {
	s.notes = append(s.notes, fmt.Sprintf(format, args...))
}

func (s *server) fail(kind, what, where string) {
	if s.failure == nil {
		s.failure = &failure{kind, what, where}
	}
}

// failHere ends the server's life if the Raft has called it, and then never returns.
func failHere(what string) {
	var stack [64]uintptr
	if where := placeIn(stack[:runtime.Callers(0, stack[:])]); where != "" {
		running.fail("error", what, where)
		select {}
	}
}

// placeIn returns the innermost line of the Raft's own code in a stack, or "".
func placeIn(stack []uintptr) string {
	for frames, more := runtime.CallersFrames(stack), true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if place := placeInRaft(frame.File, fmt.Sprint(frame.Line)); place != "" {
			return place
		}
	}
	return ""
}

func placeInRaft(file, line string) string {
	if !strings.HasPrefix(file, hooks.RaftModule+"/") || path.Base(file) == "labgob.go" {
		return ""
	}
	return strings.TrimPrefix(file, hooks.RaftPackage+"/") + ":" + line
}
