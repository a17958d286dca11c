/**
 * Records which of the student's code a test runs. A wrong result has no stack trace, so this is the evidence for
 * where the mistake is: see `test-runner/diagnosis/`.
 */
import { fieldOf } from "./values/field-of.ts"
import { probeName, type CallTrace } from "./protocol.ts"

/** The functions, events and parts that have run since the test began, or since the last `resetCallTrace`. */
const recent = { called: new Set<string>(), events: new Set<string>(), acted: new Set<string>() }

interface RecordedCall {
  readonly name: string
  readonly firstArgument: unknown
  readonly event: string | undefined
  because: readonly string[]
  result?: unknown
}

/** The most recent call of the student's code. */
let last: RecordedCall | undefined

/** A logical clock, which ticks whenever a probe runs for the first time in a call. */
let clock = 0

/** The clock's values when the test began, when the call trace was last reset, and when the latest call began. */
const began = { test: 0, recent: 0, call: 0 }

/** For each probe: when it first ran in the latest call that reached it, and how often it ran in that call. */
const probeTimes: number[] = []
const probeRuns: number[] = []

/** The probes that are in the body of a loop, and not of a function, as far as they have run. */
const loopProbes = new Set<number>()

interface ProbeLimit {
  readonly probe: number
  readonly runs: number
  readonly onReached: () => void
}

let limit: ProbeLimit | undefined

/** More probes than any project has. Anybody can call a global function, and the lists above must stay small. */
const maxProbes = 100_000

/** Defines the global function that the probes in the student's code call: see `test-runner/coverage/probes.ts`. */
export function listenToProbes(): void {
  Reflect.defineProperty(globalThis, probeName, { value: recordProbe })
}

function recordProbe(probe: number, isInLoop: boolean): void {
  if (probe >= maxProbes) return

  const isNew = (probeTimes[probe] ?? 0) <= began.call
  if (isNew) probeTimes[probe] = ++clock
  if (isNew && isInLoop) loopProbes.add(probe)

  const runs = isNew ? 1 : (probeRuns[probe] ?? 0) + 1
  probeRuns[probe] = runs
  if (probe === limit?.probe && runs >= limit.runs) limit.onReached()
}

/** From now on, calls `onReached` whenever this probe has run at least so often in one call. */
export function limitProbe(next: ProbeLimit | undefined): void {
  limit = next
}

interface ProbeRuns {
  readonly probe: number
  readonly runs: number
  readonly isInLoop: boolean
}

/** The probes that have run in the latest call, in the order in which they began, and how often each has run. */
export const probeRunsInLastCall = (): readonly ProbeRuns[] =>
  probesSince(began.call).map((probe) => ({ probe, runs: probeRuns[probe] ?? 0, isInLoop: loopProbes.has(probe) }))

function probesSince(start: number): readonly number[] {
  const probes = probeTimes.flatMap((time, probe) => (time > start ? [{ time, probe }] : []))
  return probes.toSorted((a, b) => a.time - b.time).map(({ probe }) => probe)
}

/** Forgets everything that was recorded. Called at the start of each test. */
export function startCallTrace(): void {
  began.test = clock
  resetCallTrace()
}

/**
 * Forgets the calls so far, because they cannot be the cause of a later failure. Called before each random example, for
 * instance.
 */
export function resetCallTrace(): void {
  for (const names of Object.values(recent)) names.clear()
  last = undefined
  began.recent = clock
  began.call = clock
}

/**
 * Records a call of an export or a method. If the second argument has a `type`, as in `step(state, event)`, it is
 * recorded as an event.
 */
export function recordCall(name: string, [firstArgument, second]: readonly unknown[] = []): void {
  const type = fieldOf(second, "type")
  const event = typeof type === "string" ? type : undefined

  last = { name, firstArgument, event, because: [] }
  began.call = clock
  recent.called.delete(name) // so that the latest call comes last
  recent.called.add(name)
  if (event !== undefined) recent.events.add(event)
}

/** Records the guards, handlers and triggers that have acted, if this is the result of a step. */
export function recordResult(result: unknown): void {
  const because = fieldOf(result, "because")
  if (!last || !Array.isArray(because)) return

  last.result = result
  last.because = because.filter((part) => typeof part === "string")
  for (const part of last.because) recent.acted.add(part)
}

/**
 * Reads how far a step had got when it threw. Project 3's `compose` attaches this to the error: the state at that
 * moment, and the guards, handlers and triggers that had acted.
 */
export function stepSoFar(thrown: unknown): { readonly state: unknown; readonly because: unknown } | undefined {
  const soFar = fieldOf(thrown, "soFar")
  return soFar === undefined ? undefined : { state: fieldOf(soFar, "state"), because: fieldOf(soFar, "because") }
}

/** What the most recent call returned, if it was a step that began in the state `before`. */
export const resultOfStepFrom = (before: unknown): unknown =>
  last?.firstArgument === before ? last?.result : undefined

export const currentCallTrace = (): CallTrace => ({
  called: [...recent.called],
  events: [...recent.events],
  acted: [...recent.acted],
  probes: probesSince(began.recent),
})

/** The call trace of the latest call alone, for a test that knows that this call was wrong. */
export function lastCall(): CallTrace {
  if (!last) return currentCallTrace()

  const { name, event, because } = last
  return {
    called: [name],
    events: event === undefined ? [] : [event],
    acted: [...new Set(because)],
    probes: probesSince(began.call),
  }
}

export const probesThatRan = (): readonly number[] => probesSince(began.test)
