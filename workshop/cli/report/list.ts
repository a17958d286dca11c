/** Formats the list of all tests and their results, group by group. */
import { earlierTestsAmong } from "../../course/page-order.ts"
import { groupOf, isOptional, testsOnlyProvidedCode } from "../../course/required.ts"
import { readSpec, type Spec } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"
import { bold, clip, columns, count, dim, icon, wrap } from "../../lib/text/style.ts"
import { doesNotLoad, countsIfWrong, isSkipped, isWrong, type TestOutcome } from "../../test-runner/run/outcome.ts"
import { type TestInfo, type Failure, isUndecided, situationOf } from "../../test-runner/suite/protocol.ts"
import type { RunRecord } from "../../test-runner/run-record.ts"
import { describeFallback } from "./whose-code.ts"
import { exerciseTestedBy } from "../../course/exercises.ts"

/** The column at which a test's title begins. */
const titleIndent = 11

interface ListOptions {
  /** How many of the groups have been shown already. */
  readonly from?: number
  /** Whether a group in which nothing needs attention is only counted, so that a finished project fits on a screen. */
  readonly isBrief?: boolean
}

/**
 * Formats the groups up to the first one that is not complete. A later call returns the same groups, and perhaps more.
 * A group begins with an empty line, unless it continues a list of groups that are only counted.
 */
export function formatGroups(record: RunRecord, { from = 0, isBrief = false }: ListOptions = {}): readonly string[] {
  const { tests, decided, session, outcome, selection, isSpoiler } = record
  if (doesNotLoad(outcome)) return [] // the summary says why

  const spec = readSpec(session.stage)
  const showsOptional = (test: TestInfo): boolean => isOptional(spec, test)
  const groups = inGroups(tests)
  const complete = leadingCompleteGroups(groups, decided)
  if (complete.length <= from) return [] // this is called after every test, and most complete no group

  // Whether a test that does not pass is optional work, which the student may never have attempted. It must not make
  // a finished project look broken, unless the student has asked for that test, or for nothing but optional ones.
  const hasRequiredTests = !tests.every(showsOptional)
  const canWait = (test: TestOutcome): boolean => {
    if (!test.failure || !showsOptional(test) || !hasRequiredTests || selection.only.includes(test.id)) return false
    if (isUndecided(test.failure)) return false
    return !isWrong(test) || !countsIfWrong(outcome, test)
  }

  // A run of the whole project only counts such tests, since dozens of them would hide the required ones.
  const isLeftForLater = (test: TestOutcome): boolean => selection.only.length === 0 && canWait(test)

  // While an experiment is due, even a later test's reason may show the very mistake that the student is to discover.
  const { next } = record
  const isBeforeExperiment = next.kind === "fix" && isSpoiler(next.test)

  // The tests of a later step fail anyway until the student gets there, so their reasons would only be noise.
  const explained = (isBeforeExperiment ? [] : complete).flatMap((group) => {
    const failed = group.filter((test) => test.failure && !isUndecided(test.failure) && !canWait(test))
    const earlierFailures = earlierTestsAmong(spec, failed)
    return failed.filter((test) => isWrong(test) && earlierFailures(test).length === 0)
  })

  const isOnlyCounted = (group: readonly TestOutcome[]): boolean =>
    groups.length > 1 && group.every(({ failure }) => failure?.kind === "not-written")

  const formatTests = (group: readonly TestOutcome[], isOptional: boolean): readonly string[] => {
    if (group.length === 0) return []

    if (isOnlyCounted(group)) {
      const status = isOptional ? `optional: ${describeUnwritten(session.stage, group)}` : "not written yet"
      return [`  ${icon.todo} ${count(group.length, "test")}: ${status}`]
    }

    const given = group.filter((test) => groups.length > 1 && !test.failure && testsOnlyProvidedCode(spec, test))
    if (given.length === group.length) return [`  ${icon.pass} ${count(group.length, "test")}`]

    const lines = group
      .filter((test) => !isLeftForLater(test) && !given.includes(test))
      .map((test) => {
        const note = !isOptional && showsOptional(test) ? " (optional)" : ""
        return canWait(test) ? formatTitle(icon.todo, test, note) : formatLine(test, note, explained)
      })
    if (given.length > 0) lines.push(`  ${icon.pass} ${count(given.length, "test")} of provided code`)

    return [...lines, ...formatLeftForLater(group.filter(isLeftForLater))]
  }

  const briefs = complete.map((group) => (isBrief ? formatBriefly(session.stage, group, isLeftForLater) : undefined))

  return complete.slice(from).map((group, i) => {
    const brief = briefs[from + i]
    if (brief !== undefined) return briefs[from + i - 1] === undefined ? `\n${brief}` : brief

    const isOptional = group.every(showsOptional)
    const heading = `\n${bold(nameOfGroup(spec, group))}${isOptional ? " (optional)" : ""}`

    const ran = group.filter((test) => !isSkipped(test))
    const listed = isOnlyCounted(ran) ? ran : ran.filter((test) => !isSpoiler(test))
    const lines = [heading, ...formatTests(listed, isOptional)]
    if (listed.length < ran.length) {
      lines.push(`  ${icon.todo} ${count(ran.length - listed.length, "test")}: shown after an experiment`)
    }
    if (ran.length < group.length) {
      lines.push(`  ${icon.todo} ${count(group.length - ran.length, "slow test")}: skipped`)
    }
    return lines.join("\n")
  })
}

