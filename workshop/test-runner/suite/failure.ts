/** Turns whatever a test throws into a `Failure` that says who is at fault, and where. */
import { stackOf } from "#host/runtime"
import { dirname, join, relative, sep } from "#host/files"
import { framesOf } from "../../lib/text/stack.ts"
import { stages } from "../../course/stages.ts"
import { shortenSteps } from "../../lib/text/steps.ts"
import { clip } from "../../lib/text/style.ts"
import { formatCall, running, type Call } from "./calls.ts"
import { typeMismatchFailure } from "./type-mismatches.ts"
import { slowOrEndless, type Failure, type FailureKind } from "./protocol.ts"
import { settings } from "./settings.ts"
import { show } from "./values/show.ts"
import { StoppedLoop } from "../../lib/host/stopped-loop.ts"
import { isMutation } from "./values/freeze.ts"
import { isUnwritten } from "../../course/unwritten.ts"
import { exerciseTestedBy } from "../../course/exercises.ts"
import { formatLocation, isSameLocation } from "../../lib/location.ts"
import { fieldOf } from "./values/field-of.ts"

/** Thrown when the student's code is at fault. `cause` is the original error, if any. */
export class TestFailure extends Error {
  override readonly name = "TestFailure"
  readonly failure: Failure
  /** The failed call. It is used as the scenario if none is given. */
  readonly call: Call | undefined

  constructor(failure: Failure, cause?: unknown, call?: Call) {
    super(failure.summary, { cause })
    this.failure = failure
    this.call = call
  }
}

/** Fails the current test. `more` has further fields of the failure, such as `expected` and `got`. */
export function fail(kind: FailureKind, summary: string, more: Partial<Failure> = {}, cause?: unknown): never {
  throw new TestFailure({ ...more, kind, summary }, cause)
}

/**
 * Rethrows any error as a failure, with `line` prepended to its scenario.
 * @param defaults  fields for the failure, if it does not have them yet
 */
export function rethrow(thrown: unknown, line: string, defaults: Partial<Failure> = {}): never {
  const { failure, cause } = toTestFailure(thrown, undefined)
  const scenario = failure.scenario === undefined ? line : `${line}\n${failure.scenario}`
  throw new TestFailure({ ...defaults, ...failure, scenario }, cause)
}

/**
 * Rethrows any error as a failure of one step. The text that the assertion was given says what it has compared.
 * @param fields  the step, and other fields for the failure. If the failure is already about a step, that one is kept
 */
export function rethrowInStep(thrown: unknown, fields: Partial<Failure>): never {
  const error = toTestFailure(thrown, undefined)
  if (error.failure.event !== undefined) throw error

  const { scenario: compared, ...failure } = error.failure
  throw new TestFailure({ ...fields, ...failure, ...(compared !== undefined && { compared }) }, error.cause)
}

/**
 * Runs `body`, which is a part of a test. If it fails, the report shows only these rules, instead of all the rules that
 * the test cites.
 */
export function citing(rules: readonly number[], body: () => void): void {
  try {
    body()
  } catch (thrown) {
    throw withDefaults(toTestFailure(thrown, undefined), { rules })
  }
}

/**
 * Adds the fields that a failure does not have yet. The result keeps the original stack, so that Vitest can show the
 * line of the test.
 */
export function withDefaults(error: TestFailure, fields: Partial<Failure>): TestFailure {
  const completed = new TestFailure({ ...fields, ...error.failure }, error.cause, error.call)
  return Object.assign(completed, { stack: error.stack })
}

/** If a failure has no scenario, uses the text of the failed call as its scenario. */
export function withCallAsScenario(error: TestFailure): TestFailure {
  const { call, failure, cause } = error
  if (call === undefined || failure.scenario !== undefined || failure.kind === "not-written") return error
  return new TestFailure({ ...failure, scenario: formatCall(call) }, cause)
}

/**
 * The most that a failure reports of its files, its traffic and, unless the student has asked for that one test, its
 * scenario. This only limits the size of the report. How much of it is shown is up to `../diagnosis/shorten.ts`.
 */
const reportedSpace = { rows: 100, width: 500 }

export function withinSizeLimit(error: TestFailure): TestFailure {
  const { scenario, files, traffic } = error.failure
  const limited = {
    ...error.failure,
    ...(scenario !== undefined && !settings().inFull && { scenario: shortenSteps(scenario, reportedSpace) }),
    ...(files !== undefined && { files: shortenSteps(files, reportedSpace) }),
    ...(traffic !== undefined && { traffic: shortenSteps(traffic, reportedSpace) }),
  }
  return Object.assign(new TestFailure(limited, error.cause, error.call), { stack: error.stack })
}

