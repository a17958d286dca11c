import { splitCore, formatProgress, type CoreAndFurther } from "../../lib/core.ts"
import { specOf } from "../../lib/spec.ts"
import { parseStage } from "../../lib/stages.ts"
import { commonFailureOf, type CheckRecord, type Marks, type StageRecord, type StudentRecord } from "./record.ts"
import { hundredths } from "./marks.ts"

export function formatFeedback(student: StudentRecord): string {
  const { mark, worth } = totalOf(student)
  const remarks = student.remarks.map((remark) => `- ${remark}\n`).join("")
  const projects = student.stages.map((record) => {
    return `## Project ${headingOf(record.stage)}: ${record.mark} of ${record.worth}\n\n${formatStageFeedback(record)}`
  })
  return [`# ${student.student}: ${mark} of ${worth}\n`, remarks, ...projects].filter((part) => part !== "").join("\n")
}

export function formatStageFeedback(record: StageRecord): string {
  const { points, maxPoints, late, commit, checks } = record
  const parts = partsOf(record)
  const off = late === 0 ? "" : `, ${late}% late penalty`
  const at = commit === null ? "" : ` Commit ${commit.slice(0, 12)}.`
  const head = `Checks: ${formatProgress(parts)} (${points} of ${maxPoints} points${off}).${at}\n`
  const obstacle = commonFailureOf(record)
  if (obstacle !== undefined) return `${head}\nNo check could run:\n\n${quoted(obstacle)}\n`
  const failed = checks.filter((check) => !check.passed && !check.unwritten)
  // The checks are listed in the order a student would work through them.
  const shown = failed.slice(0, 10).map((check) => {
    const part = parts.core.includes(check) ? "" : " (further)"
    return `### ${check.id} ${check.title}${part}\n\n${formatRules(record.stage, check)}\n${quoted(check.message ?? "")}\n`
  })
  const more = failed.length > shown.length ? [`And ${failed.length - shown.length} more.\n`] : []
  const unwritten = checks.filter((check) => check.unwritten).length
  if (unwritten === checks.length) more.push("Not started.\n")
  else if (unwritten > 0) more.push(`Checks for code that is not written yet: ${unwritten}.\n`)
  return [head, ...shown, ...more].join("\n")
}

function formatRules(stage: number, { rules }: CheckRecord): string {
  const spec = specOf(stage)
  const found = spec.rules.filter(({ number }) => rules.includes(number))
  return found.map(({ number, text, path, line }) => `Rule ${number} (${path}:${line}): ${text}\n`).join("\n")
}

/** Formats text as an indented code block, since it may contain code fences. */
const quoted = (text: string): string => text.replace(/^/gm, "    ")

export const partsOf = ({ stage, checks }: StageRecord): CoreAndFurther<CheckRecord> => splitCore(specOf(stage), checks)

export const headingOf = (stage: number): string => `${stage} ${parseStage(String(stage)).title}`

export function totalOf({ stages }: StudentRecord): Pick<StageRecord, "mark" | "worth"> {
  const sum = (field: keyof Marks) => hundredths(stages.reduce((total, record) => total + record[field], 0))
  return { mark: sum("mark"), worth: sum("worth") }
}
