/** Runs a suite for `workshop test`: chooses the tests and their order, runs them, and saves the student's results. */
import { availableParallelism } from "#host/processes"
import { checkTypes } from "#host/compilers"
import type { After } from "../lib/clean-up.ts"
import { requiredFirst, groupOf, isOptional } from "../course/required.ts"
import { isInAnotherLanguage } from "../course/project-files.ts"
import { requireSuites } from "../course/sealed/kit-info.ts"
import { isSafetyId } from "../course/safety.ts"
import { readSpec } from "../course/spec.ts"
import type { Stage } from "../course/stages.ts"
import { UsageError } from "../lib/usage-error.ts"
import type { TestInfo, RecordingRequest, RunSettings, TestConfig } from "./suite/protocol.ts"
import { captureTestedVersion, knownFailures, savedResult, saveResult } from "./progress/saved-results.ts"
import { findSubject, codeSourceFor, type CodeSource, type Subject } from "./compile/code-source.ts"
import type { CodeOwner } from "../course/whose.ts"
import { byId, doesNotLoad, whatIsNext, type NextAction, type SuiteOutcome } from "./run/outcome.ts"
import { withProjectFallbacks } from "./progress/project-fallbacks.ts"
import { inBatches, isQuick } from "./run/batches.ts"
import { feedback, type Feedback } from "./run/purpose.ts"
import type { RunListener } from "./run/suite-run.ts"
import { SuiteRunner } from "./run/suite-runner.ts"
import type { TypeProblem } from "./compile/type-problems.ts"
import { firstLessonStepOf, lessonStepOf } from "../course/page-order.ts"
import { memoize } from "../lib/memoize.ts"
import { locationToFix } from "./diagnosis/location-to-fix.ts"
import { exerciseTestedBy } from "../course/exercises.ts"
import { requireTypeScript } from "./progress/language.ts"
import type { Effort } from "./effort.ts"
import { examineFailure } from "./diagnosis/examine.ts"

/** The part of a suite to run: all of it if `seed` is `null` and `only` is empty. */
export interface TestSelection extends Pick<RunSettings, "seed">, Partial<Pick<Feedback, "skipsLaterSteps">> {
  /** Tests and groups: `4e.5`, `4c`. */
  readonly only: readonly string[]
  /** Whether to wait for a debugger. */
  readonly inspect?: boolean
  /** Whether to leave the student's saved progress unchanged. */
  readonly isTrial?: boolean
  /** Set if the lab wants a run of the test. */
  readonly recording?: RecordingRequest
}

export interface SessionListener extends RunListener {
  /** Called first, with the tests that will run, in display order. */
  readonly onStart?: (tests: readonly TestInfo[]) => void
}

/** How a suite runs, as far as that depends on the project's language. */
interface LanguageProfile {
  /** The groups that can run; `undefined` if all of them can. */
  readonly groups: readonly string[] | undefined
  /** A multiplier for the number of random seeds. */
  readonly thoroughness: number
  readonly isSlow: boolean
}

function profileFor(stage: Stage, sourceRoot: string): LanguageProfile {
  if (!isInAnotherLanguage(stage, sourceRoot)) {
    return { groups: undefined, thoroughness: 1, isSlow: false }
  }

  // Other languages are slower, so they get half as many seeds, except in the suites that need all of them.
  const thoroughness = stage.needsAllSeeds ? 1 : 0.5
  return { groups: stage.blackBoxGroups, thoroughness, isSlow: true }
}

/** Selects the tests that can run on a project in `sourceRoot`. */
export function runnableTests(stage: Stage, sourceRoot: string, all: readonly TestInfo[]): readonly TestInfo[] {
  if (!isInAnotherLanguage(stage, sourceRoot)) return all

  const { groups } = profileFor(stage, sourceRoot)
  if (groups) return all.filter((test) => groups.includes(groupOf(test)))
  return all.filter((test) => !exerciseTestedBy(test))
}

/** The multiplier for the number of seeds that a project gets. */
export const thoroughnessFor = (stage: Stage, sourceRoot: string): number => profileFor(stage, sourceRoot).thoroughness

export interface SessionOptions {
  /** The code to test: `mine`, `reference` or a folder. */
  readonly subject: string
  /** Whose earlier projects it builds on. */
  readonly on: CodeOwner
  readonly effort: Effort
}

