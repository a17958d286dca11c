/**
 * Checks share one copy of the learner's modules. If a module keeps state, one check can make another fail, and the
 * message of that one explains nothing. So the failed checks run once more, all in one process, but each on a new copy:
 * see ADR 48.
 */
import { inPageOrder } from "../course/page-order.ts"
import { readSpec } from "../course/spec.ts"
import type { Stage } from "../course/stages.ts"
import type { CheckInfo, FailureKind } from "../suite/protocol.ts"
import { failuresOf, type CheckOutcome } from "./outcome.ts"

type RunAlone = (
  checks: readonly CheckInfo[],
  isEnough: (check: CheckOutcome) => boolean,
) => Promise<readonly CheckOutcome[]>

/** A timeout has had its second try already. */
const kinds: ReadonlySet<FailureKind | undefined> = new Set(["broken", "threw", "shape", "mutated", "stuck"])

/** @param tries  most failures have other causes, so this gives up if so many checks fail alone before any passes */
export async function markPassingAlone(
  stage: Stage,
  checks: readonly CheckOutcome[],
  tries: number,
  runAlone: RunAlone,
): Promise<readonly CheckOutcome[]> {
  if (tries === 0 || checks.length < 2) return checks
  const failed = inPageOrder(readSpec(stage), failuresOf({ stage, subject: "mine", checks }))
  // Of the long checks, only the one that will be shown is worth the wait. Programs share no modules.
  const suspects = failed.filter(
    ({ failure, timeFactor, startsPrograms, afterPrevious }, i) =>
      kinds.has(failure?.kind) && (timeFactor === 1 || i === 0) && !startsPrograms && !afterPrevious,
  )
  const passing = new Set<string>()
  let tried = 0
  await runAlone(suspects, ({ id, failure }) => {
    if (!failure) passing.add(id)
    return ++tried >= tries && passing.size === 0
  })
  return checks.map((check) => (passing.has(check.id) ? { ...check, passesAlone: true } : check))
}
