import { check, forSeeds, group, same } from "#suite"
import type { Message, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Handled, Input, Output, Replica, Request } from "../../../projects/10-the-system/contract.ts"
import { Random } from "../../../workshop/lib/random.ts"
import { endOf, sent, sentOf, server, servers } from "../../raft/build.ts"
import { formatNode } from "../../raft/format.ts"
import { serverOf } from "../../raft/notation.ts"
import { addresses, once, open, plain, project, sampled } from "../project.ts"
import { formatInput, ModelledReplica, repliesIn, requireSave, serviceOf } from "./model.ts"
import { inputOf } from "./rows.ts"

group("10b", "The replica", { timeFactor: 5 }, () => {
  const rules = [11, 12, 13, 14, 15, 16, 17, 18, 19, 20]
  check("10b.15", rules, "in random runs, every input has the outputs that the rules require", () => {
    followsModel(1, 12, false)
  })

  // This one waits for step 3 of the spec, which has the sessions.
  check("10b.30", [2, 3, 12, 13, 18], "in random runs, requests of sessions take the same path as all others", () => {
    followsModel(13, 4, true)
  })

  check("10b.23", [47], "in random runs, a batch has the same results as its inputs one by one", () => {
    forSeeds(1, 8, (seed) => {
      const run = new Run(seed, true)
      const all = new Map(run.ids.map((id) => [id, project.startReplica<string>(server(id, { voters: run.ids }))]))
      for (let i = 0; i < 70; i++) {
        const before = all.get(run.nextServer())
        if (!before) continue
        const batch = new Batch(before)
        for (let left = run.random.below(7); left > 0; left--) {
          batch.add(run.inputFor(batch.replica, batch.inputs.at(-1)?.type === "request" ? 0.5 : 0))
        }
        const together = batch.handleTogether()
        all.set(before.node.id, together.replica)
        run.carryOut(together.outputs)
      }
    })
  })

  check("10b.25", [47], "in any role, any two kinds of input have the same results together as one by one", () => {
    const kinds = [
      "a: 1.1 INCR n and b: 1.1 INCR n and c: open and d: open and e: GET n and f: GET n",
      "w gives up and z gives up and a gives up",
      "electionTimeout",
      "heartbeatTimeout",
      "voteGranted true",
      "success END",
      "RequestVote, term 9, lastLog 9/9",
      "AppendEntries, from n3, prevLog 1/1, entries 5 5",
      "n3 leads 8: SET n 5 (commit 1)",
    ]
    const pairs = kinds.flatMap((first) => kinds.filter((each) => each !== first).map((second) => [first, second]))
    // A leader's log is cut back, and it is elected again. Its old clients wait inside the log, at its end, and beyond
    // it.
    const history = [
      "v: INCR n and x: GET n and y: open and z: INCR n",
      "AppendEntries, from n3, term 6, prevLog 2/2, entries 6",
      "electionTimeout",
      "voteGranted true and w: INCR n",
    ]
    let before = project.startReplica<string>(serverOf("leader, log 1 2"))
    for (const texts of history) {
      for (const text of texts.split(" and ")) {
        before = project.handle(addresses, before, inputOf(text, before.node)).replica
      }
      for (const pair of pairs) {
        const batch = new Batch(before)
        for (const text of pair.flatMap((kind) => kind.split(" and "))) {
          const { node } = batch.replica
          const isImpossible = node.role === "leader" && text.startsWith("AppendEntries") // a term has one leader
          if (!isImpossible) batch.add(inputOf(text.replace("END", String(endOf(node.log))), node))
        }
        batch.handleTogether()
      }
    }
  })
})

function followsModel(first: number, count: number, hasSessions: boolean): void {
  forSeeds(first, count, (seed) => {
    const run = new Run(seed, hasSessions)
    const all = new Map(run.ids.map((id) => [id, new ModelledReplica(server(id, { voters: run.ids }))]))
    for (let i = 0; i < 300; i++) {
      const at = all.get(run.nextServer())
      if (at) run.carryOut(at.handle(run.inputFor(at.replica)))
    }
  })
}

/**
 * Chooses inputs for a cluster of one, three or five servers. Messages are lost and reordered, and leaders are cut off.
 */
class Run {
  readonly random: Random
  readonly ids: readonly ServerId[]
  readonly #hasSessions: boolean
  #inFlight: Message[] = []
  #cutOff: ServerId | null = null
  #clients = 0

  constructor(seed: number, hasSessions: boolean) {
    this.#hasSessions = hasSessions
    this.random = new Random(seed)
    this.ids = servers(seed % 8 === 0 ? 1 : seed % 4 === 0 ? 5 : 3)
  }

