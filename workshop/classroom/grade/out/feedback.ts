/** Formats a student's feedback as Markdown. */
import { splitRequired, formatProgress, type RequiredAndOptional } from "../../../course/required.ts"
import { specOf, type Rule } from "../../../course/spec.ts"
import { parseStage } from "../../../course/stages.ts"
import {
  commonFailureOf,
  isGraded,
  notPublic,
  type TestRecord,
  type StageRecord,
  type StageResult,
  type StudentRecord,
} from "../run/test-records.ts"
import { describeLateness } from "../score/lateness.ts"
import { roundToHundredths } from "../score/points.ts"
import { formatLimit, formatLimitFeedback, formatRules } from "./safety.ts"
import { rulesBrokenIn, causesOf, firstToFix, type Cause } from "./causes.ts"
import { linesOf } from "../../../lib/text/fit.ts"
import { clip, formatSome } from "../../../lib/text/style.ts"

/** The room for the list of projects, so that it fits on a screen of 24 lines and 80 columns. */
const screen = { lines: 22, columns: 78 }

const maxAdviceLines = 4

/**
 * For each project: how many causes of failures (see `causes.ts`) are explained in full, and how many more get one
 * line.
 */
const maxExplained = 3
const maxListed = 5

/** As in `workshop test`: if a test cites more rules than this, its failure is not about all of them. */
const maxQuotedRules = 3

export function formatFeedback(student: StudentRecord): string {
  const projects = student.stages.map(
    (result) => `## ${formatScore(result)}\n\n${formatStageFeedback(result, student.stages)}`,
  )
  return [formatOverview(student), ...projects].join("\n")
}

function formatScore(result: StageResult): string {
  const mark = isGraded(result) ? `${result.mark} of ${result.worth}` : "not graded"
  return `Project ${formatProjectHeading(result.stage)}: ${mark}`
}

/**
 * Formats the start of the feedback: each project's score and its first thing to fix, on one screen, and then the
 * remarks about the submitted files.
 */
export function formatOverview(student: StudentRecord): string {
  const { student: name, stages, remarks } = student
  const adviceLines = Math.min(maxAdviceLines, Math.floor(screen.lines / stages.length) - 1)
  const projects = stages.flatMap((result) => formatOverviewItem(result, adviceLines))

  const lines = [`# ${name}: ${formatTotal(student)}`, "", ...projects]
  if (remarks.length > 0) lines.push("", "About your files:", "", ...remarks.map((remark) => `- ${remark}`))
  return lines.join("\n") + "\n"
}

function formatOverviewItem(result: StageResult, adviceLines: number): readonly string[] {
  if (!isGraded(result)) return [`- **${formatScore(result)}**, which is not your fault.`]

  const notes = [`**${formatScore(result)}**`, result.late > 0 && "late", formatLimit(result)].filter(Boolean)
  const heading = clip(`${notes.join(", ")}.`, screen.columns)

  const lines = linesOf(describeFirst(result), screen.columns)
  const lastLine = clip(lines.slice(adviceLines - 1).join(" "), screen.columns)
  const shown = [...lines.slice(0, adviceLines - 1), lastLine].filter(Boolean)
  return [`- ${heading}`, ...shown.map((line) => `  ${line}`)]
}

