import { check, group, holds, same, show } from "#suite"
import { servers } from "../raft/build.ts"
import { configurationsIn } from "./configurations.ts"
import { Server } from "./replicas.ts"

/** n1 leads, and has committed an entry. The check plays the other servers. Operator `o` gives the orders. */
class Leader {
  readonly n1: Server
  readonly #story: string[]
  #seen = 0

  constructor(count = 3) {
    this.n1 = new Server("n1", { chapters: ["membership", "transfer"], voters: servers(count) }).lead()
    this.n1.take(["voteGranted, from n3", "success all, from n2 n3"])
    this.#story = [`n1 leads ${count} servers`]
  }

  /** Gives n1 a batch of inputs, `count` times. */
  gets(count: number, ...inputs: readonly string[]): this {
    for (let i = 0; i < count; i++) this.n1.take(inputs)
    this.#story.push(`${count}x ${inputs.join(" and ")}`)
    return this
  }

  order(line: string): this {
    return this.gets(1, `o: RAFT ${line}`)
  }

  /** Lets heartbeats pass. The given servers acknowledge everything after each. */
  beats(count: number, ids: string): this {
    for (let i = 0; i < count; i++)
      for (const input of ["heartbeatTimeout", `success all, from ${ids}`]) this.n1.take([input])
    this.#story.push(`${count} heartbeats, acknowledged by ${ids}`)
    return this
  }

  /** Checks the operator's new replies. */
  replies(expected: "not yet" | "ERR" | "a bulk string"): this {
    const all = this.n1.answers.filter((answer) => answer.startsWith("o "))
    const kinds = all.slice(this.#seen).map((answer) => (answer.startsWith('o "') ? "a bulk string" : answer.slice(2)))
    this.#seen = all.length
    same(kinds.join(", ") || "not yet", expected, `${this.scenario}\nthe reply to the operator`)
    return this
  }

  hasTold(...ids: readonly string[]): this {
    const told = this.n1.sent.flatMap(({ type, to }) => (type === "TimeoutNow" ? [to] : []))
    same(told, ids, `${this.scenario}\nthe servers that were sent TimeoutNow`)
    return this
  }

  hasConfigurations(count: number): this {
    same(configurationsIn(this.n1.node).length, count, `${this.scenario}\nthe number of configurations in the log`)
    return this
  }

  get scenario(): string {
    return this.#story.join("\n")
  }
}

group("11h", "An operator's orders", () => {
  check("11h.64", [67], "an order waits ten heartbeats for the servers that it needs, and no longer", () => {
    const waiting = () => new Leader().beats(15, "n2 n3").order("transfer n3").beats(8, "n2").replies("not yet")
    waiting().beats(4, "n2").replies("ERR").beats(2, "n2 n3").hasTold()
    waiting().gets(1, "success all, from n3").beats(2, "n2").replies("a bulk string").hasTold("n3")
    waiting().gets(1, "success false, from n3").beats(2, "n2").replies("a bulk string")
    const change = () => new Leader().order("members n1 n3").beats(8, "n2").replies("not yet")
    change().beats(4, "n2").replies("ERR").hasConfigurations(0)
    change().beats(6, "n2 n3").replies("a bulk string").hasConfigurations(2)
  })

  check("11h.65", [67], "a message that arrives just before an order does not count as a response", () => {
    const n1 = new Leader().gets(1, "heartbeatTimeout", "success all, from n3", "o: RAFT transfer n3")
    n1.beats(12, "n2").replies("ERR").hasTold()
  })

  check("11h.66", [67], "an order is refused if Raft would decline it by the time it can be carried out", () => {
    for (const line of ["members", "members n2 n2"])
      new Leader().order(line).beats(12, "n2 n3").replies("ERR").hasTold()
    const deposed = new Leader().order("transfer n3").gets(1, "heartbeatTimeout", "success false, from n3, term 2")
    deposed.gets(12, "heartbeatTimeout").replies("ERR")
    const transfers = new Leader().order("transfer n3").beats(2, "n2 n3").replies("a bulk string")
    transfers.order("transfer n2").beats(12, "n2 n3").replies("ERR").hasTold("n3")
    const changes = new Leader().gets(1, "changeMembership n1 n3").order("members n1 n2")
    changes.beats(12, "n2").replies("ERR").hasConfigurations(1)
  })

  check("11h.67", [52, 67], "a change that replaces one whose new server never catches up is not refused", () => {
    const leader = new Leader().order("members n1 n2 n3 n4").beats(3, "n2 n3").replies("a bulk string")
    leader.order("members n1 n2").beats(6, "n2 n3").replies("a bulk string").hasConfigurations(2)
    same(
      leader.n1.operatorTexts.length,
      1,
      `${leader.scenario}\nthe number of \`tell\`s, for the change that was replaced`,
    )
  })

  check("11h.68", [52, 67], "clients are served while an order waits, and can give up without ending it", () => {
    const leader = new Leader().order("transfer n3").gets(1, "a: INCR n", "b: INCR n", "b gives up").beats(1, "n2")
    same(leader.n1.answers, ["b UNKNOWN", "a 1"], `${leader.scenario}\nthe replies`)
    leader.beats(2, "n2 n3").replies("a bulk string")
  })

  check("11h.69", [67], "`constructor`, which every JavaScript object inherits, is not a server in `cluster`", () => {
    new Leader().order("members n1 n2 n3 constructor").beats(12, "n2 n3").replies("ERR")
  })

  check("11h.70", [63], "the successor is the voter on the new list that has the most of the log", () => {
    const leader = new Leader(5).gets(1, "a: INCR n", "b: INCR n", "c: INCR n", "d: INCR n")
    const replies = ["success 5, from n5", "success 4, from n3", "success 2, from n2", "success 3, from n4"]
    leader
      .gets(1, ...replies)
      .order("members n2 n3 n4")
      .gets(2, "heartbeatTimeout", ...replies)
    leader.replies("a bulk string").beats(2, "n2 n3 n4 n5").hasTold("n3").hasConfigurations(0)
    const reply = leader.n1.answers.find((answer) => answer.startsWith("o ")) ?? ""
    holds(reply.includes("n3"), leader.scenario, "a reply that names n3", show(reply))
  })

  check("11h.71", [63, 67], "a server that is not a voter yet cannot be the successor", () => {
    new Leader().order("members n4 n3 n5").beats(3, "n2 n3").replies("a bulk string").hasTold("n3")
    new Leader().order("members n4 n3 n5").beats(12, "n2").replies("ERR").hasTold()
    const moves = new Leader().order("members n4 n5").beats(2, "n2 n3").replies("a bulk string")
    moves.beats(1, "n4 n5").hasTold().hasConfigurations(1)
  })
})
