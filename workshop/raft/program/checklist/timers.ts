/** The checklist's scenarios about which messages reset the election timer (Figure 2, and section 5.2). */

import type { Message, ServerId } from "../../../../projects/03-planning/contract.ts"
import { expectCommit, expectLeader } from "./liveness.ts"
import { fail, giveUp } from "./outcome.ts"
import { requireField, requireServers, type ScenarioContext } from "./requirements.ts"
import type { ScriptedCluster } from "./scripted-cluster.ts"
import { begin, elect, electDespiteRival, makeCandidate, sendHeartbeats, shareLog } from "./steering.ts"

/** An election timeout is only a few heartbeats long, so a timer that this many have not reset would have fired. */
const heartbeatsPerTimeout = 20

/**
 * Fires a server's election timer, unless it has been reset, and returns whether that starts an election. It need not,
 * since a design may let the timer run, and ignore it if there has been a reason to reset it in the meantime.
 */
function standsUnlessReset(cluster: ScriptedCluster, server: ServerId): boolean {
  if (cluster.timersReset.has(server)) return false

  const { currentTerm } = cluster.node(server)
  cluster.loseMessages()
  cluster.timeout(server)
  return cluster.deliver(cluster.all, { until: () => cluster.node(server).currentTerm > currentTerm })
}

export function electionTimers(cluster: ScriptedCluster, context: ScenarioContext): void {
  requireServers(cluster, 2)
  const leader = expectLeader(cluster, cluster.all)

  // The first messages of a term may carry entries. Only those of an idle leader count.
  sendHeartbeats(cluster, leader, cluster.all, { atMost: 3 })
  requireField("reset", context)

  cluster.watch()
  const running = () => cluster.except(leader).filter((id) => !cluster.timersReset.has(id))
  sendHeartbeats(cluster, leader, cluster.all, { until: () => running().length === 0, atMost: heartbeatsPerTimeout })

  const [follower] = running()
  if (follower === undefined) return
  if (!cluster.leads(leader)) giveUp(`${leader} did not stay the leader`)
  if (!standsUnlessReset(cluster, follower)) return

  fail(
    `${leader} is healthy and no message is lost, so its heartbeats should keep ${follower} from starting an election.`,
    `${follower} did not reset its election timer during ${heartbeatsPerTimeout} heartbeats, and then timed out.`,
  )
}

/**
 * A server that resets its timer for every RequestVote can be kept from standing by a candidate that cannot win. The
 * request here brings no newer term, because some Rafts, such as etcd's, restart the timer along with every term.
 */
export function refusedVote(cluster: ScriptedCluster, context: ScenarioContext): void {
  requireServers(cluster, 3)
  const requests = electDespiteRival(cluster)
  requireField("reset", context)
  if (cluster.node("n2").votedFor !== "n1") giveUp("the adapter reports no `vote` of n2 for n1")

  if (standsUnlessReset(cluster, "n2")) {
    fail(
      "n2 has voted for n1, so it should reset its election timer, and give n1 time to win (Figure 2).",
      "n2 did not reset that timer, and then timed out.",
    )
  }

  cluster.watch()
  cluster.deliverLate(requests.filter(({ to }) => to === "n2"))
  cluster.summary.push("n3's RequestVote reaches n2.")
  if (!cluster.timersReset.has("n2") || cluster.node("n2").votedFor !== "n1") return

  fail(
    "n2 has voted for n1, so it should refuse n3 and let its election timer run (Figure 2).",
    "n2 reset that timer, so a candidate that cannot win could keep it from ever standing.",
  )
}

/** n3 gets n1's first requests only in the next term. It has no vote and no entries, so nothing else rules them out. */
export function staleRequests(cluster: ScriptedCluster, context: ScenarioContext): void {
  requireServers(cluster, 3)
  const others = cluster.except("n3")
  const isForN3 = ({ to }: Message): boolean => to === "n3"

  makeCandidate(cluster, "n1", cluster.all)
  cluster.holdBack(isForN3)
  if (!cluster.deliver(others, { until: () => cluster.leads("n1") })) giveUp("n1 did not become the leader")
  sendHeartbeats(cluster, "n1", others, { until: () => cluster.inFlight().some(isForN3) })
  cluster.holdBack(isForN3)
  cluster.summary.push("n1 wins that election. Its first messages to n3 are delayed.")

  shareLog(cluster, "n1", others)
  elect(cluster, "n2", others)
  const { currentTerm } = cluster.node("n2")
  const hasHeard = () => cluster.node("n3").currentTerm === currentTerm
  if (!sendHeartbeats(cluster, "n2", cluster.all, { until: hasHeard })) giveUp("n3 did not hear from n2")
  cluster.loseMessages()
  cluster.summary.push("n3 hears from n2, and then n1's delayed messages reach it.")

  for (const request of cluster.held()) expectNoEffect(cluster, request, context)
  requireField("reset", context)
}

function expectNoEffect(cluster: ScriptedCluster, request: Message, { occurred }: ScenarioContext): void {
  const { type, from, to, term } = request
  const before = cluster.node(to)
  cluster.watch()
  cluster.deliverLate([request])
  const after = cluster.node(to)

  const expected =
    `${to} is in term ${before.currentTerm}, so it should refuse ${from}'s ${type} from term ${term}, ` +
    "and let its election timer run (Figure 2)."
  if (after.votedFor === from && before.votedFor !== from) fail(expected, `${to} voted for ${from}.`)
  if (after.log.entries.length > before.log.entries.length) fail(expected, `${to} stored that message's entries.`)
  if (occurred.has("reset") && cluster.timersReset.has(to)) {
    fail(expected, `${to} reset that timer, so a server from an older term could keep it from ever standing.`)
  }
}

/** n3's replies are lost, so a new leader never finds out that it has guessed too high for n3's log. */
export function refusedEntries(cluster: ScriptedCluster, context: ScenarioContext): void {
  requireServers(cluster, 3)
  begin(cluster)
  requireField("reset", context)

  expectCommit(cluster, cluster.except("n3"), 2)
  elect(cluster, "n2", cluster.all)
  cluster.summary.push("n3 lacks entries, and its replies to n2 are lost.")

  cluster.watch()
  const isReset = sendHeartbeats(cluster, "n2", cluster.all, {
    until: () => cluster.timersReset.has("n3"),
    only: ({ from }) => from !== "n3",
    atMost: heartbeatsPerTimeout,
  })
  if (isReset) return
  if (!cluster.leads("n2")) giveUp("n2 did not stay the leader")
  if (!standsUnlessReset(cluster, "n3")) return

  fail(
    "n2 is the leader, so its heartbeats should keep n3 from starting an election, even if they don't fit n3's log.",
    `n3 did not reset its election timer during ${heartbeatsPerTimeout} heartbeats, and then timed out.`,
  )
}
