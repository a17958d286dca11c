import { splitCore, formatProgress, type CoreAndFurther } from "../../course/core.ts"
import { specOf, type Rule } from "../../course/spec.ts"
import { parseStage } from "../../course/stages.ts"
import {
  commonFailureOf,
  isGraded,
  notPublic,
  type CheckRecord,
  type StageRecord,
  type StageResult,
  type StudentRecord,
} from "./record.ts"
import { describeLateness } from "./lateness.ts"
import { hundredths } from "./marks.ts"
import { formatLimit, formatLimitFeedback, formatRules } from "./safety.ts"
import { brokenBy, causesOf, firstToMend, type Cause } from "./causes.ts"
import { linesOf } from "../../lib/text/fit.ts"
import { clip, formatSome } from "../../lib/text/style.ts"

/** What the list of projects may use of a screen of 24 lines and 80 columns. */
const screen = { lines: 22, columns: 78 }

/** For each project: how many causes are told in full, and how many more get a line. */
const most = { told: 3, listed: 5 }

export function formatFeedback(student: StudentRecord): string {
  const projects = student.stages.map(
    (result) => `## ${formatMark(result)}\n\n${formatStageFeedback(result, student.stages)}`,
  )
  return [formatOverview(student), ...projects].join("\n")
}

const formatMark = (result: StageResult): string =>
  `Project ${headingOf(result.stage)}: ${isGraded(result) ? `${result.mark} of ${result.worth}` : "not graded"}`

/** One screen with the marks and each project's first thing to mend, and then the remarks about files. */
export function formatOverview(student: StudentRecord): string {
  const { stages, remarks } = student
  const room = Math.min(4, Math.floor(screen.lines / stages.length) - 1)
  const projects = stages.flatMap((result) => {
    if (!isGraded(result)) return [`- **${formatMark(result)}**, which is not your fault.`]
    const notes = [`**${formatMark(result)}**`, result.late > 0 && "late", formatLimit(result)].filter(Boolean)
    const lines = linesOf(describeFirst(result), screen.columns)
    const shown = [...lines.slice(0, room - 1), clip(lines.slice(room - 1).join(" "), screen.columns)].filter(Boolean)
    return [`- ${clip(`${notes.join(", ")}.`, screen.columns)}`, ...shown.map((line) => `  ${line}`)]
  })
  const aboutFiles =
    remarks.length === 0 ? [] : ["", "About your files:", "", ...remarks.map((remark) => `- ${remark}`)]
  return [`# ${student.student}: ${formatTotal(student)}`, "", ...projects, ...aboutFiles, ""].join("\n")
}

function describeFirst(record: StageRecord): string {
  const first = firstToMend(record)
  if (!first) return "Nothing to mend."
  if (record.checks.every(({ unwritten }) => unwritten)) return "Not started."
  const rules = brokenBy(first)
  const message = (first.message ?? "").replace(/^scenario: .*\n/, "")
  // This text is the submission's, so it must not become a link or HTML.
  if (commonFailureOf(record) !== undefined || rules.length === 0) {
    return `Mend first: ${message.replace(/[<[\\]/g, "\\$&").replace(/\s+/g, " ")}`
  }
  const what = !partsOf(record).core.includes(first) ? "Optional" : first.unwritten ? "Write next" : "Mend first"
  const names = rulesOf(record.stage, first).map(({ text }) => text.split(/\.(?: |$)/)[0])
  return `${what}: ${formatRules(rules)}${names.length > 3 ? "" : ` (${names.join("; ")})`}. Check ${first.id}: ${first.title}.`
}

/** @param all  the student's results, since an error in an earlier project is told there */
export function formatStageFeedback(record: StageResult, all: readonly StageResult[] = []): string {
  if (!isGraded(record)) {
    return `This project has no mark yet, and that is not your fault:\n\n${quoted(record.notGraded)}\n`
  }
  const { points, maxPoints, late, commit, checks } = record
  const parts = partsOf(record)
  const off = late === 0 ? "" : `, ${late}% late penalty`
  const at = commit === null ? "" : ` Commit ${commit.slice(0, 12)}.`
  const head = `Checks: ${formatProgress(parts)} (${points} of ${maxPoints} points${off}).${at}\n${describeLateness(record)}`
  const obstacle = commonFailureOf(record)
  const earlier = all.filter(isGraded).filter(({ stage }) => stage < record.stage)
  if (obstacle !== undefined) {
    const same = earlier.find((each) => commonFailureOf(each) === obstacle)
    return `${head}\nNo check could run${same ? `, for the same reason as in project ${same.stage}.` : `:\n\n${quoted(obstacle)}`}\n`
  }
  const more: string[] = []
  const unwritten = checks.filter((check) => check.unwritten).length
  if (unwritten === checks.length) more.push("Not started.\n")
  else if (unwritten > 0) more.push(`Checks for code that is not written yet: ${unwritten}.\n`)
  return [head, ...formatLimitFeedback(record), ...formatCauses(record, earlier), ...more].join("\n")
}

