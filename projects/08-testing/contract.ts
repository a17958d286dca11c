/** Types for project 8. Messages, events, effects and server state come from project 3. */

import type {
  Effect,
  Entry,
  Json,
  Message,
  RaftEvent,
  RaftNode,
  ServerId,
  Step,
  Term,
} from "../03-planning/contract.ts"
import type { Project as LogProject } from "../04-the-log/contract.ts"
import type { Project as ReplicationProject } from "../05-log-replication/contract.ts"
import type { Project as ConsensusProject } from "../06-consensus/contract.ts"
import type { Project as ElectionProject } from "../07-leader-election/contract.ts"

/** A Raft implementation: a server's initial state and its step function. */
export interface Raft {
  /** `initialNode` from project 3. */
  initialNode(id: ServerId, voters: readonly ServerId[]): RaftNode
  /** `step` from project 7. */
  readonly step: Step<RaftNode, RaftEvent, Effect>
}

// ---- A cluster, and what can happen in it. ----

/** A cluster as plain data. Applying an action produces a new `World`. */
export interface World {
  /** The servers n1, n2, …, in this order. */
  readonly nodes: readonly RaftNode[]
  /** The messages in flight, oldest first. A message that was sent twice appears twice. */
  readonly inFlight: readonly Message[]
  readonly history: HistoryVariables
}

/** A single event in a cluster. */
export type Action =
  /** The election timer fires. */
  | { readonly type: "timeout"; readonly server: ServerId }
  /** The heartbeat timer fires. */
  | { readonly type: "heartbeat"; readonly server: ServerId }
  | { readonly type: "propose"; readonly server: ServerId; readonly command: Json }
  /** The server crashes and restarts with only its persistent state (Figure 2). */
  | { readonly type: "crash"; readonly server: ServerId }
  /** A message in flight arrives. */
  | { readonly type: "deliver"; readonly message: Message }
  /** A message arrives, and a copy of it stays in flight. */
  | { readonly type: "duplicate"; readonly message: Message }
  /** A message is lost. */
  | { readonly type: "drop"; readonly message: Message }

/** A sequence of actions to apply to a new cluster of the given size. */
export interface Schedule {
  readonly servers: number
  readonly actions: readonly Action[]
}

// ---- Properties. ----

/** History variables: what the properties need to know about the past. Raft itself never reads them. */
export interface HistoryVariables {
  /** For each term, the first server seen as its leader. */
  readonly leaders: Readonly<Record<Term, ServerId>>
  /** For each index, the first entry that any server considered committed. Index 1 is at position 0. */
  readonly committed: readonly Committed[]
  /** Like `committed`, but for applied entries. */
  readonly applied: readonly Entry[]
}

export interface Committed extends Entry {
  /** The `currentTerm` of the first server that considered the entry committed. */
  readonly by: Term
}

/** The effect of one action on one server, and the resulting state of the cluster. */
export interface Transition {
  readonly before: RaftNode
  readonly after: RaftNode
  /** The effects of the step; empty after a crash. */
  readonly effects: readonly Effect[]
  /** All servers, after the action. */
  readonly nodes: readonly RaftNode[]
  /** The history, including this transition. */
  readonly history: HistoryVariables
}

/** The part of a `Transition` that a property examines. */
export type Scope =
  /** One server's step: only `before`, `after` and `effects`. */
  | "step"
  /**
   * The resulting state: `nodes` and `history`. The property may use the other fields only to skip unnecessary work.
   */
  | "state"

/** An invariant: a property that must hold after every transition. */
export interface Always {
  readonly kind: "always"
  readonly name: string
  readonly of: Scope
  /**
   * Returns `null` if the property holds, or else a description of the violation that includes the servers, terms and
   * indexes.
   */
  broken(transition: Transition): string | null
}

/** A property that must hold after some transition. */
export interface Sometimes {
  readonly kind: "sometimes"
  readonly name: string
  readonly of: Scope
  happens(transition: Transition): boolean
}

export type Property = Always | Sometimes

export interface Violation {
  /** The property's name, or `step throws`. */
  readonly property: string
  /** The description returned by `broken`, or the error message. */
  readonly what: string
}

// ---- The fuzzer (`search`) and the model checker (`exhaust`). ----

export interface Acted {
  readonly world: World
  /** `null` if the action dropped a message. */
  readonly transition: Transition | null
}

export interface Replayed {
  /** The cluster at the end of the schedule, or at the violation. */
  readonly world: World
  readonly violation: Violation | null
  /** The actions that were actually applied, up to the one that caused the violation. */
  readonly schedule: Schedule
}

export interface SearchOptions {
  readonly raft: Raft
  readonly servers: number
  /** The seed of the first schedule, a natural number. */
  readonly seed: number
  /** The maximum number of schedules. Default: 1,000. */
  readonly schedules?: number
  /** The number of actions in a schedule. Default: 250. */
  readonly actions?: number
  /** The properties to check. Default: `properties`. */
  readonly properties?: readonly Property[]
  /** Called after every schedule. */
  readonly onProgress?: (progress: SearchProgress) => void
}

