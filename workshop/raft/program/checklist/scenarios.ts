/**
 * The checklist: directed scenarios for a Raft of any design. They are for the mistakes that the fuzzer cannot see,
 * because nothing bad happens, and for those that it rarely reaches. Leave all others to the fuzzer.
 */

import type { Assumptions } from "../assumptions.ts"
import type { Coverage } from "../coverage.ts"
import { milestones, type Milestone } from "../milestones.ts"
import { expectApplied, expectCatchUp, expectCommit, expectLeader } from "./liveness.ts"
import { fail, giveUp } from "./outcome.ts"
import type { ScriptedCluster } from "./scripted-cluster.ts"
import {
  appendAlone,
  begin,
  depose,
  elect,
  electDespiteRival,
  ensureOwnEntry,
  makeCandidate,
  replicate,
  restart,
  sendHeartbeats,
} from "./steering.ts"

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

export interface ScenarioContext {
  readonly assumptions: Assumptions
  readonly occurred: Coverage["occurred"]
}

function requireServers(cluster: ScriptedCluster, servers: number): void {
  if (cluster.all.length < servers) giveUp(`it needs at least ${servers} servers`)
}

function requireRestarts({ assumptions }: ScenarioContext): void {
  if (!assumptions.restarts) giveUp("it needs restarts (--no-restarts)")
}

function requireField(field: "reset" | "apply", { occurred }: ScenarioContext): void {
  if (!occurred.has(field)) giveUp(`the adapter reports no \`${field}\``)
}

function failover(cluster: ScriptedCluster): void {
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

/** An election timeout is only a few heartbeats long, so a timer that this many have not reset would have fired. */
const heartbeatsPerTimeout = 20

function electionTimers(cluster: ScriptedCluster, context: ScenarioContext): void {
  requireServers(cluster, 2)
  const leader = expectLeader(cluster, cluster.all)
  const { currentTerm } = cluster.node(leader)

  // The first messages of a term may carry entries. Only those of an idle leader count.
  sendHeartbeats(cluster, leader, cluster.all, { atMost: 3 })
  requireField("reset", context)

  cluster.timersReset.clear()
  const running = () => cluster.except(leader).filter((id) => !cluster.timersReset.has(id))
  sendHeartbeats(cluster, leader, cluster.all, { until: () => running().length === 0, atMost: heartbeatsPerTimeout })

  const [follower] = running()
  if (follower === undefined) return
  if (!cluster.leads(leader)) giveUp(`${leader} did not stay the leader`)

  // A design may let the timer run, and ignore it if there has been a heartbeat in the meantime.
  cluster.timeout(follower)
  cluster.deliver(cluster.all)
  if (cluster.node(follower).currentTerm === currentTerm) return

  fail(
    `${leader} is healthy and no message is lost, so its heartbeats should keep ${follower} from starting an election.`,
    `${follower} did not reset its election timer during ${heartbeatsPerTimeout} heartbeats, and then timed out.`,
  )
}

/**
 * A server that resets its timer for every RequestVote can be kept from standing by a candidate that cannot win. The
 * request here brings no newer term, because some Rafts, such as etcd's, restart the timer along with every term.
 */
function refusedVote(cluster: ScriptedCluster, context: ScenarioContext): void {
  requireServers(cluster, 3)
  const requests = electDespiteRival(cluster)
  requireField("reset", context)
  if (cluster.node("n2").votedFor !== "n1") giveUp("the adapter reports no `vote` of n2 for n1")

  cluster.timersReset.clear()
  cluster.deliverLate(requests.filter(({ to }) => to === "n2"))
  cluster.summary.push("n3's RequestVote reaches n2.")
  if (!cluster.timersReset.has("n2") || cluster.node("n2").votedFor !== "n1") return

  fail(
    "n2 has voted for n1, so it should refuse n3 and let its election timer run (Figure 2).",
    "n2 reset that timer, so a candidate that cannot win could keep it from ever standing.",
  )
}

/**
 * A candidate is one vote short in each of two elections. The other votes of the first arrive during the second, whose
 * own votes arrive twice if the network allows it. If the candidate wins, the property about its majority is violated.
 */
function lateVotes(cluster: ScriptedCluster, { assumptions }: ScenarioContext): void {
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

function commitAndApply(cluster: ScriptedCluster, context: ScenarioContext): void {
  expectLeader(cluster, cluster.all)
  expectCommit(cluster, cluster.all)
  const last = expectCommit(cluster, cluster.all, 3)

  requireField("apply", context)
  expectApplied(cluster, last)
}

function catchUp(cluster: ScriptedCluster): void {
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
function reelection(cluster: ScriptedCluster): void {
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
function figure8(cluster: ScriptedCluster): void {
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

function repeatedMessages(cluster: ScriptedCluster, { assumptions }: ScenarioContext): void {
  requireServers(cluster, 3)
  if (assumptions.ordered) giveUp("it needs repeated messages (--ordered)")
  if (!assumptions.duplicates) giveUp("it needs repeated messages (--no-duplicates)")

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

/** If the voters forget their votes for n1, they elect n3 in the same term. */
function voteAfterRestart(cluster: ScriptedCluster, context: ScenarioContext): void {
  requireServers(cluster, 3)
  requireRestarts(context)

  const requests = electDespiteRival(cluster)
  restart(cluster, cluster.except("n1", "n3"))
  cluster.deliverLate(requests)
  cluster.deliver(cluster.except("n1"))
}

/** After each restart, one of the two servers with the latest entries is cut off, so the other must have saved them. */
function logAfterRestart(cluster: ScriptedCluster, context: ScenarioContext): void {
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
    title: "Refusing a vote does not reset the election timer",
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
]
