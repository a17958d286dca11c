import { subject } from "#suite"
import type { RaftNode } from "../../projects/03-planning/contract.ts"
import type { Project } from "../../projects/05-log-replication/contract.ts"
import { change, stepped } from "../raft/shapes.ts"
import { Cluster } from "../raft/stepped-cluster.ts"
import { rowsOn } from "../raft/rows.ts"

const exports = { maxEntries: "value", lead: "function", replication: "value", step: "function" } as const

export const project = subject<Project>({ exports, returns: { lead: change, step: stepped } })

export const rows = rowsOn(project)

/** Like `project`, but does not validate the shape of results. Used by random schedules, which take many steps. */
export const quick = subject<Project>({ exports })

/** A cluster in which the suite has made n1 the leader. */
export function led(nodes: readonly RaftNode[]): Cluster {
  const cluster = new Cluster(quick, nodes)
  const node = cluster.node("n1")
  const { set = {}, effects = [] } = project.lead(node)
  cluster.replaceState("n1", "is made leader", { ...node, ...set }, effects)
  return cluster
}
