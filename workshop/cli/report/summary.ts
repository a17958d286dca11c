/**
 * Formats the summary of a run: the tests whose results have changed, what the first failing test printed, its failure,
 * and the progress.
 */
import { countPassed } from "../../course/required.ts"
import { linesOf } from "../../lib/text/lines.ts"
import {
  bold,
  clip,
  columns,
  count,
  cyan,
  dim,
  formatList,
  formatSome,
  green,
  icon,
  red,
  yellow,
  wrap,
  formatWarning,
} from "../../lib/text/style.ts"
import { doesNotLoad, isWrong, passes, splitOutcome, type TestOutcome } from "../../test-runner/run/outcome.ts"
import { type TypeProblem, isRelevantTo } from "../../test-runner/compile/type-problems.ts"
import { formatShare, formatNextStep, formatNotRun, formatSummary, type Mode } from "./report.ts"
import { formatFailure } from "./failure.ts"
import type { TestOutput, RunRecord } from "../../test-runner/run-record.ts"
import { stateInModules } from "../../test-runner/diagnosis/module-state.ts"
import { projectsInUse } from "../../test-runner/progress/project-fallbacks.ts"
import { isUndecided, type TestInfo } from "../../test-runner/suite/protocol.ts"
import { formatLocation } from "../../lib/location.ts"
import { formatProjects } from "../../course/stages.ts"

/** The failure to show, if there is one that the student can fix now. */
export function firstFailure({ next }: Pick<RunRecord, "next">): TestOutcome | undefined {
  return next.kind === "fix" ? next.test : undefined
}

export interface SummaryStyle {
  readonly mode: Mode
  /** The lines that the failure and everything below it should fit into. With `Infinity`, nothing is left out. */
  readonly rows: number
  readonly listsTypeErrors: boolean
  /** False if what the student's code has printed is on the screen already. */
  readonly showsOutput: boolean
}

/**
 * Returns the lines of the summary, down to the advice on what to do next. The failure comes after the output, so that
 * it is the last to scroll away.
 */
export function formatResults(record: RunRecord, style: SummaryStyle): readonly string[] {
  const { outcome } = record
  const first = firstFailure(record)
  const output = style.showsOutput ? formatOutput(record, first) : []
  const whole = first ? formatFailure(first, outcome, Infinity) : formatRemarks(record)
  if (doesNotLoad(outcome)) return [...withGap([...whole, ...output]), ...formatNextStep(record, style.mode)]

  const above = [formatChanges(record), output].flatMap(withGap)
  const uncut = [...withGap(whole), ...formatFooter(record, style)]
  if (!first || uncut.length <= style.rows) return [...above, ...uncut]

  const footer = formatShortFooter(record, style)
  return [...above, ...formatFailure(first, outcome, style.rows - footer.length), ...footer]
}

/** What follows the failure: findings, type errors, the progress and the next step. */
function formatFooter(record: RunRecord, style: SummaryStyle, isFailureShortened = false): readonly string[] {
  const warnings = [...formatFindings(record), ...formatTypeErrors(record, style, Infinity)]
  return [...withGap(warnings), ...formatProgress(record), ...formatNextStep(record, style.mode, isFailureShortened)]
}

/** The footer of a failure that is shortened. In watch mode, it leaves as much of the screen as it can to that. */
function formatShortFooter(record: RunRecord, style: SummaryStyle): readonly string[] {
  if (style.mode === "once") return ["", ...formatFooter(record, style, true)]

  const warnings = [...formatFindings(record), ...formatTypeErrors(record, style, 1)]
  return [...warnings, ...formatProgress(record).slice(-1), ...formatNextStep(record, style.mode, true)]
}

const formatFindings = (record: RunRecord): readonly string[] =>
  describeFindings(record).flatMap((text) => formatWarning(text).split("\n"))

