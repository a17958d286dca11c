/**
 * The tests call project 7 through `project`, which checks the type of every result. This file also has two helpers for
 * those tests.
 */
import { assertTrue, returns, subject } from "#suite"
import type { Envelope, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Project } from "../../../projects/07-leader-election/contract.ts"
import { stepWithOtherFeature } from "../../support/raft/other-feature.ts"
import type { Cluster } from "../../support/simulated-cluster/stepped-cluster.ts"
import { rowCheckerFor, rowTestsFor } from "../../support/tables/rows.ts"
import { recorded } from "../../support/raft/recording.ts"
import { changeResult, feature, stepResult } from "../../support/shapes.ts"

const shapes = { campaign: returns(changeResult), election: feature, step: returns(stepResult) }

export const project = recorded(subject<Project>(shapes))

export const rows = rowTestsFor(project)
export const row = rowCheckerFor(project)

/** Like `project`, but faster, for random schedules: only some results are compared with their shapes. */
export const sampledProject = recorded(subject<Project>(shapes, "sampled"))

/**
 * Triggers a server's election timeout and delivers all messages, up to `tries` times. Fails if the server is still not
 * the leader.
 */
export function elect(cluster: Cluster, id: string, { tries = 1 } = {}): void {
  for (let round = 0; round < tries && cluster.node(id).role !== "leader"; round++) {
    cluster.timeout(id)
    cluster.settleOrFail()
  }

  assertTrue(cluster.node(id).role === "leader", {
    scenario: `${id} times out, and all messages arrive\n${cluster.trace()}`,
    expected: `${id} to be the leader`,
    got: cluster.format(),
  })
}

/**
 * Whether a message reaches a second feature's handler when that feature is composed with `election`, as in project 11.
 * Always false for a program written in another language, which has no features to compose.
 */
export function handledWithElection(node: RaftNode, message: Envelope): boolean {
  let isHandled = false
  const handle = () => {
    isHandled = true
    return undefined
  }

  stepWithOtherFeature(project, "election", node, { event: message, handle })
  return isHandled
}
