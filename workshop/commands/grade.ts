import { existsSync, readdirSync, statSync } from "node:fs"
import { availableParallelism } from "node:os"
import { join, resolve, sep } from "node:path"
import { setTimeout as wait } from "node:timers/promises"
import { findSubmissions } from "../classroom/grade/find-submissions.ts"
import { partsOf, totalOf } from "../classroom/grade/feedback.ts"
import { grade as run, type GradeProgress } from "../classroom/grade/grading.ts"
import { readScheme, type Scheme } from "../classroom/grade/marks.ts"
import { nothingPrivate, openPrivate } from "../classroom/grade/private.ts"
import { allRecords, type StudentRecord, commonFailureOf } from "../classroom/grade/record.ts"
import { writeReports } from "../classroom/grade/reports.ts"
import type { Class, Submission } from "../classroom/grade/read-submission.ts"
import { formatProgress } from "../lib/core.ts"
import { UsageError, parseStages, type Stage } from "../lib/stages.ts"
import { print, progressLine } from "../lib/text/output.ts"
import { bold, count, dim, mark, messageOf, formatSome } from "../lib/text/style.ts"
import type { EarlierProjects } from "../run/code-source.ts"

interface GradeOptions {
  readonly stages: string
  readonly on: EarlierProjects
  readonly out: string
  readonly jobs?: number
  readonly private?: string
  readonly seconds: number
  readonly memory: number
  readonly trust?: boolean
  readonly watch?: boolean
}

const pollInterval = 10_000

/**
 * `workshop grade`: runs the suites on a class's submissions and writes grades and feedback. With `--watch`, it runs until Ctrl-C.
 */
export async function grade(path: string, options: GradeOptions): Promise<void> {
  let found = findSubmissions(path)
  if (options.watch !== true) return await gradeAll(path, options, found)
  for (let graded = ""; ; found = refetch(path) ?? found) {
    if (found.submissions.some(({ commit }) => commit === undefined))
      throw new UsageError(`--watch: ${path} is not a clone of a repository with a branch for each student`)
    const commits = found.submissions.map(({ student, commit = "" }) => `${student} ${commit}`).join("\n")
    if (commits !== graded) await gradeAll(path, options, found)
    graded = commits
    await wait(pollInterval)
  }
}

/** Returns `undefined` after an error, since the network may be unavailable for a while. */
function refetch(path: string): Class | undefined {
  try {
    return findSubmissions(path)
  } catch (error) {
    process.stderr.write(`${messageOf(error)}\n`)
    return undefined
  }
}

async function gradeAll(path: string, options: GradeOptions, { submissions, left }: Class): Promise<void> {
  const { on, out, jobs = availableParallelism(), seconds, memory, trust = false, watch = false } = options
  const stages = parseStages(options.stages)
  requireOutFolder(out, path)
  const own = options.private === undefined ? nothingPrivate : openPrivate(options.private)
  const scheme = readScheme(options.private)
  warnAbout(left, "skipped because they contain no submission")
  warnAboutMissingTimes(submissions, stages, scheme)
  const line = progressLine()
  const started = Date.now()
  const results: GradeProgress[] = []
  const names = new Set(submissions.map(({ student }) => student))
  const report = (): readonly StudentRecord[] => {
    const students = allRecords(out).filter(({ student }) => names.has(student))
    writeReports(out, students, watch)
    return students
  }
  const leftOut = await run(
    { submissions, stages, on, out, jobs, scheme, seconds, memory, trust, private: own },
    (result) => {
      results.push(result)
      if (watch && result.known) return
      printResult(line, `${results.length}/${submissions.length * stages.length}`, result)
      if (watch) report() // for anyone watching the page
    },
  )
  const students = report()
  line.clear()
  printTotals(students)
  warnAbout(
    leftOut.map(({ id }) => id),
    "these checks start the students' programs, so they are neither run nor counted without --trust",
  )
  const partly = students.filter(({ remarks }) => remarks.length > 0)
  warnAbout(namesOf(partly), "some files were ignored, or a project was submitted twice; see the students' feedback")
  const unloadable = students.filter(({ stages }) => stages.some((record) => commonFailureOf(record) !== undefined))
  warnAbout(namesOf(unloadable), "a project failed before any check could run; see the students' feedback")
  const others = allRecords(out).filter(({ student }) => !names.has(student))
  warnAbout(namesOf(others), `no longer in ${path}, so omitted from the reports`)
  const unchanged = results.filter(({ known }) => known).length
  const again = unchanged === 0 ? "" : `, ${unchanged} of them unchanged`
  const took = ((Date.now() - started) / 1000).toFixed(1)
  print(`\n${count(results.length, "result")} in ${took} s${again}`)
  print(`${bold(join(out, "report.html"))}${watch ? ", wall.html (for the class)" : ""}, grades.csv, students/`)
}

/** Throws if the folder contains other files or is inside the submissions folder. */
function requireOutFolder(out: string, submissions: string): void {
  if (resolve(out) === resolve(submissions) || resolve(out).startsWith(resolve(submissions) + sep))
    throw new UsageError(`--out ${out}: this folder is inside ${submissions}, so it would be graded next time`)
  if (!existsSync(out)) return
  if (!statSync(out).isDirectory()) throw new UsageError(`--out ${out}: not a folder`)
  if (readdirSync(out).length > 0 && !existsSync(join(out, "students")))
    throw new UsageError(`--out ${out}: contains other files; expected a new folder or one with earlier results`)
}

function warnAboutMissingTimes(submissions: readonly Submission[], stages: readonly Stage[], { due }: Scheme): void {
  const timeless = submissions.filter(({ submitted }) => submitted === null)
  if (stages.some(({ n }) => due[n] !== undefined))
    warnAbout(namesOf(timeless), "no late penalty because the submission time is unknown (specify it in a list)")
}

const namesOf = (all: readonly { readonly student: string }[]): readonly string[] => all.map(({ student }) => student)

function warnAbout(names: readonly string[], what: string): void {
  if (names.length > 0) print(`${mark.todo} ${what}: ${formatSome(names)}`)
}

/** Prints a single progress line on a terminal, and one line per result otherwise. */
function printResult(
  line: ReturnType<typeof progressLine>,
  count: string,
  { student, record, known }: GradeProgress,
): void {
  const what = `${student}, project ${record.stage}: ${formatProgress(partsOf(record))}`
  const text = `${count} ${what}${known ? " (unchanged)" : ""}`
  if (process.stdout.isTTY) line.show(() => text)
  else print(text)
}

function printTotals(students: readonly StudentRecord[]): void {
  for (const student of students) {
    const { mark: got, worth } = totalOf(student)
    const sign = got >= worth ? mark.pass : got === 0 ? mark.fail : mark.todo
    print(`  ${sign} ${student.student} ${dim(`${got} of ${worth}`)}`)
  }
}
