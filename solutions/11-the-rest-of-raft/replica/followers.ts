// Chapter 8 (optional), steps 1, 4 and 6. What a replica knows about the other servers, beyond what Raft knows.

import type { Index, ServerId } from "../../../projects/03-planning/contract.ts"
import type { FullEvent, FullReplica } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { isMessage } from "../../../projects/03-planning/given/kernel.ts"

/** A follower that has been silent for this many heartbeats no longer delays compaction. */
const longestSilence = 40

/** A snapshot with at most this many characters is sent in one message, so no compaction can interrupt it. */
const smallSnapshot = 65_536

/**
 * Steps 1, 4 and 6, rules 59, 65 and 67.
 * Counts heartbeats, and records which followers reply or refuse. Call this before Raft sees the event.
 */
export function trackFollowers<C>(replica: FullReplica<C>, event: FullEvent): FullReplica<C> {
  const { node, heartbeatCount, heardAt } = replica
  if (event.type === "heartbeatTimeout") return { ...replica, heartbeatCount: heartbeatCount + 1 }
  if (!isMessage(event) || node.role !== "leader") return replica

  // A server that can send but not receive keeps asking for votes, so only a reply shows that it hears the leader.
  if (!event.type.endsWith("Response")) return replica

  // Time is counted in heartbeats: `heardAt` has the value of `heartbeatCount` at each follower's latest reply.
  const heard =
    heardAt[event.from] === heartbeatCount
      ? replica
      : { ...replica, heardAt: { ...heardAt, [event.from]: heartbeatCount } }

  const isRefusal = event.type === "AppendEntriesResponse" && !event.success && event.term === node.currentTerm
  if (!isRefusal || !Object.hasOwn(node.matchIndex, event.from)) return heard

  // Ignore a refusal of any message but the one at `nextIndex`: it may be older than the follower's last success
  // (rule 52).
  if (event.refusedIndex !== undefined && event.refusedIndex + 1 !== node.nextIndex[event.from]) return heard

  // Reset matchIndex, because the follower may have lost entries that it acknowledged. Raft never goes back below
  // matchIndex, so it would not resend them.
  return { ...heard, node: { ...node, matchIndex: { ...node.matchIndex, [event.from]: 0 } } }
}

/** Whether a reply from `server` has arrived since the heartbeat with the number `heartbeat`. */
export function isHeardSince<C>({ heardAt }: FullReplica<C>, server: ServerId, heartbeat: number): boolean {
  return (heardAt[server] ?? Number.NEGATIVE_INFINITY) >= heartbeat
}

/**
 * Step 4, rule 65.
 * Whether a responsive follower still lacks entries up to `index`, while the snapshot is too large for one message.
 * Compacting would then make that follower start over with a new snapshot. If that happened with every compaction, the
 * follower would never catch up.
 */
export function isNeededByFollower<C>(replica: FullReplica<C>, index: Index): boolean {
  const { role, id, snapshot, matchIndex } = replica.node
  if (role !== "leader" || snapshot.data.length <= smallSnapshot) return false

  return Object.entries(matchIndex).some(
    ([peer, match]) =>
      peer !== id && match < index && isHeardSince(replica, peer, replica.heartbeatCount - longestSilence),
  )
}
