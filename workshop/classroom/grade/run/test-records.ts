/** A student's record, `records/NAME/result.json`: its format, and how it is made, read and written. */
import { existsSync, readFileSync, readdirSync } from "node:fs"
import { homedir } from "node:os"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import * as z from "zod"
import { writeAtomically } from "../../../lib/files.ts"
import { currentRules, currentTestId, hasOldNumbers, renumberedProjects } from "../../../course/renumbered.ts"
import { showsSafetyViolation } from "../../../course/safety.ts"
import { type Failure, detailsOf } from "../../../suite/protocol.ts"
import { formatJson } from "../../../lib/text/style.ts"
import { root } from "../../../lib/root.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import type { Stage } from "../../../course/stages.ts"
import { brokenRules, nextToFix, passes, type TestOutcome } from "../../../run/outcome.ts"
import { person } from "../../people/person.ts"
import { formatLocation } from "../../../lib/location.ts"

const maxMessageLength = 2_000
const unprintable = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\ufffe\uffff]|\p{Surrogate}/gu

const test = z.object({
  id: z.string(),
  title: z.string(),
  rules: z.array(z.number()),
  points: z.number(),
  passed: z.boolean(),
  message: z.string().optional(),
  /** Whether it failed because it needs code that is not written yet. */
  unwritten: z.literal(true).optional(),
  /** Whether the instructor added it. */
  isPrivate: z.literal(true).optional(),
  /** What the student gets in place of a `message` that may have secrets. */
  publicMessage: z.string().optional(),
  /** Whether it is a safety test that found a safety violation. */
  unsafe: z.literal(true).optional(),
  /**
   * Details of a failure, for grouping failures by their cause: the rules that were broken, a key that identifies the
   * error (see `errorOf`), and whether this is the failure to fix first. None of this reveals private tests or seeds.
   */
  blame: z
    .object({ rules: z.array(z.number()).readonly(), error: z.string().optional(), isFirst: z.boolean() })
    .optional(),
})

const marks = z.object({
  points: z.number(),
  /** The points for the required tests. With the bonus for optional tests, `points` can be higher. */
  maxPoints: z.number(),
  /** Present if a safety test limits `points` to a percentage of `maxPoints`. */
  limit: z.object({ percent: z.number(), pointsWithout: z.number() }).optional(),
  /** The score that the project gets if all its required tests pass. */
  worth: z.number(),
  /** The late penalty, as a percentage. */
  late: z.number(),
  /** The project's score: `points` scaled to `worth`, minus the late penalty. */
  mark: z.number(),
})

/**
 * A version of a project: when it was submitted, a hash of the submission's files, and the ids of the tests that it
 * failed.
 */
const version = z.object({ submitted: z.number().nullable(), digest: z.string(), failed: z.array(z.string()) })

/** The options of `grade` that change a score, and that are easy to forget from one week to the next. */
const recordedOptions = z.object({
  // Release 5 wrote "ours" for "reference".
  on: z.enum(["mine", "reference", "ours"]).transform((on) => (on === "mine" ? on : "reference")),
  hasPrivateFolder: z.boolean(),
})

const stageRecord = marks.extend({
  stage: z.number(),
  /** A hash of everything that the result depends on. If it has not changed, the project is not run again. */
  key: z.string(),
  commit: z.string().nullable(),
  /** The result of each test. */
  checks: z.array(test),
  /** The submitted version whose time decides the late penalty: see `lateness.ts`. */
  version: version.optional(),
  /** Whether texts in this result must be kept from the student: see `secrets.ts`. */
  hasSecrets: z.boolean().optional(),
  /** The student's deadline, in milliseconds since 1970. */
  due: z.object({ time: z.number(), isExtended: z.boolean() }).optional(),
  /** The options with which the project was graded. They are missing in records of release 4.0.0. */
  options: recordedOptions.optional(),
})

/** A project that has no score, for a reason that is not the submission's fault. The next run tries again. */
const notGradedRecord = z.object({
  stage: z.number(),
  worth: z.number(),
  /** The reason, for the instructor. */
  notGraded: z.string(),
  hasSecrets: z.boolean().optional(),
  needsTrust: z.boolean(),
  /** The version from an earlier run, which is kept so that its submission time is not lost. */
  version: version.optional(),
})

const studentRecord = person.extend({
  commit: z.string().nullable(),
  submitted: z.number().nullable(),
  remarks: z.array(z.string()).readonly(),
  stages: z.array(z.union([stageRecord, notGradedRecord])),
})

