/** The inputs that project 11 adds to those in `tests/support/inputs.ts`, for servers, replicas and random walks. */
import { requireUsage, requireOnlyFields } from "#suite"
import type { Index, ServerId, Term } from "../../../projects/03-planning/contract.ts"
import type {
  Configuration,
  FullEvent,
  FullMessage,
  FullNode,
  Snapshot,
} from "../../../projects/11-the-rest-of-raft/contract.ts"
import { envelope, formatFields, type Incoming, type InTerm } from "../../support/inputs.ts"
import { proposalFor, servers } from "../../support/raft/build.ts"
import type { Machines } from "./clusters/machines.ts"

/** What the default values of an input depend on. */
export interface Receiver {
  readonly node: FullNode
  /** The round numbers of all Confirms so far, in order. */
  readonly rounds: ReadonlySet<number>
  readonly machines: Pick<Machines, "externalSnapshotData">
}

interface IncompleteEvent {
  readonly addressedTo: (receiver: Receiver) => FullEvent
  /** Whether the test has chosen a configuration for the message, and so cannot be repeated in others. */
  readonly namesVoters?: boolean
}

export type ServerInput = FullEvent | IncompleteEvent

/** Fills in the fields that depend on the receiver. */
export function completeEvent(input: ServerInput, receiver: Receiver): FullEvent {
  return "addressedTo" in input ? withRefusedIndex(input.addressedTo(receiver), receiver.node) : input
}

/** Unless the test says otherwise, a refusal answers the heartbeat that the leader would send now. */
export function withRefusedIndex<Event extends FullEvent>(event: Event, { nextIndex }: FullNode): Event {
  if (event.type !== "AppendEntriesResponse" || event.success || Object.hasOwn(event, "refusedIndex")) return event
  return { ...event, refusedIndex: (nextIndex[event.from] ?? 1) - 1 }
}

// ---- Timeouts, clients and operators. ----

export const minimumElectionTimeout = { type: "minimumElectionTimeout" } as const

/** A client proposes a command. */
export const proposal: ServerInput = { addressedTo: ({ node }) => proposalFor(node) }

export function changeMembershipTo(voters: readonly ServerId[]): Extract<FullEvent, { type: "changeMembership" }> {
  requireUsage(Array.isArray(voters), 'changeMembershipTo(["n1", "n2"])')
  return { type: "changeMembership", voters }
}

export function transferLeadershipTo(to: ServerId): Extract<FullEvent, { type: "transferLeadership" }> {
  requireUsage(typeof to === "string", 'transferLeadershipTo("n2")')
  return { type: "transferLeadership", to }
}

// ---- Chapter 3: snapshots. ----

export type SnapshotEnd = Pick<Snapshot, "lastIncludedIndex" | "lastIncludedTerm">

export const defaultSnapshotLength = 300

interface ChunkFields extends InTerm, SnapshotEnd {
  /** The chunk has the characters from `offset` up to `end`. By default, it is the whole snapshot. */
  readonly offset?: number
  readonly end?: number
  readonly snapshotLength?: number
  readonly configuration?: Configuration
}

/** A chunk of a snapshot with made-up data. */
export function installSnapshotFrom(from: ServerId, fields: ChunkFields): ServerInput {
  requireOnlyFields(fields, [
    "term",
    "lastIncludedIndex",
    "lastIncludedTerm",
    "offset",
    "end",
    "snapshotLength",
    "configuration",
  ])
  const { lastIncludedIndex, lastIncludedTerm } = fields
  const { snapshotLength = defaultSnapshotLength, offset = 0, end = snapshotLength } = fields
  requireUsage(
    [lastIncludedIndex, lastIncludedTerm].every(Number.isInteger),
    "`lastIncludedIndex` and `lastIncludedTerm`",
  )
  if (fields.configuration) requireOnlyFields(fields.configuration, ["voters", "oldVoters"])

  return {
    namesVoters: fields.configuration !== undefined,
    addressedTo: ({ node, machines }) => {
      const header = envelope(from, node, fields)
      const { configuration = defaultSnapshotConfiguration(node) } = fields
      const data = machines.externalSnapshotData(from, lastIncludedIndex, lastIncludedTerm, snapshotLength)
      const chunk = { offset, data: data.slice(offset, end), done: end === data.length }
      return { type: "InstallSnapshot", ...header, lastIncludedIndex, lastIncludedTerm, configuration, ...chunk }
    },
  }
}

