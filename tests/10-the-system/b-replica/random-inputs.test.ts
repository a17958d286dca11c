/**
 * Tests the replica with random inputs: against the model in `../support/replica/model.ts`, and by comparing a batch
 * of inputs with the same inputs one by one.
 */
import { test, forSeeds, group, assertEqual } from "#suite"
import type { Message, RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Handled, Input, Output, Replica, Request } from "../../../projects/10-the-system/contract.ts"
import { LogWindow } from "../../../projects/10-the-system/given/log-window.ts"
import { Random } from "../../../workshop/lib/random.ts"
import { sent, sentOfType, server, servers, logOf } from "../../support/raft/build.ts"
import { formatNode } from "../../support/raft/format.ts"
import { entriesBetween, whyImpossible } from "../../support/reference.ts"
import {
  appendEntriesFrom,
  electionTimeout,
  giveUp,
  heartbeatTimeout,
  request,
  requestVoteFrom,
  successFrom,
  voteFrom,
} from "../../support/inputs.ts"
import { addresses, once, open, plain } from "../../support/store/requests.ts"
import { project, sampledProject } from "../support/project.ts"
import { formatInput, ModelledReplica, repliesIn, assertSavedIfChanged, serviceOf } from "../support/replica/model.ts"
import { type TestInput, completeInput, startLeader } from "../support/replica/replicas.ts"

group("10b", "The replica", { timeFactor: 5 }, () => {
  const rules = [3, 4, 5, 6, 7, 8, 9, 10, 11, 12]
  test("10b.16", "in random runs, every input has the outputs that the rules require", { rules }, () => {
    assertRunsMatchModel({ firstSeed: 1, count: 12, hasSessions: false })
    assertRunsMatchModel({ firstSeed: 21, count: 4, hasSessions: false, isCompacted: true })
  })

  // This is a separate test because sessions are added only in step 4 of the spec.
  test(
    "10b.19",
    "in random runs, requests of sessions take the same path as all others",
    { rules: [4, 5, 6, 18, 19] },
    () => {
      assertRunsMatchModel({ firstSeed: 13, count: 4, hasSessions: true })
      assertRunsMatchModel({ firstSeed: 25, count: 2, hasSessions: true, isCompacted: true })
    },
  )

  test("10b.22", "in random runs, a batch has the same results as its inputs one by one", { rules: [41] }, () => {
    forSeeds({ first: 1, count: 8 }, (seed) => {
      const run = new RandomRun(seed, { hasSessions: true })
      const startReplica = (id: ServerId) => project.startReplica<string>(server(id, { voters: run.ids }))
      const replicas = new Map(run.ids.map((id) => [id, startReplica(id)]))

      for (let i = 0; i < 70; i++) {
        const before = replicas.get(run.nextServer())
        if (!before) continue

        const batch = new Batch(before)
        for (let left = run.random.below(7); left > 0; left--) {
          const followsRequest = batch.inputs.at(-1)?.type === "request"
          batch.add(run.inputFor(batch.replica, { extraRequestChance: followsRequest ? 0.5 : 0 }))
        }

        const together = batch.assertSameTogether()
        batch.assertSameOnCompactedLog()
        replicas.set(before.node.id, together.replica)
        run.execute(together.outputs)
      }
    })
  })

  test(
    "10b.23",
    "in any role, any two kinds of input have the same results together as one by one",
    { rules: [41] },
    () => {
      // Clients w and z are from the history below.
      const kinds: readonly (readonly TestInput[])[] = [
        [
          request("a", once("INCR n", { session: "1", sequence: 1 })),
          request("b", once("INCR n", { session: "1", sequence: 1 })),
          request("c", open),
          request("d", open),
          request("e", "GET n"),
          request("f", "GET n"),
        ],
        [giveUp("w"), giveUp("z"), giveUp("a")],
        [electionTimeout],
        [heartbeatTimeout],
        [voteFrom("n2", { voteGranted: true })],
        [successFrom("n2", { matchIndex: "last" })],
        [requestVoteFrom("n2", { term: 9, lastLogIndex: 9, lastLogTerm: 8 })],
        [
          appendEntriesFrom("n3", {
            prevLogIndex: 1,
            prevLogTerm: 1,
            entries: [
              { term: 5, command: "x=2.5" },
              { term: 5, command: "x=3.5" },
            ],
          }),
        ],
        [appendEntriesFrom("n3", { term: 8, requests: ["SET n 5"], leaderCommit: 1 })],
      ]
      const pairs = kinds.flatMap((first) => kinds.filter((kind) => kind !== first).map((second) => [first, second]))

      // The pairs are tried after each stage of this history. In it, a leader's log is truncated, and the server is
      // elected again. Its old clients then wait for indexes inside the log, at its end, and beyond it.
      const history = [
        [request("v", "INCR n"), request("x", "GET n"), request("y", open), request("z", "INCR n")],
        [
          appendEntriesFrom("n3", {
            term: 6,
            prevLogIndex: 2,
            prevLogTerm: 2,
            entries: [{ term: 6, command: "x=3.6" }],
          }),
        ],
        [electionTimeout],
        [voteFrom("n2", { voteGranted: true }), request("w", "INCR n")],
      ]

      let before = startLeader({ currentTerm: 5, log: logOf(1, 2) }).replica
      for (const stage of history) {
        for (const input of stage) {
          before = project.handle(addresses, before, completeInput(input, before)).replica
        }

        for (const pair of pairs) {
          const batch = new Batch(before)
          for (const given of pair.flat()) {
            const input = completeInput(given, batch.replica)
            if (canArrive(input, batch.replica.node)) batch.add(input)
          }
          batch.assertSameTogether()
          batch.assertSameOnCompactedLog()
        }
      }
    },
  )
})

