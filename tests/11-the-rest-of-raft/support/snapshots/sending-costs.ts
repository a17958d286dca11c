/** Counts the chunks that a leader needs to send one long snapshot. */
import { assertEqual } from "#suite"
import { compacted, vote } from "../../../support/raft/build.ts"
import { FullCluster } from "../clusters/full-cluster.ts"
import { maxChunk } from "../clusters/machines.ts"
import { savedStateWith } from "../clusters/initial-states.ts"
import { checkedStepWith } from "../random-walks/step-rules.ts"

/** Measures what it costs to send a long snapshot over a network that delivers every message twice. */
export function measureSending(): { scenario: string; offsets: readonly number[]; heartbeats: number } {
  const compactedState = savedStateWith({ log: compacted({ index: 5, term: 3 }) })
  // Each of these emojis is two characters long, so some chunks end in the middle of one.
  const data = Array.from({ length: 12 }, (_, i) => `${i % 10}${"😀".repeat(maxChunk / 2)}`).join("")
  const saved = { n1: { ...compactedState, snapshot: { ...compactedState.snapshot, data } }, n2: savedStateWith() }

  const cluster = new FullCluster(["n1", "n2"], { step: checkedStepWith(["snapshots"]), saved })
  cluster.timeout("n1")
  cluster.loseAll()
  cluster.handle("n1", vote({ from: "n3", to: "n1", term: cluster.node("n1").currentTerm }))

  const offsets: number[] = []
  let heartbeats = 0
  // Deliver each message twice, until n2 has installed the snapshot, which moves the base of n2's log.
  for (let turn = 1; turn < 600 && cluster.node("n2").log.base.index === 0; turn++) {
    const [message] = cluster.inFlight
    if (message?.type === "InstallSnapshot" && message.probe === undefined) offsets.push(message.offset)
    cluster.deliver(0, { keep: true })
    cluster.deliver()

    const isHeartbeatDue = !message || turn % 20 === 0
    if (isHeartbeatDue) {
      cluster.heartbeat("n1")
      heartbeats++
    }
  }

  const scenario = `a snapshot of 12 times maxChunk characters; every message arrives twice\n${cluster.trace()}`
  // Check that n2 has installed the snapshot, unless the leader has repeated more than one chunk per heartbeat. In that
  // case, the caller reports the repeats, which is the more helpful failure.
  const isRepeating = offsets.length > new Set(offsets).size + heartbeats
  if (!isRepeating) assertEqual(cluster.node("n2").log.base.index, 5, `${scenario}\nwhere n2's log starts`)
  return { scenario, offsets, heartbeats }
}
