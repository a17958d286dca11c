/**
 * Tests the admin commands (`RAFT members` and `RAFT transfer`), and followers that are behind, in a cluster of
 * replicas.
 *
 * The notation of inputs, such as `a: INCR n`, is explained in `../support/replica/rows.ts`.
 */
import { test, group, assertTrue, assertEqual, show } from "#suite"
import type { ServerId } from "../../../projects/03-planning/contract.ts"
import { plain } from "../../10-the-system/support/project.ts"
import { servers } from "../../support/raft/build.ts"
import { lastIndex } from "../../support/reference.ts"
import { project } from "../support/project.ts"
import { Server, type ServerOptions } from "../support/replica/replicas.ts"

/**
 * Replicas with all chapters, and a network that delivers every message between those that are up. Unlike
 * `DiskCluster`, it needs no storage, checks rule 57 in every batch (see `Server`), and lets a server come back without
 * the log that it acknowledged.
 */
class ReplicaCluster {
  readonly up = new Map<ServerId, Server>()
  readonly n1: Server
  readonly #options: ServerOptions

  /** Starts `count` voters, elects n1, and lets it commit its whole log. */
  constructor(count: number, options: ServerOptions = {}) {
    this.#options = { chapters: project.chapters, voters: servers(count), ...options }
    for (const id of servers(count)) this.start(id).handle({ type: "minimumElectionTimeout" })

    this.n1 = this.start("n1")
    this.n1.handle({ type: "minimumElectionTimeout" }, { type: "electionTimeout" })
    this.heartbeatRounds(3)
  }