/** Counts the tests of a group in which nothing needs attention. Returns `undefined` for any other group. */
function formatBriefly(
  stage: Stage,
  group: readonly TestOutcome[],
  isLeftForLater: (test: TestOutcome) => boolean,
): string | undefined {
  const spec = readSpec(stage)
  const name = bold(nameOfGroup(spec, group))

  const isUntouchedPart = group.every((test) => isOptional(spec, test) && test.failure?.kind === "not-written")
  if (isUntouchedPart) return `${icon.todo} ${wrap(`${name} (optional): ${describeUnwritten(stage, group)}`, 2)}`

  const passed = group.filter(({ failure }) => !failure)
  const left = group.filter(isLeftForLater)
  if (passed.length === 0 || passed.length + left.length < group.length) return undefined
  return [`${icon.pass} ${name}: ${count(passed.length, "test")}`, ...formatLeftForLater(left)].join("\n")
}

const describeUnwritten = (stage: Stage, group: readonly TestOutcome[]): string =>
  group.some(exerciseTestedBy) ? "for when the required tests pass" : describeFallback(stage)

/** A chapter's group is named after the chapter's page, so that the two cannot disagree. */
function nameOfGroup({ rules, pages }: Spec, [first]: readonly TestInfo[]): string {
  if (!first) return ""

  const id = groupOf(first)
  const path = rules.find(({ group }) => group === id)?.path
  const title = /^# Chapter \d+: (.*)/.exec(pages.find((page) => page.path === path)?.text ?? "")?.[1]
  return title === undefined ? first.group : `${id} ${title}`
}

function leadingCompleteGroups(groups: readonly (readonly TestInfo[])[], decided: RunRecord["decided"]) {
  const complete: TestOutcome[][] = []

  for (const group of groups) {
    const outcomes = group.map(({ id }) => decided.get(id))
    if (!outcomes.every((outcome) => outcome !== undefined)) break
    complete.push(outcomes)
  }

  return complete
}

function formatLeftForLater(tests: readonly TestOutcome[]): readonly string[] {
  const [first] = tests
  if (!first) return []
  return [
    `  ${icon.todo} ${count(tests.length, "optional test")} left. To list them: npx workshop test ${groupOf(first)}`,
  ]
}

function inGroups(tests: readonly TestInfo[]): readonly (readonly TestInfo[])[] {
  const groups: TestInfo[][] = []
  for (const test of tests) {
    const last = groups.at(-1)
    if (last?.[0] && groupOf(last[0]) === groupOf(test)) last.push(test)
    else groups.push([test])
  }
  return groups
}

function formatTitle(statusIcon: string, { id, title }: TestInfo, suffix: string): string {
  return `  ${statusIcon} ${id.padEnd(7)}${wrap(title + suffix, titleIndent)}`
}

/**
 * Formats one test's line, and the reason if it failed.
 * @param explained  the failed tests whose reasons are shown. If an earlier one failed for the same reason, this line
 *   only refers to it
 */
function formatLine(test: TestOutcome, note: string, explained: readonly TestOutcome[]): string {
  const { id, failure } = test
  const line = (statusIcon: string, suffix = ""): string => formatTitle(statusIcon, test, note + suffix)

  if (!failure) return line(icon.pass)
  if (failure.kind === "not-written") return line(icon.todo)
  if (isUndecided(failure)) return line(icon.todo, dim(" (undecided, after another test's timeout or crash)"))

  if (!explained.includes(test)) return line(icon.fail)

  const first = explained.find((other) => other.failure && reasonOf(other.failure) === reasonOf(failure))
  if (first && first.id !== id) return line(icon.fail, dim(` (same as ${first.id})`))

  const maxLength = 3 * (columns() - titleIndent) - 5 // three lines, less what wrapping wastes
  const reason = wrap(clip(formatOneLine(failure), maxLength), titleIndent)
  return `${line(icon.fail)}\n${dim(" ".repeat(titleIndent) + reason)}`
}

/** Formats a failure on one line. The end of the line may be truncated, so the summary comes first. */
function formatOneLine(failure: Failure): string {
  const situation = situationOf(failure)
  if (situation === undefined) return failure.summary

  const oneLine = situation.replaceAll(breakInsideValue, " ").replaceAll("\n", "; ")
  return `${failure.summary} (${oneLine})`
}

/** A long value is printed on several lines, which are indented, or begin with its closing bracket. */
const breakInsideValue = /\n(?: +|(?=[\]}]))/g

/**
 * A key for grouping failures caused by one bug: the same error in any scenario, or the same wrong result in the same
 * scenario.
 */
function reasonOf(failure: Failure): string {
  return failure.kind === "wrong-result" ? formatOneLine(failure) : failure.summary
}
