/** The checklist's scenarios about replicating and committing entries. */

import type { Message, ServerId } from "../../../../projects/03-planning/contract.ts"
import { expectApplied, expectCatchUp, expectCommit, expectLeader } from "./liveness.ts"
import { giveUp } from "./outcome.ts"
import { requireDuplicates, requireField, requireServers, type ScenarioContext } from "./requirements.ts"
import type { ScriptedCluster } from "./scripted-cluster.ts"
import {
  appendAlone,
  begin,
  depose,
  elect,
  ensureOwnEntry,
  replicate,
  sendHeartbeats,
  sendOnlyHeartbeats,
} from "./steering.ts"

export function commitAndApply(cluster: ScriptedCluster, context: ScenarioContext): void {
  expectLeader(cluster, cluster.all)
  expectCommit(cluster, cluster.all)
  const last = expectCommit(cluster, cluster.all, 3)

  requireField("apply", context)
  expectApplied(cluster, last)
}

export function catchUp(cluster: ScriptedCluster): void {
  requireServers(cluster, 3)
  begin(cluster)

  const missed = expectCommit(cluster, cluster.except("n3"), 4)
  cluster.loseMessages()
  cluster.summary.push("n3 is reconnected.")
  expectCatchUp(cluster, cluster.all, missed)

  // The next leader guesses too high for n3, whose log is short.
  expectCommit(cluster, cluster.except("n3"), 6)
  appendAlone(cluster, "n1", 5)
  elect(cluster, "n2", cluster.except("n1"))
  expectCommit(cluster, cluster.except("n1"), 2)

  // Now n1 has the longest log, but must lose the election, and have its last entries replaced.
  cluster.loseMessages()
  cluster.summary.push("n2 is cut off, and n1 is reconnected.")
  expectCommit(cluster, cluster.except("n2"))
  expectCommit(cluster, cluster.all)
}

/** If n1 counts what n2 had in n1's first term, it commits an entry that is one server short of a majority. */
export function reelection(cluster: ScriptedCluster): void {
  requireServers(cluster, 5)
  begin(cluster)
  const voters = cluster.except("n1", "n2", "n3")

  replicate(cluster, "n1", ["n2"], appendAlone(cluster, "n1", 5))
  cluster.deliver(["n1", "n2"])
  replicate(cluster, "n1", ["n2"], appendAlone(cluster, "n1", 1))
  const lateReplies = cluster.holdBack(({ from }) => from === "n2")

  elect(cluster, "n3", ["n3", ...voters])
  sendHeartbeats(cluster, "n3", ["n3", ...voters], { atMost: 2 })
  replicate(cluster, "n3", ["n1"], appendAlone(cluster, "n3", 1))

  elect(cluster, "n1", ["n1", ...voters])
  sendHeartbeats(cluster, "n1", ["n1", ...voters], { atMost: 2 })
  cluster.loseMessages()
  const last = appendAlone(cluster, "n1", 1)
  if (lateReplies.length === 0 || cluster.indexOf("n1", last) >= cluster.node("n2").log.entries.length) {
    giveUp("n2's old replies do not reach as far as the new entry")
  }

  cluster.deliverLate(lateReplies)
  cluster.summary.push("n2's replies from n1's first term arrive.")
  const tooFew = voters.slice(0, cluster.majority - 2)
  replicate(cluster, "n1", tooFew, last)
  sendHeartbeats(cluster, "n1", ["n1", ...tooFew], { atMost: 2 })

  expectCommit(cluster, cluster.all)
}

/** If n1 commits its old entry once a majority has it, n3's election violates Leader Completeness. */
export function figure8(cluster: ScriptedCluster): void {
  requireServers(cluster, 3)
  begin(cluster)
  const voters = cluster.except("n1", "n3")

  const old = appendAlone(cluster, "n1", 1)
  elect(cluster, "n3", cluster.all)
  ensureOwnEntry(cluster, "n3")

  depose(cluster, "n1", voters)
  elect(cluster, "n1", cluster.all)
  replicate(cluster, "n1", voters, old)
  cluster.deliver(["n1", ...voters], { only: ({ to }) => to === "n1" })
  cluster.heartbeat("n1") // some leaders count the copies only now
  if (voters.some((id) => cluster.node(id).log.entries.at(-1)?.command !== old)) {
    giveUp("n1 sent an entry of its own term along with the old one")
  }

  depose(cluster, "n3", voters)
  elect(cluster, "n3", cluster.except("n1"))
  expectCommit(cluster, cluster.all)
}

