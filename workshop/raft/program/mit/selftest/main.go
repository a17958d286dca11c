// Command selftest checks that the patches of ../patches.ts work on a version of Go that we have not tried. It must end
// with code 0, and print the same every time.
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

	checkNoPreemption()
	fmt.Println(rand.Int(), randv2.Int(), rand.NewSource(time.Now().UnixNano()).Int63())

	// Only a test can use synctest.
	test := func(t *testing.T) { synctest.Test(t, checkInBubble) }
	testing.Main(nil, []testing.InternalTest{{Name: "selftest", F: test}}, nil, nil)
}

func checkNoPreemption() {
	wasInterrupted := false
	go func() { wasInterrupted = true }()

	began := time.Now()
	for time.Since(began) < 50*time.Millisecond {
		// Stay busy. An unpatched Go would run the other goroutine after about 10 ms.
	}
	require(!wasInterrupted)
}

func checkInBubble(*testing.T) {
	checkOrder()

	header := fmt.Sprintf(`^goroutine %d .*synctest bubble \d`, runtime.WorkshopGoroutine())
	require(regexp.MustCompile(header).Match(debug.Stack())) // as ../adapter/hang.go reads it

	// Only both hooks together turn this panic into a success.
	runtime.WorkshopPanic = func(any) { os.Exit(1) }
	runtime.WorkshopExit = func(int) { syscall.Exit(0) }
	go panic("not caught")
	synctest.Wait()
}

// checkOrder requires that goroutines run in the order of their creation. It then prints a list that depends on the
// order of simultaneous timers, the choices of select, and the order of a map's keys.
func checkOrder() {
	var order []int
	keys := map[int]bool{}
	closed := make(chan int)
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
}

func require(holds bool) {
	if !holds {
		panic("a patch has no effect")
	}
}