function describeFirst(record: StageRecord): string {
  const first = firstToFix(record)
  if (!first) return "Nothing to fix."
  if (record.checks.every(({ unwritten }) => unwritten)) return "Not started."

  const rules = rulesBrokenIn(first)
  if (commonFailureOf(record) !== undefined || rules.length === 0) {
    const message = (first.message ?? "").replace(/^((scenario|server|event|result|acted): .*\n)+/, "")
    // This text is the submission's, so it must not become a link or HTML.
    const escaped = message.replace(/[<[\\]/g, "\\$&")
    return `Fix first: ${escaped.replace(/\s+/g, " ")}`
  }

  const requiredAdvice = first.unwritten ? "Write next" : "Fix first"
  const advice = requiredAndOptionalOf(record).required.includes(first) ? requiredAdvice : "Optional"
  const names = rulesOf(record.stage, first).map(({ text }) => firstSentence(text))
  const showsNames = names.length > 0 && names.length <= maxQuotedRules // a rule may have been removed since grading
  const inBrackets = showsNames ? ` (${names.join("; ")})` : ""
  return `${advice}: ${formatRules(rules)}${inBrackets}. Test ${first.id}: ${first.title}.`
}

const firstSentence = (text: string): string => text.split(/\.(?: |$)/)[0] ?? ""

/**
 * Formats the feedback on one project.
 * @param all  the student's results in all projects, so that an error that also occurs in an earlier project is not
 *   explained twice
 */
export function formatStageFeedback(record: StageResult, all: readonly StageResult[] = []): string {
  if (!isGraded(record)) {
    return `This project has no score yet, and that is not your fault:\n\n${quoted(record.notGraded)}\n`
  }

  const { points, maxPoints, late, commit, checks: tests } = record
  const parts = requiredAndOptionalOf(record)
  const penalty = late === 0 ? "" : `, ${late}% late penalty`
  const commitNote = commit === null ? "" : ` Commit ${commit.slice(0, 12)}.`
  const score = `${points} of ${maxPoints} points${penalty}`
  const head = `Tests: ${formatProgress(parts)} (${score}).${commitNote}\n${describeLateness(record)}`

  const commonFailure = commonFailureOf(record)
  const earlier = all.filter(isGraded).filter(({ stage }) => stage < record.stage)
  if (commonFailure !== undefined) {
    const same = earlier.find((result) => commonFailureOf(result) === commonFailure)
    if (same) return `${head}\nNo test could run, for the same reason as in project ${same.stage}.\n`
    return `${head}\nNo test could run:\n\n${quoted(commonFailure)}\n${formatBuiltOnReferenceNote(record, commonFailure)}`
  }

  const sections = [head, ...formatLimitFeedback(record), ...formatCauses(record, earlier)]
  const unwritten = tests.filter((test) => test.unwritten).length
  if (unwritten === tests.length) sections.push("Not started.\n")
  else if (unwritten > 0) sections.push(`Tests of code that is not written yet: ${unwritten}.\n`)
  return sections.join("\n")
}

/**
 * Returns a note for a project that fails to load only because it was graded with `--on reference`; otherwise an empty
 * string. That happens if the project imports something that the student has added to an earlier project.
 */
function formatBuiltOnReferenceNote({ stage, options }: StageRecord, failure: string): string {
  const isAboutReference = options?.on === "reference" && failure.includes("solutions/")
  if (!isAboutReference) return ""

  const why = "This project was built on the reference solutions, which lack any exports that you have added to yours."
  return `\n${why} To see the same, run \`npx workshop test ${stage} --on reference\`.\n`
}

/**
 * One mistake often breaks several rules, so only some causes are explained in full: the first, the first unsafe one,
 * lines that throw, and failures that `workshop test` cannot show. The others are listed.
 */
function formatCauses(record: StageRecord, earlier: readonly StageRecord[]): readonly string[] {
  const causes = causesOf(record)
  const firstUnsafe = causes.find((cause) => cause.some(({ unsafe }) => unsafe))
  const main = causes
    .filter((cause, i) => i === 0 || cause === firstUnsafe || throwingLineOf(cause[0]))
    .slice(0, maxExplained)
  const isHiddenFromTest = ([first]: Cause) => first.isPrivate || first.blame?.error === notPublic

  const explained = causes.filter((cause) => main.includes(cause) || isHiddenFromTest(cause))
  const sections = explained.map((cause) => formatCause(record, cause, earlier))

  const rest = causes.filter((cause) => !explained.includes(cause))
  const example = rest[0]?.[0]
  if (!example) return sections

  const lines = rest.slice(0, maxListed).map(formatCauseBriefly)
  const unlisted = rest.slice(maxListed).flat()
  if (unlisted.length > 0) lines.push(`- Also ${formatIds(unlisted)}.\n`)

  const advice = `These fail too, perhaps as a result. \`npx workshop test ${example.id}\` runs one of them.\n`
  return [...sections, advice, lines.join("")]
}

function formatCauseBriefly([first, ...others]: Cause): string {
  const rules = rulesBrokenIn(first).length === 0 ? "" : ` (${formatRules(rulesBrokenIn(first))})`
  const also = others.length === 0 ? "" : `. Also ${formatIds(others)}`
  return `- ${first.id}${rules}: ${first.title}${also}.\n`
}

function formatCause(record: StageRecord, [first, ...others]: Cause, earlier: readonly StageRecord[]): string {
  const heading = `### ${first.id} ${first.title}${requiredAndOptionalOf(record).required.includes(first) ? "" : " (optional)"}\n`

  const line = throwingLineOf(first)
  const same = line && earlier.find(({ checks: tests }) => tests.some((test) => throwingLineOf(test) === line))
  const details = same
    ? [`The error comes from the same line as in project ${same.stage}:\n\n${quoted(line)}\n`]
    : [quoteRules(record.stage, first), `${quoted(first.message ?? "")}\n`]

  const also = others.length === 0 ? "" : `Probably for the same reason: ${formatIds(others)}.\n`
  return [heading, ...details, also].filter(Boolean).join("\n")
}

/** The line in the student's code that threw, as `file:line`, if one did. */
const throwingLineOf = ({ blame }: TestRecord): string | undefined => /^projects\/.*:\d+$/.exec(blame?.error ?? "")?.[0]

const formatIds = (tests: readonly TestRecord[]): string => formatSome(tests.map(({ id }) => id))

const rulesOf = (stage: number, test: TestRecord): readonly Rule[] =>
  specOf(stage).rules.filter(({ number }) => rulesBrokenIn(test).includes(number))

function quoteRules(stage: number, test: TestRecord): string {
  const found = rulesOf(stage, test)
  if (found.length > maxQuotedRules) return `See ${formatRules(rulesBrokenIn(test))} in ${specOf(stage).path}.\n`
  return found.map(quoteRule).join("\n")
}

function quoteRule({ number, text, finePrint, path, line }: Rule): string {
  const addition = finePrint === "" ? "" : ` Fine print: ${finePrint}`
  return `Rule ${number} (${path}:${line}): ${text}${addition}\n`
}

/** Formats text as an indented code block, since it may contain code fences. */
const quoted = (text: string): string => text.replace(/^/gm, "    ")

export const requiredAndOptionalOf = ({ stage, checks: tests }: StageRecord): RequiredAndOptional<TestRecord> =>
  splitRequired(specOf(stage), tests)

export const formatProjectHeading = (stage: number): string => `${stage} ${parseStage(String(stage)).title}`

/**
 * Returns a student's total score (`mark`), and the total that the projects are `worth`. `mark` is `null` if a project
 * was not graded, since a sum would count that project as 0.
 */
export function totalOf({ stages, missed = 0 }: StudentRecord): {
  readonly mark: number | null
  readonly worth: number
} {
  const sum = (values: readonly number[]): number =>
    roundToHundredths(values.reduce((total, value) => total + value, 0))
  const mark = stages.every(isGraded) ? sum(stages.map((record) => record.mark)) : null
  return { mark, worth: sum([missed, ...stages.map(({ worth }) => worth)]) }
}

export function formatTotal(student: StudentRecord): string {
  const { mark, worth } = totalOf(student)
  if (mark !== null) return `${mark} of ${worth}`
  return student.stages.some(isGraded) ? "partly not graded" : "not graded"
}