/** Whether a server in this state can receive the input from correct servers. */
function canArrive(input: Input<string>, node: RaftNode): boolean {
  if (input.type === "request" || input.type === "giveUp") return true

  // Only a server that has stood for election in a term sends requests in that term.
  const isUnasked = input.type.endsWith("Response") && node.votedFor !== node.id
  return !isUnasked && whyImpossible(node, input) === null
}

/** A real server gives the replica only the end of a long log. Without a margin, it does so for a short one too. */
const narrowestWindow = (node: RaftNode): LogWindow => new LogWindow(node, 0)

interface Runs {
  readonly firstSeed: number
  readonly count: number
  readonly hasSessions: boolean
  readonly isCompacted?: boolean
}

function assertRunsMatchModel({ firstSeed, count, hasSessions, isCompacted = false }: Runs): void {
  forSeeds({ first: firstSeed, count }, (seed) => {
    const run = new RandomRun(seed, { hasSessions })
    const models = new Map(run.ids.map((id) => [id, new ModelledReplica(server(id, { voters: run.ids }))]))

    for (let i = 0; i < 300; i++) {
      const model = models.get(run.nextServer())
      if (!model) continue

      const input = run.inputFor(model.replica)
      const outputs = isCompacted
        ? model.handleThrough(narrowestWindow(model.replica.node), input)
        : model.handle(input)
      run.execute(outputs)
    }
  })
}

function clusterSizeFor(seed: number): number {
  if (seed % 8 === 0) return 1
  return seed % 4 === 0 ? 5 : 3
}

/**
 * Chooses inputs for a cluster of one, three or five servers. Messages are lost and reordered, and leaders are cut off.
 */
class RandomRun {
  readonly random: Random
  readonly ids: readonly ServerId[]
  readonly #hasSessions: boolean
  #inFlight: Message[] = []
  #cutOff: ServerId | null = null
  #clients = 0

  constructor(seed: number, { hasSessions }: { readonly hasSessions: boolean }) {
    this.#hasSessions = hasSessions
    this.random = new Random(seed)
    this.ids = servers(clusterSizeFor(seed))
  }

