/**
 * The checklist: directed scenarios for a Raft of any design. They are for the mistakes that the fuzzer cannot see,
 * because nothing bad happens, and for those that it rarely reaches. Leave all others to the fuzzer.
 */

import { milestones, type Milestone } from "../milestones.ts"
import { failover, lateVotes, lostElection, newerTerm } from "./elections.ts"
import { catchUp, commitAndApply, figure8, partialMatch, reelection, repeatedMessages } from "./replication.ts"
import type { ScenarioContext } from "./requirements.ts"
import { logAfterRestart, repliesAfterRestart, voteAfterRestart } from "./restarts.ts"
import type { ScriptedCluster } from "./scripted-cluster.ts"
import { electionTimers, refusedEntries, refusedVote, staleRequests } from "./timers.ts"

export interface Scenario {
  /** The name of its scene, if it fails. */
  readonly id: string
  readonly title: string
  /** The first milestone that demands it. */
  readonly milestone: Milestone
  /** The size of its cluster, unless `--servers` gives another. */
  readonly servers: number
  /** @throws ScenarioEnded unless it passes */
  readonly run: (cluster: ScriptedCluster, context: ScenarioContext) => void
}

export const scenarios: readonly Scenario[] = [
  {
    id: "failover",
    title: "A leader is elected, and replaced when it is cut off",
    milestone: milestones.election,
    servers: 3,
    run: failover,
  },
  {
    id: "election-timers",
    title: "Heartbeats keep the followers from timing out",
    milestone: milestones.election,
    servers: 3,
    run: electionTimers,
  },
  {
    id: "refused-vote",
    title: "Granting a vote resets the election timer, and refusing one does not",
    milestone: milestones.election,
    servers: 3,
    run: refusedVote,
  },
  {
    id: "late-votes",
    title: "Only a majority of votes from the same term wins",
    milestone: milestones.election,
    servers: 4,
    run: lateVotes,
  },
  {
    id: "lost-election",
    title: "A candidate follows the winner of its term",
    milestone: milestones.election,
    servers: 3,
    run: lostElection,
  },
  {
    id: "newer-term",
    title: "A reply from a newer term makes a server step down",
    milestone: milestones.election,
    servers: 3,
    run: newerTerm,
  },
  {
    id: "stale-requests",
    title: "A request from an older term has no effect, even on the timer",
    milestone: milestones.election,
    servers: 5, // so that a leader can be replaced without its vote, which leader stickiness withholds
    run: staleRequests,
  },
  {
    id: "commit-and-apply",
    title: "Every server commits and applies a client's commands",
    milestone: milestones.commit,
    servers: 3,
    run: commitAndApply,
  },
  {
    id: "catch-up",
    title: "Followers with missing or conflicting entries catch up",
    milestone: milestones.commit,
    servers: 3,
    run: catchUp,
  },
  {
    id: "refused-entries",
    title: "Even a refused AppendEntries resets the election timer",
    milestone: milestones.commit,
    servers: 3,
    run: refusedEntries,
  },
  {
    id: "re-election",
    title: "A re-elected leader counts nothing from its earlier term",
    milestone: milestones.commit,
    servers: 5,
    run: reelection,
  },
  {
    id: "old-term",
    title: "A committed entry from an older term is never lost (Figure 8)",
    milestone: milestones.commit,
    servers: 3,
    run: figure8,
  },
  {
    id: "repeated-messages",
    title: "Late and repeated messages do no harm",
    milestone: milestones.network,
    servers: 3,
    run: repeatedMessages,
  },
  {
    id: "partial-match",
    title: "A follower commits and confirms only what a message proves",
    milestone: milestones.network,
    servers: 3,
    run: partialMatch,
  },
  {
    id: "vote-after-restart",
    title: "A vote survives a crash",
    milestone: milestones.crashes,
    servers: 3,
    run: voteAfterRestart,
  },
  {
    id: "log-after-restart",
    title: "The log survives a crash",
    milestone: milestones.crashes,
    servers: 3,
    run: logAfterRestart,
  },
  {
    id: "replies-after-restart",
    title: "Replies from before a crash count for nothing",
    milestone: milestones.crashes,
    servers: 3,
    run: repliesAfterRestart,
  },
]
