/**
 * Adds the points of a run of `exam mark` to the course folder. Assistants may each have a copy of the exam's folder,
 * so a run adds only what has changed in its own copy. Otherwise, it would undo the corrections made in the others.
 */
import { existsSync, readFileSync } from "node:fs"
import { basename, join, resolve } from "node:path"
import * as z from "zod"
import { writeAtomically } from "#host/files"
import { totalPoints } from "../../exam/questions.ts"
import { formatJson } from "../../lib/text/style.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { FactStore } from "../grade/facts/fact-store.ts"
import { markedPaper, type MarkedPaper } from "../grade/facts/facts.ts"
import { isSamePerson, personOf } from "../people/person.ts"
import type { Exam } from "./exam.ts"
import { examTotalOf, type ExamResult } from "./results.tsx"

/** The file in the exam's folder with the points of its last run. */
const lastRunFile = "marked.json"

/**
 * @param folder  the exam's folder, whose name is that of its column
 * @throws UsageError if the course has another exam of this name
 */
export function addMarking(course: string, folder: string, { papers }: Exam, results: readonly ExamResult[]): void {
  const store = new FactStore(course)
  const { markings } = store.read()

  const [{ code: id, questions }] = papers
  const name = basename(resolve(folder))
  if (markings.some((other) => other.name === name && other.id !== id)) {
    throw new UsageError(`${course} has the scores of another exam named "${name}". Rename this exam's folder`)
  }

  const now = results.map(toMarkedPaper)
  const inCourse = markings.filter((marking) => marking.id === id).flatMap((marking) => marking.papers)
  const changed = changesSince(readLastRun(folder), now, inCourse)

  store.addMarking({ id, name, time: Date.now(), maxPoints: totalPoints(questions), papers: changed })
  writeAtomically(join(folder, lastRunFile), formatJson(now))
}

function toMarkedPaper(result: ExamResult): MarkedPaper {
  const total = examTotalOf(result)
  return { author: personOf(result.person), points: typeof total === "number" ? total : "incomplete" }
}

function readLastRun(folder: string): readonly MarkedPaper[] {
  const file = join(folder, lastRunFile)
  return existsSync(file) ? z.array(markedPaper).parse(JSON.parse(readFileSync(file, "utf8"))) : []
}

/** @param inCourse  all that the course has been told. The last run may have gone to another course folder */
export function changesSince(
  lastRun: readonly MarkedPaper[],
  now: readonly MarkedPaper[],
  inCourse: readonly MarkedPaper[],
): readonly MarkedPaper[] {
  const isIn = (papers: readonly MarkedPaper[], { author, points }: MarkedPaper): boolean =>
    papers.some((other) => other.points === points && isSamePerson(other.author, author))

  const changed = now.filter((paper) => !isIn(lastRun, paper) || !isIn(inCourse, paper))
  const gone = lastRun.filter(({ author }) => !now.some((paper) => isSamePerson(paper.author, author)))
  return [...changed, ...gone.map(({ author }) => ({ author, points: "withdrawn" }) as const)]
}
