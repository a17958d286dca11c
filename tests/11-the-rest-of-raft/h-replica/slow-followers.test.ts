/**
 * Tests when a leader delays compaction for a follower that is behind (rule 65).
 *
 * `Leader`, below the tests, is n1 with compactAt 8, and a snapshot that ends at entry 10 and by default needs two
 * chunks. n2 acknowledges every entry, and n3 is the follower that is behind.
 */
import { test, group, assertTrue, assertEqual } from "#suite"
import type { Chapter } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { electionTimeout, heartbeatTimeout, refusalFrom, request, successFrom } from "../../support/inputs.ts"
import { compacted, servers } from "../../support/raft/build.ts"
import { savedStateWith } from "../support/clusters/initial-states.ts"
import { maxChunk } from "../support/clusters/machines.ts"
import {
  changeMembershipTo,
  minimumElectionTimeout,
  snapshotResponseFrom,
  transferLeadershipTo,
} from "../support/inputs.ts"
import { formatBatch, type TestInput } from "../support/replica/inputs.ts"
import { leaderOfThree, soleLeader, type TestReplica } from "../support/replica/replicas.ts"

group("11h", "Followers that are behind", () => {
  test("11h.53", "compaction waits until the follower has been silent for 40 heartbeats", { rules: [65] }, () => {
    const n1 = new Leader()
      .n3NeedsSnapshot()
      .receivesTimes(50, heartbeatTimeout)
      .receives(snapshotResponseFrom("n3", { received: 20 }))
      .applies(12)
    // Only heartbeats count towards the 40. Each assertion lets one more pass.
    n1.receivesTimes(5, minimumElectionTimeout, electionTimeout).receives(request("o", "RAFT transfer n2"))
    n1.receivesTimes(37, heartbeatTimeout).assertNotCompacted().receivesTimes(4, heartbeatTimeout).assertCompacted()
  })

  test("11h.54", "compaction waits until the log holds ten times `compactAt` applied entries", { rules: [65] }, () => {
    const n1 = new Leader().n3NeedsSnapshot().applies(78).receivesTimes(3, request("a", "INCR n"))
    n1.assertNotCompacted().applies(1).assertCompacted()

    // The limit is on the entries in the log, so the next compaction waits again.
    n1.applies(12).assertNotCompacted()
  })

  test(
    "11h.55",
    "compaction also waits for a follower that is catching up from the log, until it has caught up",
    { rules: [65] },
    () => {
      const n1 = new Leader()
        .receives(successFrom("n3", { matchIndex: 10 }))
        .receives(request("a", "DEL long"))
        .applies(12)
        .assertNotCompacted()
      n1.n3Lacks(2).assertCompacted()

      const slow = new Leader().receives(successFrom("n3", { matchIndex: 10 })).applies(12)
      for (let count = 8; count > 1; count--) slow.n3Lacks(count).assertKeepsWhatN3Lacks()
    },
  )

  test("11h.56", "compaction waits for nothing else", { rules: [62, 65] }, () => {
    // The snapshot fits into one chunk.
    new Leader({ snapshotLength: maxChunk }).n3NeedsSnapshot().applies(12).assertCompacted()

    // A read and an admin command are waiting.
    const busy = new Leader({ snapshotLength: maxChunk / 2, moreChapters: ["reads", "transfer"] }).receives(
      request("r", "GET n"),
      request("o", "RAFT transfer n3"),
    )
    busy.applies(12).assertCompacted()

    // n1 is handing over to n3.
    const leaving = new Leader({ snapshotLength: maxChunk / 2, moreChapters: ["transfer"] }).receivesTimes(
      12,
      request("a", "INCR n"),
    )
    leaving.receives(transferLeadershipTo("n3"), successFrom("n2", { matchIndex: "last" })).assertCompacted()

    // n3 has never responded.
    new Leader().applies(12).assertCompacted()

    // n3 is no longer being added.
    const dropped = new Leader({ roleOfN3: "being added" }).n3NeedsSnapshot().receives(changeMembershipTo(["n1", "n2"]))
    dropped
      .receives(snapshotResponseFrom("n3", { received: 20 }))
      .applies(12)
      .assertCompacted()

    // n1 has stepped down.
    new Leader()
      .n3NeedsSnapshot()
      .applies(12)
      .receives(refusalFrom("n2", { term: 9 }))
      .assertCompacted()
  })

  test("11h.57", "a server that is joining or leaving is a follower like any other", { rules: [59, 62, 65] }, () => {
    for (const roleOfN3 of ["only in `voters`", "only in `oldVoters`, like n1", "being added"] as const) {
      const n1 = new Leader({ roleOfN3, moreChapters: ["flow"] }).receives(successFrom("n3", { matchIndex: 10 }))
      n1.receives(...Array.from({ length: 12 }, () => request("a", "INCR n")))
        .applies(1)
        .assertNotCompacted()
      n1.n3NeedsSnapshot().assertMatchIndexOfN3IsReset().assertNotCompacted().n3Lacks(2).assertCompacted()
      n1.receives(request("a", "INCR n"), successFrom("n3", { matchIndex: "last" }))
        .receives(refusalFrom("n3"))
        .assertMatchIndexOfN3IsReset()
    }
  })
})