/**
 * Adds the file and line at which the student's code threw. This is done only when a test has finally failed, because
 * reading a stack is slow and many tests provoke errors on purpose.
 */
export function withSourceLocation(error: TestFailure): TestFailure {
  const { failure, cause } = error
  const hasThrown =
    cause instanceof StoppedLoop || (cause instanceof Error && ["threw", "mutated"].includes(failure.kind))
  // An error from the provided `compose` gets no location, because the mistake is in the feature that `compose` runs.
  const location = hasThrown && !isFromCompose(cause) ? locate(cause) : undefined
  return location ? new TestFailure({ ...failure, ...location }, cause) : error
}

/**
 * Maps an error to the call that threw it. Only for errors that were not wrapped in a `TestFailure`: see
 * `rethrowsErrors`.
 */
const thrownIn = new WeakMap<Error, Call>()

/**
 * Converts a value thrown during a call into a `TestFailure`. The call is not formatted yet, since many tests expect
 * the error.
 */
export function thrownBy(call: Call, thrown: unknown): Error {
  if (thrown instanceof TestFailure) return thrown

  if (call.rethrowsErrors && thrown instanceof Error) {
    thrownIn.set(thrown, call)
    return thrown
  }
  return new TestFailure(toFailure(thrown, call.name), thrown, call)
}

/** Converts any thrown value to a `TestFailure`. `label` is the student's function that was running, if any. */
export function toTestFailure(thrown: unknown, label: string | undefined): TestFailure {
  if (thrown instanceof TestFailure) {
    // A result of the wrong shape explains more than the comparison that failed because of it.
    const mismatch = thrown.failure.kind === "wrong-result" ? lastTypeMismatch() : undefined
    return mismatch ?? thrown
  }

  const call = thrown instanceof Error ? thrownIn.get(thrown) : undefined
  if (call) return new TestFailure(toFailure(thrown, call.name), thrown, call)

  const isFromProject =
    thrown instanceof Error && (/^(NotImplemented|DoesNotLoad)$/.test(thrown.name) || locate(thrown) !== undefined)
  if (label !== undefined || isFromProject) return new TestFailure(toFailure(thrown, label), thrown)
  return lastTypeMismatch() ?? failedNodeAssertion(thrown) ?? harnessFailure(thrown)
}

/** A test may use `node:assert`, whose errors are about the code under test, although the suite throws them. */
function failedNodeAssertion(thrown: unknown): TestFailure | undefined {
  if (!(thrown instanceof Error) || fieldOf(thrown, "code") !== "ERR_ASSERTION") return undefined

  const summary = clip(thrown.message.trim().replaceAll(/\s+/g, " "), 300)
  return new TestFailure({ kind: "wrong-result", summary }, thrown)
}

/**
 * If the last return value was not validated (see `returns` in `shapes.ts`), validates it now. Returns the failure if
 * it has the wrong type.
 */
function lastTypeMismatch(): TestFailure | undefined {
  const { call, returnValue, shape } = running.unvalidated ?? {}
  running.unvalidated = undefined

  const failure = call && shape && typeMismatchFailure(call.name, "result", returnValue, shape)
  return failure && new TestFailure(failure, undefined, call)
}

/**
 * Reports an error in the suite's own code. The stack means nothing to a student, so it is kept only as the `cause`,
 * which Vitest shows.
 */
function harnessFailure(thrown: unknown): TestFailure {
  const description = thrown instanceof Error ? oneLineOf(thrown) : clip(show(thrown), 200)
  const advice = "If your results are as contract.ts describes them, this is a bug in the suite: please report it"
  return new TestFailure({ kind: "harness", summary: `the suite could not go on (${description}). ${advice}` }, thrown)
}

/**
 * Describes a value that the student's code has thrown.
 * @param label  what threw it: a function's name, or a description such as "a callback"
 */
function toFailure(thrown: unknown, label: string | undefined): Failure {
  if (isUnwritten(thrown)) {
    const project: unknown = Reflect.get(thrown, "project")
    const failure: Failure = { kind: "not-written", summary: String(thrown.message) }
    return typeof project === "number" && project > 0 ? { ...failure, project } : failure
  }

  // A project in another language throws this if its program does not start: see `languages/bridge.ts`.
  if (thrown instanceof Error && thrown.name === "DoesNotLoad") return { kind: "load", summary: String(thrown.message) }

  if (thrown instanceof StoppedLoop) return stoppedLoopFailure(thrown, label)

  if (isFromCompose(thrown)) {
    const isEndless = "code" in thrown && thrown.code === "ENDLESS_TRIGGERS"
    const faultyParts = thrown.parts.map(String)
    return { kind: isEndless ? "cpu-timeout" : "threw", summary: thrown.message, rules: [], faultyParts }
  }

  const { kind, description } = classifyThrown(thrown)
  if (label === undefined || label.startsWith("a ")) return { kind, summary: `${label ?? "your code"} ${description}` }
  return { kind, summary: `\`${label}\` ${description}`, functionName: label }
}

