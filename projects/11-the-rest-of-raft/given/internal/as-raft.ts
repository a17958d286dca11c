/**
 * Provided: Raft with snapshots, membership changes and reads, wrapped as a project 8 `Raft` for the lab. An operator's
 * requests and a client's reads arrive as client commands: `members n1 n2 n3`, `compact` and `read 1`.
 */
import { stepWith } from "#11-the-rest-of-raft"
import type { ServerId, Stepped } from "../../../03-planning/contract.ts"
import type { FullEffect, FullEvent, FullNode } from "../../contract.ts"
import { firstSaved, startNode } from "../node.ts"

const withoutReads = stepWith(["snapshots", "membership"])
const withReads = stepWith(["snapshots", "membership", "reads"])

/** Initially, the first three servers are voters. The others can be added. */
export function initialNode(id: ServerId, servers: readonly ServerId[]): FullNode {
  return startNode(id, firstSaved(servers.slice(0, 3)))
}

/** Handles one event. A proposal that spells out a request, such as `compact`, counts as that request. */
export function step(node: FullNode, event: FullEvent): Stepped<FullNode, FullEffect> {
  const parsed = event.type === "propose" ? parseRequest(node, event) : event
  const chosenStep = involvesReads(node, parsed) ? withReads : withoutReads
  return chosenStep(node, parsed)
}

/** Returns the state after a crash. The snapshot is also persistent. */
export function restart({ id, currentTerm, votedFor, log, snapshot }: FullNode): FullNode {
  return startNode(id, { currentTerm, votedFor, log, snapshot })
}

/**
 * Whether a step needs chapter 5 (reads). It is left out until the first read, so that you can use the lab before you
 * have written it.
 */
function involvesReads({ reading }: FullNode, { type }: FullEvent): boolean {
  return ["read", "Confirm", "ConfirmResponse"].includes(type) || reading.round > 0 || reading.waiting.length > 0
}

/** Returns the request that a proposal spells out, or else the proposal itself. */
export function parseRequest({ lastApplied }: FullNode, event: Extract<FullEvent, { type: "propose" }>): FullEvent {
  const [word, ...rest] = typeof event.command === "string" ? event.command.split(" ") : []
  if (word === "members") return { type: "changeMembership", voters: rest }
  if (word === "read") return { type: "read", read: Number(rest[0] ?? 0) }
  if (word === "compact") return { type: "compact", index: lastApplied, data: `after ${String(lastApplied)} entries` }
  return event
}
