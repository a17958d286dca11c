/** What has become of the commands that the client has written. */
import { isSame } from "../../lib/is-same.ts"
import { entryAt, type ClusterState } from "../../raft/scenes/replay.ts"
import { requestOf } from "../../raft/scenes/scene-action.ts"
import { commandName } from "../../raft/scenes/scene.ts"
import type { EntryWithIndex } from "../../raft/scenes/server-step.ts"
import { serverStepAt } from "../trace/step.ts"

export interface Write {
  readonly command: string
  /** The step in which a server has received it, and that server. */
  readonly at: number
  readonly server: string
  /** `overwritten`: it was never committed, and no log has it any more. */
  readonly status: "refused" | "waiting" | "committed" | "overwritten"
}

export function writesIn(states: readonly ClusterState[]): readonly Write[] {
  return states.flatMap(({ action }, at): readonly Write[] => {
    const step = serverStepAt(states, at)
    if (action?.type !== "propose" || requestOf(action) !== null || !step) return []

    const entry = step.added.at(-1)
    const status = entry ? statusOf(entry, states.slice(at)) : "refused"
    return [{ command: commandName(action.command), at, server: action.server, status }]
  })
}

export const hasWrittenToLeader = (states: readonly ClusterState[]): boolean =>
  states.some(({ action }, at) => action?.type === "propose" && serverStepAt(states, at)?.before.role === "leader")

function statusOf({ index, ...entry }: EntryWithIndex, since: readonly ClusterState[]): Write["status"] {
  const isCommitted = since.some(({ stepRecord }) => {
    const node = stepRecord?.after
    return node && node.commitIndex >= index && isSame(entryAt(node.log, index), entry)
  })
  if (isCommitted) return "committed"

  const isInSomeLog = since.at(-1)?.nodes.some(({ log }) => isSame(entryAt(log, index), entry))
  return isInSomeLog ? "waiting" : "overwritten"
}

/**
 * The servers to which the client can send its next command: those that believe that they lead. If there is none, it
 * is any server that runs, which will refuse.
 */
export function writeTargets({ nodes, outages }: ClusterState): readonly string[] {
  const running = nodes.filter(({ id }) => !outages.stopped.includes(id))
  const leaders = running.filter(({ role }) => role === "leader")
  return (leaders.length > 0 ? leaders : running.slice(0, 1)).map(({ id }) => id)
}
