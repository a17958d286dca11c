/**
 * Tests that sending a snapshot over a slow or unreliable link wastes little time and traffic (rule 19). The speeds are
 * in characters per second, and the times in simulated milliseconds.
 */
import { test, group } from "#suite"
import { SlowLinks, unreliableReplies } from "../support/clusters/slow-links.ts"

const data = "x".repeat(600_000)

group("11c", "A slow link", { timeFactor: 3 }, () => {
  test("11c.63", "a snapshot takes about as long as the link needs", { rules: [19] }, () => {
    for (const speed of [20_000_000, 500_000, 20_000]) checkTransfer("", speed)
  })

  test(
    "11c.64",
    "a lost chunk is sent again, and replies that are duplicated or late waste little",
    { rules: [19] },
    () => {
      let chunks = 0
      checkTransfer("; every fourth chunk is lost", 200_000, (message) => {
        if (message.type !== "InstallSnapshot" || message.data === "") return [0]
        chunks++
        return chunks % 4 === 0 ? [] : [0]
      })

      for (const [description, deliveryDelays] of Object.entries(unreliableReplies())) {
        checkTransfer(`; ${description}`, 200_000, deliveryDelays)
      }
    },
  )
})

/**
 * Checks the time and traffic that it takes to send n3 a snapshot. Flow control is switched on, because the student's
 * project 5 may take many heartbeats to find out that n3 needs the snapshot.
 */
function checkTransfer(
  variation: string,
  speed: number,
  deliveryDelays: SlowLinks["deliveryDelays"] = () => [0],
): void {
  const cluster = new SlowLinks(["snapshots", "flow"])
  // n3 is cut off, and misses two entries and the first chunk. Then its link is stopped for 40 heartbeats.
  cluster.write("n1", ["a"], ["n3"])
  cluster.write("n1", ["b"], ["n3"])
  cluster.handle("n1", { type: "compact", index: cluster.node("n1").lastApplied, data })

  cluster.run(100)
  cluster.hold("n3")
  cluster.run(2_000)

  cluster.speed = speed
  cluster.deliveryDelays = deliveryDelays
  const scenario = `the first chunk of a snapshot is lost, and 40 heartbeats queue up for n3; then it returns${variation}`
  cluster.assertCatchUp("n3", data.length, scenario, () => cluster.node("n3").snapshot.data === data)
}
