/**
 * Finds the tests that fail only because of state that an earlier test has left in the student's modules. Such a
 * failure has a misleading message. To find them, the failed tests run once more, each on a freshly loaded copy of the
 * project.
 *
 * The first run shares one copy among all tests on purpose. A fresh copy for every test would hide such state, which
 * would then cause failures in a later project.
 */
import { inPageOrder } from "../../course/page-order.ts"
import { readSpec } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"
import type { TestInfo, FailureKind } from "../suite/protocol.ts"
import { failuresOf, type TestOutcome } from "./outcome.ts"

type RunAlone = (
  tests: readonly TestInfo[],
  shouldStop: (test: TestOutcome) => boolean,
) => Promise<readonly TestOutcome[]>

/**
 * The failures that leftover state can cause. Timeouts are not listed, because a test that timed out has been retried
 * already.
 */
const suspectKinds: ReadonlySet<FailureKind | undefined> = new Set([
  "wrong-result",
  "threw",
  "type-mismatch",
  "mutated",
  "deadlock",
])

/**
 * Returns the tests, with `passesAlone` set on those that fail only after other tests.
 * @param tries  how many tests to rerun before giving up, if none of them passes. Most failures have other causes
 */
export async function markPassingAlone(
  stage: Stage,
  tests: readonly TestOutcome[],
  tries: number,
  runAlone: RunAlone,
): Promise<readonly TestOutcome[]> {
  if (tries === 0 || tests.length < 2) return tests

  const failed = inPageOrder(readSpec(stage), failuresOf({ stage, subject: "mine", tests }))
  const suspects = failed.filter(({ failure, timeFactor, startsPrograms, afterPrevious }, i) => {
    const isWorthTheWait = timeFactor === 1 || i === 0 // of the long tests, only the one that will be shown
    const canRunAlone = !afterPrevious
    const sharesModules = !startsPrograms
    return suspectKinds.has(failure?.kind) && isWorthTheWait && canRunAlone && sharesModules
  })

  const passing = new Set<string>()
  let tried = 0
  await runAlone(suspects, ({ id, failure }) => {
    if (!failure) passing.add(id)
    tried++
    return tried >= tries && passing.size === 0
  })

  return tests.map((test) => (passing.has(test.id) ? { ...test, passesAlone: true } : test))
}
