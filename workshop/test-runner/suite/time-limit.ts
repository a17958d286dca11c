/** Interrupts synchronous code that runs for too long, such as an infinite loop. */
import { cpuTime, type Interruption, runInterruptibly, stoppedLoop } from "#host/runtime"
import { count } from "../../lib/text/style.ts"
import { now, running } from "./calls.ts"
import { explainEndlessCall } from "./endless-call.ts"
import { TestFailure } from "./failure.ts"
import { markCutShort, slowOrEndless, type Failure } from "./protocol.ts"
import { perProject, settings } from "./settings.ts"
import { withCallLimit, usedTime } from "./keep-alive.ts"

/** How often a project has timed out so far: while waiting (`waits`), and while computing (`loops`). */
interface Timeouts {
  waits: number
  loops: number
  /** The names of the functions that have looped. */
  readonly looping: Set<string>
}

const noTimeouts = (): Timeouts => ({ waits: 0, loops: 0, looping: new Set() })

/**
 * The timeouts of the project under test. Those of required and optional tests are counted separately, because a
 * timeout in an optional test must not shorten the limits of the required tests.
 */
const allTimeouts = perProject(() => ({ required: noTimeouts(), optional: noTimeouts() }))

/**
 * Returns the timeouts so far in the current test's category, required or optional. After a timeout, later tests get
 * shorter limits, because forty tests may run into the same infinite loop. A test that exceeds a shortened limit is
 * undecided: it has neither passed nor failed. Grading never shortens a limit.
 */
export function timeouts(): Timeouts {
  const { optionalRules = [] } = settings()
  const isOptional = running.test.rules.some((rule) => optionalRules.includes(rule))
  return isOptional ? allTimeouts().optional : allTimeouts().required
}

/** Whether the parent process enforces the time limits, as it does in grading. */
const isTimedByParent = (): boolean => usedTime() !== undefined

export function countWaitTimeout(): void {
  if (!isTimedByParent()) timeouts().waits++
}

/**
 * Whether correct code may have been interrupted in this process. If so, the project's variables may have been left
 * half updated.
 */
export const interrupted = { ever: false }

/**
 * Code that is slow, but whose calls keep returning, gets this many times the usual limit. The specs do not say how
 * fast most code must be.
 */
const slowCodeFactor = 5

/** When the body was last started. */
let started = 0

/**
 * Whether a single call has taken most of the time before a timeout. That suggests an infinite loop, and not merely
 * slow code.
 */
export function isInOneCall(): boolean {
  const timeInCall = now() - running.since
  const timeBeforeCall = running.since - started
  return running.calls.length > 0 && timeInCall > timeBeforeCall
}

/** The limit for a first try, in milliseconds. It falls after the first infinite loop, and again after the third. */
function firstLimit(usualLimit: number): number {
  const { loops, looping } = timeouts()
  if (looping.size === 0) return usualLimit
  return Math.min(usualLimit, loops < 3 ? 300 : 100)
}

/** Runs `body` and fails the test if it does not return. A function that has looped before gets less time. */
export function withTimeLimit<T>(body: () => T, timeFactor = 1): T {
  if (settings().inspect) return body()

  const { computing } = settings().timeLimits
  const { loops, looping } = timeouts()
  const scale = timeFactor * Math.max(1, settings().thoroughness)
  const culprit = (): string => running.calls[0]?.name ?? "the test"

  const limit = firstLimit(computing)
  const isShortened = limit < computing
  let result = runWithin(body, scale * limit)

  // After a timeout, there are two reasons to try again. First reason: the limit was shortened because a different
  // function has looped, so this function deserves the usual limit.
  const hadLessTime = isShortened && looping.has(culprit())
  if (!result && isShortened && !hadLessTime) {
    interrupted.ever = true
    result = runWithin(body, scale * computing)
  }

  // Second reason: the time went into many calls that did return, so the code may be merely slow.
  if (!result && !hadLessTime && !isInOneCall()) {
    interrupted.ever = true
    result = runWithin(body, slowCodeFactor * scale * computing)
  }

  // In a browser, a loop is stopped by an error, which the student's code or the test may have caught.
  const caught = stoppedLoop()
  if (caught) throw caught
  if (result) return result.value

  if (!isTimedByParent()) {
    timeouts().loops++
    // From the third timeout on, slow code counts as looping too.
    if (isInOneCall() || loops >= 2) looping.add(culprit())
  }

  const failure = cpuTimeoutFailure()
  if (hadLessTime) throw new TestFailure(markCutShort(failure))

  const { calls } = running
  const explained = isInOneCall() && explainEndlessCall(failure, () => runWithin(body, scale * computing)?.value)
  running.calls = calls // without an explanation, the call's arguments serve as the scenario
  throw explained || new TestFailure(failure)
}

function cpuTimeoutFailure(): Failure {
  const [outer] = running.calls
  const measured = running.test.remark === undefined ? "" : `. ${running.test.remark}`
  const failure: Failure = { kind: "cpu-timeout", summary: describeTimeout() + measured }
  return outer ? { ...failure, functionName: outer.name } : failure
}

function describeTimeout(): string {
  const [outer, ...inner] = running.calls

  // The time went into calls that did return, so the call that happened to be interrupted is not to blame.
  if (running.callCount > 1 && !isInOneCall()) {
    const calls = count(running.callCount, "call")
    return `the test reached its time limit after ${calls} to your code: they are too slow, or too many`
  }

  const name = outer ? `\`${outer.name}\`` : "the test"
  const where = inner.length === 0 ? "" : `, last running \`${inner.at(-1)?.name ?? ""}\``
  return `${name} did not return within the time limit${where}: ${slowOrEndless}`
}

/** The maximum timeout, no matter how busy the machine is, as a multiple of the usual limit. */
const maxStretch = 50

/** Once `body` has used this fraction of the usual limit, it is considered to have timed out. */
const timeoutFraction = 0.9

/** The longest timeout that is passed to Node, in milliseconds: the largest 32-bit integer. */
const maxTimeout = 2 ** 31 - 1

/**
 * Runs `body` for at most `usualLimit` ms of CPU time. Returns null on a timeout. On a busy machine, `body` may run
 * more than once.
 */
export function runWithin<T>(body: () => T, usualLimit: number): { readonly value: T } | null {
  if (isTimedByParent()) return runUntil({ breakOnSigint: true }, usualLimit, body) // the parent interrupts it

  let time = usualLimit
  while (time <= maxStretch * usualLimit) {
    const before = cpuTime()
    const result = runUntil({ timeout: Math.min(Math.ceil(time), maxTimeout) }, usualLimit, body)

    const computed = cpuTime() - before
    if (result || computed > timeoutFraction * usualLimit) return result

    // The timeout was measured by the clock, and other processes took much of that time. Try again with a timeout that
    // makes up for their share: at least twice and at most ten times as long.
    interrupted.ever = true
    time *= Math.min(10, Math.max(2, usualLimit / computed))
  }
  return null
}

/**
 * Runs `body` until it returns or until the timeout or signal in `stop` interrupts it.
 * @returns null if it was interrupted
 */
function runUntil<T>(stop: Interruption, limit: number, body: () => T): { readonly value: T } | null {
  running.calls = []
  running.callCount = 0
  started = now()

  return withCallLimit(limit, () => runInterruptibly(body, stop))
}
