import { holds } from "#suite"
import type { Random } from "../../../workshop/lib/random.ts"
import { endOf } from "../../raft/build.ts"
import { stepWith } from "../project.ts"
import type { Server } from "./replicas.ts"
import { leader3 } from "./rows.ts"

/**
 * Rules 53 and 61. Several connections read and increment one counter, so each reply shows when its request took
 * effect.
 */

/** Connections 0 and 1 have a session. This one only reads, and its `get` is the only command in lower case. */
const reader = 2

interface Asked {
  readonly client: string
  readonly connection: number | null
  readonly isWrite: boolean
  /** The number of replies before the request's batch. */
  readonly after: number
}

class Pipelines {
  readonly #random: Random
  readonly #n1: Server
  readonly #story: string[]
  #asked: Asked[] = []
  #batch: string[] = []
  #count = 0

  constructor(random: Random, lease: number | null) {
    this.#random = random
    this.#story = [
      `n1 leads three servers, ${lease === null ? "without" : "with"} a lease, and has answered all requests`,
    ]
    this.#n1 = leader3({ step: stepWith(["reads"], lease) })
    this.#n1.take(["a: open", "b: open", "c: SET n 0", "d: GET n (at 0)", "heartbeatTimeout"])
    this.#n1.take(["success all", "ConfirmResponse"])
    this.#n1.replies.length = 0
  }

  /** A read without a time needs a round. One with a time is within the lease, if there is one. */
  read(connection: number | null, hasTime = this.#random.chance(0.5)): void {
    this.#request(connection, connection === reader ? "get" : "GET", hasTime)
  }

  write(connection: number | null): void {
    this.#request(connection, "INCR", this.#random.chance(0.5))
  }

  #request(connection: number | null, name: string, hasTime: boolean): void {
    if (this.#random.chance(0.25)) this.endBatch()
    const client = `#${++this.#count}`
    const isWrite = name === "INCR"
    const hasSession = connection !== null && connection !== reader && this.#random.chance(isWrite ? 0.4 : 0.05)
    const line = `${hasSession ? `${connection + 1}.${this.#count} ` : ""}${name} n`
    this.#asked.push({ client, connection, isWrite, after: this.#n1.replies.length })
    this.#batch.push(
      `${client}: ${line}${hasTime ? ` (at ${this.#count})` : ""}${connection === null ? "" : ` (on ${connection})`}`,
    )
  }

  endBatch(): void {
    const inputs = this.#batch.splice(0)
    if (inputs.length === 0) return
    this.#story.push(inputs.join(" and "))
    this.#n1.take(inputs)
  }

  /** n2 acknowledges up to `count` more entries. Later requests may arrive in the same batch. */
  commit(count = Infinity): void {
    this.endBatch()
    const { log, commitIndex } = this.#n1.node
    this.#batch.push(`success ${Math.min(endOf(log), commitIndex + count)}`)
  }

  confirm(): void {
    this.#batch.push("heartbeatTimeout")
    this.endBatch()
    this.#batch.push("ConfirmResponse")
  }

  /** Lets n2 reply until every request is answered, checks the replies, and forgets them. */
  finish(): void {
    const { replies } = this.#n1
    this.endBatch()
    for (let i = 0; i < 2 * this.#asked.length && replies.length < this.#asked.length; i++) {
      this.#batch.push("success all", "ConfirmResponse", "heartbeatTimeout")
      this.endBatch()
    }
    this.#requireOrder()
    const isLogged = JSON.stringify(this.#n1.node.log.entries.slice(-this.#asked.length)).includes('"get"')
    this.#require(!isLogged, `no read from connection ${reader} in the log, as it never writes`, "there is one")
    this.#story.length = 1
    this.#asked = []
    replies.length = 0
  }

  #requireOrder(): void {
    const { answers } = this.#n1
    const all = answers.join(", ")
    this.#require(answers.length === this.#asked.length, "one reply to each request", all)
    const results = this.#asked.map((each) => {
      const at = answers.findIndex((answer) => answer.startsWith(`${each.client} `))
      const value = Number(/^\S+ "?(\d+)"?$/.exec(answers[at] ?? "")?.[1])
      this.#require(value >= 0, `a number for ${each.client}`, all)
      return { ...each, at, value }
    })
    for (const [i, later] of results.entries()) {
      for (const earlier of results.slice(0, i)) {
        const wasAnswered = earlier.at < later.after
        if (!wasAnswered && (later.connection === null || later.connection !== earlier.connection)) continue
        const why = wasAnswered ? "was answered before it was sent" : "is before it on its connection"
        const expected = `${later.client} takes effect after ${earlier.client}, which ${why}`
        this.#require(later.value >= earlier.value + Number(later.isWrite), expected, all)
      }
    }
  }

  #require(isTrue: boolean, expected: string, got: string): void {
    if (!isTrue) holds(false, this.#story.join("\n"), expected, got)
  }
}

type Move = () => void

/**
 * Plays each way in which a request could overtake another, with random moves in between, and some random moves alone.
 */
export function runPipelines(random: Random, lease: number | null): void {
  const n1 = new Pipelines(random, lease)
  const read = (connection: number | null, hasTime?: boolean) => () => n1.read(connection, hasTime)
  const write = (connection: number | null) => () => n1.write(connection)
  const commit = (count?: number) => () => n1.commit(count)
  const confirm = () => n1.confirm()
  const endBatch = () => n1.endBatch()
  const others = [...[0, 1, reader, null].map((each) => read(each)), ...[0, 1, null].map(write), commit(1), confirm]
  const ways = (a: number, b: number): readonly (readonly Move[])[] => [
    // A read overtakes a write, which may be far back in the log, or be followed by other inputs.
    [write(a), read(a), confirm],
    [write(b), endBatch, write(a), write(b), write(null), commit(1), read(a), confirm],
    // A read overtakes a read that is in the log.
    [write(a), write(null), read(a), commit(1), endBatch, read(a), confirm],
    [read(a, false), write(a), write(b), read(a), commit(2), endBatch, read(a), confirm],
    // A write overtakes a read.
    [read(a, false), read(reader, false), read(b, false), write(a), write(b), commit()],
    // A read within the lease overtakes one that waits.
    [
      read(a, false),
      read(b, false),
      endBatch,
      read(null, false),
      endBatch,
      read(b, true),
      read(a, true),
      write(null),
      commit(),
    ],
    Array.from({ length: 10 }, () => random.pick(others)),
  ]
  for (const moves of [...ways(0, 1), ...ways(1, 0)]) {
    for (const move of moves) {
      if (random.chance(0.1)) random.pick(others)()
      move()
    }
    n1.finish()
  }
}
