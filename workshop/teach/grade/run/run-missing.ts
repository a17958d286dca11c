/** Runs the submissions that have no result yet, and adds each result to the course folder as soon as it is known. */
import { parseStage } from "../../../course/stages.ts"
import { isInterrupted } from "../../../lib/clean-up.ts"
import { inParallel } from "../../../lib/concurrency.ts"
import { messageOf } from "../../../lib/text/style.ts"
import { NotGraded } from "../../../test-runner/timeouts/watchdog.ts"
import type { FactStore } from "../facts/fact-store.ts"
import type { Result, RunId } from "../facts/facts.ts"
import type { Graders } from "./graders.ts"
import { NeedsTrust } from "./submission-grader.ts"

/** One of several parts of the work, as in `--shard 2/8`. The index counts from 1. */
export interface Shard {
  readonly index: number
  readonly count: number
}

/** A submission's id is a digest, so every machine assigns it to the same shard, whatever else has been run. */
export function isInShard({ submission }: RunId, { index, count }: Shard): boolean {
  return parseInt(submission.slice(0, 8), 16) % count === index - 1
}

/** Why a run gave no result. It is never stored, so the next `grade` tries again. */
export interface RunProblem {
  readonly run: RunId
  readonly reason: string
  readonly kind: "needs trust" | "other suites" | "failed"
}

interface RunOptions {
  readonly store: FactStore
  readonly runSuite: Graders["run"]
  /** How many submissions run at a time. */
  readonly jobs: number
  readonly isolationOf: (run: RunId) => NonNullable<Result["isolation"]>
  /** Called after each run, whether or not it gave a result. */
  readonly onRun: () => void
}

export async function runMissing(runs: readonly RunId[], options: RunOptions): Promise<readonly RunProblem[]> {
  const problems: RunProblem[] = []

  await inParallel([...runs], options.jobs, async (run) => {
    const problem = options.store.hasResult(run) ? undefined : await runOne(run, options)
    if (problem) problems.push(problem)
    options.onRun()
  })

  return problems
}

async function runOne(run: RunId, { store, runSuite, isolationOf }: RunOptions): Promise<RunProblem | undefined> {
  const files = store.filesOf(run.project, run.submission)
  if (!files) {
    const reason = "its archive in submissions/ is missing or damaged; restore it, or collect the same work again"
    return { run, reason, kind: "failed" }
  }

  try {
    const isolation = isolationOf(run)
    const result = await runSuite(parseStage(String(run.project)), files, isolation === "trusted")

    // After Ctrl-C, a test may have failed only because its process was being stopped.
    if (!isInterrupted()) store.addResult(run, { isolation, ...result })
    return undefined
  } catch (error) {
    const reason = error instanceof NotGraded ? error.message : `the grader failed: ${messageOf(error)}`
    return { run, reason, kind: error instanceof NeedsTrust ? "needs trust" : "failed" }
  }
}