/** The configurations in which n3 is a follower, and n1 can commit with n2 alone. n4 never replies. */
const rolesOfN3 = {
  "a voter": { voters: servers(3) },
  "only in `voters`": { voters: servers(3), oldVoters: ["n1", "n2", "n4"] },
  "only in `oldVoters`, like n1": { voters: ["n2"], oldVoters: servers(3) },
  "being added": { voters: servers(2) },
}

/** Returns the data of a snapshot in which the key `long` has this value. */
function snapshotWith(value: string): string {
  const source = soleLeader()
  source.handle(request("a", `SET long ${value}`))
  return JSON.stringify(source.machine)
}

interface LeaderOptions {
  readonly snapshotLength?: number
  readonly roleOfN3?: keyof typeof rolesOfN3
  readonly moreChapters?: readonly Chapter[]
}

/**
 * A replica, n1, that leads with compactAt 8. Its snapshot has `snapshotLength` characters, and ends at entry 10. n2
 * acknowledges every entry, and each test decides what n3 does. The methods can be chained.
 */
class Leader {
  readonly #n1: TestReplica
  readonly #trace: string[]
  /** Where n1's snapshot ended at the last assertion about compaction. */
  #base = 10

  constructor({ snapshotLength = maxChunk + 1, roleOfN3 = "a voter", moreChapters = [] }: LeaderOptions = {}) {
    const padding = "x".repeat(snapshotLength - snapshotWith("x").length)
    const saved = savedStateWith({ currentTerm: 1, log: compacted({ index: 10, term: 1 }), ...rolesOfN3[roleOfN3] })
    const snapshot = { ...saved.snapshot, data: snapshotWith(`x${padding}`) }

    // Switch the membership chapter on only where it is needed, since it would end a joint configuration.
    const chapters: readonly Chapter[] = roleOfN3 === "being added" ? ["snapshots", "membership"] : ["snapshots"]
    this.#n1 = leaderOfThree({ chapters: [...chapters, ...moreChapters], compactAt: 8, saved: { ...saved, snapshot } })
    this.#trace = [
      `compactAt 8; n1 leads; its snapshot ends at 10 and has ${snapshot.data.length} characters; n3 is ${roleOfN3}`,
    ]
    if (roleOfN3 === "being added") {
      this.receives(successFrom("n2", { matchIndex: "last" })).receives(changeMembershipTo(["n1", "n2", "n3"]))
    }
  }

  /** Gives n1 a batch of inputs. */
  receives(...inputs: readonly TestInput[]): this {
    return this.receivesTimes(1, ...inputs)
  }

  receivesTimes(count: number, ...inputs: readonly TestInput[]): this {
    for (let i = 0; i < count; i++) this.#n1.handleTogether(...inputs)
    this.#trace.push(`${count}x ${formatBatch(inputs)}`)
    return this
  }

  /** n1 receives, commits and applies `count` requests. */
  applies(count: number): this {
    return this.receivesTimes(count, request("a", "INCR n"), successFrom("n2", { matchIndex: "last" }))
  }

  /** n3 refuses entries, and then acknowledges the beginning of the snapshot. */
  n3NeedsSnapshot(): this {
    return this.receivesTimes(2, refusalFrom("n3")).receives(snapshotResponseFrom("n3", { received: 10 }))
  }

  /** n3 acknowledges all applied entries but the last `count`. */
  n3Lacks(count: number): this {
    return this.receives(successFrom("n3", { matchIndex: this.#n1.node.lastApplied - count }))
  }

  assertKeepsWhatN3Lacks(): this {
    this.receives(heartbeatTimeout)

    const { log, matchIndex } = this.#n1.node
    const match = matchIndex["n3"] ?? 0
    const expected = `n1 keeps the entries after ${match}`
    const got = `its log starts after ${log.base.index}`
    assertTrue(log.base.index <= match, { scenario: this.#trace.join("\n"), expected, got })
    return this
  }

  assertMatchIndexOfN3IsReset(): this {
    assertEqual(this.#n1.node.matchIndex["n3"], 0, `${this.#trace.join("\n")}\nn3's matchIndex`)
    return this
  }

  assertCompacted(): this {
    return this.#assertCompaction(true)
  }

  assertNotCompacted(): this {
    return this.#assertCompaction(false)
  }

  /** Lets a heartbeat pass first, because a replica may put off compaction until its next inputs. */
  #assertCompaction(expected: boolean): this {
    this.receives(heartbeatTimeout)

    const { index } = this.#n1.node.log.base
    assertEqual(
      index > this.#base,
      expected,
      `${this.#trace.join("\n")}\nwhether n1 has compacted its log beyond entry ${this.#base}`,
    )
    this.#base = index
    return this
  }
}
