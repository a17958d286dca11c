import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import { loadRaft } from "../../../workshop/raft/lab/load-raft.ts"
import { applyFrames } from "../../../workshop/raft/lab/replay.ts"
import { findScene } from "../../../workshop/raft/lab/saved-scenes.ts"

/** A server in the front page figure. */
export interface ShownServer {
  readonly id: string
  readonly status: string
  readonly log: readonly { readonly term: number; readonly isCommitted: boolean }[]
}

/** The moments shown in the figure: `at` is the number of actions so far, and `isolated` is the server that is cut off. */
const moments = [
  { at: 39, isolated: "n5" },
  { at: 42, isolated: "n1" },
  { at: 46, isolated: "n1" },
  { at: 49, isolated: "n1" },
]

declare const data: readonly (readonly ShownServer[])[]
export { data }

export default {
  /** Replays the scene at build time, the same way the lab does. */
  load: async (): Promise<typeof data> => {
    const { servers, actions, raft } = findScene("figure-8")
    const { initial, frames } = (await loadRaft(raft)).replay({ servers, actions, seed: 0 })
    const states = applyFrames(initial, frames, actions)
    return moments.map(({ at, isolated }) => {
      const nodes = states[at]?.nodes ?? []
      const term = Math.max(...nodes.map(({ currentTerm }) => currentTerm))
      return nodes.map((node) => describeServer(node, isolated, term))
    })
  },
}

/** @param term  the latest term; votes from older terms are not shown */
function describeServer(node: RaftNode, isolated: string, term: number): ShownServer {
  const { id, role, leader, votedFor, currentTerm, log, commitIndex } = node
  const hasVoted = role === "follower" && leader === null && votedFor !== null && currentTerm === term
  return {
    id,
    status: id === isolated ? "cut off" : hasVoted ? `votes for ${votedFor}` : role,
    log: log.entries.map(({ term }, i) => ({ term, isCommitted: i < commitIndex })),
  }
}
