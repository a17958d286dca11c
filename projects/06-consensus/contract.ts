/** Types for project 6. Messages, events, effects and node state are defined in `../03-planning/contract.ts`. */

import type {
  AppendEntries,
  Effect,
  Feature,
  Index,
  Json,
  RaftNode,
  ServerId,
  Step,
  Term,
} from "../03-planning/contract.ts"
import type { ReplicationEvent } from "../05-log-replication/contract.ts"

/** An application: a pure state machine, such as project 1's key-value store. */
export interface StateMachine<M, R> {
  /** The state before the first command. */
  readonly initial: M
  /** Must return the same result for the same arguments on every server. It is never called with a `null` command. */
  apply(state: M, command: Json): { readonly state: M; readonly result: R }
}

/** A proposal that is in the leader's log but has not been answered yet. */
export interface Waiting<P> {
  readonly index: Index
  readonly term: Term
  /** Any value that identifies the client; project 10 stores its connection here. It is opaque to `serve`. */
  readonly proposal: P
}

/** The application state on one server. */
export interface Service<M, P> {
  /** The state machine's state after the most recently applied entry. */
  readonly machine: M
  /** The proposals that have not been answered yet, in any order. */
  readonly waiting: readonly Waiting<P>[]
}

/** The answer to a proposal. */
export type Answer<P, R> =
  /** The command was applied. */
  | { readonly type: "applied"; readonly proposal: P; readonly result: R }
  /** The proposal's entry is lost: the command was not applied, and never will be. */
  | { readonly type: "overwritten"; readonly proposal: P }
  /** This server is not the leader. `leader` is the current leader, if known. */
  | { readonly type: "refused"; readonly proposal: P; readonly leader: ServerId | null }

export interface Served<M, P, R> {
  readonly service: Service<M, P>
  readonly answers: readonly Answer<P, R>[]
}

/** What `projects/06-consensus/index.ts` exports. */
export interface Project {
  /** Commitment as a feature. Projects 7 and 11 combine it with their own features. */
  readonly commitment: Feature<RaftNode, AppendEntries, Effect>

  /**
   * Handles one event on one server: `compose(replication, commitment)`. Assumes that all messages are from the current
   * term.
   */
  readonly step: Step<RaftNode, ReplicationEvent, Effect>

  startService<M, R, P>(machine: StateMachine<M, R>): Service<M, P>

  /**
   * Executes a step's application effects (`accepted`, `refused` and `apply`) in order.
   * @param proposal  what was proposed in this step; omitted when the step handled another kind of event
   * @throws Error if `effects` contains `accepted` or `refused` but no proposal was given. The message mentions
   *   `proposal`.
   */
  serve<M, R, P>(
    machine: StateMachine<M, R>,
    service: Service<M, P>,
    effects: readonly Effect[],
    proposal?: P,
  ): Served<M, P, R>
}
