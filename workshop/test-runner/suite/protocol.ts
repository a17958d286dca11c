/** Data exchanged between tests and the code that runs them. */
import type { Location } from "../../lib/location.ts"

/** How a test failed. Every kind but `harness` and `skipped` is caused by the code under test. */
export const failureKinds = [
  "not-written", // the test reached a stub of the skeleton, which throws NotImplemented
  "wrong-result", // an assertion failed: the code gave a wrong result
  "threw", // a function threw an error
  "type-mismatch", // a result does not have the type that the contract describes
  "mutated", // a function modified one of its arguments
  "missing", // a missing export, or one of the wrong kind
  "load", // the project does not load: a syntax error, a failing import
  "cpu-timeout", // the code used up its CPU time: it is too slow, or in an infinite loop
  "deadlock", // the test is waiting, but no timer or I/O is pending that could end the wait
  "wait-timeout", // the test timed out while waiting. On a busy machine, this can also happen to correct code
  "crashed", // the process died
  "harness", // an error in the suite itself
  "skipped", // the test is slow, and a test of an earlier step fails: see `test-runner/run/run-results.ts`
] as const

export type FailureKind = (typeof failureKinds)[number]

/**
 * The kinds of failure that show that a test has caught a planted bug. A syntax error or a crash does not show that.
 * Before `verify` accepts a `wait-timeout`, it makes sure that the machine is not just busy.
 */
export const conclusiveKinds: ReadonlySet<FailureKind> = new Set([
  "wrong-result",
  "threw",
  "type-mismatch",
  "mutated",
  "cpu-timeout",
  "deadlock",
  "wait-timeout",
])

/** The student's code that ran in a part of a test. */
export interface CallTrace {
  /** Exports and methods, such as `lastIndex` or `server.close`. The latest comes last. */
  readonly called: readonly string[]
  /** The types of the events that a `step` was given. */
  readonly events: readonly string[]
  /** The guards, handlers and triggers that acted, by their names in `because`. */
  readonly acted: readonly string[]
  /** The probes that ran, in order: see `test-runner/coverage/`. The list is empty unless the run measures coverage. */
  readonly probes: readonly number[]
}

/** The name of the global function that a probe calls with its number. */
export const probeName = "workshopProbe"

export interface Failure {
  readonly kind: FailureKind
  readonly summary: string
  /** What the test did, one step in each line. */
  readonly scenario?: string
  /** If the failure is about one step: the server's state before the step, the event, and what the server did. */
  readonly server?: string
  readonly event?: string
  readonly result?: string
  /** If the failure is about one step: what `expected` and `got` are. Otherwise the scenario's last line says that. */
  readonly compared?: string
  /** That last line, if it does name the values. This is for the lab, which draws the scenario. */
  readonly valueName?: string
  readonly expected?: string
  readonly got?: string
  /** The contents of the files from which a state was restored. */
  readonly files?: string
  /** What the code has sent over the network, and the replies. */
  readonly traffic?: string
  /** What the test can tell about the cause. */
  readonly advice?: string
  /** Whether the scenario was generated at random. Such a scenario is harder to follow than a hand-written one. */
  readonly isGenerated?: boolean
  /** Whether the test has failed in a run that the lab can show: see `runs.ts`. */
  readonly hasRun?: boolean
  /** The location, as it is shown: `location`, and perhaps its callers and `thrownAt`. */
  readonly at?: string
  /** The innermost line of the student's project on the stack. */
  readonly location?: Location
  /** The line that threw. It differs from `location` if it is in a provided file or in an earlier project. */
  readonly thrownAt?: Location
  /** The function that the failure is about, such as `lastIndex` or `server.close`. */
  readonly functionName?: string
  /** The guards, handlers and triggers that have returned something invalid, or that never stop firing. */
  readonly faultyParts?: readonly string[]
  /** The code that ran on the way to the failure. */
  readonly callTrace?: CallTrace
  /**
   * The rules that the code has broken. Set only if the test knows that more exactly than its list of cited rules says.
   */
  readonly rules?: readonly number[]
  /** Whether the test got less time than usual, or none, because of an earlier test: see `isUndecided`. */
  readonly isCutShort?: boolean
  /**
   * Whether the student's fuzzer has missed a planted bug. That takes long to establish, and turns out the same every
   * time, so the test does not run again until the code changes.
   */
  readonly isMissedBug?: boolean
  /** For `not-written`: the project that lacks the code, if that is known. */
  readonly project?: number
  /** For `harness`: how far below the test's id the mistake is, if it is in a table's row. */
  readonly linesBelowId?: number
}

