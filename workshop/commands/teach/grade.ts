/**
 * The command `workshop grade`: reads its options, shows the progress, and prints the totals and warnings.
 * `classroom/grade/` does the grading.
 */
import { rmSync } from "node:fs"
import { availableParallelism } from "node:os"
import { join, resolve, sep } from "node:path"
import { setTimeout as wait } from "node:timers/promises"
import { readClassList } from "../../classroom/people/class-list.ts"
import { saveClassList, savedClassList } from "../../classroom/grade/absent.ts"
import { readIdentity, toClassroom50 } from "../../classroom/grade/autograder/classroom50.ts"
import { formatTotal, requiredAndOptionalOf, totalOf } from "../../classroom/grade/out/feedback.ts"
import { findSubmissions } from "../../classroom/grade/collect/find-submissions.ts"
import { gradeSubmissions, optionsToRecord, type GradeProgress } from "../../classroom/grade/grading.ts"
import { requireGradesFolder } from "../../classroom/grade/out/grades-csv.ts"
import { checkExtensions } from "../../classroom/grade/score/lateness.ts"
import { readScheme } from "../../classroom/grade/score/points.ts"
import { findPeople, formatPerson } from "../../classroom/people/person.ts"
import { assignFolderNames, type WithFolderName } from "../../classroom/grade/student-folders.ts"
import { nothingPrivate, openPrivate } from "../../classroom/grade/settings/private.ts"
import type { ClassSubmissions, Submission } from "../../classroom/grade/collect/read-submission.ts"
import { allRecords, classRecords, isGraded, projectsIn, type StudentRecord } from "../../classroom/grade/run/test-records.ts"
import { writeReports } from "../../classroom/grade/out/write-out.ts"
import { describeLimits } from "../../classroom/grade/out/safety.ts"
import { formatProgress, isComplete } from "../../course/required.ts"
import { writeAtomically } from "../../lib/files.ts"
import { parseStages } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { print, progressLine } from "../../lib/text/output.ts"
import {
  bold,
  count,
  dim,
  formatJson,
  formatList,
  formatSome,
  icon,
  messageOf,
  wrap,
  yellow,
} from "../../lib/text/style.ts"
import { requireSandbox } from "../../run/sandbox/sandbox.ts"
import type { CodeOwner } from "../../course/whose.ts"
import {
  namesOf,
  printNotGraded,
  printPrivate,
  warn,
  warnAbout,
  warnAboutAbsent,
  warnAboutDeadlines,
  warnAboutEditedGrades,
  warnAboutExamOnly,
  warnAboutFiles,
  warnAboutGainedPoints,
  warnAboutLostPoints,
  warnAboutOtherOptions,
  warnAboutOthers,
  warnAboutPartners,
  warnAboutReleased,
  warnIfStale,
} from "./grade-warnings.ts"

interface GradeOptions {
  readonly projects: string
  readonly on: CodeOwner
  readonly out: string
  readonly jobs?: number
  readonly private?: string
  /** The file with the class list. */
  readonly students?: string
  readonly seconds: number
  readonly memory: number
  /** The students whose code runs outside the sandbox. `true` means everybody. */
  readonly trust?: true | readonly string[]
  readonly watch?: boolean
  readonly classroom50?: string
}

const pollIntervalMs = 10_000

/**
 * `workshop grade`: runs the suites on a class's submissions and writes grades and feedback. With `--watch`, it runs
 * until Ctrl-C.
 * @returns whether everything was graded
 */
export async function grade(path: string, options: GradeOptions): Promise<boolean> {
  requireSandbox("grade")
  const found = findSubmissions(path)

  if (options.classroom50 !== undefined) return await gradeForClassroom50(path, options, found, options.classroom50)
  if (options.watch) return await watchBranches(path, options, found)
  return isAllGraded(await gradeAll(path, options, found))
}

