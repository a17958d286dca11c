/** Grades a class: decides what has to run, and records each student's results and scores. */
import { createHash } from "node:crypto"
import { isInterrupted, withCleanUp } from "../../lib/clean-up.ts"
import { inParallel } from "../../lib/concurrency.ts"
import { filesIn, hashFiles, readFiles } from "../../lib/files.ts"
import { memoize } from "../../lib/memoize.ts"
import { parseStage, type Stage } from "../../course/stages.ts"
import { messageOf } from "../../lib/text/style.ts"
import { limitBundler } from "../../run/compile/bundler-process.ts"
import { NotGraded } from "../../run/time/watchdog.ts"
import type { TestInfo } from "../../suite/protocol.ts"
import { extensionsOf, toVersion, versionThatCounts, withExtensions } from "./score/lateness.ts"
import { markOf, worthOf, type Scheme } from "./score/points.ts"
import { personOf, type Person } from "../people/person.ts"
import type { WithFolderName } from "./student-folders.ts"
import { requireUsefulFiles } from "./run/private-tests.ts"
import { addsTests, nothingPrivate, type PrivateFolder } from "./settings/private.ts"
import { readSubmission, type Submission, type SubmittedFiles } from "./collect/read-submission.ts"
import {
  isGraded,
  readRecord,
  toTestRecords,
  writeRecord,
  type TestRecord,
  type RecordedOptions,
  type StageRecord,
  type StageResult,
  type SubmittedVersion,
} from "./run/test-records.ts"
import { withPublicMessages } from "./run/secrets.ts"
import { NeedsTrust, SubmissionGrader, type GraderOptions } from "./run/submission-grader.ts"

export interface GradeOptions extends Omit<GraderOptions, "trust"> {
  readonly submissions: readonly (Submission & WithFolderName)[]
  readonly stages: readonly Stage[]
  readonly out: string
  readonly jobs: number
  readonly scheme: Scheme
  /** The submissions that run outside the sandbox. */
  readonly trusted: readonly Submission[]
}

export interface GradeProgress {
  readonly person: Person
  readonly result: StageResult
  /** Whether the result comes from an earlier run. */
  readonly isUnchanged: boolean
}

/**
 * Grades every submission and writes each result to disk immediately. Unchanged submissions are not run again, unless
 * they were not graded.
 * @returns the tests that count only for trusted submissions
 */
export async function gradeSubmissions(
  options: GradeOptions,
  onProgress: (progress: GradeProgress) => void,
): Promise<readonly TestInfo[]> {
  const { submissions, stages, jobs, trusted } = options

  return await withCleanUp(async (after) => {
    if (trusted.length < submissions.length) {
      const liftLimit = await limitBundler()
      after(liftLimit)
    }
    after(() => {
      if (isInterrupted()) process.stderr.write("\ninterrupted: run the same command again to continue\n")
    })

    const createGraders = (privateFolder: PrivateFolder, seedShift: number) =>
      memoize((trust: boolean) => {
        const grader = new SubmissionGrader({
          ...options,
          private: privateFolder,
          config: { ...options.config, seedShift },
          trust,
        })
        after(() => grader.close())
        return grader
      })

    const graderFor = createGraders(options.private, options.scheme.seeds)
    const publicGraderFor = createGraders(nothingPrivate, 0)

    // Load every suite now, so that a mistake in the instructor's own tests is reported before anyone is graded.
    const trustsAll = trusted.length === submissions.length
    const all = await Promise.all(stages.map((stage) => graderFor(trustsAll).testsOf(stage)))
    for (const stage of stages.filter((project) => options.private.tests(project).length > 0)) {
      await requireUsefulFiles(options.private, stage, await publicGraderFor(trustsAll).testsOf(stage))
    }

    const context: Context = { ...options, graderFor, publicGraderFor, graderHash: hashGrader(), runs: new Map() }
    await inParallel([...submissions], jobs, (submission) => gradeStudent(context, submission, onProgress))
    return all.flat().filter(({ startsPrograms }) => startsPrograms)
  })
}

interface Context extends GradeOptions {
  readonly graderFor: (trust: boolean) => SubmissionGrader
  /** Like `graderFor`, but without the instructor's private tests and seeds. */
  readonly publicGraderFor: (trust: boolean) => SubmissionGrader
  /** A hash of the suites, the solutions and the workshop's own code. */
  readonly graderHash: string
  /** The runs that have been started, by `runKey`. Partners have the same files, so their work runs only once. */
  readonly runs: Map<string, Promise<TestRecord[]>>
}

