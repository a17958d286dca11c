// Builds the servers and the messages for tests of a single step. The server under test is always n1, in term 3.

import type {
  AppendEntries,
  AppendEntriesResponse,
  Effect,
  Index,
  Message,
  RaftNode,
  ServerId,
} from "../../../../projects/03-planning/contract.ts"
import type { Raft } from "../../../../projects/08-testing/contract.ts"
import { freeze } from "./for-all.ts"
import { logOf } from "./log.ts"

export const term = 3

/** One of three servers. Its state begins with `initialNode`, since a Raft may have fields of its own. */
export function follower(raft: Raft, fields: Partial<RaftNode> = {}): RaftNode {
  return freeze({ ...raft.initialNode("n1", ["n1", "n2", "n3"]), currentTerm: term, log: logOf([1, 2]), ...fields })
}

export function candidate(raft: Raft, fields: Partial<RaftNode> = {}): RaftNode {
  return follower(raft, { role: "candidate", votedFor: "n1", votesGranted: ["n1"], ...fields })
}

/** A leader with four entries, of which no follower has confirmed any. */
export function leader(raft: Raft, fields: Partial<RaftNode> = {}): RaftNode {
  const { voters, oldVoters } = follower(raft, fields)
  const peers = [...voters, ...oldVoters].filter((id) => id !== "n1")

  return candidate(raft, {
    role: "leader",
    leader: "n1",
    log: logOf([1, 2, 3, 3]),
    nextIndex: Object.fromEntries(peers.map((id) => [id, 3])),
    matchIndex: Object.fromEntries(peers.map((id) => [id, 0])),
    ...fields,
  })
}

export const fromN2 = { from: "n2", to: "n1", term }

/** A heartbeat that matches the end of a follower's log. */
export const heartbeat: AppendEntries = {
  type: "AppendEntries",
  ...fromN2,
  prevLogIndex: 2,
  prevLogTerm: 2,
  entries: [],
  leaderCommit: 0,
}

export function confirmation(from: ServerId, matchIndex: Index): AppendEntriesResponse {
  return { type: "AppendEntriesResponse", from, to: "n1", term, success: true, matchIndex }
}

export function messagesIn(effects: readonly Effect[]): readonly Message[] {
  return effects.flatMap((effect) => (effect.type === "send" ? [effect.message] : []))
}

/** Who gets a message. A correct Raft may send in any order, and more than once. */
export function receiversIn(effects: readonly Effect[]): ReadonlySet<ServerId> {
  return new Set(messagesIn(effects).map(({ to }) => to))
}
