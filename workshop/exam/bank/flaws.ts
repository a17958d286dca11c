/**
 * The flawed Rafts that the question "Break this Raft" uses. A "flaw" is the game's and the exam's word for a planted
 * bug. A student sees only `text` and the printed sheet that explains the moves (`views/sheet.tsx`), so those two must
 * describe the Raft's behaviour completely.
 */
import type { Goal } from "../../game/harm.ts"
import type { MoveType } from "../../game/moves.ts"
import type { BankItem } from "./topics.ts"

export interface Flaw extends BankItem {
  /** The id of the planted bug: see `raft/loader/changed-rafts.ts`. */
  readonly raft: string
  readonly text: string
  readonly goal: Extract<Goal, "lost write" | "two leaders">
  /** The kinds of move that lead from a cluster without a leader to the cluster state on the exam paper. */
  readonly opening: readonly MoveType[]
  /**
   * The kinds of move in a shortest win from the cluster state on the exam paper. Every student's paper has such a win,
   * so the papers differ only in which servers to choose.
   */
  readonly plan: readonly MoveType[]
}

export const flaws: readonly Flaw[] = [
  {
    id: "keeps-own-entry",
    topic: "log",
    raft: "log-index-is-equality",
    text: "A follower never deletes an entry. Where it already has one, it keeps its own, even if the leader's is different. It adds only the entries beyond the end of its log, and confirms them all.",
    goal: "lost write",
    opening: ["elect", "write"],
    plan: ["replicate", "replicate", "elect"],
  },
  {
    id: "late-request",
    topic: "log",
    raft: "log-truncate-always",
    text: "When a follower accepts a request with entries, it deletes everything that comes after them in its log, even if there is no conflict.",
    goal: "lost write",
    opening: ["elect", "write", "replicate, hold request", "write"],
    plan: ["replicate", "replicate", "deliver", "elect"],
  },
  {
    id: "late-reply",
    topic: "replication",
    raft: "rep-match-guess",
    text: "When a leader gets a confirmation, it ignores how far that goes. It believes that the follower has the leader's whole log, as it is when the confirmation arrives.",
    goal: "lost write",
    opening: ["elect", "replicate, hold reply"],
    plan: ["write", "deliver", "replicate", "elect"],
  },
  {
    id: "leader-votes",
    topic: "replication",
    raft: "lead-clears-vote",
    text: "When a server becomes the leader, it forgets that it has voted for itself. It can then vote again in the same term.",
    goal: "two leaders",
    opening: ["elect"],
    plan: ["timeout", "requestVote", "requestVote"],
  },
  {
    id: "copy-clears-vote",
    topic: "replication",
    raft: "forgets-vote",
    text: "When a leader copies to a follower, the follower forgets whom it has voted for. It can then vote again in the same term.",
    goal: "two leaders",
    opening: ["elect"],
    plan: ["replicate", "timeout", "requestVote", "requestVote"],
  },
  {
    id: "two-copies",
    topic: "consensus",
    raft: "commit-floor",
    text: "A leader takes two of the five servers for a majority when it decides what is saved. An election still needs three votes.",
    goal: "lost write",
    opening: ["elect"],
    plan: ["write", "replicate", "elect"],
  },
  {
    id: "old-entry",
    topic: "consensus",
    raft: "commit-old-term",
    text: "A leader says “saved” for any entry that it knows to be on a majority, even one from an earlier term.",
    goal: "lost write",
    opening: [],
    plan: ["elect", "replicate", "replicate", "elect"],
  },
  {
    id: "second-vote",
    topic: "elections",
    raft: "vote-twice",
    text: "A server gives its vote even if it has already voted for another server in that term. It still compares the logs.",
    goal: "two leaders",
    opening: ["elect"],
    plan: ["timeout", "requestVote", "requestVote"],
  },
  {
    id: "length-only",
    topic: "elections",
    raft: "vote-length-only",
    text: "A voter compares only the lengths of the logs. It votes for any candidate whose log is at least as long as its own.",
    goal: "lost write",
    opening: ["elect", "write"],
    plan: ["replicate", "replicate", "elect"],
  },
  {
    id: "term-only",
    topic: "elections",
    raft: "vote-term-only",
    text: "A voter compares only the terms of the last entries. If they are equal, it votes for the candidate, even if the candidate's log is shorter.",
    goal: "lost write",
    opening: ["elect", "write", "replicate"],
    plan: ["write", "replicate", "replicate", "elect"],
  },
  {
    id: "unsaved-vote",
    topic: "elections",
    raft: "vote-not-saved",
    text: "A server does not write its vote to disk. After a restart, it still has its term and its log, but has voted for nobody.",
    goal: "two leaders",
    opening: ["elect"],
    plan: ["restart", "timeout", "requestVote", "requestVote"],
  },
]
