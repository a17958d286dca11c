/** Formats servers and events for failure messages. */
import { showOnOneLine } from "#suite"
import type { RaftEvent } from "../../../projects/03-planning/contract.ts"
import type { FullEvent, FullNode } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { isReplicating } from "../../../projects/11-the-rest-of-raft/given/progress.ts"
import { formatEvent, formatNode, hasDefaultVoters } from "../../raft/format.ts"

const basicEventTypes = new Set<string>([
  "AppendEntries",
  "AppendEntriesResponse",
  "RequestVote",
  "RequestVoteResponse",
  "propose",
  "heartbeatTimeout",
  "electionTimeout",
])

/** Whether this event type also exists in projects 3 to 7. */
export function isBasicEvent<E extends FullEvent>(event: E): event is E & RaftEvent {
  return basicEventTypes.has(event.type)
}

export function formatFullNode(node: FullNode): string {
  // `formatNode` does not show the voters if they are the default ones. In this project the voters can change, so they
  // are added here in that case.
  const voters = hasDefaultVoters(node) ? `, voters ${node.voters.join(" ")}` : ""
  const peers = node.role === "leader" ? Object.keys(node.nextIndex).filter((peer) => isReplicating(node, peer)) : []
  const replicating = peers.length > 0 ? `, in the replicate state: ${peers.join(" ")}` : ""
  // `node.heard` says whether the server has heard from a leader within the minimum election timeout (rule 37).
  return `${formatNode(node)}${voters}${replicating}${node.heard ? ", hears from a leader" : ""}`
}

export function formatFullEvent(event: FullEvent): string {
  if (isBasicEvent(event)) {
    const isTransfer = "leadershipTransfer" in event && event.leadershipTransfer
    if ("refusedIndex" in event) return `${formatEvent(event)}, refusedIndex ${event.refusedIndex}`
    return formatEvent(event) + (isTransfer ? ", at the leader's request" : "")
  }

  const { type, ...fields } = event
  if (!("from" in event)) return `${type} ${showOnOneLine(fields)}`

  const { from, to, term, ...rest } = fields as typeof event
  const data = "data" in rest ? { ...rest, data: `${rest.data.length} characters` } : rest
  return `${type} from ${from} to ${to} (term ${term}, ${showOnOneLine(data)})`
}
