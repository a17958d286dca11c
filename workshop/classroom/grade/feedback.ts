import { splitCore, formatProgress, type CoreAndFurther } from "../../course/core.ts"
import { specOf } from "../../course/spec.ts"
import { parseStage } from "../../course/stages.ts"
import {
  commonFailureOf,
  isGraded,
  type CheckRecord,
  type StageRecord,
  type StageResult,
  type StudentRecord,
} from "./record.ts"
import { describeLateness } from "./lateness.ts"
import { hundredths } from "./marks.ts"
import { formatLimitFeedback } from "./safety.ts"

export function formatFeedback(student: StudentRecord): string {
  const remarks = student.remarks.map((remark) => `- ${remark}\n`).join("")
  const projects = student.stages.map((result) => {
    const mark = isGraded(result) ? `${result.mark} of ${result.worth}` : "not graded"
    return `## Project ${headingOf(result.stage)}: ${mark}\n\n${formatStageFeedback(result)}`
  })
  return [`# ${student.student}: ${formatTotal(student)}\n`, remarks, ...projects]
    .filter((part) => part !== "")
    .join("\n")
}

export function formatStageFeedback(record: StageResult): string {
  if (!isGraded(record))
    return `This project has no mark yet, and that is not your fault:\n\n${quoted(record.notGraded)}\n`
  const { points, maxPoints, late, commit, checks } = record
  const parts = partsOf(record)
  const off = late === 0 ? "" : `, ${late}% late penalty`
  const at = commit === null ? "" : ` Commit ${commit.slice(0, 12)}.`
  const head = `Checks: ${formatProgress(parts)} (${points} of ${maxPoints} points${off}).${at}\n${describeLateness(record)}`
  const obstacle = commonFailureOf(record)
  if (obstacle !== undefined) return `${head}\nNo check could run:\n\n${quoted(obstacle)}\n`
  const failed = checks.filter((check) => !check.passed && !check.unwritten)
  // The checks are in the order a student would work through them, except that those that found a danger come first.
  const shown = failed
    .toSorted((a, b) => Number(b.unsafe ?? false) - Number(a.unsafe ?? false))
    .filter((check, i) => i < 10 || check.isPrivate) // private ones cannot be seen anywhere else
    .map((check) => {
      const part = parts.core.includes(check) ? "" : " (further)"
      return `### ${check.id} ${check.title}${part}\n\n${formatRules(record.stage, check)}\n${quoted(check.message ?? "")}\n`
    })
  const more = failed.length > shown.length ? [`And ${failed.length - shown.length} more.\n`] : []
  const unwritten = checks.filter((check) => check.unwritten).length
  if (unwritten === checks.length) more.push("Not started.\n")
  else if (unwritten > 0) more.push(`Checks for code that is not written yet: ${unwritten}.\n`)
  return [head, ...formatLimitFeedback(record), ...shown, ...more].join("\n")
}

function formatRules(stage: number, { rules }: CheckRecord): string {
  const spec = specOf(stage)
  const found = spec.rules.filter(({ number }) => rules.includes(number))
  return found
    .map(
      ({ number, text, finePrint, path, line }) =>
        `Rule ${number} (${path}:${line}): ${text}${finePrint && ` Fine print: ${finePrint}`}\n`,
    )
    .join("\n")
}

/** Formats text as an indented code block, since it may contain code fences. */
const quoted = (text: string): string => text.replace(/^/gm, "    ")

export const partsOf = ({ stage, checks }: StageRecord): CoreAndFurther<CheckRecord> => splitCore(specOf(stage), checks)

export const headingOf = (stage: number): string => `${stage} ${parseStage(String(stage)).title}`

/** `mark` is `null` if a project was not graded, since the sum of the others would count it as 0. */
export function totalOf({ stages }: StudentRecord): { readonly mark: number | null; readonly worth: number } {
  const sum = (values: readonly number[]): number => hundredths(values.reduce((total, value) => total + value, 0))
  const mark = stages.every(isGraded) ? sum(stages.map((record) => record.mark)) : null
  return { mark, worth: sum(stages.map(({ worth }) => worth)) }
}

export function formatTotal(student: StudentRecord): string {
  const { mark, worth } = totalOf(student)
  if (mark !== null) return `${mark} of ${worth}`
  return student.stages.some(isGraded) ? "partly not graded" : "not graded"
}
