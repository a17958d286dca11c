/** Types for project 7. Messages, events, effects and node state are defined in `../03-planning/contract.ts`. */

import type {
  AppendEntries,
  Change,
  Effect,
  ElectionTimeout,
  Feature,
  RaftEvent,
  RaftNode,
  RequestVote,
  RequestVoteResponse,
  Step,
} from "../03-planning/contract.ts"

/** The events that this project handles. (Its guards see every event.) */
export type ElectionEvent = ElectionTimeout | AppendEntries | RequestVote | RequestVoteResponse

/** What `projects/07-leader-election/index.ts` exports. */
export interface Project {
  /** Starts an election. Project 11 also calls this without a timeout. */
  campaign(node: RaftNode): Change<RaftNode, Effect>

  /** Leader election as a feature. Project 11 combines it with its own features. */
  readonly election: Feature<RaftNode, ElectionEvent, Effect>

  /** Handles one event on one server: `compose(election, replication, commitment)`. */
  readonly step: Step<RaftNode, RaftEvent, Effect>
}