  nextServer(): ServerId {
    const isBusy = this.#inFlight.length > 0 && this.random.chance(0.7)
    return isBusy ? this.random.pick(this.#inFlight).to : this.random.pick(this.ids)
  }

  /** @param eagerness  the additional probability of a request */
  inputFor({ node, service }: Replica<string>, eagerness = 0): Input<string> {
    const { random } = this
    if (random.chance(eagerness)) return this.#request()
    // Clients from two terms rarely wait at the same index, so make use of it when they do.
    const twins = service.waiting.filter((one, _, all) =>
      all.some((other) => other !== one && other.index === one.index),
    )
    if (twins.length > 0 && random.chance(0.2)) return { type: "giveUp", client: random.pick(twins).proposal }
    const mine = this.#inFlight.filter(({ to }) => to === node.id)
    if (mine.length > 0 && random.chance(0.85)) {
      const message = random.pick(mine)
      this.#inFlight = this.#inFlight.filter((each) => each !== message)
      return message
    }
    if (node.role === "leader" && random.chance(0.1)) this.#cutOff = this.#cutOff === node.id ? null : node.id
    const isLed = node.leader !== null && node.leader !== this.#cutOff
    if (node.role !== "leader" && random.chance(isLed ? 0.05 : 0.5)) return { type: "electionTimeout" }
    if (random.chance(0.3)) return { type: "heartbeatTimeout" }
    if (random.chance(0.8)) return this.#request()
    return { type: "giveUp", client: random.pick(["c1", ...service.waiting.map(({ proposal }) => proposal)]) }
  }

  carryOut(outputs: readonly Output<string>[]): void {
    for (const message of sent(outputs)) {
      if (![message.from, message.to].includes(this.#cutOff ?? "") && this.random.chance(0.95)) {
        this.#inFlight.push(message)
      }
    }
  }

  #request(): Input<string> {
    const client = `c${++this.#clients}`
    const odd = { type: "plain", command: { name: "set", args: ["", "Zo\xeb \r\n"] } } as const
    const lines = ["INCR n", "INCR n", "GET n", "GET none", `SET n ${client}`, "SET n 0", "DEL n", "NOPE"]
    const last = this.#hasSessions
      ? [open, once("1", this.#clients >> 2 || 1, "INCR m")]
      : ["INCR m", "GET m"].map(plain)
    const requests: readonly Request[] = [...lines.map(plain), odd, ...last]
    return { type: "request", client, request: this.random.pick(requests) }
  }
}

/** Handles inputs one by one, and then compares that with handling them together. */
class Batch {
  readonly inputs: Input<string>[] = []
  readonly outputs: Output<string>[] = []
  replica: Replica<string>
  readonly #before: Replica<string>

  constructor(before: Replica<string>) {
    this.replica = this.#before = before
  }

  add(input: Input<string>): void {
    const { replica, outputs } = sampled.handle(addresses, this.replica, input)
    this.inputs.push(input)
    this.replica = replica
    this.outputs.push(...outputs)
  }

  handleTogether(): Handled<string> {
    const together = project.handleAll(addresses, this.#before, this.inputs)
    compare(this.#before, this.inputs, together, this)
    return together
  }
}

function compare(
  { node: before, service }: Replica<string>,
  inputs: readonly Input<string>[],
  together: Handled<string>,
  alone: Handled<string>,
): void {
  const waiting = service.waiting.map(({ proposal, index, term }) => `client ${proposal} waits for ${index}/${term}`)
  const scenario = [formatNode(before), ...waiting, "handleAll with these inputs:", ...inputs.map(formatInput)].join(
    "\n",
  )
  requireSave(before, together, scenario)
  // A leader that proposes consecutive requests together sends their entries in other messages.
  const mayJoin = inputs.some(({ type }, i) => type === "request" && inputs[i + 1]?.type === "request")
  const aspects: Readonly<Record<string, (handled: Handled<string>) => unknown>> = {
    "the node": ({ replica: { node } }) => (mayJoin ? { ...node, nextIndex: undefined } : node),
    "the machine and the waiting clients": ({ replica }) => serviceOf(replica),
    "the replies": ({ outputs }) => repliesIn(outputs),
    "the messages": ({ outputs }) => sent(outputs).filter(({ type }) => !mayJoin || type !== "AppendEntries"),
    "whether the timer is restarted": ({ outputs }) => outputs.some(({ type }) => type === "resetElectionTimer"),
  }
  for (const [what, of] of Object.entries(aspects)) {
    same(of(together), of(alone), `${scenario}\n${what}, compared with calling handle for each input`)
  }
  const { currentTerm, log } = together.replica.node
  for (const { term, to, prevLogIndex, entries } of sentOf(together.outputs, "AppendEntries")) {
    const own = log.entries.slice(prevLogIndex, prevLogIndex + entries.length)
    if (term === currentTerm) same(entries, own, `${scenario}\nthe entries after index ${prevLogIndex} that ${to} gets`)
  }
  if (inputs.some(({ type }) => type === "AppendEntriesResponse")) return
  const receivers = ({ outputs }: Handled<string>) => sentOf(outputs, "AppendEntries").map(({ to }) => to)
  const forgotten = receivers(alone).filter((to) => !receivers(together).includes(to))
  same(forgotten, [], `${scenario}\nservers that get an AppendEntries from handle, but none from handleAll`)
}
