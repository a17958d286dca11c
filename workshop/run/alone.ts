/**
 * Tests share one copy of the student's modules. If a module keeps state, one test can make another fail, and the
 * message of that one explains nothing. So the failed tests run once more, all in one process, but each on a new copy.
 * Giving every test a new copy would hide such state, which would then cause failures in a later project.
 */
import { inPageOrder } from "../course/page-order.ts"
import { readSpec } from "../course/spec.ts"
import type { Stage } from "../course/stages.ts"
import type { TestInfo, FailureKind } from "../suite/protocol.ts"
import { failuresOf, type TestOutcome } from "./outcome.ts"

type RunAlone = (
  tests: readonly TestInfo[],
  shouldStop: (test: TestOutcome) => boolean,
) => Promise<readonly TestOutcome[]>

/** The failures that leftover state can cause. A timeout is not listed, since it has had its second try already. */
const suspectKinds: ReadonlySet<FailureKind | undefined> = new Set([
  "wrong-result",
  "threw",
  "type-mismatch",
  "mutated",
  "deadlock",
])

/**
 * Returns the tests, with `passesAlone` set on those that fail only after other tests.
 * @param tries  most failures have other causes, so this gives up if so many tests fail alone before any passes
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
