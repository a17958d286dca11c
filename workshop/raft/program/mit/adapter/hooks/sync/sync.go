// Package sync takes the place of Go's. synctest.Wait never returns while a goroutine waits for one of Go's mutexes, so
// these wait on channels. They also record where they were taken, for the story of a deadlock.
package sync

import (
	"runtime"
	"slices"
	"sync"

	"workshop.local/adapter/hooks"
)

type (
	Cond      = sync.Cond
	Locker    = sync.Locker
	Map       = sync.Map
	Once      = sync.Once
	Pool      = sync.Pool
	WaitGroup = sync.WaitGroup
)

var NewCond, OnceFunc = sync.NewCond, sync.OnceFunc

func OnceValue[T any](f func() T) func() T { return sync.OnceValue(f) }

func OnceValues[T, U any](f func() (T, U)) func() (T, U) { return sync.OnceValues(f) }

// Taken points to the running server's list of the locks that are taken.
var Taken = new([]*RWMutex)

type Mutex struct{ lock RWMutex }

func (m *Mutex) Lock()         { m.lock.Lock() }
func (m *Mutex) TryLock() bool { return m.lock.TryLock() }
func (m *Mutex) Unlock()       { m.lock.Unlock() }

// An RWMutex serves those who wait in the order of their arrival. So, as in Go, a writer that waits keeps new readers out.
type RWMutex struct {
	holders   []Site
	isWriting bool
	waiters   []waiter
}

// A Site is a place in the Raft. Taking a stack is slow, so that is done only where no hook has named the place, as in Cond.Wait.
type Site struct {
	Goroutine uint64
	Place     string
	Stack     [6]uintptr
}

type waiter struct {
	writes bool
	at     Site
	turn   chan struct{}
}

func (m *RWMutex) Lock()           { m.lock(true) }
func (m *RWMutex) RLock()          { m.lock(false) }
func (m *RWMutex) TryLock() bool   { return m.try(true, here()) }
func (m *RWMutex) TryRLock() bool  { return m.try(false, here()) }
func (m *RWMutex) Unlock()         { m.unlock(true) }
func (m *RWMutex) RUnlock()        { m.unlock(false) }
func (m *RWMutex) RLocker() Locker { return (*reader)(m) }

type reader RWMutex

func (r *reader) Lock()   { (*RWMutex)(r).RLock() }
func (r *reader) Unlock() { (*RWMutex)(r).RUnlock() }

// Sites returns where a lock was taken, and where goroutines wait for it. As a method, it could clash with one of a Raft
// that embeds its lock.
func Sites(m *RWMutex) (takenAt, waitingAt []Site) {
	for _, w := range m.waiters {
		waitingAt = append(waitingAt, w.at)
	}
	return m.holders, waitingAt
}

func here() (site Site) {
	site.Goroutine = runtime.WorkshopGoroutine()
	if site.Place, hooks.LockPlace = hooks.LockPlace, ""; site.Place == "" {
		var stack [6]uintptr
		runtime.Callers(3, stack[:])
		site.Stack = stack
	}
	return site
}

func (m *RWMutex) lock(writes bool) {
	if at := here(); !m.try(writes, at) {
		turn := make(chan struct{})
		m.waiters = append(m.waiters, waiter{writes, at, turn})
		<-turn
	}
}

func (m *RWMutex) try(writes bool, at Site) bool {
	return len(m.waiters) == 0 && m.take(writes, at)
}

func (m *RWMutex) take(writes bool, at Site) bool {
	if len(m.holders) > 0 && (writes || m.isWriting) {
		return false
	}
	if len(m.holders) == 0 {
		*Taken = append(*Taken, m)
	}
	m.holders, m.isWriting = append(m.holders, at), writes
	return true
}

func (m *RWMutex) unlock(writes bool) {
	if len(m.holders) == 0 || m.isWriting != writes {
		panic("sync: unlock of unlocked mutex")
	}
	// A goroutine may also release a lock that another has taken.
	i := max(0, slices.IndexFunc(m.holders, func(s Site) bool { return s.Goroutine == runtime.WorkshopGoroutine() }))
	if m.holders = slices.Delete(m.holders, i, i+1); len(m.holders) == 0 {
		*Taken = slices.DeleteFunc(*Taken, func(other *RWMutex) bool { return other == m })
	}
	for len(m.waiters) > 0 && m.take(m.waiters[0].writes, m.waiters[0].at) {
		close(m.waiters[0].turn)
		m.waiters = m.waiters[1:]
	}
}