/** Like `formatResults`, but with a notice in place of the first failure and all that is about it. */
export function formatResultsWithNotice(record: RunRecord, notice: readonly string[]): readonly string[] {
  return [...withGap(formatChanges(record)), ...withGap(notice), ...formatProgress(record)]
}

function formatProgress(record: RunRecord): readonly string[] {
  if (!record.isOver) return [dim(clip(formatRunning(record), columns() - 1))]
  return [...formatNotRun(record), formatProgressBar(record)]
}

const withGap = (section: readonly string[]): readonly string[] => (section.length > 0 ? [...section, ""] : [])

function formatRemarks({ outcome }: RunRecord): readonly string[] {
  return outcome.tests.flatMap(({ remark }) => (remark === undefined ? [] : wrap(remark, 0).split("\n")))
}

function formatChanges(record: RunRecord): readonly string[] {
  const { outcome, passedBefore } = record
  if (!passedBefore) return []

  const fixed = outcome.tests.filter(({ id, failure }) => !failure && !passedBefore.has(id))
  const broken = outcome.tests.filter(({ id, failure }) => failure && !isUndecided(failure) && passedBefore.has(id))

  const goodNews = `${icon.pass} ${green(describeTests(record, fixed, "passes now", "pass now"))}`
  const badNews = `${icon.fail} ${red(describeTests(record, broken, "no longer passes", "no longer pass"))}`
  return [...(fixed.length > 0 ? [goodNews] : []), ...(broken.length > 0 ? [badNews] : [])]
}

function describeTests(record: RunRecord, tests: readonly TestOutcome[], singular: string, plural: string): string {
  const [first] = tests
  const ids = formatSome(tests.map(({ id }) => id))
  const text = first && tests.length === 1 ? `${ids} ${singular}${formatTitle(record, first)}` : `${ids} ${plural}`
  return clip(text, columns() - 2)
}

/** A colon and a test's title, to follow its id. */
const formatTitle = ({ isSpoiler }: RunRecord, test: TestInfo): string => (isSpoiler(test) ? "" : `: ${test.title}`)

const sizeOf = ({ lines, leftOut }: TestOutput): number => lines.length + leftOut

/** How many lines are shown of what another test than the failing one has printed. */
const maxUnrelatedLines = 10

/** The output of the test that failed, or else the beginning of the first output of any test. */
function formatOutput({ tests, printed, outcome }: RunRecord, first: TestOutcome | undefined): readonly string[] {
  const { id = "" } = [first, ...tests].find((test) => test && printed.has(test.id)) ?? {}
  const output = printed.get(id)
  if (!output) return []

  // If the files do not load, all other tests have only printed the same compile errors.
  const others = doesNotLoad(outcome) ? [] : [...printed.values()].filter((other) => other !== output)
  const elsewhere = others.reduce((sum, other) => sum + sizeOf(other), 0)
  const shown = id === first?.id || doesNotLoad(outcome) ? output.lines : output.lines.slice(0, maxUnrelatedLines)

  const notes: string[] = []
  if (shown.length < sizeOf(output)) notes.push(`first ${shown.length} of ${count(sizeOf(output), "line")}`)
  if (elsewhere > 0) notes.push(`${elsewhere.toLocaleString("en-US")} more elsewhere`)

  const suffix = notes.length === 0 ? "" : ` (${notes.join("; ")})`
  const rows = shown.flatMap((line) => linesOf(line, columns() - 4))
  return [dim(`│ printed in ${id}${suffix}:`), ...rows.map((row) => `${dim("│")}   ${row}`)]
}

/** What has come of running the first failure again: see `test-runner/diagnosis/examine.ts`. */
export function describeFindings(record: RunRecord): readonly string[] {
  return [...describePassingOnReference(record), ...describePassingAlone(record)]
}

function describePassingOnReference(record: RunRecord): readonly string[] {
  const test = firstFailure(record)
  if (!test?.passesOnReferenceOf) return []
  return [`${test.id} passes with the reference solution in place of your ${formatProjects(test.passesOnReferenceOf)}.`]
}