function stoppedLoopFailure({ isCertain }: StoppedLoop, label: string | undefined): Failure {
  const name = label === undefined ? "your code" : `\`${label}\``
  const failure: Failure = {
    kind: "cpu-timeout",
    summary: `${name} did not return within the time limit${isCertain ? "" : " on this device"}: ${slowOrEndless}`,
    ...(label !== undefined && { functionName: label }),
  }
  return isCertain ? failure : { ...failure, isCutShort: true }
}

/**
 * Whether project 3's `compose` threw this error. It does so if a feature's triggers never stop firing, or if a guard,
 * handler or trigger returns something that is not a `Change`. The error names the culprits in `parts`.
 */
function isFromCompose(thrown: unknown): thrown is Error & { readonly parts: readonly unknown[] } {
  return thrown instanceof Error && "parts" in thrown && Array.isArray(thrown.parts)
}

function classifyThrown(thrown: unknown): { readonly kind: FailureKind; readonly description: string } {
  if (!(thrown instanceof Error)) return { kind: "threw", description: `threw ${show(thrown)}, which is not an Error` }
  if (thrown.message.startsWith("process.exit unexpectedly called")) {
    return { kind: "threw", description: "tried to exit the process" }
  }
  if (isMutation(thrown)) return { kind: "mutated", description: `modified a value passed to it: ${thrown.message}` }
  return { kind: "threw", description: `threw ${oneLineOf(thrown)}` }
}

/** An error's name and message on one line. That is the message's first line, unless it has no words, as in JSON. */
function oneLineOf(error: Error): string {
  const message = String(error.message)
  const firstLine = message.split("\n")[0] ?? ""
  const text = /[\p{L}\d]/u.test(firstLine) ? firstLine : clip(message.trim().replaceAll(/\s+/g, " "), 200)
  return text.startsWith(error.name) ? text : `${error.name}: ${text}`
}

const maxCallersShown = 3

/**
 * Where an error comes from, such as `projects/04-the-log/index.ts:12`. If it was thrown in an earlier project or in a
 * provided file, the caller comes first, since that is the code that the student is working on.
 */
export function locate(error: Error): Pick<Failure, "at" | "location" | "thrownAt"> | undefined {
  const { sourceRoot, kind, module, stage } = settings()
  const folders = [join(sourceRoot, kind), dirname(module)] // the second is for bundles without a source map
  const frames = framesOf(stackOf(error)).map(({ file, line }) => ({
    location: { file: relative(sourceRoot, file).replaceAll("\\", "/"), line },
    isProject: folders.some((folder) => file.startsWith(folder + sep)),
  }))

  const projectLocations = frames.filter(({ isProject }) => isProject).map(({ location }) => location)
  const [thrownAt] = projectLocations
  if (thrownAt === undefined) return undefined

  const projectFolder = `${kind}/${stages[stage - 1]?.name ?? ""}/`
  // In a test of an exercise, only the exercise's file is under test. The project's other files are treated like an
  // earlier project.
  const underTest = projectFolder + (exerciseTestedBy(running.test)?.file ?? "")

  const byStudent = projectLocations.filter(({ file }) => !file.includes("/given/"))
  const [innermost, ...above] = byStudent.filter(({ file }) => file.startsWith(underTest))

  // While an earlier project is being loaded, no code of this one is on the stack.
  const caller = innermost ?? byStudent[0]
  if (caller === undefined || isSameLocation(caller, frames[0]?.location)) {
    return { at: formatLocation(thrownAt), location: thrownAt, thrownAt }
  }

  const inProject = above.map(({ file, line }) => formatLocation({ file: file.slice(projectFolder.length), line }))
  const callers = [...new Set(inProject)].slice(0, maxCallersShown)

  let at = formatLocation(caller)
  if (callers.length > 0) at += ` (called from ${callers.join(", ")})`
  if (!isSameLocation(thrownAt, caller)) at += `, in a call that threw at ${formatLocation(thrownAt)}`
  return { at, location: caller, thrownAt }
}
