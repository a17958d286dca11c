/**
 * Tests when a replica compacts its log (rules 62 and 63).
 *
 * The assertions are in `CompactionChecker`, below the tests, which checks those rules after every batch.
 */
import { test, forSeeds, group, assertTrue, assertEqual } from "#suite"
import type { Json } from "../../../projects/03-planning/contract.ts"
import type { FullInput, InstallSnapshot, Limits } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { Random } from "../../../workshop/lib/random.ts"
import { appendEntries, leader, logOf, servers } from "../../support/raft/build.ts"
import { namesOfChangedFields } from "../../support/raft/changes.ts"
import { lastIndex } from "../../support/reference.ts"
import { type RequestOrCommand, heartbeatTimeout, jsonOf, request } from "../../support/inputs.ts"
import { once, open } from "../../support/store/requests.ts"
import { TestReplica, soleLeader } from "../support/replica/replicas.ts"

group("11h", "Compaction", () => {
  test("11h.62", "a leader compacts its log, however many requests arrive at once", { rules: [62, 63, 66] }, () => {
    forSeeds({ first: 1, count: 2 }, (seed) => {
      const random = new Random(seed)
      const compactAt = seed % 2 === 0 ? 8 : 21
      const requests = randomRequests(random, 6 * compactAt)
      const checker = new CompactionChecker("the only voter", compactAt, requests.map(jsonOf))
      const n1 = soleLeader({ chapters: ["snapshots"], compactAt, limits: smallStore() })

      const pending = [...requests]
      while (pending.length > 0) {
        const size = random.pick([1, 1, 2, 3, compactAt - 1, compactAt, 3 * compactAt])
        const batch = pending.splice(0, size).map((content, i) => request(String(i), content))
        checker.handle(n1, `${batch.length} requests`, batch)
        if (random.chance(0.4)) checker.idle(n1)
      }
    })
  })

  test(
    "11h.63",
    "a follower compacts its log, even if it restarts and receives snapshots",
    { rules: [56, 58, 62, 63, 64, 66] },
    () => {
      forSeeds({ first: 1, count: 2 }, (seed) =>
        assertFollowerCompacts(new Random(seed), { compactAt: seed % 2 === 0 ? 7 : 12 }),
      )
    },
  )
})

function assertFollowerCompacts(random: Random, { compactAt }: { readonly compactAt: number }): void {
  // In the run with the smaller `compactAt`, n1 is not a voter. It must compact its log all the same.
  const configuration = { voters: compactAt < 10 ? ["n2", "n3"] : [...servers(3)], oldVoters: [] }
  const commands = randomRequests(random, 110).map((content, i) =>
    i % 7 === 6 ? random.pick([null, { type: "configuration", ...configuration }]) : jsonOf(content),
  )
  const checker = new CompactionChecker("a follower", compactAt, commands)
  const options = { chapters: ["snapshots" as const], voters: configuration.voters, compactAt, limits: smallStore() }

  const snapshotUpTo = (lastIncludedIndex: number): InstallSnapshot => {
    const header = { lastIncludedIndex, lastIncludedTerm: 1, configuration, offset: 0, done: true }
    const data = JSON.stringify(checker.machines[lastIncludedIndex])
    return { type: "InstallSnapshot", from: "n2", to: "n1", term: 1, data, ...header }
  }

  let n1 = new TestReplica("n1", options)
  let commitIndex = 0
  for (let round = 1; commitIndex < commands.length; round++) {
    const inputs: FullInput<string>[] = []
    let end = lastIndex(n1.node.log)
    if (round % 6 === 3) {
      // Send only the first chunk of a snapshot. n1 then holds that chunk while it applies entries and compacts its
      // log.
      const whole = snapshotUpTo(commitIndex + 1)
      const chunk = { ...whole, data: whole.data.slice(0, 10), done: false }
      checker.handle(n1, `only the first chunk of a snapshot up to ${chunk.lastIncludedIndex}`, [chunk])
    }
    if (round % 6 === 0 && end + 3 < commands.length) {
      end += 3
      commitIndex = end
      inputs.push(snapshotUpTo(end))
    }

    const description = inputs.length > 0 ? `a snapshot up to ${end}, and ` : ""
    const newlyCommitted = random.pick([0, 1, 1, 2, 3, compactAt, 2 * compactAt + 1])
    commitIndex = Math.min(commands.length, commitIndex + newlyCommitted)
    const uncommitted = random.pick([0, 0, 1, compactAt])
    const count = Math.max(0, commitIndex + uncommitted - end)
    inputs.push(appendEntries(leader("n2", { log: checker.log, commitIndex }), "n1", end, count))
    checker.handle(n1, `${description}entries, committed up to ${commitIndex}`, inputs)

    if (random.chance(0.3)) checker.idle(n1)
    if (round % 8 === 0) {
      n1 = new TestReplica("n1", { ...options, saved: n1.saved })
      checker.note("it restarts")
    }
  }
}

