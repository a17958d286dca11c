import { createHash } from "node:crypto"
import { isInterrupted, withCleanUp } from "../../lib/clean-up.ts"
import { filesIn, hashFiles, readFiles } from "../../lib/files.ts"
import type { Stage } from "../../lib/stages.ts"
import { limitBundler } from "../../run/cage/cage.ts"
import type { CheckInfo } from "../../suite/protocol.ts"
import { markOf, type Scheme } from "./marks.ts"
import { readRecord, writeRecord, type StageRecord, toCheckRecord } from "./record.ts"
import { SubmissionJudge, type JudgeOptions } from "./submission-judge.ts"
import { readSubmission, type Submission } from "./read-submission.ts"
import { inParallel } from "../../lib/concurrency.ts"

export interface GradeOptions extends JudgeOptions {
  readonly submissions: readonly Submission[]
  readonly stages: readonly Stage[]
  readonly out: string
  readonly jobs: number
  readonly scheme: Scheme
}

export interface GradeProgress {
  readonly student: string
  readonly record: StageRecord
  readonly known: boolean
}

/**
 * Grades every submission and writes each result to disk immediately. Unchanged submissions are not run again.
 * @returns the checks that did not run because submissions are untrusted
 */
export async function grade(
  options: GradeOptions,
  onProgress: (progress: GradeProgress) => void,
): Promise<readonly CheckInfo[]> {
  const { submissions, stages, on, out, jobs, seconds, memory, private: own, scheme } = options
  if (!options.trust) await limitBundler()
  return await withCleanUp(async (after) => {
    after(() => {
      if (isInterrupted()) process.stderr.write("\ninterrupted: run the same command again to continue\n")
    })
    const config = { seedShift: scheme.seeds, ...options.config }
    const judge = new SubmissionJudge({ ...options, config })
    after(() => judge.close())
    const all = await Promise.all(stages.map((stage) => judge.checksOf(stage)))
    const ours = [versionOf(), own.digest, on, seconds, memory, scheme.seeds, options.trust].join("\n")
    await inParallel([...submissions], jobs, async (submission) => {
      const { student, submitted } = submission
      const { files, commit, digest, remarks } = readSubmission(submission, stages)
      const records = new Map(readRecord(out, student)?.stages.map((record) => [record.stage, record]))
      for (const stage of stages) {
        const key = createHash("sha256").update([ours, digest, stage.name].join("\n")).digest("hex")
        const known = [...records.values()].find((each) => each.key === key)
        const checks = known?.checks ?? (await judge.judge(stage, files)).map(toCheckRecord)
        const marks = markOf(stage, checks, submitted, scheme) // always recomputed, since the scheme may have changed
        const record = { stage: stage.n, key, commit: known?.commit ?? commit, checks, ...marks }
        const sorted = [...records.set(stage.n, record).values()].toSorted((a, b) => a.stage - b.stage)
        writeRecord(out, { student, commit, submitted, remarks, stages: sorted })
        onProgress({ student, record, known: known !== undefined })
      }
    })
    return all.flat().filter((check) => !judge.canRun(check))
  })
}

const versionOf = (): string =>
  hashFiles(readFiles(["package-lock.json", ...["tests", "solutions", "workshop"].flatMap((path) => filesIn(path))]))
