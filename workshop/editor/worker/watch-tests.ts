/** Runs a project's tests after each change, as `workshop test --watch` does, and reports what to show. */
import { Spoilers } from "../../cli/commands/learn/spoilers.ts"
import { RunRecord } from "../../test-runner/run-record.ts"
import { describeWhoseCode } from "../../cli/report/whose-code.ts"
import { parseStage, type Stage } from "../../course/stages.ts"
import { fullEffort } from "../../test-runner/effort.ts"
import { TestSession, type TestSelection } from "../../test-runner/test-session.ts"
import type { Progress, Verdict } from "../protocol.ts"
import { verdictOf } from "./verdict.ts"

const wholeProject: TestSelection = { seed: null, only: [], skipsLaterSteps: true }

interface Watched {
  readonly session: TestSession
  readonly spoilers: Spoilers
  readonly cleanups: readonly (() => unknown)[]
}

let watched: Watched | undefined

/** Returns the session for a project. It lasts until the student opens another project, and keeps a worker ready. */
function watch(stage: Stage): Watched {
  if (watched?.session.stage === stage) return watched
  for (const cleanup of watched?.cleanups ?? []) cleanup()

  const cleanups: (() => unknown)[] = []
  const options = { subject: "mine", on: "mine", effort: fullEffort } as const
  const session = new TestSession((cleanup) => cleanups.push(cleanup), stage, options)

  watched = { session, spoilers: Spoilers.of(session, wholeProject), cleanups }
  return watched
}

const reportIntervalMs = 250

/** @returns `null` if `signal` has ended the run */
export async function watchTests(
  project: number,
  onProgress: (progress: Progress) => void,
  signal: AbortSignal,
): Promise<Verdict | null> {
  if (signal.aborted) return null

  const { session, spoilers } = watch(parseStage(String(project)))
  const record = new RunRecord(session, wholeProject, spoilers.includes)

  const timer = setInterval(() => {
    onProgress({ kind: "running", decided: record.decided.size, total: record.tests.length })
  }, reportIntervalMs)

  try {
    await record.run({ signal })
  } catch (error) {
    if (!signal.aborted) throw error
  } finally {
    clearInterval(timer)
    session.prepare()
  }
  if (!record.isOver) return null

  spoilers.revealPassed(record)
  return verdictOf(record, spoilers, await describeWhoseCode(await session.source(), session.stage))
}