/** The most rules that a failure may name, which is more than any project has. A result stores them all. */
export const maxRules = 200

export type Detail = readonly [label: string, text: string]

/** The parts of a failure that a report shows, with their labels. The summary is omitted for a failed comparison. */
export function detailsOf(failure: Failure): readonly Detail[] {
  const { kind, summary, scenario, server, event, compared, expected, got, files, traffic, advice, at } = failure
  const isComparison = kind === "wrong-result" && (expected ?? got) !== undefined
  const what = isComparison ? undefined : summary
  const result = failure.result === got ? undefined : failure.result
  const acted = event === undefined ? undefined : failure.callTrace?.acted.join(", ") || undefined
  const parts = { scenario, server, event, result, acted, what, compared, expected, got, files, traffic, advice, at }

  const details: Detail[] = []
  for (const [label, text] of Object.entries(parts)) {
    if (text !== undefined) details.push([label, text])
  }
  return details
}

/** Everything that a failure says about its situation, for a message that has no labels. */
export function situationOf({ scenario, server, event, compared, advice }: Failure): string | undefined {
  const lines = [scenario, server, event && `it receives ${event}`, advice, compared].filter(
    (line) => line !== undefined,
  )
  return lines.length === 0 ? undefined : lines.join("\n")
}

export interface TestInfo {
  /** `<project><group letter>.<number>`, e.g. `4a.1`. */
  readonly id: string
  readonly title: string
  readonly group: string
  readonly rules: readonly number[]
  readonly points: number
  /** A multiplier for its time limits. */
  readonly timeFactor: number
  /** Whether it is too slow to run on every correct variant. */
  readonly expensive: boolean
  /** Whether it must run in the same process as the previous test. */
  readonly afterPrevious: boolean
  /**
   * An estimate of the running time, as a multiple of an ordinary test's, for spreading tests over processes. It
   * includes the tests that follow this one with `afterPrevious`. With `null`, `test-runner/run/batches.ts` makes its
   * own estimate.
   */
  readonly weight: number | null
  /** Whether it starts the project's programs, which is impossible in the grader's sandbox. */
  readonly startsPrograms: boolean
}

export const defaultTestOptions = {
  points: 1,
  timeFactor: 1,
  expensive: false,
  afterPrevious: false,
  weight: null,
  startsPrograms: false,
} as const

/**
 * The description of a test that compares two different values. It can pass only if the project has tampered with the
 * suite's comparisons.
 */
export const mustFail: TestInfo = {
  ...defaultTestOptions,
  id: "must fail",
  title: "must fail",
  group: "",
  rules: [],
  points: 0,
}

/** The time limits for one test, in milliseconds. */
export interface TimeLimits {
  /** CPU time for a test's body until it first waits, and after that for each turn of the event loop. */
  readonly computing: number
  /** Time to wait for a reply. */
  readonly waiting: number
}

/** Ends the message for a call that was interrupted. Nothing shows whether it would have returned later. */
export const slowOrEndless = "it is too slow, or in an infinite loop"

/** The text that is appended to a failure's summary if the test had less time than usual. */
const cutShort = " (It had less time, since an earlier test timed out. Run it alone to be sure.)"

export function markCutShort(failure: Failure): Failure {
  return { ...failure, summary: failure.summary + cutShort, isCutShort: true }
}

