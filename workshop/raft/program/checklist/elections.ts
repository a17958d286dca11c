/** The checklist's scenarios about terms and elections. */

import type { Message, ServerId } from "../../../../projects/03-planning/contract.ts"
import { expectLeader } from "./liveness.ts"
import { fail, giveUp } from "./outcome.ts"
import { requireServers, type ScenarioContext } from "./requirements.ts"
import type { ScriptedCluster } from "./scripted-cluster.ts"
import { elect, electDespiteRival, makeCandidate, sendHeartbeats, shareLog } from "./steering.ts"

export function failover(cluster: ScriptedCluster): void {
  const first = expectLeader(cluster, cluster.all)
  requireServers(cluster, 3)

  const others = cluster.except(first)
  for (const id of others) cluster.timeout(id)
  cluster.loseMessages()
  cluster.summary.push(`${first} is cut off. The others time out together, and their first messages are lost.`)
  expectLeader(cluster, others)

  cluster.summary.push(`${first} is reconnected.`)
  expectLeader(cluster, cluster.all)
}

/**
 * A candidate is one vote short in each of two elections. The other votes of the first arrive during the second, whose
 * own votes arrive twice if the network allows it. If the candidate wins, the property about its majority is violated.
 */
export function lateVotes(cluster: ScriptedCluster, { assumptions }: ScenarioContext): void {
  requireServers(cluster, 2)
  const voters = cluster.except("n1")
  const tooFew = cluster.majority - 2

  makeCandidate(cluster, "n1", cluster.all)
  const slowRequests = cluster.holdBack(({ to }) => voters.slice(tooFew).includes(to))
  cluster.deliver(cluster.all)
  cluster.deliverLate(slowRequests)
  const slowVotes = cluster.holdBack(({ to }) => to === "n1")

  makeCandidate(cluster, "n1", cluster.all)
  cluster.deliverLate(slowVotes)

  cluster.keepsCopies = assumptions.duplicates && !assumptions.ordered
  cluster.deliver(["n1", ...voters.slice(tooFew, 2 * tooFew)])
  cluster.deliverLate(cluster.held())
}

export function lostElection(cluster: ScriptedCluster): void {
  requireServers(cluster, 3)
  electDespiteRival(cluster)
  expectLeader(cluster, cluster.all)
}

/** n1 hears of a newer term only from a reply, first as a candidate and then as a leader (section 5.1). */
export function newerTerm(cluster: ScriptedCluster): void {
  requireServers(cluster, 3)
  const others = cluster.except("n1")

  makeCandidate(cluster, "n1", cluster.all)
  const requests = cluster.holdBack(({ to }) => to === "n3")
  makeCandidate(cluster, "n3", others)
  makeCandidate(cluster, "n3", others)
  cluster.loseMessages()

  cluster.watch()
  cluster.deliverLate(requests)
  const hasAnsweredCandidate = expectStepDown(cluster, "n1")

  elect(cluster, "n1", cluster.all)
  shareLog(cluster, "n1", cluster.all)
  elect(cluster, "n2", others)
  cluster.loseMessages()

  cluster.watch()
  sendHeartbeats(cluster, "n1", ["n1", "n2"], { until: () => newerReplyTo(cluster, "n1") !== undefined, atMost: 10 })
  const hasAnsweredLeader = expectStepDown(cluster, "n1")

  if (!hasAnsweredCandidate && !hasAnsweredLeader) giveUp("no server replied to a request from an older term")
}

function newerReplyTo(cluster: ScriptedCluster, server: ServerId): Message | undefined {
  const { currentTerm } = cluster.node(server)
  return cluster
    .inFlight()
    .find(({ to, type, term }) => to === server && type.endsWith("Response") && term > currentTerm)
}

/**
 * Delivers a reply from a newer term, and demands that the server adopts that term as a follower.
 * @returns false if no such reply is in flight, since a design may ignore stale requests
 */
function expectStepDown(cluster: ScriptedCluster, server: ServerId): boolean {
  const reply = newerReplyTo(cluster, server)
  if (!reply) return false

  cluster.deliverLate([reply])
  const { role, currentTerm } = cluster.node(server)
  if (currentTerm < reply.term || (currentTerm === reply.term && role !== "follower")) {
    fail(
      `${reply.from} replied in term ${reply.term}, so ${server} should become a follower in that term (Figure 2).`,
      `After that reply, ${server} is a ${role} in term ${currentTerm}.`,
    )
  }

  cluster.summary.push(`${server} learns of term ${reply.term} from ${reply.from}'s reply.`)
  return true
}
