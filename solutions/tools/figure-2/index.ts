// What Figure 2 requires of a server for each event. `../invariants/` says what no step may do; the rules here say only
// what a step must do. The suites for projects 5 to 7 check every step against them, so they must not depend on those
// projects.

import type { Effect, RaftEvent, RaftNode } from "../../../projects/03-planning/contract.ts"
import { commitmentRules } from "./commitment.ts"
import { electionRules } from "./election.ts"
import { replicationRules } from "./replication.ts"
import type { Breach, Rule } from "./rule.ts"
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
