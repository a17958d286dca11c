/**
 * Tests followers that are behind, in a cluster of replicas.
 */
import { test, group, assertTrue, assertEqual } from "#suite"
import { lastIndex } from "../../support/reference.ts"
import { heartbeatTimeout, request } from "../../support/inputs.ts"
import { plain } from "../../support/store/requests.ts"
import { project } from "../support/project.ts"
import type { TestInput } from "../support/replica/inputs.ts"
import { ReplicaCluster } from "../support/replica/replica-cluster.ts"

group("11h", "Followers that are behind", () => {
  test(
    "11h.13",
    "a follower that comes back with less than it acknowledged gets the entries again",
    { rules: [59] },
    () => {
      const cases = [
        { more: 0, compactAt: 1_000 },
        { more: 3, compactAt: 1_000 },
        { more: 0, compactAt: 4 },
      ] as const

      for (const { more, compactAt } of cases) {
        const cluster = new ReplicaCluster({ size: 3, compactAt })
        for (let i = 0; i < 5; i++) cluster.n1.handle(request("a", "INCR n"))
        cluster.heartbeatRounds(3)

        const n2 = cluster.start("n2")
        for (let i = 0; i < more; i++) cluster.n1.handle(request("a", "INCR n"))
        cluster.heartbeatRounds(20)

        const scenario = `compactAt ${compactAt}; n2 acknowledges everything and then loses its log; ${more} more requests and 20 heartbeats follow`
        assertEqual(lastIndex(n2.node.log), lastIndex(cluster.n1.node.log), `${scenario}: where n2's log ends`)
      }
    },
  )

  test("11h.52", "a follower that is down does not stop compaction", { rules: [62, 65] }, () => {
    const cluster = withLongSnapshot()
    const kept = cluster.n1.node.lastApplied - cluster.n1.node.log.base.index
    assertTrue(kept <= 10, {
      scenario: "compactAt 8; n3 has been down for 60 heartbeats; 20 requests",
      expected: "about 8 entries",
      got: `${kept}`,
    })
  })

  test(
    "11h.87",
    "a follower receives a long snapshot although requests keep arriving",
    { rules: [65], timeFactor: 3 },
    () => {
      const cluster = withLongSnapshot()
      const n3 = cluster.start("n3")

      // Rule 65 lets the leader stop waiting for n3 at ten times `compactAt`, or 80 applied entries. A student who
      // sends smaller chunks may get there first, so the test ends just before that, at 76.
      const hasWaitedEnough = (): boolean => cluster.n1.node.lastApplied - cluster.n1.node.log.base.index >= 76
      for (let round = 0; round < 60 && n3.node.lastApplied === 0; round++) {
        if (hasWaitedEnough()) return

        const inputs: TestInput[] = [request("a", "INCR n"), request("b", "INCR n")]
        if (round % 4 === 0) inputs.push(heartbeatTimeout)
        cluster.n1.handleTogether(...inputs)
        cluster.deliver()
      }

      const scenario =
        "compactAt 8; n3 needs a snapshot of seven chunks; four requests arrive while each chunk is in flight"
      assertTrue(n3.node.lastApplied > 0, {
        scenario,
        expected: "n3 installs a snapshot",
        got: "it has none after 30 chunks",
      })
    },
  )
})

/** n1 leads three servers with a snapshot of about six chunks. n3 is down and lacks it. */
function withLongSnapshot(): ReplicaCluster {
  const cluster = new ReplicaCluster({ size: 3, compactAt: 8 })
  cluster.up.delete("n3")
  cluster.heartbeatRounds(60)
  for (let i = 0; i < 20; i++) {
    cluster.n1.handle(request("a", plain(i < 6 ? `SET k${i} ${"x".repeat(project.maxChunk)}` : "INCR n")))
    cluster.heartbeatRounds(1)
  }
  return cluster
}
