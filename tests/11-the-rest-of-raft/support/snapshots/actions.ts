/** The inputs of several steps that only chapter 3 needs. */
import { requireUsage, assertEqual, fail, requireOnlyFields } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullEffect, InstallSnapshot } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { successFrom } from "../../../support/inputs.ts"
import { sentOfType } from "../../../support/raft/build.ts"
import { isServerId } from "../../../support/tables/words.ts"
import type { FullCluster } from "../clusters/full-cluster.ts"
import type { TestServer } from "../driver/test-server.ts"
import { requireNoMore, requireNumbers } from "../driver/usage.ts"
import { defaultSnapshotLength, installSnapshotFrom, snapshotResponseFrom, type SnapshotEnd } from "../inputs.ts"

/**
 * Fires the heartbeat timer, and answers each AppendEntries without entries with a success. A leader may send new
 * entries only after such a reply, and project 5 allows that.
 */
export function heartbeatAndAcknowledge(leader: TestServer, ...more: readonly never[]): void {
  requireNoMore(more)
  leader.actAndObserve((cluster) => {
    const effects = cluster.heartbeat(leader.id)
    const empty = sentOfType(effects, "AppendEntries").filter(({ entries }) => entries.length === 0)
    const replies = empty.map(({ to, term, prevLogIndex }) => successFrom(to, { term, matchIndex: prevLogIndex }))
    return [...effects, ...replies.flatMap((reply) => cluster.handle(leader.id, reply))]
  })
}

/** n2 sends the rest of a snapshot in chunks of 100 characters, starting where the server's last reply says. */
export function handleRemainingChunks(server: TestServer, snapshot: SnapshotEnd): void {
  requireNumbers(snapshot, ["lastIncludedIndex", "lastIncludedTerm"])

  server.actAndObserve((cluster) => {
    const effects: FullEffect[] = []
    for (let tries = 0; tries < 5; tries++) {
      const reply = cluster.inFlight.findLast((message) => message.type === "InstallSnapshotResponse")
      if (!reply || reply.installed) break

      const range = { offset: reply.received, end: Math.min(reply.received + 100, defaultSnapshotLength) }
      effects.push(...cluster.handle(server.id, installSnapshotFrom("n2", { ...snapshot, ...range })))
    }
    return effects
  })
}

/**
 * A follower acknowledges each chunk but the last. Fails unless they cover the snapshot from its start, without gaps.
 */
export function assertWholeSnapshotIsSent(leader: TestServer, options: { readonly to: ServerId }): void {
  requireOnlyFields(options, ["to"])
  requireUsage(leader.id === "n1" && isServerId(options.to), 'assertWholeSnapshotIsSent(n1, { to: "n2" })')
  leader.act((cluster) => acknowledgeChunks(cluster, options.to))
}

/**
 * Acknowledges n1's snapshot chunks on behalf of `id` until n1 sends the last one, and checks that they have no gaps.
 */
function acknowledgeChunks(cluster: FullCluster, id: ServerId): void {
  cluster.loseAll()

  let end = 0
  for (let chunks = 0; chunks < 40; chunks++) {
    const message = chunkInFlight(cluster, id)
    if (!message) break
    assertEqual(message.offset, end, `${cluster.trace()}\nwhere the next chunk for ${id} starts`)
    if (message.done) return

    end += message.data.length
    cluster.handle("n1", snapshotResponseFrom(id, { received: end }))
  }

  fail("wrong-result", `${id} acknowledges each chunk of the snapshot, but never receives the last one`, {
    scenario: cluster.trace(),
    expected: "a chunk with `done` set",
    got: "none",
  })
}

/**
 * Fires n1's heartbeat timer, and returns the snapshot chunk that n1 sends to `id`. Rule 19 lets n1 first send a probe,
 * which asks whether the chunk has arrived. In that case, this function replies that it has not, and returns the chunk
 * that n1 sends next.
 */
function chunkInFlight(cluster: FullCluster, id: ServerId): InstallSnapshot | undefined {
  const [message] = sentOfType(cluster.heartbeat("n1"), "InstallSnapshot", id)
  if (message?.probe === undefined) return message

  const { term, lastIncludedIndex, offset, probe } = message
  const missing = { term, lastIncludedIndex, received: offset, installed: false, probe }
  const effects = cluster.handle("n1", { type: "InstallSnapshotResponse", from: id, to: "n1", ...missing })
  return sentOfType(effects, "InstallSnapshot", id)[0]
}
