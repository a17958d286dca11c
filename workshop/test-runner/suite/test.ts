/** Defines `group` and `test`, with which a suite declares its tests, and runs a single test within its time limits. */
import { onUncaught } from "#host/event-loop"
import { dirname, join } from "#host/files"
import { breakInStudentCode } from "#host/runtime"
import { stages } from "../../course/stages.ts"
import type { After } from "../../lib/clean-up.ts"
import { withTimeLimit } from "./time-limit.ts"
import { describePendingCall, running } from "./calls.ts"
import {
  TestFailure,
  toTestFailure,
  withCallAsScenario,
  withDefaults,
  withinSizeLimit,
  withSourceLocation,
} from "./failure.ts"
import { withBuildFor } from "./load-project.ts"
import { defaultTestOptions, type TestInfo } from "./protocol.ts"
import { currentCallTrace, startCallTrace } from "./call-trace.ts"
import { currentRun, forgetRuns } from "./runs.ts"
import { settings } from "./settings.ts"
import { cancelPendingWaits, neverAborted, turn, withDeadline } from "./waiting.ts"
import { keepAlive } from "./keep-alive.ts"
import { failOnSlip, requireNoVerdict, requireUsage } from "./slips.ts"

export interface Test {
  readonly info: TestInfo
  /** Runs the test, and rejects with a `TestFailure` if it fails. */
  readonly run: () => Promise<void>
}

/** The tests of the loaded suite. */
export const tests: Test[] = []

/**
 * `add` receives each test that the suite defines. When Vitest runs a suite, `test-runner/vitest/setup.ts` replaces it.
 */
export const collector = {
  add: (test: Test): void => {
    tests.push(test)
  },
}

interface Tools {
  /** Registers clean-up, which runs when the test ends. */
  readonly after: After
}

export type Body = (tools: Tools) => void | Promise<void>

/** How a test runs, and what it is worth. */
export type TestOptions = Partial<Omit<TestInfo, "id" | "title" | "group" | "rules">>

/** The group that is being defined. */
let currentGroup: { readonly name: string; readonly options: TestOptions } = { name: "", options: {} }

/** Defines a group of tests, e.g. `group("4a", "Reading a log", …)`. Its options are defaults for the tests. */
export function group(
  id: string,
  title: string,
  ...rest: [() => void] | [options: TestOptions, body: () => void]
): void {
  const [options, body] = rest.length === 1 ? [{}, rest[0]] : rest

  // A helper may define a test of another group in the middle of this one.
  const outer = currentGroup
  currentGroup = { name: `${id} ${title}`, options }
  body()
  currentGroup = outer
}

let isTestRunning = false

/** The options of one test, with the numbers of the spec's rules that it checks. */
export type RulesAndOptions = Pick<TestInfo, "rules"> & TestOptions

/**
 * Defines one test in a suite.
 * @param id     `4a.1`: project, group, number; never changes, since results are stored under it
 * @param title  the required behaviour, as a sentence
 * @param rulesAndOptions  `rules`, and any of these:
 * - `timeFactor`: a multiplier for the time limits, for tests that run many random schedules or start real processes
 * - `weight`: its running time, as a multiple of an ordinary test's. Set it only if the estimate in
 *   `test-runner/run/batches.ts` is far off
 * - `expensive`: whether it is so slow that `verify` runs it on correct variants only with --full
 * - `afterPrevious`: whether it runs in the same process as the previous test and uses its results
 * - `startsPrograms`: whether it starts the project's programs. If so, only trusted submissions are graded with it
 */
export function test(id: string, title: string, rulesAndOptions: RulesAndOptions, body: Body): void {
  if (isTestRunning) failOnSlip(`it defines the test ${id} in its body, where that would never run`)
  if (typeof title !== "string" || !Array.isArray(rulesAndOptions?.rules) || typeof body !== "function") {
    throw new Error(
      `test ${id}: expected test("4a.1", "a title", { rules: [1] }, () => …), with all options before the body`,
    )
  }
  if (tests.some(({ info }) => info.id === id)) {
    throw new Error(`two tests have the id ${id}; choose a number or a group letter that is not in use`)
  }

  const { rules, ...overrides } = rulesAndOptions
  const options = { ...currentGroup.options, ...overrides }
  const unknown = Object.keys(options).find((name) => !Object.hasOwn(defaultTestOptions, name))
  if (unknown !== undefined) {
    throw new Error(`test ${id}: unknown option ${unknown}; expected ${Object.keys(defaultTestOptions).join(", ")}`)
  }

  const info: TestInfo = { id, title, group: currentGroup.name, rules, ...defaultTestOptions, ...options }
  collector.add({ info, run: () => runTest(info, body) })
}

