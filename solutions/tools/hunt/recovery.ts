/**
 * Raft promises progress as long as a majority is up and connected (section 2). After a nemesis has stopped its
 * attacks, this file checks that a leader is elected and stays, that clients get replies, and that followers catch up.
 */

import type { Millis, Workload } from "../../../projects/09-simulation/contract.ts"
import { Broken } from "../../../projects/09-simulation/given/broken.ts"
import type { Clients } from "../../09-simulation/optional/clients.ts"
import type { Cluster, Parts } from "../../09-simulation/optional/simulated-cluster.ts"

/**
 * How long replication may take. The slowest correct leader needs two heartbeats for each entry: one to move nextIndex
 * back past it, and one to send it. This is enough for a hunt's log, which has fewer than a hundred entries.
 */
const catchUpTime: Millis = 15_000

/** How long no server may change its term, for the leader to count as stable. Longer than any election timeout. */
const stableTime: Millis = 320

/** How far the clock advances before a condition is tested again. */
const pollInterval: Millis = 20

const despiteHealthyMajority = "although a majority is up and connected"

/**
 * Runs the clock until the cluster has recovered.
 * @throws Broken if that takes too long
 */
export function awaitRecovery(parts: Parts, cluster: Cluster, clients: Clients): void {
  awaitLeader(parts)
  awaitReply(parts, clients)
  awaitStableLeader(parts, cluster)
  awaitFollowers(parts, cluster)
}

function awaitLeader(parts: Parts): void {
  const since = parts.clock.now
  const { recovery } = parts.settings
  if (happensWithin(parts, recovery, () => parts.tally.hadLeaderSince(since))) return
  throw new Broken("Recovery", `no leader for ${String(recovery)} ms, ${despiteHealthyMajority}`)
}

/**
 * Waits until a client gets a reply. One client after another sends a single request. No requests follow the first
 * reply, because some bugs show only in an idle cluster.
 */
function awaitReply(parts: Parts, clients: Clients): void {
  let isAnswered = false
  let requests = 0
  const sendRequest = (): void => {
    const singleRequest: Workload = {
      clients: 1,
      keys: 1,
      mix: { read: 1, write: 1, cas: 0 },
      think: { kind: "constant", ms: 1 },
      timeoutMs: 1_000,
      // The first request is sent after 1 ms of `think`, just in time. A second one would be too late.
      until: parts.clock.now + 1,
    }
    requests++
    clients.start(`late${String(requests)}`, singleRequest, {
      answered: () => {
        isAnswered = true
      },
      gaveUp: sendRequest,
    })
  }

  sendRequest()
  if (happensWithin(parts, catchUpTime, () => isAnswered)) return
  throw new Broken("Every client is answered", `no reply for ${String(catchUpTime)} ms, ${despiteHealthyMajority}`)
}

function awaitStableLeader(parts: Parts, { servers }: Cluster): void {
  const { clock, settings } = parts
  let terms = -1
  let since = clock.now
  const hasLasted = (): boolean => {
    // Terms only go up, so their sum changes whenever one of them does.
    const sum = servers.reduce((total, { node }) => total + node.currentTerm, 0)
    if (sum !== terms) {
      terms = sum
      since = clock.now
    }
    return clock.now - since >= stableTime
  }

  if (happensWithin(parts, settings.recovery, hasLasted)) return
  throw new Broken(
    "A leader stays",
    `one election followed another for ${String(settings.recovery)} ms, ${despiteHealthyMajority}`,
  )
}

/**
 * Waits until all servers have applied what the leader knows to be committed. A leader that was elected after the last
 * request may know less than its predecessor did, and cannot commit more until another request comes (section 5.4.2).
 */
function awaitFollowers(parts: Parts, { servers }: Cluster): void {
  const findLag = (): string | undefined => {
    const up = servers.filter(({ isDown }) => !isDown).map(({ node }) => node)
    const leader = up.find(
      ({ role, currentTerm }) => role === "leader" && up.every((each) => each.currentTerm <= currentTerm),
    )
    if (!leader) return undefined // there is no commitIndex to lag behind; elections were judged above

    const late = up.find(({ lastApplied }) => lastApplied < leader.commitIndex)
    if (!late) return undefined

    return (
      `${late.id} has applied only ${String(late.lastApplied)} ` +
      `of the ${String(leader.commitIndex)} entries that ${leader.id} has committed`
    )
  }

  if (happensWithin(parts, catchUpTime, () => findLag() === undefined)) return
  throw new Broken(
    "Every server catches up",
    `after ${String(catchUpTime)} ms, ${findLag() ?? ""}, although both are up and connected`,
  )
}

function happensWithin({ clock }: Parts, time: Millis, hasHappened: () => boolean): boolean {
  const deadline = clock.now + time
  while (!hasHappened() && clock.now < deadline) clock.run(Math.min(deadline, clock.now + pollInterval))
  return hasHappened()
}
