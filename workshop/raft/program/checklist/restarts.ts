/** The checklist's scenarios about crashes. */

import { expectApplied, expectCommit } from "./liveness.ts"
import { requireDuplicates, requireRestarts, requireServers, type ScenarioContext } from "./requirements.ts"
import type { ScriptedCluster } from "./scripted-cluster.ts"
import {
  appendAlone,
  begin,
  elect,
  electDespiteRival,
  ensureOwnEntry,
  makeCandidate,
  restart,
  sendHeartbeats,
} from "./steering.ts"

/** If the voters forget their votes for n1, they elect n3 in the same term. */
export function voteAfterRestart(cluster: ScriptedCluster, context: ScenarioContext): void {
  requireServers(cluster, 3)
  requireRestarts(context)

  const requests = electDespiteRival(cluster)
  restart(cluster, cluster.except("n1", "n3"))
  cluster.deliverLate(requests)
  cluster.deliver(cluster.except("n1"))
}

/** After each restart, one of the two servers with the latest entries is cut off, so the other must have saved them. */
export function logAfterRestart(cluster: ScriptedCluster, context: ScenarioContext): void {
  requireServers(cluster, 3)
  requireRestarts(context)
  begin(cluster)
  expectCommit(cluster, cluster.except("n3"), 2)

  restart(cluster, cluster.all)
  elect(cluster, "n1", cluster.except("n2"))
  expectCommit(cluster, cluster.except("n2"))

  restart(cluster, cluster.all)
  elect(cluster, "n3", cluster.except("n1"))
  const last = expectCommit(cluster, cluster.all)
  if (context.occurred.has("apply")) expectApplied(cluster, last)

  restartAfterConflict(cluster, 1)
  restartAfterConflict(cluster, 3)
}

/** One entry replaces this many in n1's log, so that it keeps its length or gets shorter. Then n1 restarts. */
function restartAfterConflict(cluster: ScriptedCluster, conflicting: number): void {
  restart(cluster, cluster.all)
  elect(cluster, "n1", cluster.all)
  expectCommit(cluster, cluster.all)
  appendAlone(cluster, "n1", conflicting)

  elect(cluster, "n2", cluster.except("n1"))
  ensureOwnEntry(cluster, "n2")
  sendHeartbeats(cluster, "n2", cluster.except("n3"), { atMost: 3 })

  restart(cluster, cluster.all)
  expectCommit(cluster, cluster.except("n2"))
  expectCommit(cluster, cluster.all)
}

/**
 * A design that numbers its requests may use the same numbers again after a crash. If n1 takes an old reply for the
 * answer to a new request, it wins or commits without a majority.
 */
export function repliesAfterRestart(cluster: ScriptedCluster, context: ScenarioContext): void {
  requireServers(cluster, 3)
  requireRestarts(context)
  requireDuplicates(context)

  cluster.keepsCopies = true
  begin(cluster)
  expectCommit(cluster, cluster.all, 3)
  cluster.keepsCopies = false
  const replies = cluster.held().filter(({ to }) => to === "n1")

  restart(cluster, ["n1"])
  makeCandidate(cluster, "n1", cluster.all)
  cluster.deliverLate(replies.filter(({ type }) => type === "RequestVoteResponse"))

  elect(cluster, "n1", cluster.all)
  ensureOwnEntry(cluster, "n1")
  cluster.deliverLate(replies.filter(({ type }) => type === "AppendEntriesResponse"))
  cluster.summary.push("The replies that n1 got before its crash have arrived again.")

  expectCommit(cluster, cluster.all)
}