/** Runs one project's suite, once or repeatedly, for a student who is working on the project. */
export class TestSession {
  readonly stage: Stage
  readonly subject: Subject
  readonly on: CodeOwner
  readonly #effort: Effort
  readonly #runner: SuiteRunner
  /** The tests that passed when they last ran; `undefined` if this is not the student's own work. */
  #passed: ReadonlySet<string> | undefined
  /** All tests of the suite, once a run has begun. */
  #allTests: readonly TestInfo[] = []

  constructor(after: After, stage: Stage, { subject, on, effort }: SessionOptions) {
    requireSuites()
    this.stage = stage
    this.on = on
    this.#effort = effort

    this.#runner = new SuiteRunner({ isLikeGrader: subject !== "reference" })
    after(() => this.#runner.close())
    void this.#runner.list(stage).catch(() => undefined) // starts the process while the subject is prepared

    this.subject = findSubject(subject, stage)
    codeSourceFor(this.subject, stage, on) // if a kit lacks what was asked for, say so before anything else

    if (this.subject.name !== "mine") return
    const { tests = [] } = savedResult(stage) ?? {}
    this.#passed = new Set(tests.filter(({ passed }) => passed).map(({ id }) => id))
  }

  /** The code to test. It can change between runs, as the student's other work passes its tests or stops doing so. */
  async source(): Promise<CodeSource> {
    const { stage, subject, on } = this
    const source = codeSourceFor(subject, stage, on)
    return subject.name === "mine" ? await withProjectFallbacks(source, stage) : source
  }

  get passed(): ReadonlySet<string> | undefined {
    return this.#passed
  }

  /** Starts a process for the next run. */
  prepare(): void {
    void this.#runner.prepare(this.stage).catch(() => undefined)
  }

  /** The groups that can run; `undefined` if all of them can. */
  get groups(): readonly string[] | undefined {
    return profileFor(this.stage, this.subject.sourceRoot).groups
  }

  /**
   * The tests that `only` selects, in display order.
   * @throws UsageError if one of them is unknown
   */
  async testsIn(only: TestSelection["only"]): Promise<readonly TestInfo[]> {
    return this.#select(await this.#runner.list(this.stage), only)
  }

  #select(all: readonly TestInfo[], only: TestSelection["only"]): readonly TestInfo[] {
    const { stage, subject } = this
    if (only.length === 0) return inReadingOrder(stage, runnableTests(stage, subject.sourceRoot, all))

    const unknown = only.find((name) => !all.some((test) => selects(name, test)))
    if (unknown !== undefined) {
      const expected = `expected a test such as ${stage.n}a.1, or a group such as ${stage.n}a`
      throw new UsageError(`${unknown}: unknown test or group in project ${stage.n}; ${expected}`)
    }

    const selected = all.filter((test) => only.some((name) => selects(name, test)))
    if (selected.some(exerciseTestedBy)) requireTypeScript(stage, subject.sourceRoot)
    return inReadingOrder(stage, selected)
  }

  /** Runs the suite. Results for the student's own projects are saved. */
  async run({ onStart, ...listener }: SessionListener, selection: TestSelection): Promise<SuiteOutcome> {
    const { seed, only, inspect, isTrial, recording, skipsLaterSteps = false } = selection
    const { stage, subject, on } = this
    const source = await this.source()
    const tested = captureTestedVersion(stage, on, source)
    const { isSlow } = profileFor(stage, subject.sourceRoot)
    const config = this.#configFor(selection)
    // With a single seed, tests are less thorough than usual, so the result is not saved.
    const isSaved = subject.name === "mine" && seed === null && isTrial !== true

    const select = (all: readonly TestInfo[]): readonly TestInfo[] => {
      this.#allTests = all
      const selected = this.#select(all, only)
      onStart?.(selected)
      return inRunningOrder(stage, selected)
    }

    const tests = await this.#runner.test(stage, source, {
      ...listener,
      select,
      sourceMaps: true,
      purpose: {
        ...feedback,
        concurrency: Math.min(processCountFor(stage, isSlow), this.#effort.maxProcesses),
        keepsQuickTogether: stage.kind === "raft" && !isSlow, // these take less time than starting a process
        skipsLaterSteps,
      },
      knownFailures: isSaved && inspect !== true ? knownFailures(stage, tested) : {},
      measuresCoverage: recording !== undefined, // the lab needs probes, and its result is not saved
      config,
    })
    let outcome: SuiteOutcome = { stage, subject: subject.name, tests }

