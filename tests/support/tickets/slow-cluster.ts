/** Project 10's ticket: a cluster that is correct, but does more work than it has to. */
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { SlowCluster } from "../../../workshop/raft/loader/secrets.ts"

/** As if a leader set `nextIndex` to `matchIndex` when a follower confirms entries, and not to the index after it. */
function withNextOnMatch(node: RaftNode): RaftNode {
  const confirmed = Object.entries(node.matchIndex).filter(([, match]) => match > 0)
  return { ...node, nextIndex: { ...node.nextIndex, ...Object.fromEntries(confirmed) } }
}

export const slowCluster: SlowCluster = {
  slowed: (handle) => (cluster, replica, input) => {
    const before = withNextOnMatch(replica.node)
    const handled = handle(cluster, { ...replica, node: before }, input)
    const after = handled.replica.node

    const hasSave = handled.outputs.some(({ type }) => type === "save")
    if (hasSave || after.commitIndex === before.commitIndex) return handled
    return { ...handled, outputs: [{ type: "save", before, after }, ...handled.outputs] }
  },

  entries: {
    hints: [
      "Look at the heartbeats. Both followers have confirmed everything by then, so what can the leader still be sending?",
      "Every AppendEntries has one entry more than it needs. Which field decides where a message begins, and where is that field set?",
    ],
    cause:
      "After a success, its leader sets nextIndex to matchIndex, and not to the index after it, so every message repeats an entry. With a value of a megabyte, that is a megabyte for each follower and heartbeat.",
  },

  saves: {
    hints: [
      "The leader saves a second time during the write. The followers do so at the next heartbeat, and never again. What happens to each server at just those moments?",
      "The leader learns something from the first reply, but nothing of the kind from the second. The followers learn the same thing from the next heartbeat. Which field of a server is that, and does Figure 2 ask for it to be saved?",
    ],
    cause:
      "It saves whenever commitIndex moves, although a server can learn that again after a crash. The leader's second fsync comes before the reply, so every client waits for it.",
  },
}
