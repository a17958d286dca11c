/**
 * Tests that pipelined requests on a connection take effect in order (rules 60 and 61). Several connections read and
 * increment one counter, so each reply shows when its request took effect.
 */
import { assertTrue } from "#suite"
import type { Random } from "../../../../workshop/lib/random.ts"
import { heartbeatTimeout, request, successFrom } from "../../../support/inputs.ts"
import { lastIndex } from "../../../support/reference.ts"
import { once, open } from "../../../support/store/requests.ts"
import { confirmResponseFrom } from "../inputs.ts"
import { formatBatch, type TestInput } from "./inputs.ts"
import { leaderOfThree, type TestReplica } from "./replicas.ts"

/**
 * The connection that only reads. Its requests, and no others, spell `get` in lower case, so that `finish` can search
 * the log for them. The other connections, 0 and 1, also write, and each has a session.
 */
const readOnlyConnection = 2

/** A reply such as `#3 7` or `#3 "7"`. */
const numericReply = /^\S+ "?(\d+)"?$/

interface SentRequest {
  readonly client: string
  readonly connection: number | null
  readonly isWrite: boolean
  /** The number of replies that n1 had sent before this request arrived. */
  readonly repliesBefore: number
}

/**
 * Sends requests and n2's replies to a leader, n1, in batches of random size, and checks the order in which the
 * requests take effect.
 */
class Pipelines {
  readonly #random: Random
  readonly #n1: TestReplica
  readonly #trace: string[]
  #requests: SentRequest[] = []
  #batch: TestInput[] = []
  #count = 0

  constructor(random: Random, lease: number | null) {
    this.#random = random
    this.#trace = [
      `n1 leads three servers, ${lease === null ? "without" : "with"} a lease, and has answered all requests`,
    ]

