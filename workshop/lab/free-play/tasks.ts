/**
 * The four tasks of free play: stop the leader, stop a majority, write to a leader that is cut off, and reconnect it.
 * Which task is due follows from the run alone, so it is right at any step of the timeline.
 */
import { formatList } from "../../lib/text/list.ts"
import type { ClusterState } from "../../raft/scenes/replay.ts"
import { serverStepAt } from "../trace/step.ts"
import { hasConnectedMajority, isCommitting, reachableLeader } from "./health.ts"
import { hasWrittenToLeader, writesIn, type Write } from "./writes.ts"

interface TaskProgress {
  /** How many tasks are done. */
  readonly done: number
  /** What to do now, or what to watch for. */
  readonly instruction: string
  /** What the last finished task has shown. */
  readonly outcome: string | undefined
}

export const taskCount = 4

/** A run up to the step that is shown. */
interface Run {
  readonly states: readonly ClusterState[]
  readonly now: ClusterState
  readonly writes: readonly Write[]
}

/** A task is either still open, or was finished at some step. It looks only at the steps after `since`. */
type Task = (
  run: Run,
  since: number,
) => { readonly instruction: string } | { readonly at: number; readonly outcome: string }

export function taskProgress(states: readonly ClusterState[]): TaskProgress {
  const now = states.at(-1)
  const writes = writesIn(states)
  let since = 0
  let outcome: string | undefined

  for (const [done, task] of [stopLeader, stopMajority, writeToOldLeader, reconnect].entries()) {
    const result = now ? task({ states, now, writes }, since) : { instruction: "" }
    if ("instruction" in result) return { done, instruction: result.instruction, outcome }

    since = result.at
    outcome = result.outcome
  }
  return { done: taskCount, instruction: "Now choose a planted bug in the list above, and break it.", outcome }
}

/** The first step after `since` for which `isWanted` holds, or -1. */
const findStep = ({ states }: Run, since: number, isWanted: (state: ClusterState, at: number) => boolean): number =>
  states.findIndex((state, at) => at > since && isWanted(state, at))

const hasMajorityRunning = ({ nodes, outages }: ClusterState): boolean => outages.stopped.length * 2 < nodes.length

function restoreMajority({ outages: { stopped, partitioned } }: ClusterState) {
  const remedy = partitioned.length > 0 ? `Reconnect ${formatList(partitioned)}` : `Start ${stopped.at(-1) ?? ""}`
  return { instruction: `${remedy}, so that a majority can vote.` }
}

const stopLeader: Task = (run, since) => {
  const { states, now } = run
  const stoppedAt = findStep(
    run,
    since,
    ({ sceneAction }, at) => sceneAction?.type === "stop" && serverStepAt(states, at)?.before.role === "leader",
  )

  const wonAt =
    stoppedAt === -1 ? -1 : findStep(run, stoppedAt, (_, at) => serverStepAt(states, at)?.roleChange === "won")
  if (wonAt !== -1) {
    const [stopped, winner = ""] = [stoppedAt, wonAt].map((at) => serverStepAt(states, at)?.after.id)
    return { at: wonAt, outcome: `${winner} ${winner === stopped ? "was elected again" : "took over as the leader"}.` }
  }

  if (!hasConnectedMajority(now)) return restoreMajority(now)
  if (stoppedAt !== -1) return { instruction: "Watch the election timers run out." }

  const leader = reachableLeader(now)
  if (!leader || !hasWrittenToLeader(states) || isCommitting(leader)) {
    return { instruction: "Watch the servers elect a leader and commit a write." }
  }
  return { instruction: `Stop the leader, ${leader.id}. Who takes over?` }
}

const stopMajority: Task = ({ states, now, writes }, since) => {
  const write = writes.find(({ at }) => at > since && !hasMajorityRunning(states[at] ?? now))
  if (write) {
    const { at, command } = write
    const wasLeader = serverStepAt(states, at)?.before.role === "leader"
    if (wasLeader) return { at, outcome: `${command} wasn't committed without a majority.` }
    return { at, outcome: `Without a majority, nobody led to take ${command}.` }
  }

  if (now.outages.stopped.length === now.nodes.length) return { instruction: "Start one server, to write to it." }
  if (!hasMajorityRunning(now)) return { instruction: "Now write a command. Can it be committed?" }

  const missing = Math.ceil(now.nodes.length / 2) - now.outages.stopped.length
  const followers = now.nodes.filter(({ id, role }) => role !== "leader" && !now.outages.stopped.includes(id))
  const toStop = followers.slice(-missing).map(({ id }) => id)
  return { instruction: `Stop ${formatList(toStop)}, so that no majority is left.` }
}

const writeToCutOffLeader = ({ states, writes }: Run, since: number): Write | undefined =>
  writes.find(
    ({ at, server, status }) => at > since && status !== "refused" && states[at]?.outages.partitioned.includes(server),
  )

const writeToOldLeader: Task = (run, since) => {
  const write = writeToCutOffLeader(run, since)
  if (write) return { at: write.at, outcome: `${write.server} couldn't commit ${write.command} alone.` }

  const { nodes, outages } = run.now
  const cutOffLeader = nodes.find(({ id, role }) => role === "leader" && outages.partitioned.includes(id))
  if (cutOffLeader) return { instruction: `${cutOffLeader.id} still believes that it leads. Write to it.` }
  if (outages.stopped.length > 0) return { instruction: `Start ${formatList(outages.stopped)} again.` }

  const leader = reachableLeader(run.now)
  if (leader) return { instruction: `Partition the leader, ${leader.id}, from the others.` }
  return {
    instruction:
      outages.partitioned.length > 0 ? `Reconnect ${formatList(outages.partitioned)}.` : "Wait for a leader.",
  }
}

const reconnect: Task = (run, since) => {
  const { now } = run
  const { server = "", command = "", status } = run.writes.find(({ at }) => at === since) ?? {}
  const at = run.states.length - 1

  if (status === "overwritten") return { at, outcome: `${command} was overwritten, uncommitted.` }
  if (status === "committed") return { at, outcome: `${command} was committed after all.` }
  if (now.outages.partitioned.includes(server)) {
    return { instruction: `Reconnect ${server}. What becomes of ${command}?` }
  }

  if (now.outages.stopped.includes(server)) return { instruction: `Start ${server}. What becomes of ${command}?` }
  if (!hasConnectedMajority(now)) return restoreMajority(now)

  const node = now.nodes.find(({ id }) => id === server)
  if (node?.role !== "leader") return { instruction: `${server} has stepped down. Write again, and watch ${command}.` }

  // A leader commits an entry of an earlier term only together with one of its own.
  if (!isCommitting(node)) return { instruction: `${server} leads again. Write again, and watch ${command}.` }
  return { instruction: `Watch ${server} and ${command}.` }
}
