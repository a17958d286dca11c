/** Provided: the types for the roll call, and the helper `ask`. */
import type { Feature, RaftNode, ServerId } from "../contract.ts"

export interface CallNode extends RaftNode {
  /** How many times this server has called. */
  readonly round: number
  /** Who has answered in this round. */
  readonly present: readonly ServerId[]
  /** Whether a quorum is present, so that the meeting has opened. */
  readonly isOpen: boolean
}

export interface CallMessage<Type = "Who" | "Me"> {
  readonly type: Type
  readonly from: ServerId
  readonly to: ServerId
  readonly round: number
}

export type CallEvent = { readonly type: "call" } | CallMessage<"Who"> | CallMessage<"Me">

export type CallEffect = { readonly type: "send"; readonly message: CallMessage } | { readonly type: "opened" }

/** The effect that asks `to` whether it is there, in `node`'s round. */
export function ask(node: CallNode, to: ServerId): CallEffect {
  return { type: "send", message: { type: "Who", from: node.id, to, round: node.round } }
}

// ---- You can stop reading here. ----

/** What your `../roll-call.ts` exports. */
export interface Exercise {
  readonly rollCall: Feature<CallNode, CallEvent, CallEffect>
}