    this.#n1 = leaderOfThree({ chapters: ["reads"], lease })
    this.#n1.handleTogether(
      request("a", open),
      request("b", open),
      request("c", "SET n 0"),
      request("d", "GET n", { now: 0 }),
      heartbeatTimeout,
    )
    this.#n1.handleTogether(successFrom("n2", { matchIndex: "last" }), confirmResponseFrom("n2"))
    this.#n1.replies.length = 0
  }

  /**
   * Adds a read to the batch. A read without a time needs a round of Confirms. A read with a time falls within the
   * lease, if n1 uses leases.
   */
  read(connection: number | null, hasTime = this.#random.chance(0.5)): void {
    this.#request(connection, connection === readOnlyConnection ? "get" : "GET", hasTime)
  }

  write(connection: number | null): void {
    this.#request(connection, "INCR", this.#random.chance(0.5))
  }

  #request(connection: number | null, name: string, hasTime: boolean): void {
    if (this.#random.chance(0.25)) this.endBatch()

    const client = `#${++this.#count}`
    const isWrite = name === "INCR"
    const hasSession =
      connection !== null && connection !== readOnlyConnection && this.#random.chance(isWrite ? 0.4 : 0.05)
    this.#requests.push({ client, connection, isWrite, repliesBefore: this.#n1.replies.length })

    const line = `${name} n`
    const content = hasSession ? once(line, { session: String(connection + 1), sequence: this.#count }) : line
    const arrival = { ...(hasTime && { now: this.#count }), ...(connection !== null && { connection }) }
    this.#batch.push(request(client, content, arrival))
  }

  endBatch(): void {
    const inputs = this.#batch.splice(0)
    if (inputs.length === 0) return
    this.#trace.push(formatBatch(inputs))
    this.#n1.handleTogether(...inputs)
  }

  /** n2 acknowledges up to `count` more entries. Later requests may arrive in the same batch. */
  commit(count = Infinity): void {
    this.endBatch()
    const { log, commitIndex } = this.#n1.node
    this.#batch.push(successFrom("n2", { matchIndex: Math.min(lastIndex(log), commitIndex + count) }))
  }

  /** n2 confirms that n1 still leads. The heartbeat makes sure that n1 has asked. */
  confirm(): void {
    this.#batch.push(heartbeatTimeout)
    this.endBatch()
    this.#batch.push(confirmResponseFrom("n2"))
  }

  /** Lets n2 reply until every request is answered, checks the replies, and forgets them. */
  finish(): void {
    const { replies } = this.#n1
    this.endBatch()
    for (let i = 0; i < 2 * this.#requests.length && replies.length < this.#requests.length; i++) {
      this.#batch.push(successFrom("n2", { matchIndex: "last" }), confirmResponseFrom("n2"), heartbeatTimeout)
      this.endBatch()
    }

    this.#requireOrder()
    const newEntries = this.#n1.node.log.entries.slice(-this.#requests.length)
    const isLogged = JSON.stringify(newEntries).includes('"get"')
    this.#require(
      !isLogged,
      `no read from connection ${readOnlyConnection} in the log, as it never writes`,
      "there is one",
    )

    this.#trace.length = 1 // keep the line that describes the start
    this.#requests = []
    replies.length = 0
  }

  #requireOrder(): void {
    const { replyTexts } = this.#n1
    const all = replyTexts.join(", ")
    this.#require(replyTexts.length === this.#requests.length, "one reply to each request", all)

    const results = this.#requests.map((request) => {
      const replyIndex = replyTexts.findIndex((replyText) => replyText.startsWith(`${request.client} `))
      const value = Number(numericReply.exec(replyTexts[replyIndex] ?? "")?.[1])
      this.#require(value >= 0, `a number for ${request.client}`, all)
      return { ...request, replyIndex, value }
    })

    for (const [i, later] of results.entries()) {
      for (const earlier of results.slice(0, i)) {
        const wasAnswered = earlier.replyIndex < later.repliesBefore
        const isSameConnection = later.connection !== null && later.connection === earlier.connection
        if (!wasAnswered && !isSameConnection) continue

        const why = wasAnswered ? "was answered before it was sent" : "is before it on its connection"
        const expected = `${later.client} takes effect after ${earlier.client}, which ${why}`
        // A later read sees at least the same count, and a later INCR a higher one.
        this.#require(later.value >= earlier.value + Number(later.isWrite), expected, all)
      }
    }
  }

  #require(isTrue: boolean, expected: string, got: string): void {
    if (!isTrue) assertTrue(false, { scenario: this.#trace.join("\n"), expected, got })
  }
}

type Move = () => void

/**
 * Plays a scenario for each way in which a request could overtake another, with a few random moves in between. The last
 * scenario consists only of random moves.
 */
export function assertPipelinesKeepOrder(random: Random, { lease }: { readonly lease: number | null }): void {
  const n1 = new Pipelines(random, lease)
  const read = (connection: number | null) => () => n1.read(connection)
  const timedRead = (connection: number | null) => () => n1.read(connection, true)
  const untimedRead = (connection: number | null) => () => n1.read(connection, false)
  const write = (connection: number | null) => () => n1.write(connection)
  const commit = (count?: number) => () => n1.commit(count)
  const confirm = () => n1.confirm()
  const endBatch = () => n1.endBatch()

  const reads = [0, 1, readOnlyConnection, null].map(read)
  const writes = [0, 1, null].map(write)
  const extraMoves = [...reads, ...writes, commit(1), confirm]

  // `a` and `b` are connections. `null` stands for a request without one.
  const scenarios = (a: number, b: number): readonly (readonly Move[])[] => [
    // In these scenarios, a wrong replica would let a read overtake a write. The write may be far back in the log, or
    // be followed by other inputs.
    [write(a), read(a), confirm],
    [write(b), endBatch, write(a), write(b), write(null), commit(1), read(a), confirm],
    // A read could overtake an earlier read that went into the log.
    [write(a), write(null), read(a), commit(1), endBatch, read(a), confirm],
    [untimedRead(a), write(a), write(b), read(a), commit(2), endBatch, read(a), confirm],
    // A write could overtake a read.
    [untimedRead(a), untimedRead(readOnlyConnection), untimedRead(b), write(a), write(b), commit()],
    // A read within the lease could overtake a read that waits for a round.
    [
      untimedRead(a),
      untimedRead(b),
      endBatch,
      untimedRead(null),
      endBatch,
      timedRead(b),
      timedRead(a),
      write(null),
      commit(),
    ],
    Array.from({ length: 10 }, () => random.pick(extraMoves)),
  ]

  for (const moves of [...scenarios(0, 1), ...scenarios(1, 0)]) {
    for (const move of moves) {
      if (random.chance(0.1)) random.pick(extraMoves)()
      move()
    }
    n1.finish()
  }
}
