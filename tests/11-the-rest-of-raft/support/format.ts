/** Formats servers and events for failure messages. */
import type { RaftEvent } from "../../../projects/03-planning/contract.ts"
import type { FullEvent, FullNode } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { isReplicating } from "../../../projects/11-the-rest-of-raft/given/progress.ts"
import { server, raftEvents } from "../../support/raft/build.ts"
import { changedFields, formatBriefly } from "../../support/raft/changes.ts"
import type { ObservedStep } from "./configurations.ts"
import { formatEvent, formatNode, hasDefaultVoters } from "../../support/raft/format.ts"

/** Whether this event type also exists in projects 3 to 7. */
export function isBasicEvent<E extends FullEvent>(event: E): event is E & RaftEvent {
  return raftEvents.has(event.type)
}

/**
 * The values that a server usually has in the fields that this project adds. The snapshot's configuration is left out,
 * because the voters are always shown.
 */
const usualFields = {
  snapshot: { lastIncludedIndex: 0, lastIncludedTerm: 0, data: "" },
  receiving: null,
  installing: {},
  reading: { waiting: [], round: 0, confirmed: 0, acks: [], began: null, leaseUntil: 0 },
  preVote: { term: 0, granted: [] },
  active: [],
  change: null,
  transfer: null,
  toldIn: 0,
} satisfies { [Field in keyof FullNode]?: Partial<FullNode[Field]> }

/** The fields that `formatFullNode` describes in its own words. */
const describedFields = new Set([...Object.keys(server("n1")), "heard", "replicating"])

/** Describes a server on one line, with every field of a chapter, or of the student's, that has an unusual value. */
export function formatFullNode(node: FullNode): string {
  const facts: string[] = []

  // `formatNode` does not show the voters if they are the default ones, but in this project they can change.
  if (hasDefaultVoters(node)) facts.push(`voters ${node.voters.join(" ")}`)

  const peers = node.role === "leader" ? Object.keys(node.nextIndex).filter((peer) => isReplicating(node, peer)) : []
  if (peers.length > 0) facts.push(`in the replicate state: ${peers.join(" ")}`)

  // `heard` says whether the server has heard from a leader within the minimum election timeout (rule 40).
  if (node.role !== "leader") facts.push(`heard ${node.heard}`)

  const { lastIncludedIndex, lastIncludedTerm, data } = node.snapshot
  const fields = Object.entries({ ...node, snapshot: { lastIncludedIndex, lastIncludedTerm, data } })
  const others = Object.fromEntries(fields.filter(([name]) => !describedFields.has(name)))
  return formatNode(node, [...facts, ...changedFields(usualFields, others)])
}

/** The features of projects 5 to 7, as the names in `because` begin. */
const isOfEarlierProject = /^(replication|commitment|election)\./

/** Whether a step only moves entries or votes along, as it would without any chapter. A short trace leaves it out. */
export function isRoutine(
  { before, event, after }: Omit<ObservedStep, "effects">,
  because: readonly string[],
): boolean {
  const isUneventful = before.role === after.role && before.currentTerm === after.currentTerm
  const isBackground = event.type.endsWith("Timeout") || (isBasicEvent(event) && "from" in event)
  return isBackground && isUneventful && because.every((part) => isOfEarlierProject.test(part))
}

export function formatFullEvent(event: FullEvent): string {
  if (isBasicEvent(event)) {
    const facts = [formatEvent(event)]
    if ("refusedIndex" in event) facts.push(`refusedIndex ${event.refusedIndex}`)
    if ("conflict" in event) facts.push(`conflict ${formatBriefly(event.conflict)}`)
    if ("leadershipTransfer" in event && event.leadershipTransfer) facts.push("at the leader's request")
    return facts.join(", ")
  }

  const { type, ...fields } = event
  if (!("from" in event)) return Object.keys(fields).length === 0 ? type : `${type} ${formatBriefly(fields)}`

  const { from, to, term, ...rest } = fields as typeof event
  const details = Object.entries({ term, ...rest }).map(([name, value]) => `${name} ${formatBriefly(value)}`)
  return `${type} from ${from} to ${to} (${details.join(", ")})`
}
