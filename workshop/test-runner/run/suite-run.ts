/**
 * One run of a suite on one project: spreads the tests over processes, retries after timeouts, and collects the
 * results.
 */
import { canMeasureTime } from "#host/processes"
import { categoryOf, groupOf, isOptional } from "../../course/required.ts"
import { specOf } from "../../course/spec.ts"
import { memoize } from "../../lib/memoize.ts"
import {
  mustFail,
  type TestInfo,
  type Failure,
  type FailureKind,
  type MixedBuild,
  type TimeLimits,
  type RunSettings,
} from "../suite/protocol.ts"
import { inBatches, inQueues, isQuick, shuffled } from "./batches.ts"
import type { StudentFunction } from "../coverage/instrumented-project.ts"
import { sandboxFor, type Purpose } from "./purpose.ts"
import { isWrong, type TestOutcome } from "./outcome.ts"
import type { TestReport } from "../process/messages.ts"
import { RunResults, skippableAmong } from "./run-results.ts"
import { ProcessDied, type RunningSuite } from "../process/suite-host.ts"
import { NotGraded } from "../timeouts/watchdog.ts"
import { withCitations } from "../suite/citations.ts"
import { withSlipLocation } from "./locate-slip.ts"

/** The tests to run, and the project that has been bundled for them. */
interface PreparedSuite {
  readonly tests: readonly TestInfo[]
  readonly settings: RunSettings
  /** Why the project's files cannot be loaded. If this is set, every test fails for this reason. */
  readonly loadFailure: Failure | undefined
  /** The student's functions, if the project was bundled with probes. */
  readonly functions: readonly StudentFunction[] | undefined
  /** Lists the files that define the tests. It is called only if a test has a mistake. */
  readonly testFiles: () => readonly string[]
}

/** Follows a run, and may end it. */
export interface RunListener {
  /** Called before a test runs, and again if it is retried. */
  readonly onBegin?: (test: TestInfo) => void
  /** Called when a test has stopped running. Its result may be reported later: see `run-results.ts`. */
  readonly onEnd?: (test: TestInfo) => void
  readonly onTest?: (test: TestOutcome, milliseconds: number) => void
  readonly onOutput?: (text: string, test: string) => void
  /** Called with the number of lines that a test printed beyond those that `onOutput` was given. */
  readonly onLeftOut?: (lines: number, test: string) => void
  readonly onInspector?: (url: string) => void
  /** Ends the run at once. */
  readonly signal?: AbortSignal
  /** Ends the run after the first test for which it returns true. */
  readonly shouldStop?: (test: TestOutcome) => boolean
}

/** The failures that can happen to correct code on a busy machine. Infinite loops are detected by CPU time instead. */
const timeoutKinds: ReadonlySet<FailureKind | undefined> = new Set(["wait-timeout", "deadlock"])

const notRun: Failure = {
  kind: "cpu-timeout",
  summary: "not run, since other tests have timed out or crashed",
  isCutShort: true,
}

/** What has gone wrong so far in the required tests (see `categoryOf`), or in the optional tests of a group. */
interface FailureStats {
  /** Kinds of timeout that recurred on a retry. Other tests with the same kind of timeout are not retried. */
  readonly confirmedTimeouts: Set<FailureKind>
  /** Whether a test has failed for another reason than a timeout. */
  hasOtherFailure: boolean
  /** The time that went into tests with an infinite loop or a leak, and into those that waited in vain. */
  loopingMs: number
  waitingMs: number
}

export interface ProcessPool {
  open(): Promise<RunningSuite>
  close(process: RunningSuite): void
}