/** The file also says which numbering its rules and tests have: see `renumberedProjects`. */
const recordInFile = studentRecord.extend({ renumbered: z.array(z.number()).default([]) })

export type SubmittedVersion = z.infer<typeof version>
export type RecordedOptions = z.infer<typeof recordedOptions>
export type Marks = z.infer<typeof marks>
export type TestRecord = z.infer<typeof test>
export type StageRecord = z.infer<typeof stageRecord>
export type NotGradedRecord = z.infer<typeof notGradedRecord>
export type StageResult = StageRecord | NotGradedRecord
export type StudentRecord = z.infer<typeof studentRecord> & {
  /** The name of the student's folders in `records/` and `students/`. It is not stored in the file. */
  readonly folderName: string
  /**
   * The total worth of the projects that other students have handed in, and this student has not. It is not stored in
   * the file either.
   */
  readonly missed?: number
}

export const isGraded = (result: StageResult): result is StageRecord => !("notGraded" in result)

export const notGradedIn = ({ stages }: StudentRecord): readonly NotGradedRecord[] =>
  stages.filter((result) => "notGraded" in result)

/** The numbers of the projects that any of these students has a result for, in order. */
export function projectsIn(students: readonly StudentRecord[]): readonly number[] {
  const graded = new Set(students.flatMap(({ stages }) => stages.map(({ stage }) => stage)))
  return [...graded].toSorted((a, b) => a - b)
}

export function toTestRecord({ id, title, rules, points, failure }: TestOutcome): TestRecord {
  const record: TestRecord = { id, title, rules: [...rules], points, passed: failure === undefined }

  if (showsSafetyViolation(id, failure)) record.unsafe = true
  if (failure) record.message = formatFailure(failure)
  if (failure?.kind === "not-written") record.unwritten = true

  return record
}

/** Records a whole run, with what `workshop test` would say about it. */
export function toTestRecords(stage: Stage, tests: readonly TestOutcome[]): TestRecord[] {
  const outcome = { stage, subject: "mine", tests }

  // A failure that the student can reproduce with `workshop test` comes first.
  const reproducible = { ...outcome, tests: tests.filter(({ failure }) => failure?.summary !== notPublic) }
  const first = nextToFix(passes(reproducible) ? outcome : reproducible)

  return tests.map((test) => {
    if (!test.failure) return toTestRecord(test)

    const blame = { rules: brokenRules(outcome, test), error: errorOf(test.failure), isFirst: test.id === first?.id }
    return { ...toTestRecord(test), blame }
  })
}

/** The placeholder for the summary of a failure that occurs only with the instructor's private tests or seeds. */
export const notPublic = "not public"

/**
 * Returns a key that is the same for failures with the same error: the line that threw, or else the summary without its
 * numbers. `undefined` for a wrong result, which is not an error.
 */
function errorOf({ kind, location, thrownAt, summary }: Failure): string | undefined {
  if (summary === notPublic) return notPublic
  if (kind === "wrong-result") return undefined
  if (kind === "cpu-timeout") return kind

  return (
    studentLine(thrownAt && formatLocation(thrownAt)) ??
    studentLine(location && formatLocation(location)) ??
    printable(summary).replace(/\d+/g, "")
  )
}

/** Returns a `file:line` from `projects/` on, or `undefined` if it is not in a file that the student wrote. */
function studentLine(location = ""): string | undefined {
  const line = /projects\/[^:]+:\d+/.exec(printable(location))?.[0]
  return line?.includes("/given/") ? undefined : line
}

/** Returns the failure shared by all tests, if there is one (for example, the project does not load). */
export function commonFailureOf({ checks: [first, ...others] }: StageRecord): string | undefined {
  const isCommon = others.length > 0 && others.every(({ message }) => message === first?.message)
  return isCommon && first?.unwritten === undefined ? first?.message : undefined
}

function formatFailure(failure: Failure): string {
  const lines = detailsOf(failure).map(([label, text]) => (label === "what" ? text : `${label}: ${text}`))
  return printable(lines.join("\n"))
}

