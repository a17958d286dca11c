/**
 * Tests when a leader delays compaction for a follower that is behind (rule 65).
 *
 * The notation of inputs, such as `a: INCR n`, is explained in `../support/replica/rows.ts`.
 */
import { test, group, assertTrue, assertEqual } from "#suite"
import type { Chapter } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { compacted, servers } from "../../support/raft/build.ts"
import { maxChunk } from "../support/clusters/machines.ts"
import { soleLeader, Server } from "../support/replica/replicas.ts"
import { leaderOfThree } from "../support/replica/rows.ts"
import { savedStateWith } from "../support/rows/initial-states.ts"

/** The configurations in which n3 is a follower, and n1 can commit with n2 alone. n4 never replies. */
const rolesOfN3 = {
  "a voter": { voters: servers(3) },
  "only in `voters`": { voters: servers(3), oldVoters: ["n1", "n2", "n4"] },
  "only in `oldVoters`, like n1": { voters: ["n2"], oldVoters: servers(3) },
  "being added": { voters: servers(2) },
}

/**
 * A replica, n1, that leads with compactAt 8. Its snapshot has `length` characters, and ends at entry 10. n2
 * acknowledges every entry, and each test decides what n3 does. The methods can be chained.
 */
class Leader {
  readonly #n1: Server
  readonly #trace: string[]

  constructor(length = maxChunk + 1, roleOfN3: keyof typeof rolesOfN3 = "a voter", more: readonly Chapter[] = []) {
    const snapshotSource = soleLeader()
    snapshotSource.handleText(["a: SET long x"])
    const padding = "x".repeat(length - JSON.stringify(snapshotSource.machine).length)
    snapshotSource.handleText([`a: SET long x${padding}`])
    const saved = savedStateWith({ currentTerm: 1, log: compacted(10, 1), ...rolesOfN3[roleOfN3] })
    const snapshot = { ...saved.snapshot, data: JSON.stringify(snapshotSource.machine) }

    // Switch the membership chapter on only where it is needed, since it would end a joint configuration.
    const chapters: readonly Chapter[] = roleOfN3 === "being added" ? ["snapshots", "membership"] : ["snapshots"]
    this.#n1 = leaderOfThree({ chapters: [...chapters, ...more], compactAt: 8, saved: { ...saved, snapshot } })
    this.#trace = [
      `compactAt 8; n1 leads; its snapshot ends at 10 and has ${snapshot.data.length} characters; n3 is ${roleOfN3}`,
    ]
    if (roleOfN3 === "being added") this.receives("success all").receives("changeMembership n1 n2 n3")
  }

  /** Gives n1 a batch of inputs. */
  receives(...inputs: readonly string[]): this {
    return this.receivesTimes(1, ...inputs)
  }

  receivesTimes(count: number, ...inputs: readonly string[]): this {
    for (let i = 0; i < count; i++) this.#n1.handleText(inputs)
    this.#trace.push(`${count}x ${inputs.join(" and ")}`)
    return this
  }

  /** n1 receives, commits and applies `count` requests. */
  applies(count: number): this {
    return this.receivesTimes(count, "a: INCR n", "success all, from n2")
  }

  /** n3 refuses entries, and then acknowledges the beginning of the snapshot. */
  n3NeedsSnapshot(): this {
    return this.receivesTimes(2, "success false, from n3").receives("received 10, from n3")
  }

  /** n3 acknowledges all applied entries but the last `count`. */
  n3Lacks(count: number): this {
    return this.receives(`success ${this.#n1.node.lastApplied - count}, from n3`)
  }

  keepsWhatN3Lacks(): this {
    this.receives("heartbeatTimeout")

    const { log, matchIndex } = this.#n1.node
    const match = matchIndex["n3"] ?? 0
    const expected = `n1 keeps the entries after ${match}`
    const got = `its log starts after ${log.base.index}`
    assertTrue(log.base.index <= match, { scenario: this.#trace.join("\n"), expected, got })
    return this
  }

  hasResetMatchIndexOfN3(): this {
    assertEqual(this.#n1.node.matchIndex["n3"], 0, `${this.#trace.join("\n")}\nn3's matchIndex`)
    return this
  }

  hasCompacted(expected: boolean): this {
    this.receives("heartbeatTimeout")
    assertEqual(
      this.#n1.node.log.base.index > 10,
      expected,
      `${this.#trace.join("\n")}\nwhether n1 has compacted its log`,
    )
    return this
  }
}

group("11h", "Followers that are behind", () => {
  test("11h.53", "compaction waits until the follower has been silent for 40 heartbeats", { rules: [65] }, () => {
    const n1 = new Leader()
      .n3NeedsSnapshot()
      .receivesTimes(50, "heartbeatTimeout")
      .receives("received 20, from n3")
      .applies(12)
    n1.receivesTimes(5, "minimumElectionTimeout", "electionTimeout").receives("o: RAFT transfer n2")
    n1.receivesTimes(37, "heartbeatTimeout").hasCompacted(false).receivesTimes(4, "heartbeatTimeout").hasCompacted(true)
  })

  test("11h.54", "compaction waits until the log holds ten times `compactAt` applied entries", { rules: [65] }, () => {
    const n1 = new Leader().n3NeedsSnapshot().applies(78).receivesTimes(3, "a: INCR n")
    n1.hasCompacted(false).applies(1).hasCompacted(true)
  })

  test(
    "11h.55",
    "compaction also waits for a follower that is catching up from the log, until it has caught up",
    { rules: [65] },
    () => {
      const n1 = new Leader().receives("success 10, from n3").receives("a: DEL long").applies(12).hasCompacted(false)
      n1.n3Lacks(2).hasCompacted(true)

      const slow = new Leader().receives("success 10, from n3").applies(12)
      for (let count = 8; count > 1; count--) slow.n3Lacks(count).keepsWhatN3Lacks()
    },
  )

  test("11h.56", "compaction waits for nothing else", { rules: [62, 65] }, () => {
    new Leader(maxChunk).n3NeedsSnapshot().applies(12).hasCompacted(true)

    const busy = new Leader(maxChunk / 2, "a voter", ["reads", "transfer"]).receives("r: GET n", "o: RAFT transfer n3")
    busy.applies(12).hasCompacted(true)

    const leaving = new Leader(maxChunk / 2, "a voter", ["transfer"]).receivesTimes(12, "a: INCR n")
    leaving.receives("transferLeadership to n3", "success all").hasCompacted(true)

    new Leader().applies(12).hasCompacted(true)

    const dropped = new Leader(maxChunk + 1, "being added").n3NeedsSnapshot().receives("changeMembership n1 n2")
    dropped.receives("received 20, from n3").applies(12).hasCompacted(true)

    new Leader().n3NeedsSnapshot().applies(12).receives("success false, term 9").hasCompacted(true)
  })

  test("11h.57", "a server that is joining or leaving is a follower like any other", { rules: [59, 62, 65] }, () => {
    for (const roleOfN3 of ["only in `voters`", "only in `oldVoters`, like n1", "being added"] as const) {
      const n1 = new Leader(maxChunk + 1, roleOfN3, ["flow"]).receives("success 10, from n3")
      n1.receives(...Array.from({ length: 12 }, () => "a: INCR n"))
        .applies(1)
        .hasCompacted(false)
      n1.n3NeedsSnapshot().hasResetMatchIndexOfN3().hasCompacted(false).n3Lacks(2).hasCompacted(true)
      n1.receives("a: INCR n", "success all, from n3").receives("success false, from n3").hasResetMatchIndexOfN3()
    }
  })
})
