import { notImplemented } from "../not-implemented.ts"
import type { FullStep } from "./contract.ts"
import type { Part } from "./given/parts.ts"

// 11b: the end of section 5.3. Neither half requires a change to project 5. Why not?

/** Wraps a whole step, on followers: adds what the follower has at `prevLogIndex` to each refusal. */
export function withConflicts(step: FullStep): FullStep {
  return notImplemented("withConflicts", "11, rules 7 and 8")
}

/** On leaders: a guard sees a refusal first. Then project 5's handler backs up by one index and retries. */
export const backtracking: Part<never> = {
  name: "backtracking",
  guards: { skip: () => notImplemented("backtracking: the leader's half", "11, rule 9") },
  handlers: {},
}