/** Removes the folders of the instructor's machine from the paths in a message, since students must not see them. */
function withoutPaths(text: string): string {
  const folders = [root, homedir()].filter((folder) => folder.length > 1)

  let relative = text
  for (const folder of folders) {
    relative = relative.replaceAll(`${pathToFileURL(folder).href}/`, "").replaceAll(`${folder}/`, "")
  }

  const tempSourceRoot = /\.workshop\/trees\/[\w-]+\/?/g
  const sandboxFolder = /\/[^\s'"]*workshop-sandbox-\w+/g
  return relative.replace(tempSourceRoot, "").replace(sandboxFolder, "TMPDIR")
}

/** Replaces control characters and limits the length, since the text may come from the submission. */
function printable(raw: string): string {
  const text = withoutPaths(raw.slice(0, 2 * maxMessageLength)).replace(unprintable, "\ufffd")
  return text.length > maxMessageLength ? `${text.slice(0, maxMessageLength)}…` : text
}

/** The folder with the files that a student may get. */
export const feedbackFolderOf = (out: string, folderName: string): string => join(out, "students", folderName)

/**
 * The path of a student's record. It is outside the folder with their feedback, because it has all details of the
 * private tests.
 */
const recordFile = (out: string, folderName: string): string => join(out, "records", folderName, "result.json")

/**
 * Refuses an output folder with records from before release 4, which were kept in the folder with the student's
 * feedback. Ignoring such a record would drop its scores from the reports.
 * @throws UsageError if `out` has one
 */
export function refuseOutdatedRecords(out: string): void {
  for (const folderName of studentFolderNamesIn(out)) {
    const outdated = join(feedbackFolderOf(out, folderName), "result.json")
    if (!existsSync(outdated) || existsSync(recordFile(out, folderName))) continue

    throw new UsageError(
      `${outdated} is from before release 4, and is no longer read. Nothing was changed. Grade this student once with release 4.0.0, which converts the file, or use a new folder`,
    )
  }
}

export function readRecord(out: string, folderName: string): StudentRecord | undefined {
  const file = recordFile(out, folderName)
  if (!existsSync(file)) return undefined

  const parsed = recordInFile.safeParse(JSON.parse(readFileSync(file, "utf8")))
  if (!parsed.success) return undefined

  const { renumbered, ...record } = parsed.data
  const stages = record.stages.map((result) =>
    hasOldNumbers(result.stage, renumbered) ? renumberResult(result) : result,
  )
  return { ...record, stages, folderName }
}

/**
 * Converts a result from before its project was renumbered, so that the rest of the grader only ever sees today's rule
 * numbers and test ids.
 */
function renumberResult(result: StageResult): StageResult {
  const version = result.version && renumberVersion(result.version)
  if ("notGraded" in result) return { ...result, version }

  return { ...result, version, checks: result.checks.map((test) => renumberTest(result.stage, test)) }
}

export function renumberVersion<Version extends SubmittedVersion>(version: Version): Version {
  return { ...version, failed: version.failed.map(currentTestId) }
}

function renumberTest(project: number, test: TestRecord): TestRecord {
  const { id, rules, blame, message, publicMessage } = test

  return {
    ...test,
    id: currentTestId(id),
    rules: currentRules(project, rules),
    blame: blame && { ...blame, rules: currentRules(project, blame.rules) },
    message: labelOldRules(message),
    publicMessage: labelOldRules(publicMessage),
  }
}

/** A message is prose that may cite any project's rules, so its numbers are labelled and not converted. */
function labelOldRules(message: string | undefined): string | undefined {
  return message?.replace(/\brules? \d/g, "release 5's $&")
}

export function writeRecord(out: string, { folderName, ...record }: StudentRecord): void {
  writeAtomically(recordFile(out, folderName), formatJson({ ...record, renumbered: renumberedProjects }))
}

/** The names of all students' folders in `out`, sorted. */
export function studentFolderNamesIn(out: string): readonly string[] {
  const folders = ["records", "students"].map((name) => join(out, name)).filter(existsSync)
  const names = new Set(folders.flatMap((folder) => readdirSync(folder)))
  return [...names].toSorted((a, b) => a.localeCompare(b, "en", { numeric: true }))
}

export const allRecords = (out: string): readonly StudentRecord[] =>
  studentFolderNamesIn(out)
    .map((folderName) => readRecord(out, folderName))
    .filter((record) => record !== undefined)

/**
 * Returns all records, prepared for the reports. If a student has not handed in a project that others have, it counts
 * as 0 points, and is still part of the total that the student could have earned.
 */
export function classRecords(out: string): readonly StudentRecord[] {
  const students = allRecords(out)
  const results = students.flatMap(({ stages }) => stages)
  const projects = projectsIn(students).flatMap((n) => results.find(({ stage }) => stage === n) ?? [])

  return students.map((student) => {
    const lacking = projects.filter(({ stage }) => !student.stages.some((own) => own.stage === stage))
    const remarks = [...student.remarks, ...lacking.map(({ stage }) => `Nothing was handed in for project ${stage}.`)]
    return { ...student, remarks, missed: lacking.reduce((sum, { worth }) => sum + worth, 0) }
  })
}
