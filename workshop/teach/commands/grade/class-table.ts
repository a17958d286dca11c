/** The table that `workshop grade --no-course` prints for a project, with a row for each student. */
import type { TestRecord } from "../../grade/facts/test-record.ts"
import { firstToFix } from "../../grade/out/causes.ts"
import { describeUndecided, formatProjectHeading } from "../../grade/out/sentences.ts"
import { describeDifferencesAtHome, formatPassed } from "../../grade/out/test-counts.ts"
import { commonFailureOf, loadErrorIn, requiredAndOptionalIn, withoutScenario } from "../../grade/run/test-records.ts"
import { isDone, type ProjectScore } from "../../grade/score/project-score.ts"
import { isNotStarted } from "../../grade/score/unbegun.ts"
import type { Settings } from "../../grade/settings/settings.ts"
import type { Stage } from "../../../course/stages.ts"
import { bold, clip, count, dim, icon, oneLine, wrap, yellow } from "../../../lib/text/style.ts"

export interface Cells {
  readonly kind: "pass" | "fail" | "todo" | "unknown"
  readonly passed: string
  readonly note: string
  /** Why the student may see another count at home. */
  readonly footnotes?: readonly string[]
}

/** One project's rows. */
export interface Table {
  readonly stage: Stage
  readonly rows: readonly (Cells & { readonly name: string })[]
}

export const notJudged = (reason: string): Cells => ({ kind: "unknown", passed: "", note: `not judged: ${reason}` })

export function cellsFor({ project, outcome, best, open }: ProjectScore, settings: Settings): Cells {
  if (outcome.kind === "pending") return notJudged(open.map(describeUndecided).join("; "))
  if (!best) return { kind: "todo", passed: "", note: "nothing was handed in" }

  const { verdict } = best
  if (isNotStarted(verdict)) return { kind: "todo", passed: "", note: "not started" }

  const loadError = loadErrorIn(verdict.tests)
  if (loadError !== undefined) return { kind: "fail", passed: "does not load", note: loadError }

  const { required } = requiredAndOptionalIn(verdict.tests)
  const counts = {
    passed: formatPassed(verdict.tests),
    footnotes: describeDifferencesAtHome(project.stage, verdict, settings),
  }

  const first = firstToFix(required)
  if (isDone(verdict) || !first) return { kind: "pass", ...counts, note: "" }
  return { kind: "fail", ...counts, note: commonFailureOf(required) ?? describeFailure(first) }
}

function describeFailure({ id, title, unwritten, blame, message }: TestRecord): string {
  if (unwritten) return `${id} ${title} (not written yet)`
  if (blame?.crash !== undefined) return `${id} ${blame.crash}`

  // The title would mislead if the failure is about no rule, as when an export is missing.
  return `${id} ${blame?.rules.length === 0 ? withoutScenario(message ?? title) : title}`
}

const icons = { ...icon, unknown: yellow("?") }
const maxNoteLength = 200

export const formatTables = (tables: readonly Table[]): string => tables.map(formatTable).join("\n\n")

function formatTable({ stage, rows }: Table): string {
  const heading = { name: "student", passed: "tests passed", note: "first failure" }
  const nameWidth = Math.max(...[heading, ...rows].map(({ name }) => name.length))
  const passedWidth = Math.max(...[heading, ...rows].map(({ passed }) => passed.length))

  function formatRow({ name, passed, note }: typeof heading): string {
    const cells = [name.padEnd(nameWidth), passed.padStart(passedWidth), oneLine(clip(note, maxNoteLength))]
    return cells.join("  ").trimEnd()
  }

  const passing = rows.filter(({ kind }) => kind === "pass").length
  const footnotes = new Set(rows.flatMap((row) => row.footnotes ?? []))
  return [
    bold(`Project ${formatProjectHeading(stage)}: ${passing} of ${count(rows.length, "student")} done`),
    dim(`  ${formatRow(heading)}`),
    ...rows.map((row) => `${icons[row.kind]} ${formatRow(row)}`),
    ...[...footnotes].map((footnote) => dim(wrap(footnote, 0))),
  ].join("\n")
}
