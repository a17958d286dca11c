/**
 * The limit on the mark of a Raft that is unsafe, and the words for it. `course/safety.ts` has the checks that decide.
 * See ADR 38.
 */
import { isSafetyId, safetyChecks } from "../../course/safety.ts"
import type { CheckRecord, Marks, StageRecord, StageResult } from "./record.ts"
import { formatNumbered } from "../../lib/text/list.ts"

/** Returns the safety checks that failed, each with its entry in `safetyChecks`. */
function failedSafetyChecks(checks: readonly CheckRecord[]) {
  const failed = []
  for (const check of checks) {
    if (!check.passed && isSafetyId(check.id)) failed.push({ ...check, ...safetyChecks[check.id] })
  }
  return failed
}

/**
 * Limits a project's points, bonus included, unless all its safety checks pass. Why one fails makes no difference.
 * If only unsafe code were limited, a student could raise their mark by deleting it.
 * @param percent  the limit, as a percentage of `maxPoints`. 100 means that there is none
 */
export function limitPoints(
  points: number,
  maxPoints: number,
  checks: readonly CheckRecord[],
  percent: number,
): Pick<Marks, "points" | "limit"> {
  if (percent === 100 || failedSafetyChecks(checks).length === 0) return { points }

  const cap = Math.floor(maxPoints * percent) / 100 // rounded down to hundredths
  const isWorthSaying = points > cap || checks.some(({ unsafe }) => unsafe)
  if (!isWorthSaying) return { points }

  return { points: Math.min(points, cap), limit: { percent, pointsWithout: points } }
}

export const formatRules = (rules: readonly number[]): string => {
  const sorted = [...new Set(rules)].toSorted((a, b) => a - b)
  return formatNumbered("rule", sorted.map(String))
}

/** `unsafe (rules 11 and 14)`, for a table or a line in the terminal. `undefined` if the mark has no limit. */
export function formatLimit({ limit, checks }: StageRecord): string | undefined {
  if (!limit) return undefined

  const failed = failedSafetyChecks(checks)
  const unsafe = failed.filter((check) => check.unsafe)
  const rules = formatRules((unsafe.length > 0 ? unsafe : failed).flatMap((check) => check.rules))
  return `${unsafe.length > 0 ? "unsafe" : "not yet shown to be safe"} (${rules})`
}

/** A line for each of a student's projects whose mark is limited, with the harm that the first unsafe rule can do. */
export function describeLimits(results: readonly StageResult[]): readonly string[] {
  return results.flatMap((record) => {
    if ("notGraded" in record || !record.limit) return []

    const harm = failedSafetyChecks(record.checks).find(({ unsafe }) => unsafe)?.harm
    const line = `project ${record.stage} is ${formatLimit(record) ?? ""}, so it gets at most ${record.limit.percent}%.`
    return [harm === undefined ? line : `${line} ${harm}`]
  })
}

/** One mistake can fail every safety check, so the ones after these are only named. */
const maxDescribedChecks = 2

function formatChecks<T extends Pick<CheckRecord, "id">>(checks: readonly T[], format: (check: T) => string): string {
  const lines = checks.slice(0, maxDescribedChecks).map(format)
  const otherIds = checks.slice(maxDescribedChecks).map(({ id }) => id)
  if (otherIds.length > 0) lines.push(`- Also ${formatNumbered("check", otherIds)}.`)
  return lines.map((line) => `${line}\n`).join("")
}

/** The part of a project's feedback that explains its limit. Empty if it has none. */
export function formatLimitFeedback(record: StageRecord): readonly string[] {
  const { limit, checks, stage, maxPoints } = record
  if (!limit) return []

  const failed = failedSafetyChecks(checks)
  const unsafe = failed.filter((check) => check.unsafe)
  const most = `at most ${limit.percent}% of its points`
  const isPartitioned = limit.pointsWithout > record.points
  const cost = isPartitioned ? ` Without that limit, it would have ${limit.pointsWithout} of ${maxPoints}.` : ""

  const formatItem = ({ id, rules, title }: (typeof failed)[number]): string =>
    `- Check ${id} (${formatRules(rules)}) asks that ${title}.`

  if (unsafe.length === 0) {
    const why = "They found nothing unsafe, but these need code that is not written yet, or that does not work yet:"
    return [
      `**This project gets ${most} until it passes all its safety checks.**${cost} ${why}\n`,
      formatChecks(failed, formatItem),
    ]
  }

  const paragraphs = [
    `**This project breaks a rule on which safety rests, so it gets ${most}.**${cost}\n`,
    formatChecks(unsafe, (check) => `${formatItem(check)} ${check.harm}`),
  ]

  const buildsOnEarlierRaft = stage > 4
  if (buildsOnEarlierRaft) {
    paragraphs.push(
      `If it was graded on your earlier projects, the mistake may be in one of them: try \`npx workshop blame ${stage}\`.\n`,
    )
  }
  return paragraphs
}