async function runTest({ id, rules, timeFactor }: TestInfo, body: Body): Promise<void> {
  keepAlive()
  startCallTrace()
  forgetRuns()
  running.test = { id, rules, pendingAssertions: 0 }
  running.unvalidated = undefined
  running.isMuted = false // a timeout in an earlier test may have skipped the `finally` in `muted`

  try {
    isTestRunning = true
    await withBuildFor(id, async () => {
      if (settings().inspect) await setBreakpoints()
      await runBody(body, timeFactor)
    })
  } catch (thrown) {
    throw withinSizeLimit(withSourceLocation(withCallAsScenario(toTestFailure(thrown, undefined))))
  } finally {
    isTestRunning = false
  }
}

/** Runs a test's body within its time limits, and then the clean-up functions that it has registered. */
async function runBody(body: Body, timeFactor: number): Promise<void> {
  const cleanups: (() => unknown)[] = []
  const uncaught = catchUncaughtErrors()
  running.awaited = new Set()

  // After a timeout, the body may be started again.
  const start = () => {
    forgetRuns()
    return body({ after: (cleanup) => cleanups.push(cleanup) })
  }

  try {
    const work = withTimeLimit(start, timeFactor)
    requireNoVerdict(await withDeadline(Promise.resolve(work), uncaught.error, timeFactor))
    // An unhandled rejection is reported only on the next turn of the event loop.
    await Promise.race([turn(), uncaught.error])
    requireUsage(running.test.pendingAssertions === 0, "`await` before each assertRejects")
  } catch (thrown) {
    // The failure is described from the latest calls, so this must come before the clean-up, which makes more calls.
    const error = toTestFailure(thrown, undefined)
    const isTimeout = ["cpu-timeout", "deadlock", "wait-timeout"].includes(error.failure.kind)
    const scenario = isTimeout && error.failure.event === undefined ? describePendingCall() : undefined
    const traffic = running.test.formatTraffic?.()
    const hasRun = currentRun() !== undefined && !["not-written", "missing", "load"].includes(error.failure.kind)
    throw withDefaults(error, {
      callTrace: currentCallTrace(),
      ...(scenario !== undefined && { scenario }),
      ...(traffic !== undefined && { traffic }),
      ...(hasRun && { hasRun }),
    })
  } finally {
    await withDeadline(runCleanups(cleanups), neverAborted()).catch(() => undefined)
    cancelPendingWaits()
    uncaught.stop()
  }
}

async function runCleanups(cleanups: (() => unknown)[]): Promise<void> {
  for (const cleanup of cleanups.reverse()) {
    await Promise.resolve()
      .then(cleanup)
      .catch(() => undefined)
  }
}

/**
 * Returns a hint to append to the message if the error comes from a socket. Node throws a socket's `error` event if it
 * has no listener.
 */
function socketErrorAdvice(thrown: unknown): string {
  const isSocket = thrown instanceof Error && "syscall" in thrown
  return isSocket ? " (Node throws a socket's errors unless it has an `error` listener)" : ""
}

/**
 * Catches errors outside the test's own calls: in a callback, a socket's `error` event, or a promise that is not
 * awaited.
 */
function catchUncaughtErrors(): { readonly error: Promise<never>; stop(): void } {
  let report: (error: unknown) => void = () => undefined
  const error = new Promise<never>((_, reject) => {
    report = (thrown) => {
      const culprit = running.calls.at(-1)?.name ?? "a callback"
      const { failure } = withCallAsScenario(toTestFailure(thrown, culprit))
      const note = failure.kind === "threw" ? `, and nothing caught it${socketErrorAdvice(thrown)}` : ""
      reject(new TestFailure({ ...failure, summary: failure.summary + note }, thrown))
    }
  })
  error.catch(() => undefined)

  return { error, stop: onUncaught(report) }
}

function setBreakpoints(): Promise<void> {
  const { module, sourceRoot, kind, stage } = settings()
  return breakInStudentCode(dirname(module), join(sourceRoot, kind, stages[stage - 1]?.name ?? ""))
}