/** Grades the class again whenever a branch has a new commit. */
async function watchBranches(path: string, options: GradeOptions, initial: ClassSubmissions): Promise<never> {
  let found = initial
  let graded = ""

  for (;;) {
    if (found.submissions.some(({ commit }) => commit === undefined)) {
      throw new UsageError(`--watch: ${path} is not a clone of a repository with a branch for each student`)
    }

    const commits = found.submissions.map(({ student, commit = "" }) => `${student} ${commit}`).join("\n")
    if (commits !== graded) await gradeAll(path, options, found)
    else warnIfStale(found)
    graded = commits

    await wait(pollIntervalMs)
    found = refetch(path) ?? found
  }
}

const isAllGraded = (students: readonly StudentRecord[]): boolean =>
  students.every(({ stages }) => stages.every(isGraded))

/** Finds the submissions again. Prints any error and returns `undefined`, since `--watch` should keep running. */
function refetch(path: string): ClassSubmissions | undefined {
  try {
    return findSubmissions(path)
  } catch (error) {
    process.stderr.write(`${messageOf(error)}\n`)
    return undefined
  }
}

/**
 * Grades one submission for the platform Classroom 50, and writes `file` only if there is a score. Classroom 50 shows a
 * failed run as an error, not as 0 points.
 */
async function gradeForClassroom50(
  path: string,
  options: GradeOptions,
  found: ClassSubmissions,
  file: string,
): Promise<boolean> {
  const identity = readIdentity(process.env)
  if (found.submissions.length !== 1) {
    throw new UsageError(`--classroom50: expected one submission, but ${path} has ${found.submissions.length}`)
  }

  rmSync(file, { force: true })
  const students = await gradeAll(path, options, found)
  if (!isAllGraded(students)) return false

  const records = students.flatMap(({ stages }) => stages.filter(isGraded))
  const result = toClassroom50(identity, records, readScheme(options.private), new Date())
  writeAtomically(file, formatJson(result))
  return true
}

async function gradeAll(
  path: string,
  options: GradeOptions,
  found: ClassSubmissions,
): Promise<readonly StudentRecord[]> {
  const { on, out, jobs = availableParallelism(), seconds, memory, watch = false } = options
  const stages = parseStages(options.projects)
  requireOutFolder(out, path)

  const privateFolder = options.private === undefined ? nothingPrivate : openPrivate(options.private)
  const scheme = readScheme(options.private)
  const classList = options.students === undefined ? undefined : readClassList(options.students)
  const submissions = assignFolderNames(out, found.submissions)
  const trusted = trustedAmong(submissions, options)

  warnAbout(found.skipped, "skipped because they contain no submission")
  for (const warning of checkExtensions(found, scheme)) warn(warning)

  const before = allRecords(out)
  const line = progressLine()
  const started = Date.now()
  const results: GradeProgress[] = []

  function updateReports() {
    if (classList) saveClassList(out, classList)

    const all = classRecords(out) // includes the students who have handed in nothing this time
    const examOnly = writeReports(out, all, watch)
    return { students: recordsOf(submissions, all), examOnly }
  }

  function onProgress(result: GradeProgress): void {
    results.push(result)
    if (watch && result.isUnchanged) return
    printResult(line, `${results.length}/${submissions.length * stages.length}`, result)
    if (watch) updateReports() // for anyone watching the page
  }

  const gradeOptions = { submissions, stages, on, out, jobs, scheme, seconds, memory, trusted, private: privateFolder }
  const needTrust = await gradeSubmissions(gradeOptions, onProgress)
  const { students, examOnly } = updateReports()
  line.clear()

  const projects = projectsIn(classRecords(out))
  if (projects.length > stages.length) print(`Totals of projects ${formatList(projects.map(String))}:`)
  printTotals(students)

  if (trusted.length < submissions.length) {
    const ids = needTrust.map(({ id }) => id)
    warnAbout(ids, "these tests start the students' programs, so they are run and counted only with --trust")
  }
  printPrivate(students, stages, privateFolder)
  warnAboutFiles(students)
  warnAboutPartners(submissions)
  warnAboutOtherOptions(optionsToRecord(gradeOptions), before)
  warnAboutLostPoints(students, before)
  if (!watch) warnAboutGainedPoints(students, before) // with --watch, gains are expected
  warnAboutReleased(found, stages)
  warnAboutDeadlines(students, before, scheme)
  warnAboutOthers(students, before, path)
  warnAboutAbsent(allRecords(out), savedClassList(out))
  warnAboutExamOnly(examOnly)
  warnAboutEditedGrades(out)
  for (const warning of found.warnings ?? []) warn(warning)
  warnIfStale(found)
  printNotGraded(students)

  printFooter(results, Date.now() - started, options)
  return students
}

