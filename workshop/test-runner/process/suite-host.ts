/**
 * What `SuiteRunner` needs from its host: bundles of a project, and processes in which a suite runs. In a browser,
 * those processes are web workers.
 */
import type { Stage } from "../../course/stages.ts"
import type { Failure, RunSettings, TestInfo } from "../suite/protocol.ts"
import type { BundledProject, BundleOptions } from "../bundle/bundle.ts"
import type { CodeSource } from "../compile/code-source.ts"
import type { TestReport } from "./messages.ts"
import type { Sandbox } from "../sandbox/sandbox.ts"

export interface SuiteHost {
  /** Starts a process that loads this project's suite. */
  start(stage: Stage, sandbox: Sandbox | undefined): Promise<RunningSuite>
  /** @throws esbuild's BuildFailure: see `toLoadFailure` */
  readonly bundle: BundleProject
}

export type BundleProject = (
  stage: Stage,
  source: CodeSource,
  folder: string,
  options: BundleOptions,
) => Promise<BundledProject>

export interface RunnerOptions {
  /** Files with additional tests for a project. */
  readonly more?: (stage: Stage) => readonly string[]
  /** Additional environment variables for the suites' processes. */
  readonly env?: NodeJS.ProcessEnv
  /**
   * Whether to reuse processes and the bundles of earlier projects. Only safe for the reference solution and its
   * mutants, which do not modify globals.
   */
  readonly reuse?: boolean
  /** Whether to refuse what `grade` would refuse, without the cost of its sandbox. */
  readonly isLikeGrader?: boolean
}

/** A process that has a suite loaded. It handles one request at a time, until it is killed or dies. */
export interface RunningSuite {
  readonly tests: Promise<readonly TestInfo[]>
  /** Whether the process has not run any test yet. */
  readonly isFresh: boolean
  /** Whether the process can test another project. */
  readonly isClean: boolean

  /**
   * @param onInspector  called with the URL at which the process waits for a debugger, if it does
   * @throws ProcessDied
   */
  load(settings: RunSettings, onInspector?: (url: string) => void): Promise<void>

  /** @throws ProcessDied */
  run(id: string, onPrinted: (text: string) => void): Promise<TestReport>

  /**
   * Moves the enforcement of time limits from the suite's process to this one, so that a busy machine cannot change a
   * result. Only grading does that.
   * @param onUsed  called repeatedly, with the milliseconds that the suite's process has used since the last call
   */
  takeOverTimekeeping?(onUsed: (milliseconds: number) => void): void

  /** Kills the process and everything it has started. A pending request fails with `cause`. */
  end(cause?: Error): void
}

/** Thrown when a suite's process exits unexpectedly. */
export class ProcessDied extends Error {
  override readonly name = "Died"
  readonly failure: Failure

  constructor(failure: Failure) {
    super(failure.summary)
    this.failure = failure
  }
}
