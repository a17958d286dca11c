/**
 * Formats the summary of a run, which fits on one screen: the tests whose results have changed, the first failure, what
 * that test printed, and the progress.
 */
import { countPassed } from "../../course/required.ts"
import { block, gap, linesOf, type Block } from "../../lib/text/fit.ts"
import {
  bold,
  clip,
  columns,
  count,
  cyan,
  dim,
  formatSome,
  green,
  icon,
  red,
  yellow,
  wrap,
} from "../../lib/text/style.ts"
import { doesNotLoad, isWrong, splitOutcome, type TestOutcome } from "../../test-runner/run/outcome.ts"
import { type TypeProblem, explains } from "../../test-runner/compile/type-problems.ts"
import { formatShare, formatSkipped, formatSummary } from "./report.ts"
import { failureBlocks } from "./failure.ts"
import type { TestOutput, RunRecord } from "../../test-runner/run-record.ts"
import { stateInModules } from "../../test-runner/diagnosis/module-state.ts"
import { projectsInUse } from "../../test-runner/progress/project-fallbacks.ts"
import { isUndecided, type TestInfo } from "../../test-runner/suite/protocol.ts"
import { formatLocation } from "../../lib/location.ts"

/** The failure to show, if there is one that the student can fix now. */
export function firstFailure({ next }: RunRecord): TestOutcome | undefined {
  return next.kind === "fix" ? next.test : undefined
}

/** Whether to list all type errors, or else how the student can ask for them. */
type TypeErrors = "all" | "press f" | "add --types"

/**
 * Returns the blocks of the summary. The last one is the progress bar.
 * @param maxPrinted  the most lines of the student's output to show
 */
export function summaryBlocks(record: RunRecord, maxPrinted: number, types: TypeErrors): readonly Block[] {
  const { outcome } = record
  const first = firstFailure(record)
  const failure = first ? failureBlocks(first, outcome) : remarkBlocks(record)
  const failureSection = withGap([...failure, ...printedBlocks(record, first, maxPrinted)])
  if (doesNotLoad(outcome)) return failureSection

  const warnings = [...sharedStateBlocks(record), ...typeBlocks(record, types)]
  return [...withGap(changeBlocks(record)), ...failureSection, ...withGap(warnings), progressBlock(record)]
}

/** Like `summaryBlocks`, but with a notice in place of the first failure and all that is about it. */
export function summaryWithNotice(record: RunRecord, notice: readonly string[]): readonly Block[] {
  return [...withGap(changeBlocks(record)), ...(notice.length > 0 ? [block(notice), gap] : []), progressBlock(record)]
}

function progressBlock(record: RunRecord): Block {
  if (!record.isOver) return block([dim(clip(formatRunning(record), columns() - 1))])
  return block([...formatSkipped(record), formatProgressBar(record)])
}

const withGap = (section: readonly Block[]): readonly Block[] => (section.length > 0 ? [...section, gap] : [])

function remarkBlocks({ outcome }: RunRecord): readonly Block[] {
  const remarks = outcome.tests.flatMap(({ remark }) => remark ?? [])
  return remarks.map((remark) => block(wrap(remark, 0).split("\n")))
}

