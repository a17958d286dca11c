/**
 * The tests call project 5 through the wrapper below, which checks the type of every result.
 */
import { returns, subject } from "#suite"
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Project } from "../../../projects/05-log-replication/contract.ts"
import { changeResult, feature, natural, stepResult } from "../../support/shapes.ts"
import { Cluster } from "../../support/simulated-cluster/stepped-cluster.ts"
import { rowTestsFor } from "../../support/tables/rows.ts"
import { recorded } from "../../support/raft/recording.ts"

const shapes = { maxEntries: natural, lead: returns(changeResult), replication: feature, step: returns(stepResult) }

export const project = recorded(subject<Project>(shapes))

export const rows = rowTestsFor(project)

/** Like `project`, but faster, for random schedules: only some results are compared with their shapes. */
export const sampledProject = recorded(subject<Project>(shapes, "sampled"))

/** A cluster in which the suite has made n1 the leader. */
export function clusterLedByN1(nodes: readonly RaftNode[]): Cluster {
  const cluster = new Cluster(sampledProject, nodes)
  cluster.lead("n1", project.lead)
  return cluster
}
