package main

// Deciding that a method hangs, and saying why: first the line that blocks and the lock that it holds, then who waits.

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

// patience is how long a method that should return at once may take, on the server's clock.
const patience = 10 * time.Second

// An invocation is a call of one of the Raft's methods that has not returned. The zero value stands for none.
type invocation struct {
	method    string
	goroutine uint64
}

func (i *invocation) run(method string, f func()) {
	*i = invocation{method, runtime.WorkshopGoroutine()}
	f()
	*i = invocation{}
}

func (i *invocation) isRunning() bool { return i.method != "" }

// await moves the clock until the method has returned or a goroutine is held back. If neither happens, the server hangs.
func (s *server) await(i *invocation) {
	isOver := func() bool { return !i.isRunning() || s.held != nil }
	// It may only be in line behind many Calls, and it is our choice that each takes a second to fail.
	isOverWithoutCalls := func() bool {
		if !isOver() {
			s.failCalls()
			synctest.Wait()
		}
		return isOver()
	}
	if !s.waitUntil(patience, isOver) && !s.waitUntil(callTimeout, isOverWithoutCalls) && s.failure == nil {
		s.hang(*i)
	}
}

func (s *server) hang(i invocation) {
	all := blockedGoroutines()
	causes := s.holders(all, i.goroutine)
	if len(causes) == 0 { // a Raft may have channels in place of locks
		for _, id := range slices.Sorted(maps.Keys(all)) {
			if g := all[id]; id != i.goroutine && (g.does == sends || g.does == loops) {
				causes = append(causes, cause{g, fmt.Sprintf("a goroutine %s at %s", g.does, g.place)})
			}
		}
	}
	own := all[i.goroutine]
	causes = append(causes, cause{own, fmt.Sprintf("%s has not returned after %v: it %s at %s", i.method, patience, own.does, own.place)})
	what := causes[0].text
	for _, c := range slices.Compact(causes)[1:] {
		what += ". " + strings.ToUpper(c.text[:1]) + c.text[1:]
	}
	if s.serviceCall.isRunning() {
		what += fmt.Sprintf(". The service does not read applyCh until %s returns", s.serviceCall.method)
	}
	s.fail("hang", what, causes[0].place)
}

type cause struct {
	blocked
	text string
}

// holders describes the goroutines whose locks are in the way. Those that only wait for another lock come last.
func (s *server) holders(all map[uint64]blocked, caller uint64) []cause {
	var first, last []cause
	for _, lock := range s.locks {
		holders, waiters := sync.Sites(lock)
		var places []string
		for _, site := range waiters {
			places = append(places, placeOf(site))
		}
		waiting := ""
		if slices.Sort(places); len(places) > 0 {
			waiting = ". Goroutines wait for that lock at " + strings.Join(slices.Compact(places), ", ")
		}
		for _, site := range holders {
			g, isAlive := all[site.Goroutine]
			held := "the lock taken at " + placeOf(site) + waiting
			c := cause{g, fmt.Sprintf("a goroutine %s at %s, and holds %s", g.does, g.place, held)}
			switch {
			case waiting == "" && site.Goroutine != caller:
			case !isAlive:
				first = append(first, cause{blocked{place: placeOf(site)}, "a function has returned without releasing " + held})
			case g.does == locks:
				last = append(last, c)
			default:
				first = append(first, c)
			}
		}
	}
	return append(first, last...)
}

func placeOf(site sync.Site) string { return cmp.Or(site.Place, placeIn(site.Stack[:])) }

// blocked says what a goroutine does at the innermost line of the Raft's own code.
type blocked struct{ does, place string }

const sends, loops, locks = "is blocked sending on a channel", "does not leave the loop", "waits for a lock"

// The first sign that occurs in a goroutine's stack trace says what it does.
var activities = []struct{ sign, does string }{
	{"sync.(*RWMutex).lock(", locks},
	{"main.(*server).loop(", loops},
	{"main.(*server).call(", "waits for a Call"},
	{"[chan send", sends},
	{"[chan receive", "is blocked receiving from a channel"},
	{"[select", "is blocked in a select"},
	{"[sleep", "sleeps"},
	{"", "waits"},
}

var (
	traceHeader = regexp.MustCompile(`^goroutine (\d+) .*synctest bubble (\d+)`)
	traceLine   = regexp.MustCompile(`\n\t(.+):(\d+)`)
)

// blockedGoroutines returns the running server's goroutines that are in the Raft's code, by their ids.
func blockedGoroutines() map[uint64]blocked {
	var text []byte
	for size := 1 << 20; len(text) == cap(text); size *= 4 {
		text = make([]byte, size)
		text = text[:runtime.Stack(text, true)]
	}
	all, bubble := map[uint64]blocked{}, string(traceHeader.FindSubmatch(text)[2]) // the first trace is our own
	for trace := range strings.SplitSeq(string(text), "\n\n") {
		header := traceHeader.FindStringSubmatch(trace)
		if header == nil || header[2] != bubble {
			continue
		}
		var g blocked
		for _, line := range traceLine.FindAllStringSubmatch(trace, -1) {
			g.place = cmp.Or(g.place, placeInRaft(line[1], line[2]))
		}
		for _, activity := range activities {
			if strings.Contains(trace, activity.sign) {
				g.does = cmp.Or(g.does, activity.does)
			}
		}
		if id, _ := strconv.ParseUint(header[1], 10, 64); g.place != "" {
			all[id] = g
		}
	}
	return all
}
