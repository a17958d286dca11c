/** Runs one scenario of the checklist on a Raft behind `--program`. */

import type { Raft, Schedule } from "../../../../projects/08-testing/contract.ts"
import type { TestingWithInvariants } from "../../invariants/with-invariants.ts"
import { ScenarioEnded, type Outcome } from "./outcome.ts"
import type { Scenario, ScenarioContext } from "./scenarios.ts"
import { ScriptedCluster } from "./scripted-cluster.ts"

export interface ScenarioSetup extends ScenarioContext {
  readonly testing: TestingWithInvariants
  readonly raft: Raft
  /** The size of the cluster, if the user has chosen one. */
  readonly servers: number | undefined
}

export interface ScenarioResult {
  readonly outcome: Outcome
  /** The events that lead to the outcome. */
  readonly schedule: Schedule
  /** What the scenario did, in a few sentences. */
  readonly summary: readonly string[]
}

/**
 * When nothing happens, the schedule ends this many actions for each server after the last change. That is enough to
 * see a few rounds in which the servers get nowhere.
 */
const idleActionsPerServer = 6

/** @throws AdapterError */
export function runScenario(scenario: Scenario, setup: ScenarioSetup): ScenarioResult {
  const servers = setup.servers ?? scenario.servers
  const cluster = new ScriptedCluster(setup.testing, setup.raft, servers)
  const outcome = judge(outcomeOf(scenario, cluster, setup), cluster, setup)

  const lastShown = outcome.kind === "not live" ? cluster.lastChange + idleActionsPerServer * servers : Infinity
  return { outcome, schedule: { servers, actions: cluster.actions.slice(0, lastShown) }, summary: cluster.summary }
}

function outcomeOf(scenario: Scenario, cluster: ScriptedCluster, context: ScenarioContext): Outcome {
  try {
    scenario.run(cluster, context)
    return { kind: "passed" }
  } catch (error) {
    if (error instanceof ScenarioEnded) return error.outcome
    throw error
  }
}

/** Corrects the scenario's own outcome by what the cluster has noticed along the way. */
function judge(
  outcome: Outcome,
  { brokenInvariant, hasGaps }: ScriptedCluster,
  { occurred }: ScenarioContext,
): Outcome {
  if (outcome.kind === "unsafe") return outcome
  if (brokenInvariant) return { kind: "unsafe", violation: brokenInvariant }

  // What seems not to have happened may only have been out of sight.
  const isIncomplete = hasGaps || occurred.has("unknown entries")
  if (outcome.kind === "not live" && isIncomplete) {
    return { kind: "not reached", why: "the adapter's replies did not show every step" }
  }
  return outcome
}