/** Runs one suite on one project. If a process dies, the current test fails and a new process runs the rest. */
export class SuiteRun {
  readonly #suite: PreparedSuite
  readonly #purpose: Purpose
  readonly #listener: RunListener
  readonly #processes: ProcessPool
  readonly #openProcesses = new Set<RunningSuite>()
  readonly #results: RunResults
  /** The tests that are retried in a new process with longer limits. */
  readonly #retried = new Set<string>()
  readonly #failureStatsIn = memoize<string, FailureStats>(() => ({
    confirmedTimeouts: new Set(),
    hasOtherFailure: false,
    loopingMs: 0,
    waitingMs: 0,
  }))
  readonly #settings: RunSettings
  /** Why a build cannot be loaded, by its module. */
  readonly #loadFailures = new Map<string, Failure>()
  #isOver = false
  /** Whether time limits are enforced from here, as in grading: see `RunningSuite.takeOverTimekeeping`. */
  #keepsTime = false
  /** The time that the suite's processes have used so far, in milliseconds. It is measured only in grading. */
  #used = 0

  constructor(suite: PreparedSuite, purpose: Purpose, listener: RunListener, processes: ProcessPool) {
    const { tests, settings, loadFailure } = suite
    this.#suite = suite
    this.#settings = settings
    this.#purpose = purpose
    this.#listener = listener
    this.#processes = processes
    if (loadFailure) this.#loadFailures.set(settings.module, loadFailure)

    const skippable = purpose.kind === "feedback" && purpose.skipsLaterSteps ? skippableAmong(tests, settings) : []
    this.#results = new RunResults(skippable, (test, milliseconds) => {
      listener.onTest?.(test, milliseconds)
      if (listener.shouldStop?.(test) === true) this.#stop()
    })
  }

  /** @returns the tests that ran, sorted by id */
  async runAll(): Promise<readonly TestOutcome[]> {
    const { signal } = this.#listener
    const seconds = this.#purpose.kind === "grading" ? this.#purpose.seconds : undefined
    signal?.throwIfAborted()
    signal?.addEventListener("abort", () => this.#end())

    this.#keepsTime = seconds !== undefined && (await canMeasureTime())
    // If the time used cannot be measured, wall-clock time ends the run. That may not be the project's fault.
    const giveUp = () =>
      this.#end(new NotGraded("time ran out, and `ps` is needed to tell whether the machine was busy"))
    const timer = seconds === undefined || this.#keepsTime ? undefined : setTimeout(giveUp, 1000 * seconds)

    try {
      await Promise.all(this.#queues().map((queue) => this.#runQueue(queue)))
    } finally {
      clearTimeout(timer)
    }

    signal?.throwIfAborted()
    return this.#results.all
  }

  /** The tests for each process. */
  #queues(): readonly (readonly TestInfo[])[] {
    const purpose = this.#purpose
    const batches = inBatches(this.#suite.tests)

    switch (purpose.kind) {
      case "feedback":
        return inQueues(batches, purpose.concurrency, purpose.keepsQuickTogether)
      case "grading":
        return [shuffled(batches, purpose.orderSeed, (test) => this.#categoryOf(test)).flat()]
      case "check":
        return [this.#suite.tests]
    }
  }

  /** Runs tests one after another. A test is tried until it has a result, each further time in a new process. */
  async #runQueue(tests: readonly TestInfo[]): Promise<void> {
    let process: RunningSuite | undefined
    let build: MixedBuild = this.#settings

    for (const test of tests) {
      await this.#results.waitForTurn(test)
      if (!this.#isOver && this.#isWasteOfTime(test)) this.#record({ ...test, failure: notRun }, 0)

      // If any build will do, we keep the running process. A new one gets the default build, because
      // the previous test's build may be one that does not load.
      const usualBuild = process ? build : this.#settings
      const needed = this.#buildToLoad(test) ?? usualBuild
      if (process && needed.module !== build.module) {
        this.#close(process)
        process = undefined
      }
      build = needed

      const start = performance.now()
      while (!this.#isOver && !this.#results.get(test.id)) {
        if (!this.#loadFailures.has(build.module)) process ??= await this.#load(test, build)

        const loadFailure = this.#loadFailures.get(build.module)
        if (loadFailure) {
          this.#record({ ...test, failure: loadFailure }, 0)
        } else if (process) {
          const canGoOn = await this.#runTest(process, test)
          if (canGoOn) continue

          this.#close(process)
          process = undefined
        }
      }
      this.#countWaste(test, performance.now() - start)
      this.#listener.onEnd?.(test)
    }
    if (process) this.#close(process)
  }

  /**
   * The build that a test's process must have been started with, or `undefined` if any will do. A process can switch
   * between builds, but in a sandbox it must not: a submission could keep the reference solution's functions from one
   * build, and pass them off as its own in the next.
   */
  #buildToLoad({ id }: TestInfo): MixedBuild | undefined {
    if (!sandboxFor(this.#purpose)) return undefined
    if (id === mustFail.id) return undefined // it looks for tampering in the process that has run the last tests

    const build = this.#settings.byTest[id] ?? this.#settings
    return "module" in build ? build : undefined // otherwise, the test fails without running any of the project
  }

  #countWaste(test: TestInfo, milliseconds: number): void {
    const { kind } = this.#results.get(test.id)?.failure ?? {}
    if (kind === "cpu-timeout" || kind === "crashed") this.#failureStatsFor(test).loopingMs += milliseconds
    if (kind === "wait-timeout") this.#failureStatsFor(test).waitingMs += milliseconds
  }

  /**
   * Whether to skip a test because earlier tests have lost more than `maxWastedMs` to timeouts. If the time went into
   * waiting, and not into infinite loops, the short tests still run, since one of them may reveal the cause.
   */
  #isWasteOfTime(test: TestInfo): boolean {
    if (this.#purpose.kind !== "feedback") return false

    const { maxWastedMs } = this.#purpose
    const { loopingMs, waitingMs } = this.#failureStatsFor(test)
    return loopingMs > maxWastedMs || (!isQuick(test) && waitingMs > maxWastedMs)
  }

  /** Lets no more tests begin. */
  #stop(): void {
    this.#isOver = true
    this.#results.abandon()
  }

  #end(cause?: Error): void {
    this.#stop()
    for (const process of this.#openProcesses) process.end(cause)
  }

  #addUsedTime(milliseconds: number): void {
    this.#used += milliseconds
    if (this.#purpose.kind === "grading" && this.#used > 1000 * this.#purpose.seconds) this.#end()
  }

  #close(process: RunningSuite): void {
    this.#openProcesses.delete(process)
    this.#processes.close(process)
  }

  /**
   * Starts a process and loads the project. If a fresh process dies while loading, blames the project and returns
   * `undefined`.
   */
  async #load(test: TestInfo, build: MixedBuild): Promise<RunningSuite | undefined> {
    const process = await this.#processes.open()
    this.#openProcesses.add(process)
    if (this.#keepsTime) process.takeOverTimekeeping?.((milliseconds) => this.#addUsedTime(milliseconds))

    const isFirst = process.isFresh
    const timeLimits = this.#timeLimitsFor(test)

    // A required test may be tried again on the default build, whose fallbacks are no help with it.
    const { module, server } = build.mayBeIncompatible === true ? this.#settings : build

    try {
      await process.load({ ...this.#settings, module, server, timeLimits }, this.#listener.onInspector)
      return process
    } catch (error) {
      if (this.#isOver && error instanceof ProcessDied) return process

      this.#close(process)
      if (!(error instanceof ProcessDied)) throw error
      if (!isFirst) return await this.#load(test, build) // an earlier project in this process may be at fault

      // If only the build for one part does not load, that is a failure of the part's tests, and not of the project.
      const { failure } = error
      const ofProject: Failure = { ...failure, kind: "load", summary: `while loading your files: ${failure.summary}` }
      this.#loadFailures.set(build.module, module === this.#settings.module ? ofProject : failure)
      return undefined
    }
  }

  /** A test's time limits. A retry gets several times as long, in case the machine is just busy. */
  #timeLimitsFor({ id }: TestInfo): TimeLimits {
    const { computing, waiting } = this.#settings.timeLimits
    return this.#retried.has(id) ? { computing: 4 * computing, waiting: 3 * waiting } : { computing, waiting }
  }

  #categoryOf(test: TestInfo): string {
    return categoryOf(specOf(this.#settings.stage), test)
  }

  /** Optional parts are independent of each other, so a timeout in one does not keep the others from being tested. */
  #failureStatsFor(test: TestInfo): FailureStats {
    const spec = specOf(this.#settings.stage)
    return this.#failureStatsIn(isOptional(spec, test) ? groupOf(test) : categoryOf(spec, test))
  }

  /**
   * Runs a test once. It records the result, unless the test has to run again.
   * @returns whether the process can run the next test
   */
  async #runTest(process: RunningSuite, test: TestInfo): Promise<boolean> {
    if (this.#isOver) return false

    const isFirst = process.isFresh
    const isSecondRun = this.#retried.has(test.id)
    this.#listener.onBegin?.(test)

    try {
      const ran = await process.run(test.id, (text) => this.#listener.onOutput?.(text, test.id))
      const { ms, leftOut, remark, probes, recorded } = ran
      const failure = ran.failure && this.#completed(ran.failure, test)
      const { functions } = this.#suite
      const coverage = functions && { functions, probes }
      if (leftOut > 0) this.#listener.onLeftOut?.(leftOut, test.id)

      if (isSecondRun && failure) this.#failureStatsFor(test).confirmedTimeouts.add(failure.kind)
      if (!isSecondRun && this.#mayBeTimeout(test, ran)) this.#retried.add(test.id)
      else this.#record({ ...test, failure, remark, coverage, ...(recorded && { recorded }) }, ms)

      // A retry has longer limits, which are set on loading. So the process is replaced both before and after it.
      return !this.#retried.has(test.id)
    } catch (error) {
      if (!(error instanceof ProcessDied)) throw error
      // An earlier test may have caused this, so only the first test in a process is blamed. The others are rerun.
      if (isFirst && !this.#isOver) this.#record({ ...test, failure: error.failure }, 0)
      return false
    }
  }

  #completed(failure: Failure, { id }: TestInfo): Failure {
    if (failure.kind === "harness") return withSlipLocation(failure, id, this.#suite.testFiles())
    return withCitations(failure, this.#settings.stage)
  }

  /** Whether a busy machine may have caused this failure. */
  #mayBeTimeout(test: TestInfo, { failure, interrupted }: TestReport): boolean {
    if (!failure || failure.kind === "cpu-timeout") return false
    if (interrupted) return true // code that was stopped halfway may have left invalid state behind

    const { confirmedTimeouts, hasOtherFailure } = this.#failureStatsFor(test)
    if (!timeoutKinds.has(failure.kind) || confirmedTimeouts.has(failure.kind)) return false

    const purpose = this.#purpose
    if (purpose.kind === "feedback") return !hasOtherFailure
    return purpose.kind === "grading" || purpose.retries
  }

  #record(test: TestOutcome, milliseconds: number): void {
    if (isWrong(test) && !timeoutKinds.has(test.failure?.kind)) this.#failureStatsFor(test).hasOtherFailure = true
    this.#results.add(test, milliseconds)
  }
}
