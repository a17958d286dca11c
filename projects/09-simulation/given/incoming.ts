/** Provided. The types of what goes into a simulated server, and of what it reports. */

import type { Effect, RaftEvent, RaftNode, Stepped } from "../../03-planning/contract.ts"
import type { Answer } from "../../06-consensus/contract.ts"
import type { Raft } from "../../08-testing/contract.ts"
import type { Distribution, Random, Timers, VirtualClock } from "../contract.ts"
import type { Command, Result } from "./store.ts"

/** A client's request, with a callback for the reply. */
export interface Proposal {
  readonly command: Command
  reply(answer: Answer<Proposal, Result>): void
}

/** An item waiting in a server's queue. */
export interface Incoming {
  readonly event: RaftEvent
  /** The message's number, if the event is a message. */
  readonly message?: number
  /** The client's request, if the event is a proposal. */
  readonly proposal?: Proposal
}

/** A step that has been executed and saved. */
export interface SavedStep {
  readonly incoming: Incoming
  readonly before: RaftNode
  readonly stepped: Stepped<RaftNode, Effect>
}

/** A server's dependencies and callbacks. */
export interface ServerContext {
  readonly raft: Raft
  readonly clock: VirtualClock
  readonly timers: Timers
  readonly disk: Distribution
  /** The server's own stream of random numbers. */
  readonly random: Random
  /** Call this once a step is saved and the server's `node` has the new state. It sends the step's messages. */
  onStep(step: SavedStep): void
  /** Call this after a crash, once the server's `node` holds the restarted state. */
  onCrash(before: RaftNode, after: RaftNode): void
}
