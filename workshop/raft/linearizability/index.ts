/** The linearizability checker for client histories of reads, writes and compare-and-set operations. */
import type { Operation } from "../../../projects/09-simulation/contract.ts"
import { groupBy, toConstraint } from "./constraint.ts"
import { explain } from "./explain.ts"
import { linearize, shrinkCounterexample } from "./linearize.ts"

export type { Operation }

type LinearizabilityResult =
  | { readonly linearizable: true }
  | {
      /** `null`: unknown, because the search gave up. The problem is NP-complete. */
      readonly linearizable: false | null
      readonly key: string
      /** A few operations on this key that have no valid order, no matter which others took effect. */
      readonly counterexample: readonly Operation[]
      /** A diagram and a description of these operations. */
      readonly explanation: string
    }

/** The default limit on search steps for each key. A search of this length takes a few seconds. */
const defaultSteps = 100_000

/**
 * Checks whether a history is linearizable: each operation takes effect at a single point between its invocation and
 * its return. It is enough to check each key separately (Herlihy and Wing's locality property; see also Horn and
 * Kroening: https://arxiv.org/abs/1504.00204).
 * @param steps  the maximum number of search steps per key
 */
export function checkLinearizable(history: readonly Operation[], steps = defaultSteps): LinearizabilityResult {
  let verdict: LinearizabilityResult = { linearizable: true }

  for (const [key, operations] of groupBy(history, (operation) => operation.key)) {
    const problem = { constraints: operations.map(toConstraint), initialValues: [null] }
    const result = linearize(problem, steps)
    if (result === "linearizable") continue

    if (result) {
      const constraints = shrinkCounterexample(problem, result).toSorted((a, b) => a.invoked - b.invoked)
      const counterexample = constraints.map(({ operation }) => operation)
      return { linearizable: false, key, counterexample, explanation: explain(counterexample) }
    }

    const explanation = `Gave up after ${steps.toLocaleString("en-US")} steps without finding an order or proving that none exists.`
    verdict = { linearizable: null, key, counterexample: [], explanation } // another key may still have a violation
  }

  return verdict
}
