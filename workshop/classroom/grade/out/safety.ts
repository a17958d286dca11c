/**
 * The score cap for a Raft that is unsafe, and the messages about it. `course/safety.ts` lists the tests that decide
 * whether it applies. See ADR 14.
 */
import { isSafetyId, safetyTests } from "../../../course/safety.ts"
import type { TestRecord, Marks, StageRecord, StageResult } from "../run/test-records.ts"
import { formatNumbered } from "../../../lib/text/list.ts"

/** Returns the safety tests that failed, each with its entry in `safetyTests`. */
function failedSafetyTests(tests: readonly TestRecord[]) {
  const failed = []
  for (const test of tests) {
    if (!test.passed && isSafetyId(test.id)) failed.push({ ...test, ...safetyTests[test.id] })
  }
  return failed
}

/**
 * Limits a project's points, bonus included, unless all its safety tests pass. The limit also applies if a safety test
 * fails only because code is not written. Otherwise, a student could raise their score by deleting unsafe code.
 * @param percent  the limit, as a percentage of `maxPoints`. 100 means that there is none
 */
export function limitPoints(
  points: number,
  maxPoints: number,
  tests: readonly TestRecord[],
  percent: number,
): Pick<Marks, "points" | "limit"> {
  if (percent === 100 || failedSafetyTests(tests).length === 0) return { points }

  const cap = Math.floor(maxPoints * percent) / 100 // rounded down to hundredths
  const shouldReport = points > cap || tests.some(({ unsafe }) => unsafe)
  if (!shouldReport) return { points }

  return { points: Math.min(points, cap), limit: { percent, pointsWithout: points } }
}

export const formatRules = (rules: readonly number[]): string => {
  const sorted = [...new Set(rules)].toSorted((a, b) => a - b)
  return formatNumbered("rule", sorted.map(String))
}

/**
 * Returns a short text such as `unsafe (rules 11 and 14)`, for a table or a line in the terminal. `undefined` if the
 * score has no cap.
 */
export function formatLimit({ limit, checks: tests }: StageRecord): string | undefined {
  if (!limit) return undefined

  const failed = failedSafetyTests(tests)
  const unsafe = failed.filter((test) => test.unsafe)
  const rules = formatRules((unsafe.length > 0 ? unsafe : failed).flatMap((test) => test.rules))
  return `${unsafe.length > 0 ? "unsafe" : "not yet shown to be safe"} (${rules})`
}

/** A line for each of a student's projects whose score is capped, with the consequence of its first violation. */
export function describeLimits(results: readonly StageResult[]): readonly string[] {
  return results.flatMap((record) => {
    if ("notGraded" in record || !record.limit) return []

    const consequence = failedSafetyTests(record.checks).find(({ unsafe }) => unsafe)?.consequence
    const line = `project ${record.stage} is ${formatLimit(record) ?? ""}, so it gets at most ${record.limit.percent}%.`
    return [consequence === undefined ? line : `${line} ${consequence}`]
  })
}

/**
 * How many failed safety tests the feedback describes. Any others are only named, since one mistake can fail all of
 * them.
 */
const maxDescribedTests = 2

function formatTests<T extends Pick<TestRecord, "id">>(tests: readonly T[], format: (test: T) => string): string {
  const lines = tests.slice(0, maxDescribedTests).map(format)
  const otherIds = tests.slice(maxDescribedTests).map(({ id }) => id)
  if (otherIds.length > 0) lines.push(`- Also ${formatNumbered("test", otherIds)}.`)
  return lines.map((line) => `${line}\n`).join("")
}

/** The part of a project's feedback that explains its score cap. Empty if it has none. */
export function formatLimitFeedback(record: StageRecord): readonly string[] {
  const { limit, checks: tests, stage, maxPoints } = record
  if (!limit) return []

  const failed = failedSafetyTests(tests)
  const unsafe = failed.filter((test) => test.unsafe)
  const most = `at most ${limit.percent}% of its points`
  const isCapped = limit.pointsWithout > record.points
  const cost = isCapped ? ` Without that limit, it would have ${limit.pointsWithout} of ${maxPoints}.` : ""

  const formatItem = ({ id, rules, title }: (typeof failed)[number]): string =>
    `- Test ${id} (${formatRules(rules)}) asks that ${title}.`

  if (unsafe.length === 0) {
    const why = "They found nothing unsafe, but these need code that is not written yet, or that does not work yet:"
    return [
      `**This project gets ${most} until it passes all its safety tests.**${cost} ${why}\n`,
      formatTests(failed, formatItem),
    ]
  }

  const paragraphs = [
    `**This project breaks a rule on which safety rests, so it gets ${most}.**${cost}\n`,
    formatTests(unsafe, (test) => `${formatItem(test)} ${test.consequence}`),
  ]

  const buildsOnEarlierRaft = stage > 4
  if (buildsOnEarlierRaft) {
    paragraphs.push(
      `If it was graded on your earlier projects, the mistake may be in one of them: try \`npx workshop blame ${stage}\`.\n`,
    )
  }
  return paragraphs
}