/**
 * Returns the configuration for a snapshot whose test names no voters. If the receiver's configuration is joint, the
 * snapshot has the same. Otherwise the voters are n1 to n3, or n2 to n4 if the receiver is a new server that knows of
 * no voters.
 */
function defaultSnapshotConfiguration({ snapshot: { configuration } }: FullNode): Configuration {
  if (configuration.oldVoters.length > 0) return configuration
  return { voters: configuration.voters.length > 0 ? servers(3) : servers(4).slice(1), oldVoters: [] }
}

type Progress =
  { readonly received: number; readonly installed?: never } | { readonly installed: true; readonly received?: never }

/** A follower has `received` characters of a snapshot, or has `installed` it. By default, it is the receiver's. */
export function snapshotResponseFrom(
  from: ServerId,
  fields: InTerm & Progress & { readonly lastIncludedIndex?: Index },
): Incoming<FullMessage, Pick<Receiver, "node">> {
  requireOnlyFields(fields, ["term", "lastIncludedIndex", "received", "installed"])
  const { received = 0, installed = false } = fields
  requireUsage(Number.isInteger(fields.received) !== installed, "either `received`, a number, or `installed: true`")

  return {
    addressedTo: ({ node }) => {
      const header = envelope(from, node, fields)
      const { lastIncludedIndex = node.snapshot.lastIncludedIndex } = fields
      return { type: "InstallSnapshotResponse", ...header, lastIncludedIndex, received, installed }
    },
    describe: () => `InstallSnapshotResponse from ${from}${formatFields(fields)}`,
  }
}

// ---- Chapter 5: reads. ----

interface RoundFields extends InTerm {
  readonly round?: number
}

/** A leader asks whether it still leads, by default in round 1. */
export function confirmFrom(from: ServerId, fields: RoundFields = {}): ServerInput {
  requireOnlyFields(fields, ["term", "round"])
  return { addressedTo: ({ node }) => ({ type: "Confirm", ...envelope(from, node), round: 1, ...fields }) }
}

/** A follower answers a round of Confirms, by default the newest. */
export function confirmResponseFrom(
  from: ServerId,
  fields: RoundFields = {},
): Incoming<FullMessage, Omit<Receiver, "machines">> {
  requireOnlyFields(fields, ["term", "round"])
  return {
    addressedTo: ({ node, rounds }) => {
      const round = fields.round ?? [...rounds].at(-1) ?? 1
      return { type: "ConfirmResponse", ...envelope(from, node, fields), round }
    },
    describe: () => `ConfirmResponse from ${from}${formatFields(fields)}`,
  }
}

// ---- Chapter 6: pre-vote and leadership transfer. ----

interface PreVoteTerms extends InTerm {
  /** Default: the term after the message's. */
  readonly proposedTerm?: Term
}

/** A server asks whether it would get a vote. By default, its log is empty. */
export function preVoteFrom(
  from: ServerId,
  fields: PreVoteTerms & { readonly lastLogIndex?: Index; readonly lastLogTerm?: Term } = {},
): Incoming<FullMessage> {
  requireOnlyFields(fields, ["term", "proposedTerm", "lastLogIndex", "lastLogTerm"])
  return {
    addressedTo: ({ node }) => {
      const header = envelope(from, node, fields)
      return { type: "PreVote", ...header, proposedTerm: header.term + 1, lastLogIndex: 0, lastLogTerm: 0, ...fields }
    },
    describe: () => `PreVote from ${from}${formatFields(fields)}`,
  }
}

export function preVoteResponseFrom(
  from: ServerId,
  fields: PreVoteTerms & { readonly voteGranted: boolean },
): ServerInput {
  requireOnlyFields(fields, ["term", "proposedTerm", "voteGranted"])
  requireUsage(typeof fields.voteGranted === "boolean", "`voteGranted`: true or false")
  return {
    addressedTo: ({ node }) => {
      const header = envelope(from, node, fields)
      return { type: "PreVoteResponse", ...header, proposedTerm: header.term + 1, ...fields }
    },
  }
}

export function timeoutNowFrom(from: ServerId, fields: InTerm = {}): ServerInput {
  requireOnlyFields(fields, ["term"])
  return { addressedTo: ({ node }) => ({ type: "TimeoutNow", ...envelope(from, node, fields) }) }
}
