/** The inputs that project 11 adds to those in `tests/support/inputs.ts`. */
import { requireUsage } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullEvent, FullInput, FullMessage, FullNode } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import {
  envelope,
  formatClientInput,
  formatFields,
  requireOnlyFields,
  type Incoming,
  type InTerm,
} from "../../../support/inputs.ts"
import { withRefusedIndex } from "../driver/inputs.ts"
import { formatFullEvent } from "../format.ts"

interface Receiver {
  readonly node: FullNode
  readonly sent: readonly FullMessage[]
}

export type TestInput = FullInput<string> | Incoming<FullMessage, Receiver>

export const minimumElectionTimeout = { type: "minimumElectionTimeout" } as const

export function changeMembershipTo(voters: readonly ServerId[]): Extract<FullEvent, { type: "changeMembership" }> {
  requireUsage(Array.isArray(voters), 'changeMembershipTo(["n1", "n2"])')
  return { type: "changeMembership", voters }
}

export function transferLeadershipTo(to: ServerId): TestInput {
  requireUsage(typeof to === "string", 'transferLeadershipTo("n2")')
  return { type: "transferLeadership", to }
}

/** A follower answers the newest round of Confirms that the receiver has sent. */
export function confirmResponseFrom(from: ServerId, fields: InTerm = {}): TestInput {
  requireOnlyFields(fields, ["term"])
  return {
    addressedTo: ({ node, sent }) => {
      const rounds = new Set(sent.filter((message) => message.type === "Confirm").map(({ round }) => round))
      return { type: "ConfirmResponse", ...envelope(from, node, fields), round: [...rounds].at(-1) ?? 1 }
    },
    describe: () => `ConfirmResponse from ${from}${formatFields(fields)}`,
  }
}

/** A follower has `received` characters of the receiver's snapshot, and needs more. */
export function snapshotResponseFrom(from: ServerId, fields: { readonly received: number }): TestInput {
  requireOnlyFields(fields, ["received"])
  requireUsage(Number.isInteger(fields.received), "`received`: a number of characters")
  return {
    addressedTo: ({ node }) => {
      const { lastIncludedIndex } = node.snapshot
      return {
        type: "InstallSnapshotResponse",
        ...envelope(from, node),
        lastIncludedIndex,
        ...fields,
        installed: false,
      }
    },
    describe: () => `InstallSnapshotResponse from ${from}${formatFields(fields)}`,
  }
}

/** A server with an empty log asks whether it would get a vote in the next term. */
export function preVoteFrom(from: ServerId, fields: InTerm = {}): TestInput {
  requireOnlyFields(fields, ["term"])
  return {
    addressedTo: ({ node }) => {
      const header = envelope(from, node, fields)
      return { type: "PreVote", ...header, proposedTerm: header.term + 1, lastLogIndex: 0, lastLogTerm: 0 }
    },
    describe: () => `PreVote from ${from}${formatFields(fields)}`,
  }
}

/** Fills in the fields of a message that depend on its receiver. */
export function completeInput(input: TestInput, receiver: Receiver): FullInput<string> {
  return "addressedTo" in input ? withRefusedIndex(input.addressedTo(receiver), receiver.node) : input
}

export function formatInput(input: TestInput): string {
  if ("addressedTo" in input) return input.describe()
  return "client" in input ? formatClientInput(input) : formatFullEvent(input)
}

export const formatBatch = (inputs: readonly TestInput[]): string => inputs.map(formatInput).join(" and ")
