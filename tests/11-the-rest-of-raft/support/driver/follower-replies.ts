/** Plays the part of a follower whose log is shorter than the leader's. */
import { fail } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullEffect, FullMessage } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { refusalReply, successReply } from "../../../support/raft/build.ts"
import type { FullCluster } from "../clusters/full-cluster.ts"

/**
 * Replies to n1's messages on behalf of the server `id`, as if that server had n1's log up to the index `end`. Stops
 * after the first successful reply, or when n1 sends a snapshot chunk.
 */
export function replyOnBehalfOf(cluster: FullCluster, id: ServerId, end: number): readonly FullEffect[] {
  const effects: FullEffect[] = []
  for (let tries = 0; tries < 60; tries++) {
    const message = takeMessageTo(cluster, id)
    const { currentTerm } = cluster.node("n1")
    if (!message) effects.push(...cluster.heartbeat("n1"))
    if (message?.type === "InstallSnapshot") return effects
    if (message?.type !== "AppendEntries") continue

    const { prevLogIndex, entries } = message
    if (prevLogIndex <= end) {
      const success = successReply({ from: id, to: "n1", term: currentTerm, matchIndex: prevLogIndex + entries.length })
      return [...effects, ...cluster.handle("n1", success)]
    }

    const refusal = { ...refusalReply({ from: id, to: "n1", term: currentTerm }), refusedIndex: prevLogIndex }
    effects.push(...cluster.handle("n1", refusal))
  }

  return fail("wrong-result", `${id} has n1's log up to ${end}, but never receives the entries after that`, {
    scenario: cluster.trace(),
    expected: `${id} to be sent matching entries or an InstallSnapshot`,
    got: "neither",
  })
}

/** Removes and returns the oldest message to the given server. */
function takeMessageTo(cluster: FullCluster, id: ServerId): FullMessage | undefined {
  const at = cluster.inFlight.findIndex(({ to }) => to === id)
  const message = cluster.inFlight[at]
  if (message) cluster.lose(at)
  return message
}