function changeBlocks(record: RunRecord): readonly Block[] {
  const { outcome, passedBefore } = record
  if (!passedBefore) return []

  const fixed = outcome.tests.filter(({ id, failure }) => !failure && !passedBefore.has(id))
  const broken = outcome.tests.filter(({ id, failure }) => failure && !isUndecided(failure) && passedBefore.has(id))

  const goodNews = `${icon.pass} ${green(describeTests(record, fixed, "passes now", "pass now"))}`
  const badNews = `${icon.fail} ${red(describeTests(record, broken, "no longer passes", "no longer pass"))}`

  // On a small screen, the failure's evidence matters more than the good news.
  const blocks: Block[] = []
  if (fixed.length > 0) blocks.push(block([goodNews], { minLines: 0, weight: 0.8 }))
  if (broken.length > 0) blocks.push(block([badNews]))
  return blocks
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

/** The output of the test that failed, or else of the first test that has any. */
function printedBlocks(
  { tests, printed, outcome }: RunRecord,
  first: TestOutcome | undefined,
  maxLines: number,
): readonly Block[] {
  const { id = "" } = [first, ...tests].find((test) => test && printed.has(test.id)) ?? {}
  const output = printed.get(id)
  if (!output || maxLines === 0) return []

  // If the files do not load, all other tests have only printed the same compile errors.
  const others = doesNotLoad(outcome) ? [] : [...printed.values()].filter((other) => other !== output)
  const elsewhere = others.reduce((sum, other) => sum + sizeOf(other), 0)

  // The last lines are closest to the failure. If they were not kept, or come from a compiler, the first ones are best.
  const end = output.leftOut === 0 && !doesNotLoad(outcome) ? "last" : "first"
  const rows = output.lines.flatMap((line, number) => linesOf(line, columns() - 4).map((text) => ({ text, number })))

  const shortenedTo = (size: number): readonly string[] => {
    const room = size - 1 // one line is for the heading
    const shown = end === "last" ? rows.slice(Math.max(0, rows.length - room)) : rows.slice(0, room)
    const lines = new Set(shown.map(({ number }) => number)).size

    const notes: string[] = []
    if (lines < sizeOf(output)) notes.push(`${end} ${lines} of ${count(sizeOf(output), "line")}`)
    if (elsewhere > 0) notes.push(`${elsewhere.toLocaleString("en-US")} more elsewhere`)

    const suffix = notes.length === 0 ? "" : ` (${notes.join("; ")})`
    const heading = `│ printed in ${id}${suffix}:`
    return [dim(heading), ...shown.map(({ text }) => `${dim("│")}   ${text}`)]
  }

  return [{ size: 1 + Math.min(rows.length, maxLines), minLines: 3, weight: 2, shortenedTo }]
}

function sharedStateBlocks(record: RunRecord): readonly Block[] {
  const warning = describeSharedState(record)
  return warning === undefined ? [] : [block(`${yellow("!")} ${wrap(warning, 2)}`.split("\n"))]
}

/** Warns about tests that fail in the suite but pass alone, if there are any. */
export function describeSharedState(record: RunRecord): string | undefined {
  const { stage, subject, tests } = record.outcome
  const shown = firstFailure(record)?.id
  const ids = tests.filter(({ passesAlone }) => passesAlone).map(({ id }) => id)
  if (ids.length === 0) return undefined

  const shownFirst = ids.toSorted((a, b) => Number(b === shown) - Number(a === shown))
  const variables =
    subject === "mine" ? [stage, ...projectsInUse(stage)].flatMap((project) => stateInModules(project)) : []
  const names = variables.slice(0, 2).map(({ name, location }) => `\`${name}\` at ${formatLocation(location)}`)
  const ending = names.length > 0 ? `: see ${names.join(" and ")}` : "."

  return (
    `${formatSome(shownFirst)} ${ids.length === 1 ? "fails here, but passes" : "fail here, but pass"} alone. ` +
    `Your module seems to keep state between tests, in a variable outside any function${ending}`
  )
}

/**
 * Formats the type errors. They are only counted, in one line, because code with type errors may well pass its tests.
 * They are listed if the student asks for that, or if they seem to explain the failure.
 */
function typeBlocks(record: RunRecord, types: TypeErrors): readonly Block[] {
  const { typeProblems } = record
  const { failure } = firstFailure(record) ?? {}
  if (typeProblems.length === 0) return []
  if (types === "all") return [block(formatTypeProblems(typeProblems))]

  const causes = typeProblems.filter((problem) => failure && explains(problem, failure)).slice(0, 2)
  const note = causes.length > 0 ? ". This may be the cause:" : "; the tests run all the same"
  const title = `${yellow("!")} ${count(typeProblems.length, "type error")} (${types} for a list)${note}`
  return [block([title, ...causes.flatMap(formatTypeProblem)], { minLines: 3 })]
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
  }

  return text
}
