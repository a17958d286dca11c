import { returns, subject } from "#suite"
import type { RaftNode } from "../../projects/03-planning/contract.ts"
import type { Project } from "../../projects/05-log-replication/contract.ts"
import { change, feature, natural, stepped } from "../raft/shapes.ts"
import { Cluster } from "../raft/stepped-cluster.ts"
import { rowsOn } from "../raft/rows.ts"

const shapes = { maxEntries: natural, lead: returns(change), replication: feature, step: returns(stepped) }

export const project = subject<Project>(shapes)

export const rows = rowsOn(project)

/** For random schedules, which take many steps. */
export const quick = subject<Project>(shapes, "sampled")

/** A cluster in which the suite has made n1 the leader. */
export function clusterLedByN1(nodes: readonly RaftNode[]): Cluster {
  const cluster = new Cluster(quick, nodes)
  const node = cluster.node("n1")
  const { set = {}, effects = [] } = project.lead(node)
  cluster.replaceState("n1", "is made leader", { ...node, ...set }, effects)
  return cluster
}