    const shown = this.whatIsNext(outcome, only)
    if (shown.kind === "fix" && isTrial !== true && inspect !== true) {
      const { signal } = listener
      const run = { runner: this.#runner, source, outcome, config, ...(signal && { signal }) }
      const examined = await examineFailure(shown.test, run)

      // If the student has saved a file meanwhile, the evidence is about other code than the failure.
      if (captureTestedVersion(stage, on, source).fingerprint === tested.fingerprint) outcome = examined
    }

    if (!isSaved) return outcome

    const next = this.whatIsNext(outcome, only)
    const location = next.kind === "fix" ? locationToFix(outcome, next.test) : undefined
    await saveResult(outcome, next, location, tested, runnableTests(stage, subject.sourceRoot, this.#allTests))
    if (!doesNotLoad(outcome)) this.#remember(outcome) // a typo must not make all tests count as fixed afterwards
    return outcome
  }

  #configFor({ seed, only, inspect = false, recording }: TestSelection): Partial<TestConfig> {
    const isOneTest = only.length === 1 && only.every((name) => name.includes("."))

    return {
      seed,
      inspect,
      // The lab draws the steps itself, so it needs only the short form of a failure.
      inFull: !recording && (seed !== null || isOneTest),
      recording: recording ?? null,
      options: this.on === "reference" ? " --on reference" : "",
      thoroughness: Math.min(thoroughnessFor(this.stage, this.subject.sourceRoot), this.#effort.maxThoroughness),
    }
  }

  /** @param outcome  the results so far */
  whatIsNext(outcome: SuiteOutcome, only: TestSelection["only"]): NextAction {
    const spec = readSpec(this.stage)
    // A required test that this run left out, and that has not passed before.
    const isOpen = (test: TestInfo): boolean =>
      only.length > 0 &&
      !only.some((name) => selects(name, test)) &&
      this.#passed?.has(test.id) === false &&
      !isOptional(spec, test)

    // In a project with chapters, no other test has to pass first, because chapters can be done in any order.
    const open = spec.hasChapters
      ? []
      : runnableTests(this.stage, this.subject.sourceRoot, this.#allTests).filter(isOpen)
    return whatIsNext(outcome, only, open)
  }

  #remember(outcome: SuiteOutcome): void {
    const passed = new Set(this.#passed)
    for (const { id, failure } of outcome.tests) {
      if (failure) passed.delete(id)
      else passed.add(id)
    }
    this.#passed = passed
  }

  /** The project's type errors. The reference solutions have none: `npm run check` sees to that. */
  async typeProblems(): Promise<readonly TypeProblem[]> {
    if (this.subject.name === "reference" || !this.#effort.checksTypes) return []
    return await checkTypes(this.stage, await this.source())
  }
}

const selects = (name: string, test: TestInfo): boolean => test.id === name || groupOf(test) === name

/**
 * The number of processes for a project in Python or Go. These are slower, so even a short suite is worth spreading.
 */
const processesIfSlow = 4

/** The process count for a suite. */
function processCountFor({ processes, extraProcesses = 0 }: Stage, isSlow: boolean): number {
  const wanted = isSlow ? processesIfSlow : processes
  return Math.min(availableParallelism(), wanted) + extraProcesses
}

/** The groups in the order of the spec, each sorted by id. */
function inReadingOrder(stage: Stage, tests: readonly TestInfo[]): readonly TestInfo[] {
  const firstStep = memoize((group: string) => firstLessonStepOf(readSpec(stage), group))
  return tests.toSorted((a, b) => firstStep(groupOf(a)) - firstStep(groupOf(b)) || byId(a, b))
}

/**
 * Sorts tests into the order in which they run. The required tests come first. Within that, short tests come before
 * long ones, and early lesson steps before later ones, so that the failure to show is found soon. The order never
 * depends on earlier runs: if the student's module keeps state, another order would give other results.
 */
export function inRunningOrder(stage: Stage, tests: readonly TestInfo[]): readonly TestInfo[] {
  const spec = readSpec(stage)
  const ordered = inBatches(tests)
    .map((batch) => ({ batch, rank: runningRank(batch[0]), lessonStep: lessonStepOf(spec, batch[0]) }))
    .toSorted((a, b) => a.rank - b.rank || a.lessonStep - b.lessonStep)
    .flatMap(({ batch }) => batch)
  return requiredFirst(spec, ordered)
}

/** Tests with a lower rank run earlier. */
function runningRank(test: TestInfo): number {
  if (test.expensive) return 3
  // The safety tests start before the other long tests. They must all run in one process, so if they came last, the
  // other processes would be idle meanwhile.
  if (isSafetyId(test.id)) return 1
  return isQuick(test) ? 0 : 2
}
