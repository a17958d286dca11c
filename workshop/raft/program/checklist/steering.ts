/**
 * Steers a cluster into a situation that a scenario needs. Raft promises none of these results, so a function that
 * misses its goal ends the scenario as "not reached". Each works towards what the replies show, and assumes no index,
 * no term and no number of messages.
 */

import type { Message, RaftNode, ServerId } from "../../../../projects/03-planning/contract.ts"
import { count, formatList } from "../../../lib/text/style.ts"
import { giveUp } from "./outcome.ts"
import type { Delivery, ScriptedCluster } from "./scripted-cluster.ts"

const limits = { timeouts: 12, heartbeats: 60, heartbeatsToDepose: 5, proposals: 10 }

/** After this many timeouts of a candidate in vain, the voters' timers fire too. */
const timeoutsPerVoterTimeout = 4

const isAboutVotes = ({ type }: Message): boolean => type === "RequestVote" || type === "RequestVoteResponse"

/**
 * Fires a leader's heartbeat timer, and delivers the messages within the group, until the goal is met.
 * @returns whether it is met
 */
export function sendHeartbeats(
  cluster: ScriptedCluster,
  leader: ServerId,
  group: readonly ServerId[],
  { atMost = limits.heartbeats, ...delivery }: Delivery & { readonly atMost?: number },
): boolean {
  for (let sent = 0; !cluster.deliver(group, delivery); sent++) {
    if (sent === atMost || !cluster.leads(leader)) return false
    cluster.heartbeat(leader)
  }
  return true
}

/**
 * Like `sendHeartbeats`, for one follower, but whatever the leader sends in answer to a reply is lost.
 * @param atFirst  how many heartbeats are sent before the first reply arrives
 */
export function sendOnlyHeartbeats(
  cluster: ScriptedCluster,
  leader: ServerId,
  follower: ServerId,
  { until, atFirst }: { readonly until: () => boolean; readonly atFirst: number },
): void {
  for (let sent = 1; sent <= limits.heartbeats && !until() && cluster.leads(leader); sent++) {
    cluster.heartbeat(leader)
    if (sent < atFirst) continue

    const heartbeats = cluster.inFlight()
    cluster.deliver([leader, follower], { only: (message) => message.to === leader || heartbeats.includes(message) })
  }
}

/**
 * Fires a server's election timer until the server has this role in a new term. Only the group takes part, and only
 * messages about votes arrive. What the server has sent in its new role is still in flight afterwards.
 */
function campaign(cluster: ScriptedCluster, server: ServerId, group: readonly ServerId[], role: RaftNode["role"]) {
  cluster.loseMessages()
  if (cluster.leads(server)) giveUp(`${server} has not noticed that it is no longer the leader`)

  const { currentTerm } = cluster.node(server)
  const hasRole = () => cluster.node(server).role === role && cluster.node(server).currentTerm > currentTerm

  for (let timeouts = 1; timeouts <= limits.timeouts; timeouts++) {
    // With leader stickiness, a server does not vote until its own timer has fired (section 6).
    if (timeouts % timeoutsPerVoterTimeout === 0) {
      for (const voter of group.filter((id) => id !== server)) cluster.timeout(voter)
      cluster.loseMessages()
    }

    cluster.timeout(server)
    if (cluster.deliver(group, { until: hasRole, only: isAboutVotes })) return
  }
  giveUp(`${server} did not become ${role === "leader" ? "the leader" : "a candidate"}`)
}

/** Makes a server a candidate. With pre-vote, that takes the consent of the group. */
export function makeCandidate(cluster: ScriptedCluster, server: ServerId, group: readonly ServerId[]): void {
  campaign(cluster, server, group, "candidate")
  cluster.summary.push(`${server} starts an election in term ${cluster.node(server).currentTerm}.`)
}

