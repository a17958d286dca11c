/** Turns a step that breaks a rule of projects 5 to 7 into a test's failure. */
import { settings } from "#suite"
import type { Failure } from "../../../workshop/test-runner/suite/protocol.ts"
import type { ObservedStep } from "../../../workshop/raft/invariants/rule-checker.ts"
import { findBrokenRule } from "./broken-rules.ts"

export type { ObservedStep }

/**
 * Checks one step against Figure 2 and the single-server invariants.
 * @param checksTimer  whether a wrong or missing `resetElectionTimer` counts
 * @returns a failure that cites the spec's rules, or `undefined` if the server did exactly what Figure 2 specifies
 */
export function findSpecViolation(step: ObservedStep, checksTimer = true): Failure | undefined {
  const { stage } = settings()
  const breach = findBrokenRule(step, stage, checksTimer)
  if (!breach) return undefined

  const { project, rules, got } = breach
  const isEarlier = project < stage && rules.length > 0
  const expected = isEarlier ? `${breach.expected} (project ${project}, rule ${rules.join(" or ")})` : breach.expected

  const summary = `expected ${expected}, got ${got}`
  return { kind: "wrong-result", summary, expected, got, rules: project === stage ? rules : [] }
}
