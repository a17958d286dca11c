/** Types for project 5. Messages, events, effects and node state are defined in `../03-planning/contract.ts`. */

import type {
  AppendEntries,
  AppendEntriesResponse,
  Change,
  Effect,
  Feature,
  HeartbeatTimeout,
  Propose,
  RaftNode,
  Step,
} from "../03-planning/contract.ts"

/** The events that this project handles. */
export type ReplicationEvent = Propose | HeartbeatTimeout | AppendEntries | AppendEntriesResponse

/** What `projects/05-log-replication/index.ts` exports. */
export interface Project {
  /** Provided: the maximum number of entries in one AppendEntries message (100). */
  readonly maxEntries: number

  /**
   * Makes a server the leader of its current term. Returns the state changes and the first messages to send to the
   * other servers.
   */
  lead(node: RaftNode): Change<RaftNode, Effect>

  /** Log replication as a feature. Projects 6, 7 and 11 combine it with their own features. */
  readonly replication: Feature<RaftNode, ReplicationEvent, Effect>

  /**
   * Handles one event on one server: `compose(replication)`. Assumes that all messages are from the server's current
   * term.
   */
  readonly step: Step<RaftNode, ReplicationEvent, Effect>
}
