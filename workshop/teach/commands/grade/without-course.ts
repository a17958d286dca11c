/** `workshop grade --no-course`: runs suites over a class, and prints a row for each student. It stores nothing. */
import { findSubmissions } from "../../grade/collect/find-submissions.ts"
import { formatAuthors } from "../../grade/collect/source.ts"
import type { TestRecord } from "../../grade/facts/test-record.ts"
import { gradeOne } from "../../grade/grade-one.ts"
import { firstToFix } from "../../grade/out/causes.ts"
import { describeUndecided, formatProjectHeading } from "../../grade/out/sentences.ts"
import { startGraders } from "../../grade/run/graders.ts"
import { commonFailureOf, requiredAndOptionalIn } from "../../grade/run/test-records.ts"
import { isDone, isNotStarted, type ProjectScore } from "../../grade/score/project-score.ts"
import { defaultCourse } from "../../grade/settings/course-folder.ts"
import { countPassed } from "../../../course/required.ts"
import type { Stage } from "../../../course/stages.ts"
import { withCleanUp } from "../../../lib/clean-up.ts"
import { inParallel } from "../../../lib/concurrency.ts"
import { print, progressLine } from "../../../lib/text/output.ts"
import { bold, clip, count, dim, icon, messageOf, oneLine, yellow } from "../../../lib/text/style.ts"
import { warnIfNotIsolated } from "../isolation.ts"
import { printSourceWarnings } from "./summary.ts"

interface Cells {
  readonly kind: "pass" | "fail" | "todo" | "unknown"
  readonly passed: string
  readonly note: string
}

/** @returns whether everybody's work could be judged */
export async function gradeWithoutCourse(path: string, projects: readonly Stage[], jobs: number): Promise<boolean> {
  const source = findSubmissions(path, { fetchClones: false })
  printSourceWarnings(source)
  await warnIfNotIsolated()

  const course = defaultCourse()
  const rows = source.work.map((work) => ({ work, cells: new Map<Stage, Cells>() }))
  const runs = projects.flatMap((stage) => rows.map((row) => ({ stage, ...row })))

  const line = progressLine()
  let done = 0

  await withCleanUp(async (after) => {
    const graders = await startGraders(course, after)

    await inParallel([...runs], jobs, async ({ stage, work, cells }) => {
      line.show(() => `${done} of ${count(runs.length, "submission")} run`)
      try {
        const { row } = await gradeOne(course, graders, work, [stage])
        for (const score of row.projects) cells.set(stage, cellsFor(score))
      } catch (error) {
        cells.set(stage, notJudged(messageOf(error)))
      }
      done++
    })
  })
  line.clear()

  const tables = projects.map((stage) => {
    const named = rows.flatMap(({ work, cells }) => {
      const own = cells.get(stage)
      return own ? [{ name: formatAuthors(work), ...own }] : []
    })
    return formatTable(stage, named)
  })
  print(tables.join("\n\n"))

  return runs.every(({ stage, cells }) => cells.get(stage)?.kind !== "unknown")
}

const notJudged = (reason: string): Cells => ({ kind: "unknown", passed: "", note: `not judged: ${reason}` })

function cellsFor({ outcome, best, open }: ProjectScore): Cells {
  if (outcome.kind === "pending") return notJudged(open.map(describeUndecided).join("; "))
  if (!best) return { kind: "todo", passed: "", note: "nothing was handed in" }
  if (isNotStarted(best.verdict)) return { kind: "todo", passed: "", note: "not started" }

  const { required } = requiredAndOptionalIn(best.verdict.tests)
  const passed = `${countPassed(required)} of ${required.length}`
  const first = firstToFix(required)
  if (isDone(best.verdict) || !first) return { kind: "pass", passed, note: "" }

  return { kind: "fail", passed, note: commonFailureOf(required) ?? describeFailure(first) }
}

function describeFailure({ id, title, unwritten, blame, message }: TestRecord): string {
  if (unwritten) return `${id} ${title} (not written yet)`
  if (blame?.error === "cpu-timeout") return `${id} ${title} (timed out)`

  // The title would mislead if the failure is about no rule, as when an export is missing.
  return `${id} ${blame?.rules.length === 0 ? (message ?? title) : title}`
}

const icons = { ...icon, unknown: yellow("?") }
const maxNoteLength = 200

function formatTable(stage: Stage, rows: readonly (Cells & { readonly name: string })[]): string {
  const heading = { name: "student", passed: "tests passed", note: "first failure" }
  const nameWidth = Math.max(...[heading, ...rows].map(({ name }) => name.length))

  function formatRow({ name, passed, note }: typeof heading): string {
    const cells = [name.padEnd(nameWidth), passed.padStart(heading.passed.length), oneLine(clip(note, maxNoteLength))]
    return cells.join("  ").trimEnd()
  }

  const passing = rows.filter(({ kind }) => kind === "pass").length
  return [
    bold(`Project ${formatProjectHeading(stage)}: ${passing} of ${count(rows.length, "student")} done`),
    dim(`  ${formatRow(heading)}`),
    ...rows.map((row) => `${icons[row.kind]} ${formatRow(row)}`),
  ].join("\n")
}
