import type { StudentFunction } from "../coverage/instrumented-project.ts"
import type { TestOutcome } from "../outcome.ts"

/** The student's functions that ran on the way to a test's failure, in the order in which they began. */
export function functionsRunIn({ coverage, failure }: TestOutcome): readonly StudentFunction[] {
  const probes = failure?.callTrace?.probes ?? []
  const owners = probes.flatMap((probe) => coverage?.functions.find((each) => each.probes.includes(probe)) ?? [])
  return [...new Set(owners)]
}