/** The number of applied entries that are still in a server's log. */
const appliedInLog = ({ node }: TestReplica): number => node.lastApplied - node.log.base.index

/** Requests of all kinds, some of which do not fit into a store with `smallStore`. */
function randomRequests(random: Random, count: number): readonly RequestOrCommand[] {
  return Array.from({ length: count }, (_, i) => {
    const key = `k${random.below(4)}`
    const command = random.pick(["INCR n", "INCR n", `SET ${key} Zoë☃${"x".repeat(random.below(200))}`, `DEL ${key}`])
    if (i < 2) return open
    if (random.chance(0.5)) return command

    const session = 1 + random.below(2)
    const sequence = i - random.below(2)
    return once(command, { session: String(session), sequence })
  })
}

/** Limits that leave room for 400 characters more than an empty store has. */
const smallStore = (): Partial<Limits> => ({ maxState: JSON.stringify(soleLeader().machine.store).length + 400 })

/**
 * Gives a server batches of inputs, and checks after each batch that the server compacts as rules 62 and 63 require.
 */
class CompactionChecker {
  readonly #trace: string[]
  readonly #compactAt: number
  /** The machine after each entry, on a follower that never compacts. */
  readonly machines: readonly TestReplica["machine"][]
  readonly log

  constructor(who: string, compactAt: number, commands: readonly Json[]) {
    this.#trace = [`${who} with compactAt ${compactAt} and a small \`maxState\``]
    this.#compactAt = compactAt
    this.log = { ...logOf(), entries: commands.map((command) => ({ term: 1, command })) }

    const plain = new TestReplica("n1", { limits: smallStore() })
    this.machines = [plain.machine, ...commands.map((_, i) => this.#commit(plain, i + 1))]
  }

  #commit(server: TestReplica, commitIndex: number): TestReplica["machine"] {
    server.handle(appendEntries(leader("n2", { log: this.log, commitIndex }), "n1", commitIndex - 1, 1))
    return server.machine
  }

  note(description: string): void {
    this.#trace.push(description)
  }

  handle(server: TestReplica, description: string, inputs: readonly FullInput<string>[]): void {
    const before = server.node.log.base.index
    const wasDue = appliedInLog(server) >= this.#compactAt
    const { replica } = server
    server.handleTogether(...inputs)

    const { log, lastApplied, snapshot } = server.node
    const changed =
      namesOfChangedFields(replica, { ...server.replica, node: replica.node }).join(", ") || "nothing else"
    this.note(
      `${description}: lastApplied is ${lastApplied}, the log starts after ${log.base.index}; changed: ${changed}`,
    )
    const scenario = this.#trace.join("\n")
    if (log.base.index === before) {
      return assertTrue(!wasDue, { scenario, expected: "compaction, immediately or with the next inputs", got: "none" })
    }

    this.#compare(snapshot.data, log.base.index, "the machine in the snapshot")
    this.#compare(JSON.stringify(server.machine), lastApplied, "the machine")
    if (inputs.some((input) => input.type === "InstallSnapshot" && input.done)) return

    assertTrue(appliedInLog(server) >= this.#compactAt / 4, {
      scenario,
      expected: "at least compactAt / 4 applied entries kept",
      got: `${appliedInLog(server)}`,
    })
    const appliedBefore = lastApplied - before
    assertTrue(appliedBefore >= this.#compactAt / 2, {
      scenario,
      expected: "no compaction before compactAt / 2 applied entries",
      got: `one at ${appliedBefore}`,
    })
  }

  #compare(json: string, index: number, description: string): void {
    const expected = JSON.stringify(this.machines[index])
    const scenario = `${this.#trace.join("\n")}\n${description}, compared with that of a server that has applied ${index} entries`
    // Texts are much faster to compare.
    if (json !== expected) assertEqual(JSON.parse(json), JSON.parse(expected), scenario)
  }

  /** Gives the server inputs that apply nothing. */
  idle(server: TestReplica): void {
    for (let i = 0; i < 2; i++) this.handle(server, "heartbeatTimeout", [heartbeatTimeout])
    const expected = "fewer than compactAt applied entries in the log"
    assertTrue(appliedInLog(server) < this.#compactAt, {
      scenario: this.#trace.join("\n"),
      expected,
      got: `${appliedInLog(server)}`,
    })
  }
}
