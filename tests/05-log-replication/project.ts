/**
 * The tests call project 5 through the wrapper below, which checks the type of every result.
 */
import { returns, subject } from "#suite"
import type { RaftNode } from "../../projects/03-planning/contract.ts"
import type { Project } from "../../projects/05-log-replication/contract.ts"
import { changeResult, feature, natural, stepResult } from "../raft/shapes.ts"
import { Cluster } from "../raft/stepped-cluster.ts"
import { rowTestsFor } from "../raft/rows.ts"

const shapes = { maxEntries: natural, lead: returns(changeResult), replication: feature, step: returns(stepResult) }

export const project = subject<Project>(shapes)

export const rows = rowTestsFor(project)

/** Like `project`, but faster, for random schedules: only some results are compared with their shapes. */
export const sampledProject = subject<Project>(shapes, "sampled")

/** A cluster in which the suite has made n1 the leader. */
export function clusterLedByN1(nodes: readonly RaftNode[]): Cluster {
  const cluster = new Cluster(sampledProject, nodes)
  const node = cluster.node("n1")
  const { set = {}, effects = [] } = project.lead(node)
  cluster.replaceState("n1", "is made leader", { ...node, ...set }, effects)
  return cluster
}
