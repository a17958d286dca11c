/** What `workshop grade` tells the instructor besides the grades. */
import { existsSync } from "node:fs"
import { join } from "node:path"
import { compareWithClassList } from "../../classroom/grade/absent.ts"
import { editedCopiesIn } from "../../classroom/grade/edited-grades.ts"
import type { Scheme } from "../../classroom/grade/score/points.ts"
import { formatPerson, hasMoodleId, type Person } from "../../classroom/people/person.ts"
import { addsTests, type PrivateFolder } from "../../classroom/grade/settings/private.ts"
import {
  authorsOf,
  withoutPartners,
  type ClassSubmissions,
  type Submission,
} from "../../classroom/grade/collect/read-submission.ts"
import {
  commonFailureOf,
  isGraded,
  notGradedIn,
  projectsIn,
  type TestRecord,
  type RecordedOptions,
  type StageRecord,
  type StudentRecord,
} from "../../classroom/grade/run/test-records.ts"
import { isOptional } from "../../course/required.ts"
import { specOf } from "../../course/spec.ts"
import { formatProjects, stages, stagesOf, type Stage } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"
import { print } from "../../lib/text/output.ts"
import { bold, count, formatList, formatSome, icon, yellow } from "../../lib/text/style.ts"

export const namesOf = (all: readonly Person[]): readonly string[] => all.map(formatPerson)

export const warn = (text: string): void => print(yellow(`! ${text}`))

export function warnAbout(names: readonly string[], message: string): void {
  if (names.length > 0) print(`${icon.todo} ${message}: ${formatSome(names)}`)
}

export function warnAboutFiles(students: readonly StudentRecord[]): void {
  const withRemarks = students.filter(({ remarks }) => remarks.length > 0)
  warnAbout(
    namesOf(withRemarks),
    "some files were missing, ignored, submitted twice or out of date; see the students' feedback",
  )

  const unloadable = students.filter(({ stages }) => stages.filter(isGraded).some((record) => commonFailureOf(record)))
  warnAbout(namesOf(unloadable), "a project failed before any test could run; see the students' feedback")
}

/** @param before  the records as they were before this run */
export function warnAboutOthers(
  students: readonly StudentRecord[],
  before: readonly StudentRecord[],
  path: string,
): void {
  const others = before.filter(({ folderName }) => !students.some((student) => student.folderName === folderName))
  warnAbout(
    namesOf(others),
    `not in ${path}, so they keep their earlier scores (to remove a student and their scores, move their folder out of records/)`,
  )

  const namesakes = students.filter(({ student }) => others.some((other) => other.student === student))
  warnAbout(namesOf(namesakes), "earlier results have the same name but not this id, so they are kept apart")

  const byName = students.filter((now) =>
    before.some((then) => then.folderName === now.folderName && then.id !== now.id && [then, now].some(hasMoodleId)),
  )
  warnAbout(namesOf(byName), "Moodle has other ids in each assignment, so these were recognized by their names")
}

/**
 * Warns about students on the class list who have handed in nothing, and about submissions from nobody on the list.
 * Both lists are printed in full: a student whose submission has another name is in both, and would wrongly get 0.
 */
export function warnAboutAbsent(students: readonly StudentRecord[], classList: readonly Person[]): void {
  if (classList.length === 0) return

  const { entries, absent } = compareWithClassList(students, classList)
  if (absent.length > 0) warn(`nothing was handed in, so grades.csv has 0 for: ${formatList(namesOf(absent))}`)

  const unlisted = students.filter((student) => !entries.has(student))
  if (unlisted.length > 0) {
    warn(
      `not on the class list, so they have rows of their own: ${formatList(namesOf(unlisted))}. If one is there under another name, see "Who is who" in docs/teach/grading.md`,
    )
  }
}

export function warnAboutExamOnly(people: readonly Person[]): void {
  warnAbout(
    namesOf(people),
    "these sat the exam, but have handed in no project under that id, email or name, so they have rows of their own in grades.csv (see docs/teach/grading.md)",
  )
}

export function warnIfStale({ fetchError }: ClassSubmissions): void {
  if (fetchError !== undefined) {
    warn(`git fetch failed, so the branches are graded as they were last fetched: ${fetchError}`)
  }
}

/** A condition on a student's result for a project, and on the result that it replaces. */
type ResultFilter = (record: StageRecord, earlier?: StageRecord) => boolean

