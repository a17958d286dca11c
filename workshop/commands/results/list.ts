/** The list of all checks, group by group. */
import { groupOf, isOptional, isOfGivenCode } from "../../course/required.ts"
import { readSpec } from "../../course/spec.ts"
import { bold, clip, columns, count, dim, mark, wrap } from "../../lib/text/style.ts"
import { doesNotLoad, countsIfWrong, isWrong, type CheckOutcome } from "../../run/outcome.ts"
import { type CheckInfo, type Failure, isUndecided } from "../../suite/protocol.ts"
import type { RunRecord } from "./run-record.ts"
import { describeFallback } from "./whose-code.ts"
import { exerciseCheckedBy } from "../../course/exercises.ts"

/** The column at which a check's title begins. */
const titleIndent = 11

/**
 * Formats the groups up to the first one that is not complete. A later call returns the same groups, and perhaps more.
 */
export function formatGroups({ checks, decided, session, outcome, selection }: RunRecord, from = 0): readonly string[] {
  if (doesNotLoad(outcome)) return [] // the summary says why

  const showsOptional = (check: CheckInfo): boolean => isOptional(readSpec(session.stage), check)
  const groups = inGroups(checks)
  const complete = leadingCompleteGroups(groups, decided)

  // Dozens of optional checks would hide the required work's, and red ones would make a finished required work look broken.
  const isLeftForLater = (check: CheckOutcome): boolean => {
    if (selection.only.length > 0 || !check.failure || !showsOptional(check)) return false
    return !isWrong(check) || !countsIfWrong(outcome, check)
  }
  const wrong = complete.flat().filter((check) => isWrong(check) && !isLeftForLater(check))

  return complete.slice(from).map((group) => {
    const isOptional = group.every(showsOptional)
    const heading = `${bold(group[0]?.group ?? "")}${isOptional ? " (optional)" : ""}`

    if (groups.length > 1 && group.every(({ failure }) => failure?.kind === "not-written")) {
      const fallback = group.some(exerciseCheckedBy)
        ? "for when the required work is done"
        : describeFallback(session.stage)
      const what = isOptional ? `optional: ${fallback}` : "not written yet"
      return `${heading}\n  ${mark.todo} ${count(group.length, "check")}: ${what}`
    }

    const given = group.filter(
      (check) => groups.length > 1 && !check.failure && isOfGivenCode(readSpec(session.stage), check),
    )
    if (given.length === group.length) return `${heading}\n  ${mark.pass} ${count(group.length, "check")}`

    const lines = group
      .filter((check) => !isLeftForLater(check) && !given.includes(check))
      .map((check) => formatLine(check, !isOptional && showsOptional(check) ? " (optional)" : "", wrong))
    if (given.length > 0) lines.push(`  ${mark.pass} ${count(given.length, "check")} of given code`)

    return [heading, ...lines, ...formatLeftForLater(group.filter(isLeftForLater))].join("\n")
  })
}

function leadingCompleteGroups(groups: readonly (readonly CheckInfo[])[], decided: RunRecord["decided"]) {
  const complete: CheckOutcome[][] = []

  for (const group of groups) {
    const outcomes = group.map(({ id }) => decided.get(id))
    if (!outcomes.every((outcome) => outcome !== undefined)) break
    complete.push(outcomes)
  }

  return complete
}

function formatLeftForLater(checks: readonly CheckOutcome[]): readonly string[] {
  const [first] = checks
  if (!first) return []
  return [
    `  ${mark.todo} ${count(checks.length, "optional check")}: optional. To list them: npx workshop test ${groupOf(first)}`,
  ]
}

function inGroups(checks: readonly CheckInfo[]): readonly (readonly CheckInfo[])[] {
  const groups: CheckInfo[][] = []
  for (const check of checks) {
    const last = groups.at(-1)
    if (last?.[0] && groupOf(last[0]) === groupOf(check)) last.push(check)
    else groups.push([check])
  }
  return groups
}

/** @param wrong  the failed checks. Only the first one that fails for a reason shows it */
function formatLine({ id, title, failure }: CheckOutcome, note: string, wrong: readonly CheckOutcome[]): string {
  const line = (sign: string, suffix = ""): string =>
    `  ${sign} ${id.padEnd(7)}${wrap(title + note + suffix, titleIndent)}`

  if (!failure) return line(mark.pass)
  if (failure.kind === "not-written") return line(mark.todo)
  if (isUndecided(failure)) return line(mark.todo, dim(" (undecided, after another check's timeout)"))

  const first = wrong.find((other) => other.failure && reasonOf(other.failure) === reasonOf(failure))
  if (first && first.id !== id) return line(mark.fail, dim(` (same as ${first.id})`))

  const maxLength = 3 * (columns() - titleIndent) - 5 // three lines, less what wrapping wastes
  const reason = wrap(clip(formatOneLine(failure), maxLength), titleIndent)
  return `${line(mark.fail)}\n${dim(" ".repeat(titleIndent) + reason)}`
}

/** The end of the line may be cut off, so the summary comes first. */
function formatOneLine({ scenario, summary }: Failure): string {
  return scenario === undefined ? summary : `${summary} (${scenario.replaceAll("\n", "; ")})`
}

/**
 * A key for grouping failures caused by one bug: the same error in any scenario, or the same wrong result in the same
 * scenario.
 */
function reasonOf(failure: Failure): string {
  return failure.kind === "broken" ? formatOneLine(failure) : failure.summary
}
