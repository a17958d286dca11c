// Package hooks has the functions that ../../prepare/hooks.go makes the copy of a Raft call. Only one goroutine runs at
// a time, and it runs until it blocks, so nothing here or in the adapter needs a lock.
//
// A place is a line of the Raft, such as "raft.go:88". The constants RaftPackage and RaftModule are in a file that
// ../../prepare generates.
package hooks

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

// These hooks do nothing while the Raft's packages are being initialized. The adapter sets them afterwards.
var (
	// Reach is called before a statement that sends on a channel.
	Reach = func(place string) {}
	// Loop is called in each iteration of a loop that has no counter.
	Loop = func(place string) {}
)

// LockPlace is where the running goroutine is about to take a lock, or "".
var LockPlace string

// ReachLock is called before a statement that takes a lock.
func ReachLock(place string) {
	Reach(place)
	LockPlace = place
}

// Variables has a pointer to each of the Raft's package-level variables.
var Variables []any

// Declare is called by each of the Raft's files, with its package-level variables.
func Declare(pointers ...any) {
	Variables = append(Variables, pointers...)
}

// RandomBytes takes the place of crypto/rand's Reader.
type RandomBytes struct{}

func (RandomBytes) Read(bytes []byte) (int, error) {
	for i := range bytes {
		bytes[i] = byte(runtime.WorkshopRandom())
	}
	return len(bytes), nil
}

// Stdout and Stderr are the process's real streams, which only the adapter uses.
var Stdout, Stderr = os.Stdout, os.Stderr

// This runs before the Raft's packages are initialized, which may already print or create files.
func init() {
	// What the Raft prints is discarded: it would be the output of thousands of runs.
	os.Stdout, _ = os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	os.Stderr = os.Stdout

	work := os.Args[2]
	lab := filepath.Join(work, "lab")
	raftFolder := filepath.Join(lab, strings.TrimPrefix(RaftPackage, RaftModule))
	if err := os.Chdir(raftFolder); err != nil {
		panic(err)
	}

	// A Raft may look for a file beside its source, whose path starts with the name of the module.
	os.MkdirAll(filepath.Dir(RaftModule), 0o777)
	os.Symlink(lab, RaftModule)
}
