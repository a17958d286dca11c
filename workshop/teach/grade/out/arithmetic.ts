/** Shows how a score comes from the tests, the bonus, the cap and the late penalty, so that anybody can check it. */
import { pointsOf } from "../../../course/required.ts"
import { count } from "../../../lib/text/style.ts"
import type { TestRecord } from "../facts/test-record.ts"
import { earnsPoints, requiredAndOptionalIn } from "../run/test-records.ts"
import { shareEarned } from "../run/share.ts"
import type { GradedProject, GradedSubmission } from "../score/submissions.ts"
import type { Settings } from "../settings/settings.ts"
import { formatCap } from "./safety.ts"

/** A score is rounded only at the end, so the steps need more digits if they are to add up to it. */
const roundStep = (value: number): number => Number(value.toFixed(4))

/** Returns a sentence for each step that applies, and one for the result. */
export function describeArithmetic(
  { verdict, lateness }: GradedSubmission,
  { points }: GradedProject,
  { bonusPercent }: Settings,
): readonly string[] {
  const { required, optional } = requiredAndOptionalIn(verdict.tests)
  const base = roundStep(shareEarned(required) * points)
  const bonus = roundStep((bonusPercent / 100) * shareEarned(optional) * points)
  const beforeCap = roundStep(base + bonus)
  const most = verdict.cap ? roundStep((verdict.cap.percent / 100) * points) : Infinity
  const afterCap = Math.min(beforeCap, most)
  const afterPenalty = roundStep(afterCap * (1 - lateness.penaltyPercent / 100))

  const steps = [`Required tests: ${describeShare(required)} × ${points} = ${base}.`]
  if (bonusPercent > 0 && shareEarned(optional) > 0) {
    const product = `${describeShare(optional)} × ${bonusPercent}% × ${points} = ${bonus}`
    steps.push(`Bonus for optional tests: ${product}. That makes ${beforeCap}.`)
  }
  if (verdict.cap) {
    const limit = `${verdict.cap.percent}% × ${points} = ${most}`
    steps.push(`Cap: the project is ${formatCap(verdict) ?? ""}, so it gets at most ${limit}.`)
  }
  if (lateness.penaltyPercent > 0) {
    const product = `${afterCap} × ${100 - lateness.penaltyPercent}% = ${afterPenalty}`
    steps.push(`Late penalty: ${lateness.penaltyPercent}% for ${count(lateness.days, "day")}, and ${product}.`)
  }

  return [...steps, `Score${afterPenalty === verdict.score ? "" : ", rounded"}: ${verdict.score} of ${points}.`]
}

/** As in `40 of the 50 that count pass, and 40/50`. */
function describeShare(tests: readonly TestRecord[]): string {
  const counting = tests.filter(({ points }) => points > 0)
  const earning = counting.filter(earnsPoints)
  const passing = `${earning.length} of the ${counting.length} that count ${earning.length === 1 ? "passes" : "pass"}`
  const fraction = `${pointsOf(earning)}/${pointsOf(counting)}`

  const isWeighted = counting.some(({ points }) => points !== 1)
  return isWeighted ? `${passing}. Some count more than once, so it is ${fraction}` : `${passing}, and ${fraction}`
}