/** What the fuzzer needs in order to make up one schedule, and to run it. */
export interface ScheduleOptions {
  readonly raft: Raft
  readonly servers: number
  /** This schedule's own seed. */
  readonly seed: number
  /** The maximum number of actions. */
  readonly length: number
  /** The properties to check after each action. */
  readonly properties: readonly Property[]
}

export interface SearchProgress {
  readonly schedules: number
  /** The total number of actions across all schedules. */
  readonly actions: number
}

export interface Searched extends SearchProgress {
  /** The first violation, which ends the search; `null` when there is none. */
  readonly found: Found | null
  /** The names of the `sometimes` properties that never held. */
  readonly never: readonly string[]
}

export interface Found {
  /** A search with this seed finds the violation in its first schedule. */
  readonly seed: number
  /** The schedule, ending with the action that caused the violation. */
  readonly schedule: Schedule
  readonly violation: Violation
}

/** The limits within which the model checker, `exhaust`, tries every schedule. */
export interface Bounds {
  readonly servers: number
  /** The election timer does not fire on a server whose `currentTerm` has reached this value. */
  readonly terms: number
  /** No commands are proposed to a server whose log has reached this length. */
  readonly entries: number
  /** The maximum number of distinct messages in flight. */
  readonly messages: number
  /** The maximum number of crashes across all servers. */
  readonly crashes: number
}

export interface ExhaustOptions {
  readonly raft: Raft
  readonly bounds: Bounds
  /**
   * The granularity of the search: one `Action` per step, or a whole election or replication round. Default:
   * `messages`.
   */
  readonly mode?: "messages" | "rounds"
  /** Whether worlds that differ only in server names are treated as the same. Default: true. */
  readonly symmetry?: boolean
  /** The properties to check. Default: `properties`. */
  readonly properties?: readonly Property[]
  /** The maximum number of states to visit. Default: no limit. */
  readonly maxStates?: number
  /** Called each time all states at a given distance from the initial state have been explored. */
  readonly onProgress?: (progress: ExhaustProgress) => void
}

export interface ExhaustProgress {
  readonly states: number
  /** The distance from the initial state to the states just explored, in actions (or rounds). */
  readonly depth: number
}

export interface Exhausted {
  /** The number of states found, including the initial state. */
  readonly states: number
  /** The greatest distance from the initial state to any state found, in actions (or rounds). */
  readonly depth: number
  /** Whether every action was tried in every state within the bounds. */
  readonly complete: boolean
  /** A violation reached in the fewest actions (or rounds), or `null` if there is none. A violation ends the search. */
  readonly found: Omit<Found, "seed"> | null
  readonly never: readonly string[]
}

// ---- Your own tests. ----

/** A complete Raft implementation: `initialNode` and `step`, and everything that projects 4 to 7 export. */
export interface RaftUnderTest extends Raft {
  readonly log: LogProject
  readonly replication: ReplicationProject
  readonly consensus: ConsensusProject
  readonly election: ElectionProject
}

export interface Test {
  /** A short description of the test. */
  readonly name: string
  /** @throws an error of any type if `raft` is incorrect. The message explains what is wrong. */
  run(raft: RaftUnderTest): void
}

/** What `projects/08-testing/index.ts` exports. */
export interface Project {
  readonly emptyHistory: HistoryVariables

  /** Returns `history` updated with any new information from `after`. */
  remember(history: HistoryVariables, after: RaftNode): HistoryVariables

  readonly properties: readonly Property[]

  /** Returns a violation for the first property that is broken at `transition`, or `null` if all of them hold. */
  inspect(properties: readonly Property[], transition: Transition): Violation | null

  /** Returns the server's state after a crash. */
  restart(raft: Raft, node: RaftNode): RaftNode

  /** Returns a new cluster. */
  begin(raft: Raft, servers: number): World

  /** Applies one action to `world`. Returns `null` if the action is impossible. */
  act(raft: Raft, world: World, action: Action): Acted | null

  /** Applies a schedule's actions up to the first violation, skipping impossible ones. */
  replay(raft: Raft, schedule: Schedule, properties?: readonly Property[]): Replayed

  /** The fuzzer: runs random schedules until one violates a property. */
  search(options: SearchOptions): Searched

  /**
   * Returns a shorter schedule that breaks the same property and contains no unnecessary actions.
   * @throws Error if the schedule does not break any property
   */
  shrink(raft: Raft, schedule: Schedule, properties?: readonly Property[]): Schedule

  /** Describes a schedule in plain English. */
  explain(raft: Raft, schedule: Schedule, properties?: readonly Property[]): string

  /** The model checker: tries all schedules within the bounds. */
  exhaust(options: ExhaustOptions): Exhausted

  readonly tests: readonly Test[]
}