  nextServer(): ServerId {
    const isBusy = this.#inFlight.length > 0 && this.random.chance(0.7)
    return isBusy ? this.random.pick(this.#inFlight).to : this.random.pick(this.ids)
  }

  /**
   * Chooses the next input for a replica.
   * @param extraRequestChance  the probability of choosing a request before any other input is considered
   */
  inputFor({ node, service }: Replica<string>, { extraRequestChance = 0 } = {}): Input<string> {
    const { random } = this
    if (random.chance(extraRequestChance)) return this.#request()

    // If clients from two terms wait at the same index, sometimes let one of them give up. That state is rare.
    const sharingIndex = service.waiting.filter((one, _, all) =>
      all.some((other) => other !== one && other.index === one.index),
    )
    if (sharingIndex.length > 0 && random.chance(0.2)) {
      return { type: "giveUp", client: random.pick(sharingIndex).proposal }
    }

    const inbox = this.#inFlight.filter(({ to }) => to === node.id)
    if (inbox.length > 0 && random.chance(0.85)) {
      const message = random.pick(inbox)
      this.#inFlight = this.#inFlight.filter((other) => other !== message)
      return message
    }

    if (node.role === "leader" && random.chance(0.1)) this.#cutOff = this.#cutOff === node.id ? null : node.id

    const isLed = node.leader !== null && node.leader !== this.#cutOff
    if (node.role !== "leader" && random.chance(isLed ? 0.05 : 0.5)) return electionTimeout
    if (random.chance(0.3)) return heartbeatTimeout
    if (random.chance(0.8)) return this.#request()
    return { type: "giveUp", client: random.pick(["c1", ...service.waiting.map(({ proposal }) => proposal)]) }
  }

  /** Puts the messages among `outputs` in flight, except for those that are lost. */
  execute(outputs: readonly Output<string>[]): void {
    for (const message of sent(outputs)) {
      const isPartitioned = message.from === this.#cutOff || message.to === this.#cutOff
      if (!isPartitioned && this.random.chance(0.95)) this.#inFlight.push(message)
    }
  }

  #request(): Input<string> {
    const client = `c${++this.#clients}`
    const odd = { type: "plain", command: { name: "set", args: ["", "Zo\xeb \r\n"] } } as const
    const lines = ["INCR n", "INCR n", "GET n", "GET none", `SET n ${client}`, "SET n 0", "DEL n", "NOPE"]
    const sequence = Math.max(1, Math.floor(this.#clients / 4)) // grows slowly, so that numbers are repeated
    const extra = this.#hasSessions
      ? [open, ...["INCR m", "GET m"].map((line) => once(line, { session: "1", sequence }))]
      : [plain("INCR m"), plain("GET m")]

    const requests: readonly Request[] = [...lines.map(plain), odd, ...extra]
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
    this.#before = before
    this.replica = before
  }

  add(input: Input<string>): void {
    const { replica, outputs } = sampledProject.handle(addresses, this.replica, input)
    this.inputs.push(input)
    this.replica = replica
    this.outputs.push(...outputs)
  }

  assertSameTogether(): Handled<string> {
    const together = project.handleAll(addresses, this.#before, this.inputs)
    assertSameResults(this.#before, this.inputs, together, this)
    return together
  }

  assertSameOnCompactedLog(): void {
    narrowestWindow(this.#before.node).handle(this.#before, this.inputs, (windowed) => {
      if (windowed.node.log.base.index === 0) return { replica: windowed, outputs: [] }

      const batch = new Batch(windowed)
      for (const input of this.inputs) batch.add(input)
      return batch.assertSameTogether()
    })
  }
}

function assertSameResults(
  { node: before, service }: Replica<string>,
  inputs: readonly Input<string>[],
  together: Handled<string>,
  oneByOne: Handled<string>,
): void {
  const waiting = service.waiting.map(({ proposal, index, term }) => `client ${proposal} waits for ${index}/${term}`)
  const lines = [formatNode(before), ...waiting, "handleAll with these inputs:", ...inputs.map(formatInput)]
  const scenario = lines.join("\n")
  assertSavedIfChanged(before, together, scenario)

  // `handleAll` may propose consecutive requests together, and so divide their entries differently among its messages.
  // In that case, AppendEntries and nextIndex are not compared.
  const mayJoin = inputs.some(({ type }, i) => type === "request" && inputs[i + 1]?.type === "request")
  const aspects: Readonly<Record<string, (handled: Handled<string>) => unknown>> = {
    "the node": ({ replica: { node } }) => (mayJoin ? { ...node, nextIndex: undefined } : node),
    "the machine and the waiting clients": ({ replica }) => serviceOf(replica),
    "the replies": ({ outputs }) => repliesIn(outputs),
    "the messages": ({ outputs }) => sent(outputs).filter(({ type }) => !mayJoin || type !== "AppendEntries"),
    "whether the timer is restarted": ({ outputs }) => outputs.some(({ type }) => type === "resetElectionTimer"),
  }
  for (const [description, select] of Object.entries(aspects)) {
    assertEqual(
      select(together),
      select(oneByOne),
      `${scenario}\n${description}, compared with calling handle for each input`,
    )
  }

  const { currentTerm, log } = together.replica.node
  for (const { term, to, prevLogIndex, entries } of sentOfType(together.outputs, "AppendEntries")) {
    const inLog = entriesBetween(log, prevLogIndex, prevLogIndex + entries.length)
    if (term === currentTerm) {
      assertEqual(entries, inLog, `${scenario}\nthe entries after index ${prevLogIndex} that ${to} gets`)
    }
  }

  if (inputs.some(({ type }) => type === "AppendEntriesResponse")) return
  const receivers = ({ outputs }: Handled<string>) => sentOfType(outputs, "AppendEntries").map(({ to }) => to)
  const forgotten = receivers(oneByOne).filter((to) => !receivers(together).includes(to))
  assertEqual(forgotten, [], `${scenario}\nservers that get an AppendEntries from handle, but none from handleAll`)
}
