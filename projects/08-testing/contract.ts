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

/** Any Raft: a server's initial state and how it reacts to events. */
export interface Raft {
  /** `initialNode` from project 3. */
  initialNode(id: ServerId, voters: readonly ServerId[]): RaftNode
  /** `step` from project 7. */
  readonly step: Step<RaftNode, RaftEvent, Effect>
}

// ---- A cluster, and what can happen in it. ----------------------------------------------------------------------------

/** A cluster as plain data: an action returns a new one. */
export interface World {
  /** The servers n1, n2, …, in this order. */
  readonly nodes: readonly RaftNode[]
  /** The messages in flight, oldest first. A message that was sent twice is in the list twice. */
  readonly inFlight: readonly Message[]
  readonly history: History
}

/** One thing that happens. */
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

// ---- What must hold. --------------------------------------------------------------------------------------------------

/** What the properties need to know about the past. */
export interface History {
  /** For each term, the first server seen as its leader. */
  readonly leaders: Readonly<Record<Term, ServerId>>
  /** For each index, the first entry that a server considered committed there. Index 1 is at position 0. */
  readonly committed: readonly Committed[]
  /** The same for entries that a server has applied. */
  readonly applied: readonly Entry[]
}

export interface Committed extends Entry {
  /** The `currentTerm` of the first server that considered the entry committed. */
  readonly by: Term
}

/** What one action did to one server, and the cluster after it. */
export interface Moment {
  readonly before: RaftNode
  readonly after: RaftNode
  /** The effects of the step; empty after a crash. */
  readonly effects: readonly Effect[]
  /** All servers, after the action. */
  readonly nodes: readonly RaftNode[]
  /** The history, including this moment. */
  readonly history: History
}

/** What a property looks at. */
export type Scope =
  /** One server's step: only `before`, `after` and `effects`. */
  | "step"
  /** The resulting state: `nodes` and `history`. The property may use the other fields to save work. */
  | "state"

/** A property that must hold at every moment. */
export interface Always {
  readonly kind: "always"
  readonly name: string
  readonly of: Scope
  /** Returns `null` if the property holds, or else a sentence describing the violation, with the servers, terms and indexes. */
  broken(moment: Moment): string | null
}

/** A property that must hold at some moment. */
export interface Sometimes {
  readonly kind: "sometimes"
  readonly name: string
  readonly of: Scope
  happens(moment: Moment): boolean
}

export type Property = Always | Sometimes

export interface Violation {
  /** The property's name, or `step throws`. */
  readonly property: string
  /** What `broken` returned, or the error's message. */
  readonly what: string
}

// ---- Searching. -------------------------------------------------------------------------------------------------------

export interface Acted {
  readonly world: World
  /** `null` when a message was lost. */
  readonly moment: Moment | null
}

export interface Replayed {
  /** The cluster at the end of the schedule, or at the violation. */
  readonly world: World
  readonly violation: Violation | null
  /** The actions that were possible, up to the one that caused the violation. */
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
  /** What to check. Default: `properties`. */
  readonly properties?: readonly Property[]
  /** Called after every schedule. */
  readonly onProgress?: (progress: SearchProgress) => void
}

export interface SearchProgress {
  readonly schedules: number
  /** The total for all schedules. */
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
  /** All actions up to the violation, and none after it. */
  readonly schedule: Schedule
  readonly violation: Violation
}

/** The limits of an exhaustive search. */
export interface Bounds {
  readonly servers: number
  /** The election timer does not fire on a server whose `currentTerm` has reached this. */
  readonly terms: number
  /** Nothing is proposed to a server whose log has reached this length. */
  readonly entries: number
  /** The maximum number of different messages in flight. */
  readonly messages: number
  /** The maximum number of crashes across all servers. */
  readonly crashes: number
}

export interface ExhaustOptions {
  readonly raft: Raft
  readonly bounds: Bounds
  /** The size of one search step: one `Action`, or a whole election or exchange. Default: `messages`. */
  readonly mode?: "messages" | "rounds"
  /** Whether worlds that differ only in their servers' names count as one. Default: true. */
  readonly symmetry?: boolean
  /** What to check. Default: `properties`. */
  readonly properties?: readonly Property[]
  /** The maximum number of states to visit. Default: no limit. */
  readonly maxStates?: number
  /** Called for each distance from the first state, once all states at that distance are done. */
  readonly onProgress?: (progress: ExhaustProgress) => void
}

export interface ExhaustProgress {
  readonly states: number
  /** The distance of these states from the first one, in actions (or rounds). */
  readonly depth: number
}

export interface Exhausted {
  /** How many states were found, including the first one. */
  readonly states: number
  /** The largest distance of a state from the first one, in actions (or rounds). */
  readonly depth: number
  /** Whether every action was tried in every state within the bounds. */
  readonly complete: boolean
  /** A shortest violation, in actions (or rounds), which ends the search; `null` when there is none. */
  readonly found: Omit<Found, "seed"> | null
  readonly never: readonly string[]
}

// ---- Your own checks. -------------------------------------------------------------------------------------------------

/** A whole Raft: `initialNode` and `step`, and everything that projects 4 to 7 export. */
export interface RaftUnderTest extends Raft {
  readonly log: LogProject
  readonly replication: ReplicationProject
  readonly consensus: ConsensusProject
  readonly election: ElectionProject
}

export interface Check {
  /** What it checks, in a few words. */
  readonly name: string
  /** @throws any error if `raft` is incorrect; the message says why */
  run(raft: RaftUnderTest): void
}

/** What `projects/08-testing/index.ts` exports. */
export interface Project {
  readonly emptyHistory: History

  /** Returns `history` extended with anything new in `after`. */
  remember(history: History, after: RaftNode): History

  readonly properties: readonly Property[]

  /** Returns the first of `properties` that is broken at `moment`, or `null` if none is. */
  inspect(properties: readonly Property[], moment: Moment): Violation | null

  /** Returns the server's state after a crash. */
  restart(raft: Raft, node: RaftNode): RaftNode

  /** Returns a new cluster. */
  begin(raft: Raft, servers: number): World

  /** Returns `null` when the action is impossible. */
  act(raft: Raft, world: World, action: Action): Acted | null

  /** Applies a schedule's actions up to the first violation, skipping impossible ones. */
  replay(raft: Raft, schedule: Schedule, properties?: readonly Property[]): Replayed

  search(options: SearchOptions): Searched

  /**
   * Returns a shorter schedule that breaks the same property and in which every action is needed.
   * @throws Error when the schedule breaks nothing
   */
  shrink(raft: Raft, schedule: Schedule, properties?: readonly Property[]): Schedule

  /** Describes a schedule in plain English. */
  explain(raft: Raft, schedule: Schedule, properties?: readonly Property[]): string

  /** Tries all schedules within the bounds. */
  exhaust(options: ExhaustOptions): Exhausted

  readonly checks: readonly Check[]
}