/**
 * Returns a text such as `Ada in project 4, 5` for each student who has matching results.
 * @param formatNote  returns what follows a project's number
 */
function describeMatching(
  students: readonly StudentRecord[],
  before: readonly StudentRecord[],
  matches: ResultFilter,
  formatNote: (earlier?: StageRecord) => string = () => "",
): readonly string[] {
  const descriptions: string[] = []

  for (const student of students) {
    const earlier = before.find(({ folderName }) => folderName === student.folderName)?.stages.filter(isGraded) ?? []
    const earlierOf = (record: StageRecord) => earlier.find(({ stage }) => stage === record.stage)
    const found = student.stages.filter(isGraded).filter((record) => matches(record, earlierOf(record)))
    if (found.length === 0) continue

    const projects = found.map((record) => `${record.stage}${formatNote(earlierOf(record))}`).join(", ")
    descriptions.push(`${formatPerson(student)} in project ${projects}`)
  }

  return descriptions
}

const formatEarlierScore = (earlier?: StageRecord): string => ` (had ${earlier?.mark ?? 0})`

/**
 * Warns about projects that earn fewer points than in the last run. A new result replaces the old one, even if the
 * student has only reset or overwritten their work by mistake.
 * @param before  the records as they were before this run
 */
export function warnAboutLostPoints(students: readonly StudentRecord[], before: readonly StudentRecord[]): void {
  const hasLost: ResultFilter = ({ points }, earlier) => earlier !== undefined && points < earlier.points
  const worse = describeMatching(students, before, hasLost, formatEarlierScore)
  if (worse.length > 0) warn(`the work earns fewer points than in the last run: ${formatList(worse)}`)
}

/**
 * Lists the projects that earn more points than in the last run. The instructor may have included a project by mistake,
 * after its deadline.
 * @param before  the records as they were before this run
 */
export function warnAboutGainedPoints(students: readonly StudentRecord[], before: readonly StudentRecord[]): void {
  const hasGained: ResultFilter = ({ points }, earlier) => earlier !== undefined && points > earlier.points
  const better = describeMatching(students, before, hasGained, formatEarlierScore)
  if (better.length > 0) print(`${icon.todo} the work earns more points than in the last run: ${formatList(better)}`)
}

/** @param graded  the projects of this run */
export function warnAboutReleased({ released = [] }: ClassSubmissions, graded: readonly Stage[]): void {
  const readable = graded.filter(({ n }) => released.includes(n))
  if (readable.length === 0) return

  warn(
    `the class already has the reference solution to ${formatProjects(readable)}, so students may have handed in a copy of it`,
  )
}

/** @param before  the records as they were before this run */
export function warnAboutOtherOptions(now: RecordedOptions, before: readonly StudentRecord[]): void {
  const results = before.flatMap(({ stages }) => stages.filter(isGraded))
  const gradedWith = (matches: (options: RecordedOptions) => boolean): readonly Stage[] =>
    stagesOf(results.filter(({ options }) => options && matches(options)).map(({ stage }) => stage))

  const onOthers = gradedWith(({ on }) => on !== now.on)
  if (onOthers.length > 0) {
    const other = now.on === "mine" ? "reference" : "mine"
    warn(`this run has --on ${now.on}, but an earlier one graded ${formatProjects(onOthers)} with --on ${other}`)
  }

  const withPrivate = gradedWith(({ hasPrivateFolder }) => hasPrivateFolder)
  if (withPrivate.length > 0 && !now.hasPrivateFolder) {
    warn(`this run has no --private, but an earlier one graded ${formatProjects(withPrivate)} with it`)
  }
}

export function warnAboutEditedGrades(out: string): void {
  const copies = editedCopiesIn(out)
  if (copies.length === 0) return

  warn(`grades.csv is written anew in each run, so it lacks your changes. They are kept in ${formatList(copies)}`)
}

/** Lists the students who share a submission. Two lines of a list may have the same path by mistake. */
export function warnAboutPartners(submissions: readonly Submission[]): void {
  const groups = withoutPartners(submissions).map((submission) => authorsOf(submission, submissions))
  const teams = groups.filter((authors) => authors.length > 1)
  if (teams.length === 0) return

  const names = teams.map((team) => namesOf(team).join(" & "))
  print(`${icon.todo} these have one submission together: ${formatList(names)}`)
}

