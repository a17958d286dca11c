/**
 * Chooses the next action while the lab runs by itself. Unlike a fuzzer, it behaves as a healthy network would:
 * messages arrive in order, and a timer fires only when none is in flight.
 */
import type { Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import { pick } from "../../../projects/08-testing/given/random.ts"
import { isPossible } from "../../raft/program/program-node.ts"
import { isReachable } from "../../raft/scenes/outages.ts"
import type { ClusterState } from "../../raft/scenes/replay.ts"
import { toMessageAction, type SceneAction } from "../../raft/scenes/scene-action.ts"
import { isMilestone } from "../trace/sections.ts"
import { serverStepAt } from "../trace/step.ts"
import { hasConnectedMajority, isCommitting, reachableLeader } from "./health.ts"
import { timersIn } from "./timers.ts"
import { hasWrittenToLeader } from "./writes.ts"

export interface SchedulerOptions {
  /** The step at which the reader has pressed Play. The cluster counts as idle only from there on. */
  readonly since: number
  /** For a bad network, which reorders, loses and duplicates messages: returns random numbers from 0 up to 1. */
  readonly random?: (() => number) | undefined
}

/** How long the cluster runs after its last change, in heartbeat intervals. That is enough for an election to begin. */
const idleTime = 3.2

const chancesOnBadNetwork = { loss: 0.25, duplication: 0.1 }

/** Returns `null` once the cluster is idle, or all of its servers are stopped. */
export function nextAction(states: readonly ClusterState[], { since, random }: SchedulerOptions): SceneAction | null {
  const state = states.at(-1)
  if (!state) return null

  const messages = deliverableMessages(state)
  const [oldest] = messages
  if (oldest) {
    return random ? misdeliver(pick(messages, random), state, random) : toMessageAction("deliver", oldest, state)
  }

  // The first command is written for the reader, so that they see a commit without doing anything.
  const leader = state.nodes.find(({ role }) => role === "leader")
  if (leader && !hasWrittenToLeader(states)) return { type: "propose", server: leader.id }

  const { times, running } = timersIn(states)
  const [timer] = running
  const lastChange = Math.max(
    since,
    states.findLastIndex((_, at) => changesCluster(states, at)),
  )
  if (!timer) return null

  // On a bad network, nothing may happen for a long time although there is work left.
  const isQuiet = timer.deadline > (times[lastChange] ?? 0) + idleTime
  const isIdle = isQuiet && !(random && hasWorkLeft(state))
  return isIdle ? null : { type: timer.type, server: timer.server }
}

/** Whether a majority is connected, but has no leader yet, or has not caught up with it. */
function hasWorkLeft(state: ClusterState): boolean {
  if (!hasConnectedMajority(state)) return false

  const leader = reachableLeader(state)
  if (!leader) return true

  const connected = state.nodes.filter(({ id }) => leader.voters.includes(id) && isReachable(id, state.outages))
  const isBehind = ({ currentTerm, commitIndex }: RaftNode): boolean =>
    currentTerm !== leader.currentTerm || commitIndex < leader.commitIndex
  return isCommitting(leader) || connected.some(isBehind)
}

/** The messages that can still be delivered, the oldest first. A Raft behind `--program` may rule out some. */
export const deliverableMessages = ({ inFlight, nodes }: ClusterState): readonly Message[] =>
  inFlight.filter((message) => isPossible({ type: "deliver", message }, nodes))

function misdeliver(message: Message, state: ClusterState, random: () => number): SceneAction {
  if (random() < chancesOnBadNetwork.loss) return toMessageAction("drop", message, state)

  const isDuplicated =
    random() < chancesOnBadNetwork.duplication && isPossible({ type: "duplicate", message }, state.nodes)
  return toMessageAction(isDuplicated ? "duplicate" : "deliver", message, state)
}

/**
 * Whether a step is more than routine. An election that nobody wins is routine, since a server that is cut off would go
 * on with those for ever.
 */
export function changesCluster(states: readonly ClusterState[], at: number): boolean {
  if (isMilestone(states, at)) return true

  const step = serverStepAt(states, at)
  if (!step) return false

  const isDeposed = step.roleChange === "stepped down"
  return isDeposed || [step.added, step.removed, step.committed].some((entries) => entries.length > 0)
}
