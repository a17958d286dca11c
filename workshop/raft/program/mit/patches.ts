/**
 * What testing/synctest does not offer: goroutines that always run in the same order, and a way to catch their panics.
 * These patches are given to `go build -overlay`, so the installed Go is not changed. ADR 46 has the experiments behind
 * them.
 */

export interface Patch {
  /** Below GOROOT/src. */
  readonly file: string
  /** Must occur exactly once. */
  readonly find: string
  readonly replace: string
}

/** The minor versions of Go 1 with which the patches were tried. A newer one must pass `selftest/`. */
export const testedVersions = { oldest: 25, newest: 26 } as const

/** Puts a statement at the beginning of a function. */
const prependStatement = (file: string, header: string, statement: string): Patch => ({
  file,
  find: `\n${header} {\n`,
  replace: `\n${header} { ${statement}\n`,
})

const ourRandom = (file: string): Patch => ({
  file,
  find: "//go:linkname runtime_rand runtime.rand\n",
  replace: "//go:linkname runtime_rand runtime.workshopRandom\n",
})

export const patches: readonly Patch[] = [
  // A goroutine runs until it blocks, however long that takes on a busy machine.
  prependStatement("runtime/proc.go", "func retake(now int64) uint32", "if true { return 0 }"),
  // Goroutines run in the order in which they became ready, whatever the runtime's own goroutines do in between.
  prependStatement("runtime/proc.go", "func runqput(pp *p, gp *g, next bool)", "next = false"),
  { file: "runtime/proc.go", find: "pp.schedtick%61 == 0", replace: "false" },
  // The order of a map's keys, and of timers that fire at the same time, is fixed.
  prependStatement("runtime/rand.go", "func rand() uint64", "if true { return 1 }"),
  prependStatement("runtime/rand.go", "func bootstrapRand() uint64", "if true { return 0x9e3779b97f4a7c15 }"),
  { file: "runtime/time.go", find: "t.rand = cheaprand()", replace: "t.rand = 0" },
  // `select` and math/rand take their numbers from the running server, even if all servers share a generator.
  {
    file: "runtime/select.go",
    find: "cheaprandn(uint32(norder + 1))",
    replace: "uint32(workshopRandom() % uint64(norder+1))",
  },
  ourRandom("math/rand/rand.go"),
  ourRandom("math/rand/v2/rand.go"),
  prependStatement("math/rand/rng.go", "func (rng *rngSource) Uint64() uint64", "if true { return runtime_rand() }"),
  // A panic or an exit ends one server, and not the process.
  { file: "runtime/panic.go", find: "\tpreprintpanics(&p)\n", replace: "\tWorkshopPanic(e); preprintpanics(&p)\n" },
  prependStatement("os/proc.go", "func Exit(code int)", "runtime.WorkshopExit(code)"),
  // A stack overflow does end the process. Go would print the stacks of all servers that were ever started.
  {
    file: "runtime/stack.go",
    find: 'throw("stack overflow")',
    replace: 'print("stack overflow in ", funcname(findfunc(gp.sched.pc)), "\\n"); exit(2)',
  },
]

/** A new file of the runtime. The adapter sets these variables. */
export const hooksInRuntime = `package runtime

import _ "unsafe"

var WorkshopRandom = func() uint64 { return uint64(cheaprand())<<32 | uint64(cheaprand()) }
var WorkshopPanic = func(any) {}
var WorkshopExit = func(int) {}

func WorkshopGoroutine() uint64 { return getg().goid }

//go:linkname workshopRandom
func workshopRandom() uint64 { return WorkshopRandom() }
`