function describePassingAlone(record: RunRecord): readonly string[] {
  const { stage, subject, tests } = record.outcome
  const shown = firstFailure(record)?.id
  const ids = tests.filter(({ passesAlone }) => passesAlone).map(({ id }) => id)
  if (ids.length === 0) return []

  const shownFirst = ids.toSorted((a, b) => Number(b === shown) - Number(a === shown))
  const finding = `${formatSome(shownFirst)} failed here, but passed alone, on a freshly loaded copy of your files.`

  const projects = subject === "mine" && tests.length > 1 ? [stage, ...projectsInUse(stage)] : []
  const variables = projects.flatMap((project) => stateInModules(project))
  if (variables.length === 0) return [finding]

  const names = variables.map(({ name, location }) => `\`${name}\` at ${formatLocation(location)}`)
  return [`${finding} A variable outside any function keeps its value between tests. You have ${formatList(names)}.`]
}

/**
 * Formats the type errors. They are counted in one line, because code with type errors may well pass its tests. Beside
 * a failure, up to `maxListed` of those that are also wrong at run time are listed.
 */
function formatTypeErrors(record: RunRecord, style: SummaryStyle, maxListed: number): readonly string[] {
  const { typeProblems } = record
  const { failure } = firstFailure(record) ?? {}
  if (typeProblems.length === 0) return []
  if (style.listsTypeErrors) return formatTypeProblems(typeProblems)

  const listed = typeProblems.filter((problem) => failure && isRelevantTo(problem, failure)).slice(0, maxListed)
  const howToList = style.mode === "watch" ? "press f" : "add --types"
  const total = `${yellow("!")} ${count(typeProblems.length, "type error")} (${howToList} for a list)`
  if (listed.length === 0) return [`${total}; the tests run all the same`]
  if (listed.length === typeProblems.length) return formatTypeProblems(listed)
  return [`${total}, including:`, ...listed.flatMap(formatTypeProblem)]
}

export function formatTypeProblems(problems: readonly TypeProblem[]): readonly string[] {
  return [`${yellow("!")} ${count(problems.length, "type error")}`, ...problems.flatMap(formatTypeProblem)]
}

function formatTypeProblem({ file, line, message }: TypeProblem): readonly string[] {
  return linesOf(`${file}:${line}: ${message}`, columns() - 4).map((text, i) => (i === 0 ? "  " : "    ") + text)
}

function formatBar(share: number, width: number): string {
  const full = Math.floor(share * width)
  return cyan("━".repeat(full)) + dim("─".repeat(width - full))
}

const maxBarWidth = 30

function formatProgressBar({ outcome, selection }: RunRecord): string {
  const all = outcome.tests.map((test) => ({ ...test, passed: !test.failure }))
  const isWhole = selection.only.length === 0
  const counted = isWhole ? splitOutcome(outcome).required : all
  const text = isWhole ? formatSummary(outcome) : formatShare(all)

  const width = Math.max(0, Math.min(maxBarWidth, columns() - text.length - 1))
  const share = countPassed(counted) / Math.max(1, counted.length)
  return `${formatBar(share, width)} ${bold(text)}`
}

/** Formats the progress line of a run that is not over, with the test that has been running longest. */
export function formatRunning(record: RunRecord): string {
  const { tests, decided, running } = record
  if (tests.length === 0) return "starting the tests"

  const failed = [...decided.values()].filter(isWrong).length
  let text = `${decided.size} of ${tests.length} run`
  if (failed > 0) text += `, ${failed} failed`

  const [oldest] = running
  if (oldest) {
    const [test, since] = oldest
    const seconds = Math.floor((performance.now() - since) / 1000)
    const duration = seconds > 0 ? ` for ${seconds} s` : ""
    text += ` · running ${test.id}${duration}${formatTitle(record, test)}`
  } else if (decided.size === tests.length && !passes(record.outcome) && failed > 0) {
    text += " · examining the first failure"
  }

  return text
}
