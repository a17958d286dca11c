/**
 * The servers' timers while the lab runs by itself. A scene has no clock, so the time is worked out from its steps:
 * messages take no time, and whenever a timer fires, the clock has moved on to the earliest deadline. Times are counted
 * in heartbeat intervals.
 */
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { ClusterState } from "../../raft/scenes/replay.ts"
import { serverStepAt } from "../trace/step.ts"
import type { ServerStep } from "../../raft/scenes/server-step.ts"

/** A leader's heartbeat timer, or any other server's election timer. */
interface Timer {
  readonly server: string
  readonly type: "heartbeat" | "timeout"
  readonly started: number
  readonly deadline: number
}

export interface Timers {
  /** The time after each step, beginning with step 0. */
  readonly times: readonly number[]
  /** The timers that run after the last step. The next to fire comes first. */
  readonly running: readonly Timer[]
}

/** An election timeout is somewhere in this range. Real servers choose it at random, to avoid split votes. */
const electionTimeout = { shortest: 1.5, spread: 0.9 }

export function timersIn(states: readonly ClusterState[]): Timers {
  const started = new Map<string, number>()
  const times = [0]
  let now = 0

  for (const [at, state] of [...states.entries()].slice(1)) {
    const { action, sceneAction } = state
    const hasFired = action?.type === "timeout" || action?.type === "heartbeat"
    if (hasFired) now = Math.max(now, runningTimers(states[at - 1] ?? state, started)[0]?.deadline ?? now)

    const step = serverStepAt(states, at)
    if (step && (hasFired || action?.type === "crash" || restartsTimer(step))) started.set(step.after.id, now)
    if (sceneAction?.type === "start") started.set(sceneAction.server, now)
    times.push(now)
  }

  const last = states.at(-1)
  return { times, running: last ? runningTimers(last, started) : [] }
}

/** Follows the paper, and not the Raft's own `resetElectionTimer` effects, which a student writes last. */
function restartsTimer({ before, after, received, accepts }: ServerStep): boolean {
  if ((before.role === "leader") !== (after.role === "leader")) return true
  if (!received || received.term < before.currentTerm || after.role === "leader") return false

  const isFromLeader = received.type === "AppendEntries" || received.type === "InstallSnapshot"
  return isFromLeader || (received.type === "RequestVote" && accepts === true)
}

function runningTimers({ nodes, outages }: ClusterState, started: ReadonlyMap<string, number>): readonly Timer[] {
  const timers = nodes.flatMap((node, position): readonly Timer[] => {
    const { id, role } = node
    if (outages.stopped.includes(id) || (role !== "leader" && !isVoter(node))) return []

    const since = started.get(id) ?? 0
    if (role === "leader") return [{ server: id, type: "heartbeat", started: since, deadline: since + 1 }]

    const timeout = electionTimeout.shortest + (electionTimeout.spread * position) / nodes.length
    return [{ server: id, type: "timeout", started: since, deadline: since + timeout }]
  })
  return timers.toSorted((a, b) => a.deadline - b.deadline)
}

const isVoter = ({ id, voters, oldVoters }: RaftNode): boolean => voters.includes(id) || oldVoters.includes(id)