export function repeatedMessages(cluster: ScriptedCluster, context: ScenarioContext): void {
  requireServers(cluster, 3)
  requireDuplicates(context)

  begin(cluster)
  expectCommit(cluster, cluster.except("n3"), 2)

  cluster.keepsCopies = true
  elect(cluster, "n2", cluster.all)
  expectCommit(cluster, cluster.all, 3)
  cluster.keepsCopies = false

  cluster.deliverLate(cluster.held().toReversed())
  cluster.summary.push("Every message since that election began arrives again, the newest first.")
  expectCommit(cluster, cluster.all, 2)
}

/**
 * A follower accepts a message that ends before its conflicting entries begin. If it commits or confirms its whole log,
 * and not only what the message proves, a property is violated (Figure 2, step 5 of AppendEntries).
 *
 * That takes a leader that backs off further than it has to. Depending on its design, it does so after a late refusal,
 * after many refusals in a row, or to skip a whole term, and it then sends a few entries or a bare heartbeat. The two
 * attempts offer it all of these.
 */
export function partialMatch(cluster: ScriptedCluster, { assumptions }: ScenarioContext): void {
  requireServers(cluster, 3)
  if (assumptions.ordered) giveUp("it needs reordered messages (--ordered)")

  const isReachedByRetries = backOffTooFar(cluster, { leader: "n1", follower: "n2", losesRetries: false })
  const isReachedByHeartbeats = backOffTooFar(cluster, { leader: "n2", follower: "n1", losesRetries: true })
  if (!isReachedByRetries && !isReachedByHeartbeats) giveUp("no message was seen to end before the conflicting entries")
}

interface Attempt {
  readonly leader: ServerId
  readonly follower: ServerId
  /** Whether the leader's answers to the follower's replies are lost, so that only its heartbeats arrive. */
  readonly losesRetries: boolean
}

/** More entries than the leader in `backOffTooFar` has after those that it shares with the follower. */
const moreThanUnshared = 6

/** @returns whether the follower has committed the shared entries while it still had the conflicting ones */
function backOffTooFar(cluster: ScriptedCluster, { leader, follower, losesRetries }: Attempt): boolean {
  const pair = [leader, follower]
  const others = cluster.except(leader, follower)
  const isForFollower = ({ to }: Message): boolean => to === follower

  // This message will be refused as stale when its sender leads again, with a longer log.
  elect(cluster, leader, cluster.all)
  sendHeartbeats(cluster, leader, [leader], { until: () => cluster.inFlight().some(isForFollower) })
  const delayed = cluster.holdBack(isForFollower)

  // The follower leads the next term, but does not learn that the last shared entry is on a majority.
  depose(cluster, follower, others)
  elect(cluster, follower, cluster.all)
  expectCommit(cluster, cluster.all)
  const shared = appendAlone(cluster, follower, 2)
  replicate(cluster, follower, ["n3"], shared)
  cluster.loseMessages()
  const conflicting = appendAlone(cluster, follower, moreThanUnshared)

  // After a term of n3, the leader's first guess for the follower falls among the conflicting entries.
  elect(cluster, "n3", cluster.all)
  expectCommit(cluster, cluster.except(follower))
  depose(cluster, follower, others)
  elect(cluster, leader, cluster.all)
  expectCommit(cluster, cluster.except(follower))
  appendAlone(cluster, leader, 1)
  cluster.loseMessages()

  cluster.deliverLate(delayed)
  cluster.summary.push(`${follower} is reconnected to ${leader}, and first gets a message from an earlier term.`)
  const until = () => cluster.hasCommitted(follower, shared) || !cluster.has(follower, conflicting)
  if (losesRetries) sendOnlyHeartbeats(cluster, leader, follower, { until, atFirst: moreThanUnshared })
  else sendHeartbeats(cluster, leader, pair, { until })
  const isReached = cluster.hasCommitted(follower, shared) && cluster.has(follower, conflicting)

  // If the follower has confirmed too much, the leader now commits its last entry, which is short of a majority.
  cluster.deliver(pair, { only: ({ to }) => to === leader })
  sendHeartbeats(cluster, leader, [leader, ...others.slice(0, cluster.majority - 2)], { atMost: 2 })

  expectCommit(cluster, cluster.all)
  return isReached
}