/**
 * Whether a test timed out under a limit that was shortened, or was skipped, because an earlier test had failed.
 * Such a test has neither passed nor failed.
 */
export const isUndecided = (failure: Failure | undefined): boolean => failure?.isCutShort === true

/** Identifies one of a test's runs, even after the code under test has changed: see `runs.ts`. */
export interface RunKey {
  /** JSON data that identifies the random example that the run belongs to, or `null` if there is none. */
  readonly example: unknown
  /** The runs of each example are numbered from 1. */
  readonly number: number
  /** How many steps the run has made. */
  readonly steps: number
}

/** The lab's request for a run. It gets the run that fails, or else `failedRun`, or else a typical one. */
export interface RecordingRequest {
  readonly failedRun?: RunKey | undefined
}

/** A run that has been recorded for the lab. */
export interface SerializedRun {
  readonly key: RunKey
  readonly json: string
}

export interface TestConfig {
  readonly timeLimits: TimeLimits
  /**
   * Added to every seed for random schedules and examples, so that an instructor can use seeds that students have not
   * seen.
   */
  readonly seedShift: number
  /** A single seed to use for random schedules, or `null` to use all of the test's own seeds. */
  readonly seed: number | null
  /** Whether to show long scenarios from their first step, and everything that the project prints. */
  readonly inFull: boolean
  readonly recording: RecordingRequest | null
  /** Whether a single test runs under a debugger. It then has no time limits. */
  readonly inspect: boolean
  /**
   * Whether the project is untrusted. If so, the suite may reload it to find out whether it remembers earlier calls.
   */
  readonly untrusted: boolean
  /** A multiplier for the number of random seeds and examples. */
  readonly thoroughness: number
  /**
   * Whether only pass or fail matters, and nobody will read the messages. Failing examples are then not shrunk, and the
   * safety tests stop at the first violation.
   */
  readonly isVerdictOnly: boolean
  /** `workshop test` options to include in the command that reproduces a failed schedule. */
  readonly options: string
}

/** A project compiled to JavaScript. */
export interface Build {
  /** The path of the file to import. */
  readonly module: string
  /** The command that starts the project's server, if it has one. */
  readonly server: readonly string[]
}

/** A build in which some of the student's code is replaced with the reference solution. */
export interface MixedBuild extends Build {
  /**
   * Whether to retry a failed test on the default build. The student's required code may rely on details of their own
   * optional parts that the reference solution lacks.
   */
  readonly mayBeIncompatible?: boolean
}

/** The build that most tests run, and the exceptions. */
export interface Builds extends Build {
  /**
   * The exceptions, by test id: either another build, or the failure to report because the test cannot run. See
   * `test-runner/run/bundle-for-tests.ts`.
   */
  readonly byTest: Readonly<Record<string, MixedBuild | Failure>>
}

/** The project under test, and how to test it. Sent to another process as JSON. */
export interface RunSettings extends TestConfig, Builds {
  readonly stage: number
  /** The numbers of the optional rules. Default: none. */
  readonly optionalRules?: readonly number[]
  /** Whether each test gets a new copy of the project. An untrusted project always does. */
  readonly reloads?: boolean
  /** Whether the project was bundled with probes: see `test-runner/coverage/`. */
  readonly hasProbes?: boolean
  /**
   * Whether to imitate the restrictions of the grader's sandbox, so that code that would fail in grading also fails in
   * `workshop test`.
   */
  readonly emulatesSandbox?: boolean
  /** The project's source files are in the folder `kind` of `sourceRoot`. Both are used to locate errors. */
  readonly sourceRoot: string
  readonly kind: "projects" | "solutions"
}

export const defaultConfig: TestConfig = {
  timeLimits: { computing: 2000, waiting: 4000 },
  seedShift: 0,
  seed: null,
  inFull: false,
  recording: null,
  inspect: false,
  untrusted: false,
  thoroughness: 1,
  isVerdictOnly: false,
  options: "",
}