/**
 * One mistake often breaks several rules. So after the first cause, only a danger or another line that throws is told
 * in full, and a failure that `test` cannot show.
 */
function formatCauses(record: StageRecord, earlier: readonly StageRecord[]): readonly string[] {
  const causes = causesOf(record)
  const danger = causes.find((cause) => cause.some(({ unsafe }) => unsafe))
  const main = causes.filter((cause, i) => i === 0 || cause === danger || lineOf(cause[0])).slice(0, most.told)
  const told = causes.filter(
    (cause) => main.includes(cause) || cause[0].isPrivate || cause[0].blame?.error === notPublic,
  )
  const rest = causes.filter((cause) => !told.includes(cause))
  const sections = told.map((cause) => formatCause(record, cause, earlier))
  if (rest.length === 0) return sections
  const lines = rest.slice(0, most.listed).map(([first, ...others]) => {
    const rules = brokenBy(first).length === 0 ? "" : ` (${formatRules(brokenBy(first))})`
    return `- ${first.id}${rules}: ${first.title}${others.length === 0 ? "" : `. Also ${formatIds(others)}`}.\n`
  })
  if (rest.length > most.listed) lines.push(`- Also ${formatIds(rest.slice(most.listed).flat())}.\n`)
  const advice = `These fail too, perhaps as a result. \`npx workshop test ${rest[0]?.[0].id ?? ""}\` runs one of them.\n`
  return [...sections, advice, lines.join("")]
}

function formatCause(record: StageRecord, [first, ...others]: Cause, earlier: readonly StageRecord[]): string {
  const heading = `### ${first.id} ${first.title}${partsOf(record).core.includes(first) ? "" : " (further)"}\n`
  const line = lineOf(first)
  const same = line && earlier.find(({ checks }) => checks.some((check) => lineOf(check) === line))
  const story = same
    ? [`The error comes from the same line as in project ${same.stage}:\n\n${quoted(line)}\n`]
    : [quoteRules(record.stage, first), `${quoted(first.message ?? "")}\n`]
  const also = others.length === 0 ? "" : `Probably for the same reason: ${formatIds(others)}.\n`
  return [heading, ...story, also].filter(Boolean).join("\n")
}

/** The line of the student's that threw, if one did. */
const lineOf = ({ blame }: CheckRecord): string | undefined => /^projects\/.*:\d+$/.exec(blame?.error ?? "")?.[0]

const formatIds = (checks: readonly CheckRecord[]): string => formatSome(checks.map(({ id }) => id))

const rulesOf = (stage: number, check: CheckRecord): readonly Rule[] =>
  specOf(stage).rules.filter(({ number }) => brokenBy(check).includes(number))

/** As in `test`, up to three rules are quoted. A failure is not about all of a longer list. */
function quoteRules(stage: number, check: CheckRecord): string {
  const found = rulesOf(stage, check)
  if (found.length > 3) return `See ${formatRules(brokenBy(check))} in ${specOf(stage).path}.\n`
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
export function totalOf({ stages, missed = 0 }: StudentRecord): {
  readonly mark: number | null
  readonly worth: number
} {
  const sum = (values: readonly number[]): number => hundredths(values.reduce((total, value) => total + value, 0))
  const mark = stages.every(isGraded) ? sum(stages.map((record) => record.mark)) : null
  return { mark, worth: sum([missed, ...stages.map(({ worth }) => worth)]) }
}

export function formatTotal(student: StudentRecord): string {
  const { mark, worth } = totalOf(student)
  if (mark !== null) return `${mark} of ${worth}`
  return student.stages.some(isGraded) ? "partly not graded" : "not graded"
}
