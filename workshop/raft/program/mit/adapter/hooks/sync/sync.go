// Package sync takes the place of Go's. synctest.Wait never returns while a goroutine waits for one of Go's mutexes, so
// the mutexes here wait on channels. They also record where they were taken, so that a deadlock can be explained.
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

var (
	NewCond  = sync.NewCond
	OnceFunc = sync.OnceFunc
)

func OnceValue[T any](f func() T) func() T { return sync.OnceValue(f) }

func OnceValues[T, U any](f func() (T, U)) func() (T, U) { return sync.OnceValues(f) }

// Taken points to the running server's list of the locks that are taken.
var Taken = new([]*RWMutex)

type Mutex struct{ lock RWMutex }

func (m *Mutex) Lock()         { m.lock.Lock() }
func (m *Mutex) TryLock() bool { return m.lock.TryLock() }
func (m *Mutex) Unlock()       { m.lock.Unlock() }

// An RWMutex serves its waiters in the order of their arrival. So, as in Go, a waiting writer keeps new readers out.
type RWMutex struct {
	holders []Site
	mode    lockMode // of the holders
	waiters []waiter
}

type lockMode int

const (
	reading lockMode = iota
	writing
)

// siteFrames is how many frames of a stack are kept, to look for the Raft's code in them.
const siteFrames = 6

// A Site is where a goroutine has taken a lock, or waits for one. Recording a stack is slow, so Stack is set only if no
// hook has named the Place, as in Cond.Wait.
type Site struct {
	Goroutine uint64
	Place     string
	Stack     [siteFrames]uintptr
}

type waiter struct {
	mode     lockMode
	site     Site
	acquired chan struct{}
}

func (m *RWMutex) Lock()           { m.lock(writing) }
func (m *RWMutex) RLock()          { m.lock(reading) }
func (m *RWMutex) TryLock() bool   { return m.tryLock(writing, callerSite()) }
func (m *RWMutex) TryRLock() bool  { return m.tryLock(reading, callerSite()) }
func (m *RWMutex) Unlock()         { m.unlock(writing) }
func (m *RWMutex) RUnlock()        { m.unlock(reading) }
func (m *RWMutex) RLocker() Locker { return (*reader)(m) }

type reader RWMutex

func (r *reader) Lock()   { (*RWMutex)(r).RLock() }
func (r *reader) Unlock() { (*RWMutex)(r).RUnlock() }

// Sites returns where a lock was taken, and where goroutines wait for it. It is not a method, because that could clash
// with a method of a Raft that embeds its lock.
func Sites(m *RWMutex) (takenAt, waitingAt []Site) {
	for _, w := range m.waiters {
		waitingAt = append(waitingAt, w.site)
	}
	return m.holders, waitingAt
}

// callerSite returns where the Raft is taking a lock, and clears hooks.LockPlace.
func callerSite() Site {
	site := Site{Goroutine: runtime.WorkshopGoroutine(), Place: hooks.LockPlace}
	hooks.LockPlace = ""

	if site.Place == "" {
		const skippedFrames = 3 // runtime.Callers, this function, and the method of RWMutex that calls it
		var stack [siteFrames]uintptr
		runtime.Callers(skippedFrames, stack[:])
		site.Stack = stack
	}
	return site
}

// lock blocks until the lock is acquired. ../../hang.go looks for this method's name in stack traces.
func (m *RWMutex) lock(mode lockMode) {
	site := callerSite()
	if m.tryLock(mode, site) {
		return
	}

	acquired := make(chan struct{})
	m.waiters = append(m.waiters, waiter{mode: mode, site: site, acquired: acquired})
	<-acquired
}

func (m *RWMutex) tryLock(mode lockMode, site Site) bool {
	if len(m.waiters) > 0 || !m.isAvailable(mode) {
		return false
	}

	m.acquire(mode, site)
	return true
}

func (m *RWMutex) isAvailable(mode lockMode) bool {
	return len(m.holders) == 0 || (mode == reading && m.mode == reading)
}

func (m *RWMutex) acquire(mode lockMode, site Site) {
	if len(m.holders) == 0 {
		*Taken = append(*Taken, m)
	}
	m.holders = append(m.holders, site)
	m.mode = mode
}

func (m *RWMutex) unlock(mode lockMode) {
	if len(m.holders) == 0 || m.mode != mode {
		panic("sync: unlock of unlocked mutex")
	}

	i := slices.IndexFunc(m.holders, func(s Site) bool { return s.Goroutine == runtime.WorkshopGoroutine() })
	if i < 0 {
		i = 0 // a goroutine may also release a lock that another has taken
	}
	m.holders = slices.Delete(m.holders, i, i+1)
	if len(m.holders) == 0 {
		*Taken = slices.DeleteFunc(*Taken, func(other *RWMutex) bool { return other == m })
	}

	for len(m.waiters) > 0 && m.isAvailable(m.waiters[0].mode) {
		next := m.waiters[0]
		m.acquire(next.mode, next.site)
		close(next.acquired)
		m.waiters = m.waiters[1:]
	}
}
