/** What `workshop grade` tells the instructor besides the marks. */
import { existsSync } from "node:fs"
import { join } from "node:path"
import type { Scheme } from "../../classroom/grade/marks.ts"
import { formatPerson, type Person } from "../../classroom/grade/person.ts"
import { addsChecks, type Private } from "../../classroom/grade/private.ts"
import type { Class } from "../../classroom/grade/read-submission.ts"
import { commonFailureOf, isGraded, type StageRecord, type StudentRecord } from "../../classroom/grade/record.ts"
import { isFurther } from "../../course/core.ts"
import { specOf } from "../../course/spec.ts"
import { stages, type Stage } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"
import { print } from "../../lib/text/output.ts"
import { count, formatList, formatSome, mark, yellow } from "../../lib/text/style.ts"

export const namesOf = (all: readonly Person[]): readonly string[] => all.map(formatPerson)

export const warn = (text: string): void => print(yellow(`! ${text}`))

export function warnAbout(names: readonly string[], what: string): void {
  if (names.length > 0) print(`${mark.todo} ${what}: ${formatSome(names)}`)
}

export function warnAboutFiles(students: readonly StudentRecord[]): void {
  const partly = students.filter(({ remarks }) => remarks.length > 0)
  warnAbout(namesOf(partly), "some files were ignored, submitted twice or out of date; see the students' feedback")
  const unloadable = students.filter(({ stages }) => stages.filter(isGraded).some((each) => commonFailureOf(each)))
  warnAbout(namesOf(unloadable), "a project failed before any check could run; see the students' feedback")
}

/** @param others  the records of students who are not among these submissions */
export function warnAboutOthers(
  others: readonly StudentRecord[],
  students: readonly StudentRecord[],
  path: string,
): void {
  warnAbout(
    namesOf(others),
    `not in ${path}, so they keep their earlier marks (to remove a student, delete their folder in records/)`,
  )
  const namesakes = students.filter(({ student }) => others.some((other) => other.student === student))
  const why = "(Moodle has other ids in each assignment: use an --out for each)"
  warnAbout(namesOf(namesakes), `earlier results have the same name but not this id, so they are kept apart ${why}`)
}

export function warnAboutExamOnly(people: readonly Person[]): void {
  warnAbout(
    namesOf(people),
    "no single submission has the id, email or name, so the exam has a row of its own in grades.csv (a list gives submissions their ids: see docs/teach/grading.md)",
  )
}

export function warnIfStale({ fetchError }: Class): void {
  if (fetchError !== undefined)
    warn(`git fetch failed, so the branches are graded as they were last fetched: ${fetchError}`)
}

/** @param before  the records as they were before this run */
export function warnAboutDeadlines(
  students: readonly StudentRecord[],
  before: readonly StudentRecord[],
  { due }: Scheme,
): void {
  const where = (isSo: (record: StageRecord, student: StudentRecord) => boolean): readonly string[] =>
    students.flatMap((student) => {
      const found = student.stages.filter(isGraded).filter((record) => record.due && isSo(record, student))
      return found.length === 0
        ? []
        : [`${formatPerson(student)} in project ${found.map(({ stage }) => stage).join(", ")}`]
    })
  const unused = Object.keys(due).filter(
    (n) => !students.some(({ stages }) => stages.some(({ stage }) => stage === Number(n))),
  )
  if (unused.length > 0) warn(`"due" has no effect for project ${formatList(unused)}: not in --stages`)
  const timeless = where(({ version }) => version?.submitted === null)
  if (timeless.length > 0)
    warn(
      `"due" has no effect for ${formatSome(timeless)}: the submission time is unknown. Only Gradescope and a list give it`,
    )
  warnAbout(
    where(({ late }) => late > 0),
    "late",
  )
  warnAbout(
    where(({ due }) => due?.isExtended === true),
    "extensions",
  )
  const worse = where(({ stage, late, mark }, { place }) => {
    const earlier = before.find((each) => each.place === place)?.stages.filter(isGraded)
    return earlier?.some((each) => each.stage === stage && each.late < late && each.mark > mark) === true
  })
  if (worse.length > 0) warn(`a higher late penalty has lowered the mark since the last run: ${formatList(worse)}`)
}

/** Says how many private checks ran, and which did not. @param graded  the projects of this run */
export function printPrivate(students: readonly StudentRecord[], graded: readonly Stage[], own: Private): void {
  if (own.folder === "") {
    if (existsSync(join(root, "private"))) warn("the folder private/ was not used; to use it, add --private private")
    return
  }
  const counts = graded
    .filter((stage) => addsChecks(own, stage))
    .map(({ n }) => {
      const checks = students.flatMap(({ stages }) =>
        stages
          .filter(isGraded)
          .filter(({ stage }) => stage === n)
          .flatMap((each) => each.checks),
      )
      const ran = [...new Map(checks.filter(({ isPrivate }) => isPrivate).map((check) => [check.id, check])).values()]
      const optional = ran.filter((check) => isFurther(specOf(n), check)).map(({ id }) => id)
      if (optional.length > 0)
        warn(`these private checks cite an optional rule, so they count only for the bonus: ${formatList(optional)}`)
      return { n, ran: ran.length }
    })
  const each = counts.map(({ n, ran }) => `${ran} in project ${n}`)
  const total = counts.reduce((sum, { ran }) => sum + ran, 0)
  print(`${count(total, "private check")} ran${each.length === 0 ? "" : `: ${formatList(each)}`}`)
  const omitted = stages.filter((stage) => addsChecks(own, stage) && !graded.includes(stage))
  if (omitted.length > 0) warn(`the private checks for project ${formatList(omitted)} did not run: not in --stages`)
}