/** @param before  the records as they were before this run */
export function warnAboutDeadlines(
  students: readonly StudentRecord[],
  before: readonly StudentRecord[],
  { due }: Scheme,
): void {
  const studentsWhere = (matches: ResultFilter) => describeMatching(students, before, matches)

  const unused = Object.keys(due).filter((n) => !projectsIn(students).includes(Number(n)))
  if (unused.length > 0) warn(`"due" has no effect for project ${formatList(unused)}: not in --projects`)

  const withoutTime = studentsWhere(({ due, version }) => due !== undefined && version?.submitted === null)
  if (withoutTime.length > 0) {
    warn(
      `"due" has no effect for ${formatSome(withoutTime)}: the submission time is unknown. Only Gradescope and a list give it`,
    )
  }

  const penalized = studentsWhere(({ late }) => late > 0)
  warnAbout(penalized, "late")

  const extended = studentsWhere(({ due }) => due?.isExtended === true)
  warnAbout(extended, "extensions")

  const worse = studentsWhere(
    ({ late, mark }, earlier) => earlier !== undefined && earlier.late < late && earlier.mark > mark,
  )
  if (worse.length > 0) warn(`a higher late penalty has lowered the score since the last run: ${formatList(worse)}`)

  const noLongerPenalized = studentsWhere(({ due }, earlier) => due === undefined && (earlier?.late ?? 0) > 0)
  if (noLongerPenalized.length > 0) {
    warn(`this run has no deadline (--private), so an earlier late penalty is gone: ${formatList(noLongerPenalized)}`)
  }
}

/**
 * Says how many private tests ran, and which did not.
 * @param graded  the projects of this run
 */
export function printPrivate(
  students: readonly StudentRecord[],
  graded: readonly Stage[],
  privateFolder: PrivateFolder,
): void {
  if (privateFolder.folder === "") {
    if (existsSync(join(root, "private"))) warn("the folder private/ was not used; to use it, add --private private")
    return
  }

  const counts: string[] = []
  let total = 0
  for (const { n } of graded.filter((stage) => addsTests(privateFolder, stage))) {
    const ran = privateTestsIn(students, n)
    counts.push(`${ran.length} in project ${n}`)
    total += ran.length

    const optional = ran.filter((test) => isOptional(specOf(n), test)).map(({ id }) => id)
    if (optional.length > 0) {
      warn(`these private tests cite an optional rule, so they count only for the bonus: ${formatList(optional)}`)
    }
  }

  const breakdown = counts.length === 0 ? "" : `: ${formatList(counts)}`
  print(`${count(total, "private test")} ran${breakdown}`)

  const omitted = stages.filter((stage) => addsTests(privateFolder, stage) && !graded.includes(stage))
  if (omitted.length > 0) warn(`the private tests for project ${formatList(omitted)} did not run: not in --projects`)
}

/** The private tests that ran in a project, each listed once. */
function privateTestsIn(students: readonly StudentRecord[], project: number): readonly TestRecord[] {
  const records = students.flatMap(({ stages }) => stages.filter(isGraded)).filter(({ stage }) => stage === project)
  const tests = records.flatMap((record) => record.checks).filter(({ isPrivate }) => isPrivate)
  const byId = new Map(tests.map((test) => [test.id, test]))
  return [...byId.values()]
}

export function printNotGraded(students: readonly StudentRecord[]): void {
  const all = students.flatMap((record) =>
    notGradedIn(record).map((result) => ({ student: formatPerson(record), ...result })),
  )
  if (all.length === 0) return

  print(bold(yellow(`\nNot graded: ${count(all.length, "project")}. The next run that includes them tries again.`)))
  for (const { student, stage, notGraded } of all) print(`  ${student}, project ${stage}: ${notGraded}`)

  const names = new Set(all.filter(({ needsTrust }) => needsTrust).map(({ student }) => student))
  if (names.size === 0) return

  print("Python and Go cannot run in the sandbox, and --trust runs them with all your permissions.")
  print(
    `Read the students' code and docs/teach/grading.md, then add: --trust ${[...names].map(quoteForShell).join(" ")}`,
  )
}

/**
 * Quotes a word for a command that the instructor may paste into a shell. A student chooses the name of their branch,
 * and a shell would run a `$(…)` in it even between double quotes.
 */
export function quoteForShell(word: string): string {
  return /^[\w.-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
}
