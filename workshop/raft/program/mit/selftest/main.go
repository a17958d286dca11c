// Command selftest tries what ../patches.ts is for, on a Go that we have not seen. It must end with code 0, and print the
// same every time.
package main

import (
	"fmt"
	"math/rand"
	randv2 "math/rand/v2"
	"os"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

func main() {
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(-1)
	runtime.WorkshopRandom = randv2.NewPCG(1, 1).Uint64
	wasInterrupted := false
	go func() { wasInterrupted = true }()
	for began := time.Now(); time.Since(began) < 50*time.Millisecond; {
	}
	require(!wasInterrupted)
	fmt.Println(rand.Int(), randv2.Int(), rand.NewSource(time.Now().UnixNano()).Int63())
	testing.Main(nil, []testing.InternalTest{{Name: "selftest", F: func(t *testing.T) { synctest.Test(t, inBubble) }}}, nil, nil)
}

func inBubble(*testing.T) {
	var order []int
	keys, closed := map[int]bool{}, make(chan int)
	close(closed)
	for i := range 100 {
		go func() {
			order = append(order, i)
			<-time.After(time.Second)
			select {
			case <-closed:
				order = append(order, i)
			case <-closed:
				keys[i] = true
			}
		}()
	}
	synctest.Wait()
	require(slices.IsSorted(order))
	time.Sleep(time.Minute)
	for key := range keys {
		order = append(order, key)
	}
	fmt.Println(order)

	header := fmt.Sprintf(`^goroutine %d .*synctest bubble \d`, runtime.WorkshopGoroutine())
	require(regexp.MustCompile(header).Match(debug.Stack())) // as ../adapter/hang.go reads it

	// Only both hooks together turn this panic into a success.
	runtime.WorkshopPanic = func(any) { os.Exit(1) }
	runtime.WorkshopExit = func(int) { syscall.Exit(0) }
	go panic("not caught")
	synctest.Wait()
}

func require(holds bool) {
	if !holds {
		panic("a patch has no effect")
	}
}
