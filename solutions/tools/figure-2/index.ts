// What Figure 2 requires of a server for each event. `invariants.ts` says what no step may do; the rules in `figure-2/`
// say only what a step must do. The suites for projects 5 to 7 also check every step against them, so they must not
// depend on those projects.

import type { Effect, RaftEvent, RaftNode, Step } from "../../../projects/03-planning/contract.ts"
import { brokenInvariant } from "../invariants/invariants.ts"
import { commitmentRules } from "./commitment.ts"
import { electionRules } from "./election.ts"
import { replicationRules } from "./replication.ts"
import type { Breach, Rule } from "./rule.ts"
import { freeze } from "../../08-testing/optional/tests/for-all.ts"
import { observe } from "./observe.ts"

export { commitmentRules, electionRules, replicationRules, type Breach }

/**
 * All rules, in the order in which a server acts, so that the first rule to break is the cause and not a consequence.
 */
export const figure2: readonly Rule[] = [...electionRules, ...replicationRules, ...commitmentRules]

/** Returns how the step breaks the first rule that it breaks, or `null` if it obeys them all. */
export function findBreach(
  rules: readonly Rule[],
  before: RaftNode,
  event: RaftEvent,
  after: RaftNode,
  effects: readonly Effect[],
): Breach | null {
  const observed = observe(before, event, after, effects)
  for (const rule of rules) {
    const breach = rule(observed)
    if (breach) return breach
  }
  return null
}

/** Wraps `step` so that it throws if a step breaks an invariant or one of the given rules. */
export function withRuleChecks<E extends RaftEvent>(
  step: Step<RaftNode, E, Effect>,
  rules: readonly Rule[] = figure2,
): Step<RaftNode, E, Effect> {
  return (before, event) => {
    const stepped = step(freeze(before), freeze(event))
    const { state: after, effects } = stepped
    const breach = findBreach(rules, before, event, after, effects)
    const broken = breach
      ? `expected ${breach.expected}, got ${breach.got}`
      : brokenInvariant({ before, after, effects })?.what
    if (broken === undefined) return stepped

    const details = [before, event, stepped].map((value) => JSON.stringify(value))
    throw new Error([`${broken}.`, ...details].join("\n"))
  }
}
