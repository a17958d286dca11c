/**
 * Imports the project under test into the suite's process, and switches between its builds. A project has several
 * builds if some tests run the reference solution in place of its optional parts: see
 * `test-runner/run/bundle-for-tests.ts`.
 */
import { stripVTControlCharacters } from "#host/values"
import { importModule } from "#host/runtime"
import { TestFailure, locate, toTestFailure } from "./failure.ts"
import { isMutation } from "./values/freeze.ts"
import type { Build, Failure, FailureKind, MixedBuild, RunSettings } from "./protocol.ts"
import { setSettings, settings } from "./settings.ts"
import { StoppedLoop } from "../../lib/host/stopped-loop.ts"
import { awaiting, neverAborted, withDeadline } from "./waiting.ts"
import { isUnwritten } from "../../course/unwritten.ts"

type Exports = Readonly<Record<string, unknown>>

let loaded: Exports | TestFailure = {}

/** The exports of the project under test, or the failure if it does not load. */
export const loadedExports = (): Exports | TestFailure => loaded

/** The settings with the default build, which a test runs unless `byTest` has another build for it. */
let usualSettings: RunSettings | undefined

/** Loads a project, replacing the previous one. */
export async function loadProject(run: RunSettings): Promise<void> {
  usualSettings = run
  setSettings(run)

  // Describing a load error can itself throw, and the parent would then wait forever.
  loaded = await load(run).catch(() => new TestFailure({ kind: "load", summary: "your files do not load" }))
}

/** The functions that tests may temporarily replace, with their original values. */
export const clocks = [
  [Math, { random: Math.random }],
  [Date, { now: Date.now }],
  [performance, { now: performance.now }],
] as const

/**
 * Resets state that one copy of a project could leave behind for the next: zod's global state, and functions that any
 * code may replace.
 */
export function resetSharedState(): void {
  for (const name of ["__zod_globalConfig", "__zod_globalRegistry"]) Reflect.deleteProperty(globalThis, name)
  for (const [holder, functions] of clocks) Object.assign(holder, functions)
}

/** Counts the reloads. Node evaluates a module again if its URL has a new query. */
let reloadCount = 0

/**
 * Loads a fresh copy of an untrusted project, discarding any state from earlier calls. A project that failed to load is
 * not reloaded.
 */
export async function reloadProject(): Promise<void> {
  if (!settings().untrusted || loaded instanceof TestFailure) return
  resetSharedState()
  loaded = await load(settings(), `?${++reloadCount}`)
}

/**
 * The kinds of failure that suggest that the reference solution's optional parts are incompatible with the student's
 * code. A wrong result can also have that cause, but more often does not.
 */
const incompatibilityKinds: ReadonlySet<FailureKind> = new Set(["threw", "not-written", "load"])

/**
 * Loads the build that a test needs, and calls `attempt` to run the test. If the build mixes the student's code with
 * the reference solution and the two may be incompatible, a failed test is tried again on the default build.
 * @throws TestFailure if there is no build for the test, for example because its code is not written
 */
export async function withBuildFor(test: string, attempt: () => void | Promise<void>): Promise<void> {
  if (!usualSettings) throw new Error("no project is under test")
  const build: MixedBuild | Failure = usualSettings.byTest[test] ?? usualSettings
  if ("summary" in build) throw new TestFailure(build) // a `Failure`, such as code that is not written

  await switchTo({ ...usualSettings, ...build })
  try {
    await attempt()
  } catch (thrown) {
    const { kind } = toTestFailure(thrown, undefined).failure
    const mayBeIncompatible =
      build.mayBeIncompatible === true && (incompatibilityKinds.has(kind) || kind === "wrong-result")
    if (!mayBeIncompatible) throw thrown

    // Try again with the student's own parts.
    await switchTo(usualSettings)
    try {
      await attempt()
    } catch (again) {
      // Both attempts have failed. If the first failure suggests an incompatibility, report the second. If the first
      // was a wrong result, report that one, because the student's optional parts cannot have caused it.
      throw incompatibilityKinds.has(kind) ? again : thrown
    }
  }
}

async function switchTo(build: RunSettings): Promise<void> {
  if (build.module !== settings().module) {
    setSettings(build)
    loaded = await load(build)
  }

  if (build.reloads === true) loaded = await load(build, `?${++reloadCount}`)
  await reloadProject() // a project that keeps state between tests could tell which test is running
}

/** Loading may wait this many times as long as an ordinary test. */
const loadTimeFactor = 3

async function load({ module }: Build, copy = ""): Promise<Exports | TestFailure> {
  const busy = setInterval(() => undefined, 60_000) // keeps `isIdle` false while another process reads the files
  try {
    const loading = importModule(module, copy) as Promise<Exports>
    const waiting = awaiting("an `await` at the top level of a file", loading)
    return await withDeadline(waiting, neverAborted(), loadTimeFactor)
  } catch (error) {
    return new TestFailure(describeLoadError(error), error)
  } finally {
    clearInterval(busy)
  }
}

export const builtInAdvice = "Built-in objects cannot be changed during grading; use one of your own"

function describeLoadError(error: unknown): Failure {
  if (!(error instanceof Error) || isUnwritten(error)) return toTestFailure(error, "loading your files").failure

  const text = stripVTControlCharacters(error.message).split("\n")[0] ?? error.name
  const advice = isMutation(error) ? `. ${builtInAdvice}` : ""
  const failure: Failure = { kind: "load", summary: `your files do not load: ${text}${advice}`, ...locate(error) }
  return error instanceof StoppedLoop && !error.isCertain ? { ...failure, isCutShort: true } : failure
}