async function gradeStudent(
  context: Context,
  submission: Submission & WithFolderName,
  onProgress: (progress: GradeProgress) => void,
): Promise<void> {
  const { stages, out, scheme, submissions } = context
  const { folderName, submitted, versions = [] } = submission
  const person = personOf(submission)
  const extended = withExtensions(scheme, extensionsOf(submission, submissions, scheme))

  // The scores are always recomputed, since the scheme may have changed.
  const marked = (stage: Stage, run: Run, version: SubmittedVersion) =>
    toStageRecord(stage, run, version, scheme, extended)

  const record = readRecord(out, folderName)
  const results = new Map(record?.stages.map((result) => [result.stage, result]))

  // An extension also applies to a project that this run omits.
  for (const result of record?.stages.filter(isGraded) ?? []) {
    if (result.version && scheme.due[result.stage] !== undefined) {
      results.set(result.stage, marked(parseStage(String(result.stage)), result, result.version))
    }
  }

  let files: SubmittedFiles | undefined
  for (const stage of stages) {
    const before = results.get(stage.n)
    const earlier = before && isGraded(before) ? before : undefined
    // A result that release 4.0.0 copied from an older release has no `version`. It gets the submission time of the
    // whole record.
    const version = before?.version ?? (earlier && toVersion(record?.submitted ?? null, "", earlier.checks))

    let result: StageResult
    try {
      files ??= readSubmission(submission, stages)
      const run = await runUnlessKnown(context, submission, stage, files, earlier)
      const knownVersions: SubmittedVersion[] = versions.filter((known) => known.stage === stage.n)
      if (version) knownVersions.unshift(version)

      const current = toVersion(submitted, files.digest, run.checks)
      const counted = versionThatCounts(current, knownVersions, run.checks)
      result = { ...marked(stage, run, counted), options: optionsToRecord(context) }
    } catch (error) {
      const notGraded = error instanceof NotGraded ? error.message : `the grader failed: ${messageOf(error)}`
      const needsTrust = error instanceof NeedsTrust
      result = { stage: stage.n, worth: worthOf(stage, scheme), notGraded, needsTrust, version }
    }

    const hasSecrets = usesSecrets(context, stage) && !scheme.showPrivate
    results.set(stage.n, { ...result, hasSecrets })

    const sorted = [...results.values()].toSorted((a, b) => a.stage - b.stage)
    const { commit = null, remarks = [] } = files ?? {}
    writeRecord(out, { ...person, folderName, commit, submitted, remarks, stages: sorted })
    onProgress({ person, result, isUnchanged: isGraded(result) && result.key === earlier?.key })
  }
}

/**
 * Computes a project's score from the results of its tests.
 * @param extended  `scheme` with the student's own deadlines
 */
function toStageRecord(
  stage: Stage,
  run: Run,
  version: SubmittedVersion,
  scheme: Scheme,
  extended: Scheme,
): StageRecord {
  const deadline = extended.due[stage.n]
  const isExtended = deadline !== scheme.due[stage.n]
  const due = deadline === undefined ? undefined : { time: Date.parse(deadline), isExtended }

  const marks = markOf(stage, run.checks, version.submitted, extended)
  return { ...run, stage: stage.n, version, due, ...marks }
}

export function optionsToRecord(options: Pick<GradeOptions, "on" | "private">): RecordedOptions {
  return { on: options.on, hasPrivateFolder: options.private.folder !== "" }
}

const usesSecrets = (options: GradeOptions, stage: Stage): boolean =>
  options.scheme.seeds !== 0 || addsTests(options.private, stage)

type Run = Pick<StageRecord, "key" | "commit" | "checks">

/**
 * Runs a project's suite on a submission, unless `earlier` or a partner's run already has the result for the same files
 * and settings.
 */
async function runUnlessKnown(
  context: Context,
  submission: Submission,
  stage: Stage,
  { files, digest, commit }: SubmittedFiles,
  earlier: StageRecord | undefined,
): Promise<Run> {
  const { trusted, graderFor, publicGraderFor, runs } = context
  const trust = trusted.includes(submission)
  const key = runKey(context, stage, digest, trust)
  if (earlier?.key === key) return earlier

  const start = async (): Promise<TestRecord[]> => {
    const outcomes = await graderFor(trust).grade(stage, files)
    if (!usesSecrets(context, stage)) return toTestRecords(stage, outcomes)
    return await withPublicMessages(outcomes, publicGraderFor(trust), stage, files)
  }

  const run = runs.get(key) ?? start()
  runs.set(key, run)

  try {
    return { key, commit, checks: await run }
  } catch (error) {
    // Keep the result of an earlier run with --trust on the same files, which may have been made in a container.
    if (error instanceof NeedsTrust && earlier?.key === runKey(context, stage, digest, true)) return earlier
    throw error
  }
}

/** A hash of everything that a run's result depends on. `digest` is the hash of the submission's files. */
function runKey(context: Context, stage: Stage, digest: string, trust: boolean): string {
  const { graderHash, on, seconds, memory, scheme } = context
  const parts = [graderHash, context.private.digest, on, seconds, memory, scheme.seeds, trust, digest, stage.name]
  return createHash("sha256").update(parts.join("\n")).digest("hex")
}

function hashGrader(): string {
  const sources = ["tests", "solutions", "workshop"].flatMap((path) => filesIn(path))
  return hashFiles(readFiles(["package-lock.json", ...sources]))
}
