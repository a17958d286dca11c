package main

// Deciding that a method hangs, and saying why: first the line that blocks and the lock that it holds, then the
// goroutines that wait for that lock.

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing/synctest"
	"time"

	"workshop.local/adapter/hooks/sync"
)

// hangTimeout is how long a method that should return at once may take, on the server's clock.
const hangTimeout = 10 * time.Second

// An invocation is a call of one of the Raft's methods that has not returned. The zero value stands for none.
type invocation struct {
	method    string
	goroutine uint64
}

func (i *invocation) run(method string, f func()) {
	*i = invocation{method: method, goroutine: runtime.WorkshopGoroutine()}
	f()
	*i = invocation{}
}

func (i *invocation) isRunning() bool { return i.method != "" }

// await moves the clock until the method has returned or a goroutine is held back. If neither happens, the server
// fails with a hang.
func (s *server) await(i *invocation) {
	isOver := func() bool { return !i.isRunning() || s.held != nil }
	if s.waitUntil(hangTimeout, isOver) {
		return
	}

	// The method may only be queued behind many Calls. That each takes a second to fail is our choice, and not the
	// Raft's fault, so try again with Calls that fail at once.
	failCallsAndCheck := func() bool {
		if !isOver() {
			s.failCalls()
			synctest.Wait()
		}
		return isOver()
	}
	if s.waitUntil(callTimeout, failCallsAndCheck) {
		return
	}

	if s.failure == nil {
		s.reportHang(*i)
	}
}

func (s *server) reportHang(i invocation) {
	all := blockedGoroutines()
	causes := s.lockHolders(all, i.goroutine)
	if len(causes) == 0 { // a Raft may have channels in place of locks
		causes = sendersAndLoops(all, i.goroutine)
	}

	caller := all[i.goroutine]
	text := fmt.Sprintf("%s has not returned after %v: it %s at %s",
		i.method, hangTimeout, caller.activity, caller.place)
	causes = append(causes, cause{blocked: caller, text: text})
	causes = slices.Compact(causes)

	what := causes[0].text
	for _, c := range causes[1:] {
		what += ". " + strings.ToUpper(c.text[:1]) + c.text[1:]
	}
	if s.serviceCall.isRunning() {
		what += fmt.Sprintf(". The service does not read applyCh until %s returns", s.serviceCall.method)
	}
	s.fail("hang", what, causes[0].place)
}

// A cause is a goroutine that takes part in a hang, and a sentence about it.
type cause struct {
	blocked
	text string
}

// sendersAndLoops describes the goroutines, other than the caller, that are stuck in a send or in a loop.
func sendersAndLoops(all map[uint64]blocked, caller uint64) (causes []cause) {
	for _, id := range slices.Sorted(maps.Keys(all)) {
		g := all[id]
		if id != caller && (g.activity == sending || g.activity == looping) {
			text := fmt.Sprintf("a goroutine %s at %s", g.activity, g.place)
			causes = append(causes, cause{blocked: g, text: text})
		}
	}
	return causes
}

// lockHolders describes the goroutines whose locks are in the way. Those that only wait for another lock come last.
func (s *server) lockHolders(all map[uint64]blocked, caller uint64) []cause {
	var first, last []cause
	for _, lock := range s.locks {
		holders, waiters := sync.Sites(lock)
		for _, site := range holders {
			if len(waiters) == 0 && site.Goroutine != caller {
				continue
			}

			lockText := describeLock(site, waiters)
			g, isAlive := all[site.Goroutine]
			if !isAlive {
				text := "a function has returned without releasing " + lockText
				first = append(first, cause{blocked: blocked{place: placeOf(site)}, text: text})
				continue
			}

			text := fmt.Sprintf("a goroutine %s at %s, and holds %s", g.activity, g.place, lockText)
			if g.activity == locking {
				last = append(last, cause{blocked: g, text: text})
			} else {
				first = append(first, cause{blocked: g, text: text})
			}
		}
	}
	return append(first, last...)
}

func describeLock(holder sync.Site, waiters []sync.Site) string {
	text := "the lock taken at " + placeOf(holder)
	if len(waiters) == 0 {
		return text
	}

	var places []string
	for _, site := range waiters {
		places = append(places, placeOf(site))
	}
	slices.Sort(places)
	return text + ". Goroutines wait for that lock at " + strings.Join(slices.Compact(places), ", ")
}

func placeOf(site sync.Site) string { return cmp.Or(site.Place, placeIn(site.Stack[:])) }

// blocked says what a goroutine does at the innermost line of the Raft's own code.
type blocked struct{ activity, place string }

const (
	sending = "is blocked sending on a channel"
	looping = "does not leave the loop"
	locking = "waits for a lock"
)

// The first of these markers that a goroutine's stack trace contains says what the goroutine does.
var activities = []struct{ marker, activity string }{
	{marker: "sync.(*RWMutex).lock(", activity: locking},
	{marker: "main.(*server).loop(", activity: looping},
	{marker: "main.(*server).call(", activity: "waits for a Call"},
	{marker: "[chan send", activity: sending},
	{marker: "[chan receive", activity: "is blocked receiving from a channel"},
	{marker: "[select", activity: "is blocked in a select"},
	{marker: "[sleep", activity: "sleeps"},
}

var (
	traceHeader = regexp.MustCompile(`^goroutine (\d+) .*synctest bubble (\d+)`)
	traceLine   = regexp.MustCompile(`\n\t(.+):(\d+)`) // a frame's file and line
)

// blockedGoroutines returns the running server's goroutines that are in the Raft's code, by their ids.
func blockedGoroutines() map[uint64]blocked {
	traces := allStackTraces()
	_, serverBubble := parseTraceHeader(traces[0])

	all := map[uint64]blocked{}
	for _, trace := range traces {
		id, bubble := parseTraceHeader(trace)
		if bubble != serverBubble {
			continue
		}

		place := placeInTrace(trace)
		if place != "" {
			all[id] = blocked{activity: activityInTrace(trace), place: place}
		}
	}
	return all
}

// allStackTraces returns a trace for each goroutine of the process, beginning with the calling one.
func allStackTraces() []string {
	for size := mebibyte; ; size *= 4 {
		buffer := make([]byte, size)
		length := runtime.Stack(buffer, true)
		if length < size {
			return strings.Split(string(buffer[:length]), "\n\n")
		}
	}
}

// parseTraceHeader returns zero values for a goroutine that is in no synctest bubble.
func parseTraceHeader(trace string) (goroutine uint64, bubble string) {
	match := traceHeader.FindStringSubmatch(trace)
	if match == nil {
		return 0, ""
	}

	goroutine, _ = strconv.ParseUint(match[1], 10, 64)
	return goroutine, match[2]
}

// placeInTrace returns the innermost line of the Raft's own code in a stack trace, or "".
func placeInTrace(trace string) string {
	for _, match := range traceLine.FindAllStringSubmatch(trace, -1) {
		file, line := match[1], match[2]
		place := placeInRaft(file, line)
		if place != "" {
			return place
		}
	}
	return ""
}

func activityInTrace(trace string) string {
	for _, candidate := range activities {
		if strings.Contains(trace, candidate.marker) {
			return candidate.activity
		}
	}
	return "waits"
}