/** Selects the records of the students who have one of these submissions. */
function recordsOf(submissions: readonly WithFolderName[], all: readonly StudentRecord[]): readonly StudentRecord[] {
  return all.filter(({ folderName }) => submissions.some((submission) => submission.folderName === folderName))
}

function printFooter(results: readonly GradeProgress[], elapsedMs: number, { out, watch }: GradeOptions): void {
  const unchanged = results.filter(({ isUnchanged }) => isUnchanged).length
  const note = unchanged === 0 ? "" : `, ${unchanged} of them unchanged`
  print(`\n${count(results.length, "result")} in ${(elapsedMs / 1000).toFixed(1)} s${note}`)
  print(`${bold(join(out, "report.html"))}${watch ? ", wall.html (for the class)" : ""}, grades.csv, students/`)
}

/**
 * Returns the submissions that `--trust` names. A named student's partners are included, because they have submitted
 * the same code.
 */
function trustedAmong(all: readonly Submission[], { trust = [] }: GradeOptions): readonly Submission[] {
  if (trust === true) return all

  const named = trust.flatMap((text) => {
    const found = findPeople(all, text)
    if (found.length === 1) return found

    const problem =
      found.length === 0
        ? `no such student; expected names, ids or emails separated by spaces: ${formatSome(namesOf(all))}`
        : `this could be ${formatSome(namesOf(found))}; use the id or the email`
    throw new UsageError(`--trust ${text}: ${problem}`)
  })

  return all.filter(({ folder }) => named.some((submission) => submission.folder === folder))
}

/** Throws if the folder contains other files or is inside the submissions folder. */
function requireOutFolder(out: string, submissions: string): void {
  if (resolve(out) === resolve(submissions) || resolve(out).startsWith(resolve(submissions) + sep)) {
    throw new UsageError(`--out ${out}: this folder is inside ${submissions}, so it would be graded next time`)
  }
  requireGradesFolder("--out", out)
}

/** Prints a single progress line on a terminal, and one line per result otherwise. */
function printResult(
  line: ReturnType<typeof progressLine>,
  count: string,
  { person, result, isUnchanged }: GradeProgress,
): void {
  const progress = isGraded(result) ? formatProgress(requiredAndOptionalOf(result)) : "not graded"
  const text = `${count} ${formatPerson(person)}, project ${result.stage}: ${progress}${isUnchanged ? " (unchanged)" : ""}`
  if (process.stdout.isTTY) line.show(() => text)
  else print(text)
}

function printTotals(students: readonly StudentRecord[]): void {
  for (const student of students) {
    print(formatTotalLine(student))
    for (const line of describeLimits(student.stages)) print(`      ${wrap(line, 6)}`)
  }
}

function formatTotalLine(student: StudentRecord): string {
  const { mark: earned, worth } = totalOf(student)
  if (earned === null) return yellow(`  ! ${formatPerson(student)} ${formatTotal(student)}`)

  // A bonus can make up for the points of a required test, but not for its failure.
  const isDone = student.stages.filter(isGraded).every((record) => isComplete(requiredAndOptionalOf(record).required))
  let statusIcon = icon.todo
  if (earned >= worth && isDone) statusIcon = icon.pass
  else if (earned === 0) statusIcon = icon.fail

  return `  ${statusIcon} ${formatPerson(student)} ${dim(formatTotal(student))}`
}
