/** Runs one scenario of the checklist on a Raft behind `--program`. */

import type { Raft, Schedule } from "../../../../projects/08-testing/contract.ts"
import type { TestingWithInvariants } from "../../invariants/with-invariants.ts"
import { ScenarioEnded, type Outcome } from "./outcome.ts"
import type { ScenarioContext } from "./requirements.ts"
import { lastRounds, type Round } from "./rounds.ts"
import type { Scenario } from "./scenarios.ts"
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
  /** If something has not happened: the parts of the schedule in which it should have. */
  readonly rounds: readonly Round[]
}

/** @throws AdapterError */
export function runScenario(scenario: Scenario, setup: ScenarioSetup): ScenarioResult {
  const servers = setup.servers ?? scenario.servers
  const cluster = new ScriptedCluster(setup.testing, setup.raft, servers)
  const outcome = judge(outcomeOf(scenario, cluster, setup), cluster, setup)

  const rounds = outcome.kind === "not live" ? lastRounds(cluster.actions, cluster) : []
  const actions = cluster.actions.slice(0, rounds.at(-1)?.last)
  return { outcome, schedule: { servers, actions }, summary: cluster.summary, rounds }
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
