/**
 * Given: Raft with snapshots and membership changes, wrapped as a project 8 `Raft` for the lab. An operator's requests
 * arrive as client commands: `members n1 n2 n3` and `compact`.
 */
import { stepWith } from "#11-the-rest-of-raft"
import type { ServerId, Stepped } from "../../03-planning/contract.ts"
import type { FullEffect, FullEvent, FullNode } from "../contract.ts"
import { firstSaved, startNode } from "./node.ts"

const full = stepWith(["snapshots", "membership"])

/** Initially, the first three servers are voters. The others can be added. */
export function initialNode(id: ServerId, servers: readonly ServerId[]): FullNode {
  return startNode(id, firstSaved(servers.slice(0, 3)))
}

export function step(node: FullNode, event: FullEvent): Stepped<FullNode, FullEffect> {
  return full(node, event.type === "propose" ? asked(node, event) : event)
}

/** Returns the state after a crash. The snapshot is also persistent. */
export function restart({ id, currentTerm, votedFor, log, snapshot }: FullNode): FullNode {
  return startNode(id, { currentTerm, votedFor, log, snapshot })
}

function asked({ lastApplied }: FullNode, event: Extract<FullEvent, { type: "propose" }>): FullEvent {
  const [word, ...voters] = typeof event.command === "string" ? event.command.split(" ") : []
  if (word === "members") return { type: "changeMembership", voters }
  if (word === "compact") return { type: "compact", index: lastApplied, data: `after ${String(lastApplied)} entries` }
  return event
}