/** Makes a server the leader. Its first AppendEntries messages are still in flight afterwards. */
export function elect(cluster: ScriptedCluster, server: ServerId, group: readonly ServerId[]): void {
  campaign(cluster, server, group, "leader")
  cluster.summary.push(`${server} is elected in term ${cluster.node(server).currentTerm}${without(cluster, group)}.`)
}

/** Elects n1 in a term in which n3 stands too. Returns n3's requests for votes, which are held back. */
export function electDespiteRival(cluster: ScriptedCluster): readonly Message[] {
  makeCandidate(cluster, "n3", cluster.except("n1"))
  const requests = cluster.holdBack(({ from }) => from === "n3")

  elect(cluster, "n1", cluster.except("n3"))
  if (cluster.node("n1").currentTerm !== cluster.node("n3").currentTerm) giveUp("n1 and n3 stood in different terms")

  cluster.loseMessages()
  return requests
}

/** Elects n1, and lets all servers hear from it. */
export function begin(cluster: ScriptedCluster): void {
  elect(cluster, "n1", cluster.all)
  sendHeartbeats(cluster, "n1", cluster.all, { atMost: 2 })
}

/** Lets a leader copy its no-op entry, if it has one, so that any server of the group can win the next election. */
export function shareLog(cluster: ScriptedCluster, leader: ServerId, group: readonly ServerId[]): void {
  const lengthOf = (id: ServerId): number => cluster.node(id).log.entries.length
  sendHeartbeats(cluster, leader, group, { until: () => group.every((id) => lengthOf(id) === lengthOf(leader)) })
}

/** Lets a former leader send heartbeats to servers in a newer term, whose refusals make most designs step down. */
export function depose(cluster: ScriptedCluster, server: ServerId, informed: readonly ServerId[]): void {
  cluster.loseMessages()
  sendHeartbeats(cluster, server, [server, ...informed], { atMost: limits.heartbeatsToDepose })
}

/** Makes a leader append commands that no other server receives, and returns the last one. */
export function appendAlone(cluster: ScriptedCluster, leader: ServerId, commands: number): string {
  const appended: string[] = []
  for (let dropped = 0; appended.length < commands && dropped < limits.proposals;) {
    const command = cluster.propose(leader)
    if (command === undefined) dropped++
    else appended.push(command)
  }

  // Some leaders take only one uncommitted command at a time, so the scenario makes do with fewer.
  const last = appended.at(-1) ?? giveUp(`${leader} accepts no command without hearing from a majority`)
  cluster.summary.push(`${leader} appends ${count(appended.length, "command")}, up to ${last}.`)
  return last
}

/** Gives a new leader one entry from its own term, unless it has appended a no-op entry. */
export function ensureOwnEntry(cluster: ScriptedCluster, leader: ServerId): void {
  const { log, currentTerm } = cluster.node(leader)
  if (log.entries.at(-1)?.term !== currentTerm) appendAlone(cluster, leader, 1)
}

/** Lets a leader talk to some followers until they have a command. Their last replies are still in flight. */
export function replicate(
  cluster: ScriptedCluster,
  leader: ServerId,
  followers: readonly ServerId[],
  command: string,
): void {
  const haveIt = () => followers.every((id) => cluster.has(id, command))
  if (!sendHeartbeats(cluster, leader, [leader, ...followers], { until: haveIt })) {
    giveUp(`${leader} did not send ${command} to ${formatList(followers)}`)
  }
  cluster.summary.push(`${leader} copies its log to ${formatList(followers)}, up to ${command}.`)
}

export function restart(cluster: ScriptedCluster, servers: readonly ServerId[]): void {
  for (const server of servers) cluster.crash(server)
  cluster.summary.push(`${formatList(servers)} ${servers.length === 1 ? "is" : "are"} restarted after a crash.`)
}

/** A phrase such as ", without n3", or nothing if the group is the whole cluster. */
export function without(cluster: ScriptedCluster, group: readonly ServerId[]): string {
  const absent = cluster.except(...group)
  return absent.length === 0 ? "" : `, without ${formatList(absent)}`
}
