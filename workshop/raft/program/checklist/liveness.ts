/**
 * What every Raft must achieve if a majority of its servers can talk to each other. These functions play a network
 * without faults for such a group, and fail the scenario if the goal is still not met after far more heartbeats than
 * any design needs. They don't care which server leads, or whether a leader drops some proposals.
 */

import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import { count, formatList } from "../../../lib/text/style.ts"
import { fail } from "./outcome.ts"
import type { ScriptedCluster } from "./scripted-cluster.ts"
import { without } from "./steering.ts"

/** In each round, one timer fires or one command is proposed, and then the messages are delivered. */
const maxRounds = 200

/** While there is no leader, a server's election timer fires this often before it is the next server's turn. */
const timeoutsPerTurn = 3

/** The server of the group that leads in the highest term that the group has seen, if there is one. */
function leaderOf(cluster: ScriptedCluster, group: readonly ServerId[]): ServerId | undefined {
  const highestTerm = Math.max(...group.map((id) => cluster.node(id).currentTerm))
  return group.find((id) => cluster.leads(id) && cluster.node(id).currentTerm === highestTerm)
}

/**
 * Runs the group without faults until the goal is met, and returns whether it is.
 * @param propose  called in each round that has a leader. It returns true if that leader has appended a command
 */
function runWithoutFaults(
  cluster: ScriptedCluster,
  group: readonly ServerId[],
  until: () => boolean,
  propose: (leader: ServerId) => boolean = () => false,
): boolean {
  cluster.watch()
  let timeouts = 0

  for (let round = 0; round < maxRounds; round++) {
    if (cluster.deliver(group, { until })) return true

    const leader = leaderOf(cluster, group)
    if (leader !== undefined && propose(leader)) continue
    for (const id of group.filter((each) => cluster.leads(each))) cluster.heartbeat(id)
    if (leader !== undefined) continue

    const waiting = group.filter((id) => !cluster.leads(id))
    const next = waiting[Math.floor(timeouts++ / timeoutsPerTurn) % waiting.length]
    if (next !== undefined) cluster.timeout(next)
  }
  return cluster.deliver(group, { until })
}

const describeNetwork = (group: readonly ServerId[]): string =>
  group.length === 1 ? `${formatList(group)} is alone` : `No message between ${formatList(group)} is lost`

const afterAllRounds = `After ${maxRounds} rounds of timers and messages`

/** Demands that the group agrees on a leader, and returns that server. */
export function expectLeader(cluster: ScriptedCluster, group: readonly ServerId[]): ServerId {
  const dissenters = (leader: ServerId): readonly ServerId[] =>
    group.filter((id) => {
      const { role, currentTerm } = cluster.node(id)
      return role === "candidate" || currentTerm !== cluster.node(leader).currentTerm
    })

  runWithoutFaults(cluster, group, () => {
    const leader = leaderOf(cluster, group)
    return leader !== undefined && dissenters(leader).length === 0
  })

  const leader = leaderOf(cluster, group)
  if (leader === undefined) {
    fail(`${describeNetwork(group)}, so a leader should be elected.`, `${afterAllRounds}, there is none.`)
  }

  const term = cluster.node(leader).currentTerm
  const [behind] = dissenters(leader)
  if (behind !== undefined) {
    const { role, currentTerm } = cluster.node(behind)
    fail(
      `${describeNetwork(group)}, so ${behind} should follow ${leader}, which leads term ${term}.`,
      `${afterAllRounds}, ${behind} is still a ${role} in term ${currentTerm}.`,
    )
  }

  cluster.summary.push(`${leader} leads term ${term}${without(cluster, group)}.`)
  return leader
}

/** Demands that the group's leader accepts this many new commands, and that all of the group commit the last one. */
export function expectCommit(cluster: ScriptedCluster, group: readonly ServerId[], commands = 1): string {
  const accepted: string[] = []

  function propose(leader: ServerId): boolean {
    const command = cluster.propose(leader)
    if (command !== undefined) accepted.push(command)
    return command !== undefined
  }

  runWithoutFaults(cluster, group, () => accepted.length === commands, propose)
  const last = accepted.at(-1)
  if (last === undefined) {
    const leader = leaderOf(cluster, group)
    fail(
      `${describeNetwork(group)}, so there should be a leader that appends a client's command to its log.`,
      `${afterAllRounds}, ${leader === undefined ? "there is no leader" : `${leader} leads, but has appended none`}.`,
    )
  }

  cluster.summary.push(`The leader accepts ${count(accepted.length, "command")}, up to ${last}.`)
  return expectCatchUp(cluster, group, last)
}

/**
 * Demands that all of the group commit a command that was proposed earlier. Only a new leader gets another command,
 * since it may lack this one, or be unable to commit it (section 5.4.2).
 * @returns the command that they have all committed
 */
export function expectCatchUp(cluster: ScriptedCluster, group: readonly ServerId[], command: string): string {
  const commands = [command]
  const committedByAll = () => commands.find((each) => group.every((id) => cluster.hasCommitted(id, each)))

  function proposeToNewLeader(leader: ServerId): boolean {
    const { log, currentTerm } = cluster.node(leader)
    const isOwn = (each: string): boolean => log.entries[cluster.indexOf(leader, each) - 1]?.term === currentTerm
    const another = commands.some(isOwn) ? undefined : cluster.propose(leader)
    if (another !== undefined) commands.push(another)
    return another !== undefined
  }

  runWithoutFaults(cluster, group, () => committedByAll() !== undefined, proposeToNewLeader)
  const committed = committedByAll()
  if (committed === undefined) {
    const last = commands.at(-1) ?? command
    fail(
      `${describeNetwork(group)}, so ${group.length === 1 ? "it" : "each of them"} should store and commit ${last}.`,
      `${afterAllRounds}, ${describeLag(cluster, group, last)}.`,
    )
  }

  cluster.summary.push(`${committed} is committed by ${formatList(group)}.`)
  return committed
}

/** Names the first thing that has not happened: a command is stored, committed by the leader, and then by the rest. */
function describeLag(cluster: ScriptedCluster, group: readonly ServerId[], command: string): string {
  const leader = leaderOf(cluster, group)
  if (leader === undefined) return "there is no leader"

  const lacking = group.filter((id) => !cluster.has(id, command))
  if (lacking.length > 0) return `it has still not been stored by ${formatList(lacking)}`
  if (!cluster.hasCommitted(leader, command)) return `it is in every log, but the leader ${leader} has not committed it`

  const unaware = group.filter((id) => !cluster.hasCommitted(id, command))
  return `it has been committed by the leader ${leader}, but not by ${formatList(unaware)}`
}

/** Demands that every server applies a command that they have all committed. */
export function expectApplied(cluster: ScriptedCluster, command: string): void {
  const idle = () => cluster.all.filter((id) => cluster.node(id).appliedIndex < cluster.indexOf(id, command))
  if (runWithoutFaults(cluster, cluster.all, () => idle().length === 0)) return

  fail(
    `Every server has committed ${command}, so they all should apply it.`,
    `${afterAllRounds}, it has not been applied by ${formatList(idle())}.`,
  )
}
