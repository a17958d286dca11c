/** The inputs of a `TestServer`. Timeouts and messages are built by `tests/support/inputs.ts`. */
import { requireUsage } from "#suite"
import type { FullEvent, FullMessage, FullNode } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { proposalFor } from "../../../support/raft/build.ts"
import type { Incoming } from "../../../support/inputs.ts"

export type ServerInput = FullEvent | Pick<Incoming<FullEvent, { readonly node: FullNode }>, "addressedTo">

/** A client proposes a command. */
export const proposal: ServerInput = { addressedTo: ({ node }) => proposalFor(node) }

/** Fills in the fields that depend on the receiver. */
export function eventFor(input: ServerInput, node: FullNode): FullEvent {
  const isInput = input instanceof Object && ("addressedTo" in input || eventTypes.includes(input.type))
  requireUsage(isInput, 'an input such as refusalFrom("n2") or heartbeatTimeout')
  return "addressedTo" in input ? withRefusedIndex(input.addressedTo({ node }), node) : input
}

/** Unless the test says otherwise, a refusal answers the heartbeat that the leader would send now. */
export function withRefusedIndex<Event extends FullEvent>(event: Event, { nextIndex }: FullNode): Event {
  if (event.type !== "AppendEntriesResponse" || event.success || Object.hasOwn(event, "refusedIndex")) return event
  return { ...event, refusedIndex: (nextIndex[event.from] ?? 1) - 1 }
}

export const messageTypes: readonly FullMessage["type"][] = [
  "AppendEntries",
  "AppendEntriesResponse",
  "RequestVote",
  "RequestVoteResponse",
  "InstallSnapshot",
  "InstallSnapshotResponse",
  "Confirm",
  "ConfirmResponse",
  "PreVote",
  "PreVoteResponse",
  "TimeoutNow",
]

const eventTypes: readonly FullEvent["type"][] = [
  ...messageTypes,
  "propose",
  "heartbeatTimeout",
  "electionTimeout",
  "minimumElectionTimeout",
  "changeMembership",
  "transferLeadership",
]

/** The fields that a test can expect a message to have. */
export const messageFields: readonly string[] = [
  "to",
  "term",
  "proposedTerm",
  "prevLogIndex",
  "prevLogTerm",
  "entries",
  "leaderCommit",
  "success",
  "matchIndex",
  "refusedIndex",
  "conflict",
  "lastLogIndex",
  "lastLogTerm",
  "voteGranted",
  "leadershipTransfer",
  "lastIncludedIndex",
  "lastIncludedTerm",
  "configuration",
  "offset",
  "data",
  "done",
  "probe",
  "received",
  "installed",
  "round",
]
