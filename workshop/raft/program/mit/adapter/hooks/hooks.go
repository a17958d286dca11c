// Package hooks is what the copy of a Raft calls: see ../../prepare/hooks.go. Only one goroutine runs at a time, and only
// until it blocks, so nothing here or in the adapter needs a lock.
package hooks

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
)

// The adapter sets these. Until then, the Raft's packages are being initialized.
var (
	// Reach is called before a statement that sends on a channel.
	Reach = func(place string) {}
	// Loop is called at each turn of a loop that has no counter.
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

// Stdout is for the protocol. What the Raft prints is discarded: it would be the output of thousands of runs.
var Stdout, Stderr = os.Stdout, os.Stderr

func init() {
	os.Stdout, _ = os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	os.Stderr = os.Stdout
	// Before the Raft's packages are initialized, since they may create files. A Raft may also look for a file beside its
	// source, whose path starts with the name of the module.
	lab := filepath.Join(os.Args[2], "lab")
	if err := os.Chdir(filepath.Join(lab, strings.TrimPrefix(RaftPackage, RaftModule))); err != nil {
		panic(err)
	}
	os.MkdirAll(filepath.Dir(RaftModule), 0o777)
	os.Symlink(lab, RaftModule)
}