  /** Starts a server on an empty disk. */
  start(id: ServerId, more: ServerOptions = {}): Server {
    const server = new Server(id, { ...this.#options, ...more })
    this.up.set(id, server)
    return server
  }

  /**
   * Delivers the messages that have been sent so far.
   * @returns whether there were any
   */
  deliver(): boolean {
    const messages = [...this.up.values()].flatMap(({ sent }) => sent.splice(0))
    for (const message of messages) this.up.get(message.to)?.handle(message)
    return messages.length > 0
  }

  /** Fires n1's heartbeat timer, and delivers messages until there are none left, or for 200 rounds. */
  heartbeatRounds(times: number): void {
    for (let i = 0; i < times; i++) {
      this.n1.handle({ type: "heartbeatTimeout" })
      for (let round = 0; round < 200; round++) {
        const hadMessages = this.deliver()
        if (!hadMessages) break
      }
    }
  }

  /**
   * Gives a server an admin command, and lets 20 heartbeats pass.
   * @returns the only reply, or `ERR` if that is an error
   */
  adminCommand(line: string, server = this.n1): string {
    const { length } = server.replies
    server.request("operator", plain(`RAFT ${line}`))
    this.heartbeatRounds(20)

    const replies = server.replies.slice(length).map(({ reply }) => reply)
    const [reply] = replies
    assertEqual(replies.length, 1, `RAFT ${line}, then 20 heartbeats: the number of replies`)
    if (reply?.type === "bulk") return reply.value
    return reply?.type === "error" ? "ERR" : show(reply)
  }

  refuses(line: string, scenario: string, server = this.n1): void {
    const { log, role } = this.n1.node
    assertEqual(this.adminCommand(line, server), "ERR", `${scenario}; RAFT ${line}: the reply`)
    assertEqual([this.n1.node.log, this.n1.node.role], [log, role], `${scenario}; RAFT ${line}: n1's log and role`)
  }

  accepts(line: string, scenario: string): string {
    const reply = this.adminCommand(line)
    assertTrue(reply !== "ERR", { scenario: `${scenario}; RAFT ${line}`, expected: "a bulk string", got: "an error" })
    return reply
  }

  get leaders(): readonly ServerId[] {
    return [...this.up].filter(([, { node }]) => node.role === "leader").map(([id]) => id)
  }
}

group("11h", "Admin commands", () => {
  test("11h.67", "an admin command that can succeed is carried out", { rules: [67] }, () => {
    const cluster = new ReplicaCluster(3)
    cluster.up.delete("n2")
    cluster.accepts("members n1 n3", "n2 is down")
    assertEqual(cluster.n1.node.voters, ["n1", "n3"], "n2 is down; RAFT members n1 n3: the voters")

    cluster.start("n4", { voters: [] })
    cluster.start("n5", { voters: [] })
    cluster.accepts("members n1 n4 n5", "n1 and n3 are the voters, and n4 and n5 are new")
    assertEqual(cluster.n1.node.voters, ["n1", "n4", "n5"], "then RAFT members n1 n4 n5, two new servers: the voters")

    cluster.accepts("transfer n4", "n1, n4 and n5 are the voters")
    assertEqual(cluster.leaders, ["n4"], "then RAFT transfer n4: the leaders")
  })

  test(
    "11h.68",
    "an admin command that Raft would decline, or that names an unknown server, is refused in its reply",
    { rules: [67] },
    () => {
      const cluster = new ReplicaCluster(3)
      for (const line of [
        "transfer ghost",
        "transfer n1",
        "transfer n4",
        "members n1 n2 n2",
        "members n1 n2 n3 ghost",
      ]) {
        cluster.refuses(line, "n1 leads n1, n2 and n3")
      }
      cluster.refuses("members n1 n2", "n2 is a follower", cluster.up.get("n2"))
    },
  )

  test(
    "11h.69",
    "an admin command is refused if it needs a server that has just stopped responding",
    { rules: [67] },
    () => {
      for (const line of ["members n1 n2", "members n2 n3", "members n2", "transfer n2"]) {
        const cluster = new ReplicaCluster(3)
        cluster.up.delete("n2")
        cluster.refuses(line, "n1 leads three servers, and n2 has just stopped")
      }

      const five = new ReplicaCluster(5)
      five.up.delete("n4")
      five.up.delete("n5")
      five.refuses("members n1 n2 n4 n5", "n1 leads five servers, and n4 and n5 have just stopped")
      five.accepts("members n1 n2 n4", "n1 leads five servers, and n4 and n5 have stopped")
    },
  )

  test(
    "11h.70",
    "every admin command gets one reply, even if two wait or the operator gives up",
    { rules: [58, 67] },
    () => {
      const cluster = new ReplicaCluster(3)
      cluster.up.delete("n2")
      cluster.n1.handleText(["a: RAFT transfer n2", "b: RAFT transfer n2"])
      cluster.heartbeatRounds(30)
      assertEqual(
        cluster.n1.replyTexts.toSorted(),
        ["a ERR", "b ERR"],
        "n2 is down; two operators send RAFT transfer n2",
      )

      cluster.n1.handleText(["c: RAFT transfer n2", "c gives up"])
      cluster.heartbeatRounds(20)
      assertEqual(cluster.n1.replyTexts.slice(2), ["c UNKNOWN"], "then a third one sends it and gives up")
    },
  )

  test("11h.71", "a leader that is not on the list first hands over to a server that responds", { rules: [68] }, () => {
    const cases = [
      { down: "n2", next: "n3" },
      { down: "n3", next: "n2" },
    ] as const

    for (const { down, next } of cases) {
      const cluster = new ReplicaCluster(4)
      cluster.up.delete(down)
      const reply = cluster.accepts("members n2 n3 n4", `n1 leads four servers, and ${down} has just stopped`)

      const [leader = "", ...more] = cluster.leaders
      const scenario = `n1 leads four servers, and ${down} has just stopped; RAFT members n2 n3 n4`
      assertTrue([next, "n4"].includes(leader) && more.length === 0, {
        scenario,
        expected: `${next} or n4 leads`,
        got: show(cluster.leaders),
      })
      assertTrue(reply.includes(leader), { scenario, expected: `a reply that names ${leader}`, got: show(reply) })
      assertEqual(cluster.n1.node.voters, servers(4), `${scenario}: the voters`)

      cluster.n1.handleText(["a: SET k v"])
      const moved = `a MOVED 0 10.0.0.${leader.slice(1)}:800${leader.slice(1)}`
      assertEqual(cluster.n1.replyTexts.at(-1), moved, `${scenario}; then SET k v at n1: the reply`)
    }
  })
})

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
        const cluster = new ReplicaCluster(3, { compactAt })
        for (let i = 0; i < 5; i++) cluster.n1.request("a", plain("INCR n"))
        cluster.heartbeatRounds(3)

        const n2 = cluster.start("n2")
        for (let i = 0; i < more; i++) cluster.n1.request("a", plain("INCR n"))
        cluster.heartbeatRounds(20)

        const scenario = `compactAt ${compactAt}; n2 acknowledges everything and then loses its log; ${more} more requests and 20 heartbeats follow`
        assertEqual(lastIndex(n2.node.log), lastIndex(cluster.n1.node.log), `${scenario}: where n2's log ends`)
      }
    },
  )

  /** n1 leads three servers with a snapshot of about six chunks. n3 is down and lacks it. */
  function withLongSnapshot(): ReplicaCluster {
    const cluster = new ReplicaCluster(3, { compactAt: 8 })
    cluster.up.delete("n3")
    cluster.heartbeatRounds(60)
    for (let i = 0; i < 20; i++) {
      cluster.n1.request("a", plain(i < 6 ? `SET k${i} ${"x".repeat(project.maxChunk)}` : "INCR n"))
      cluster.heartbeatRounds(1)
    }
    return cluster
  }

  test(
    "11h.87",
    "a follower receives a long snapshot although requests keep arriving",
    { rules: [65], timeFactor: 3 },
    () => {
      const cluster = withLongSnapshot()
      const n3 = cluster.start("n3")

      // Rule 65 lets the leader stop waiting for n3 at ten times `compactAt`, or 80 applied entries. A student who sends
      // smaller chunks may get there first, so the test ends just before that, at 76.
      const hasWaitedEnough = (): boolean => cluster.n1.node.lastApplied - cluster.n1.node.log.base.index >= 76
      for (let round = 0; round < 60 && n3.node.lastApplied === 0; round++) {
        if (hasWaitedEnough()) return

        const inputs = ["a: INCR n", "b: INCR n"]
        if (round % 4 === 0) inputs.push("heartbeatTimeout")
        cluster.n1.handleText(inputs)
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

  test("11h.52", "a follower that is down does not stop compaction", { rules: [62, 65] }, () => {
    const cluster = withLongSnapshot()
    const kept = cluster.n1.node.lastApplied - cluster.n1.node.log.base.index
    assertTrue(kept <= 10, {
      scenario: "compactAt 8; n3 has been down for 60 heartbeats; 20 requests",
      expected: "about 8 entries",
      got: `${kept}`,
    })
  })
})
