import { createHash } from "node:crypto"
import { isInterrupted, withCleanUp } from "../../lib/clean-up.ts"
import { filesIn, hashOf } from "../../lib/files.ts"
import type { Stage } from "../../lib/stages.ts"
import { limitBundler } from "../../run/cage/cage.ts"
import type { CheckInfo, TestConfig } from "../../suite/protocol.ts"
import { markOf, type Scheme } from "./marks.ts"
import { readRecord, toRecord, writeRecord, type StageRecord } from "./record.ts"
import { SubmissionJudge, type JudgeOptions } from "./submission-judge.ts"
import { readSubmission, type Submission } from "./submissions.ts"

export interface GradeOptions extends Omit<JudgeOptions, "config"> {
  readonly submissions: readonly Submission[]
  readonly stages: readonly Stage[]
  readonly out: string
  readonly jobs: number
  readonly scheme: Scheme
  readonly config?: Partial<TestConfig>
}

export interface GradeProgress {
  readonly student: string
  readonly record: StageRecord
  readonly known: boolean
}

/**
 * Grades every submission, and writes each result to disk immediately. Unchanged submissions are not run again.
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
    const leftOut = await Promise.all(stages.map((stage) => judge.leftOut(stage)))
    const ours = [versionOf(), own.digest, on, seconds, memory, scheme.seeds, options.trust].join("\n")
    const gradeOne = async (submission: Submission): Promise<void> => {
      const { student, submitted } = submission
      const intake = readSubmission(submission, stages)
      const { commit, digest } = intake
      const before = readRecord(out, student)?.stages ?? []
      const done = new Map(before.map((record) => [record.stage, record]))
      for (const stage of stages) {
        const key = createHash("sha256").update([ours, digest, stage.name].join("\n")).digest("hex")
        const known = before.find((each) => each.key === key)
        const { checks, alerts } = known ?? toRecord(await judge.judge(stage, intake))
        // Marks are always recomputed: the scheme may have changed.
        const marks = markOf(stage, checks, submitted, scheme)
        const record = { stage: stage.n, key, commit: known?.commit ?? commit, checks, alerts, ...marks }
        done.set(stage.n, record)
        const all = [...done.values()].toSorted((a, b) => a.stage - b.stage)
        writeRecord(out, { student, commit, submitted, remarks: [...intake.remarks], stages: all })
        onProgress({ student, record, known: known !== undefined })
      }
    }
    const tasks = submissions.values()
    const work = async (): Promise<void> => {
      for (const submission of tasks) await gradeOne(submission)
    }
    // If grading one submission fails, finish the others: the clean-up would stop their processes, and they would count as failed.
    const ends = await Promise.allSettled(Array.from({ length: jobs }, work))
    for (const end of ends) if (end.status === "rejected") throw end.reason
    return leftOut.flat()
  })
}

const versionOf = (): string =>
  hashOf(["package-lock.json", ...["tests", "solutions", "workshop"].flatMap((path) => filesIn(path))])
