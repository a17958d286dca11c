/**
 * Tests the replica and the storage together: a server must not lose anything that it has acknowledged, whenever it
 * crashes (rule 70).
 */
import { test, forSeeds, group, assertTrue, assertMatches, assertEqual } from "#suite"
import type { FullMessage } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { appendEntries, leader, logOf, requestVote, servers } from "../../support/raft/build.ts"
import { lastIndex } from "../../support/reference.ts"
import { request } from "../../support/inputs.ts"
import { once, open } from "../../support/store/requests.ts"
import { integer } from "../../support/store/values.ts"
import type { DiskClusterOptions } from "../support/clusters/disk-cluster.ts"
import { everyCrash } from "../support/disk/every-crash.ts"
import { compactedAfter, sessionRequests, snapshotOf } from "../support/replica/snapshot-source.ts"
import { runOnDisks } from "../support/together/disk-schedule.ts"

const threeVoters: DiskClusterOptions = { chapters: [], voters: servers(3) }

/**
 * Crashes n1 at every point of a batch. No assertion is needed: after each crash, the cluster itself compares the
 * server's state with what other servers could have observed.
 */
const checkEveryCrash = (...batch: readonly FullMessage[]) => Array.from(everyCrash(threeVoters, [], batch))

group("11i", "Everything at once", () => {
  test("11i.1", "after any crash, a server remembers every vote it has sent", { rules: [70] }, () => {
    checkEveryCrash(requestVote({ from: "n2", to: "n1", term: 1 }))
  })

  test(
    "11i.2",
    "after any crash, a server remembers the newest term and the last vote it sent",
    { rules: [70] },
    () => {
      checkEveryCrash(
        requestVote({ from: "n2", to: "n1", term: 1 }),
        requestVote({ from: "n3", to: "n1", term: 2 }),
        requestVote({ from: "n2", to: "n1", term: 3 }),
      )
    },
  )

  test("11i.3", "acknowledged entries survive any crash", { rules: [70] }, () => {
    const n2 = leader("n2", { log: logOf(1, 1, 1) })
    const earlier = [[appendEntries(n2, "n1", 0, 1)]]
    const batch = [appendEntries(n2, "n1", 1, 1), appendEntries(n2, "n1", 2, 1)]

    for (const { sent, node, description } of everyCrash(threeVoters, earlier, batch)) {
      const acknowledged = Math.max(1, ...sent.map((message) => ("matchIndex" in message ? message.matchIndex : 0)))
      const end = lastIndex(node.log)
      const expected = `the entries up to ${acknowledged}, which n1 has acknowledged`
      assertTrue(end >= acknowledged, { scenario: description, expected, got: String(end) })
    }
  })

  test("11i.4", "acknowledged commands survive any crash, even on a single server", { rules: [70] }, () => {
    const soleVoter: DiskClusterOptions = { chapters: [], voters: ["n1"] }
    const earlier = [[{ type: "electionTimeout" as const }], [request("a", open)]]
    const batch = [request("b", once("INCR n", { session: "1", sequence: 1 })), request("c", "INCR n")]

    for (const { replies, cluster, description } of everyCrash(soleVoter, earlier, batch)) {
      const done = replies.filter((reply) => reply.includes("integer")).length
      let value = 0
      cluster.onReply = (_, reply) => {
        value = Number("value" in reply ? reply.value : 0)
      }
      cluster.handle("n1", { type: "electionTimeout" }, request("d", "INCR n"))

      const scenario = `two INCRs are sent, ${done} acknowledged; ${description}\nthen one more INCR is sent`
      assertTrue(value > done && value <= 3, { scenario, expected: `more than ${done}`, got: String(value) })
    }
  })

  test("11i.5", "an installed snapshot survives any crash, along with its sessions", { rules: [70] }, () => {
    const { snapshotSource } = compactedAfter(sessionRequests)
    const { lastIncludedIndex, lastIncludedTerm } = snapshotSource.node.snapshot
    const batch = [snapshotOf(snapshotSource, { lastIncludedTerm })]
    const options: DiskClusterOptions = { chapters: ["snapshots"], voters: servers(3) }

    for (const { sent, node, cluster, description } of everyCrash(
      options,
      [[requestVote({ from: "n3", to: "n1", term: 1 })]],
      batch,
    )) {
      const isInstalled = sent.some((message) => message.type === "InstallSnapshotResponse" && message.installed)
      const restoredIndex = node.snapshot.lastIncludedIndex
      const isAllowed = restoredIndex === lastIncludedIndex || (!isInstalled && restoredIndex === 0)
      assertTrue(isAllowed, {
        scenario: description,
        expected: "the snapshot, if n1 has acknowledged it",
        got: String(restoredIndex),
      })
      assertEqual(node.log.base.index, restoredIndex, `${description}\nwhere the log starts`)
      if (restoredIndex === 0) continue

      const { machine } = cluster.process("n1").replica.service
      assertMatches(machine.sessions["1"]?.reply, integer(1), `${description}\nthe session's stored reply`)
    }
  })

  test(
    "11i.9",
    "random schedules: three servers with disks, and a shared counter",
    { rules: [70], timeFactor: 5 },
    () => {
      forSeeds({ first: 1, count: 6 }, (seed) => {
        runOnDisks(seed, { voters: 3, spare: 0, steps: 200 })
      })
    },
  )

  test(
    "11i.10",
    "random schedules with membership changes and leadership transfers",
    { rules: [70], timeFactor: 5 },
    () => {
      forSeeds({ first: 1_001, count: 6 }, (seed) => {
        runOnDisks(seed, { voters: 3, spare: 1, steps: 200 })
      })
    },
  )
})
