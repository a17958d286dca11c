/** A simulated cluster whose network has limited bandwidth, for tests that measure wasted time and traffic. */
import { assertTrue } from "#suite"
import type { Entry, Json, ServerId } from "../../../../projects/03-planning/contract.ts"
import type {
  Chapter,
  FullEvent,
  FullMessage,
  FullNode,
  FullStep,
} from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { sent, servers } from "../../../support/raft/build.ts"
import { createClock } from "../../../support/reference.ts"
import { project, stepWith } from "../project.ts"

/** The interval between heartbeats, as on real servers. */
const heartbeatMs = 50
/** How many messages wait for a peer before the oldest is dropped, as on real servers. */
const maxQueue = 1_000
const latencyMs = 2
/** About the length of a message without entries or data. */
const envelopeLength = 150
/** The length of `{"term":1,"command":""}`. */
const emptyEntryLength = 23
/** The characters in a full batch of entries, or in a chunk of a snapshot. */
const batchLength = 65_536

/** Estimates the length of entries as JSON. Commands are strings that need no escapes, or too short to matter. */
export function estimateSize(entries: readonly Entry[]): number {
  let size = entries.length * emptyEntryLength
  for (const { command } of entries) if (typeof command === "string") size += command.length
  return size
}

function messageLength(message: FullMessage): number {
  if ("entries" in message) return envelopeLength + estimateSize(message.entries)
  return "data" in message ? envelopeLength + message.data.length : envelopeLength
}

/**
 * A cluster in simulated time, for measuring how much is sent needlessly. Each server has one link, which brings it one
 * message after another at a limited speed. Only a test starts an election.
 */
export class SlowLinks {
  /** The speed of each link, in characters per second. */
  speed = 10_000_000
  /**
   * Decides a message's fate. Returns one extra delay, in milliseconds, for each copy that arrives: `[]` loses the
   * message, and `[0, 1]` duplicates it.
   */
  deliveryDelays: (message: FullMessage) => readonly number[] = () => [0]
  readonly #clock = createClock()
  readonly #step: FullStep
  readonly #nodes = new Map<ServerId, FullNode>()
  readonly #links = new Map<ServerId, Link>()

  /** Starts `n` servers, and elects n1. */
  constructor(chapters: readonly Chapter[], n = 3, voters = servers(n)) {
    this.#step = stepWith(chapters)
    for (const id of servers(n)) this.#nodes.set(id, project.startNode(id, project.firstSaved(voters)))
    this.#sendHeartbeat()
    this.elect("n1")
  }

  node(id: ServerId): FullNode {
    const node = this.#nodes.get(id)
    if (!node) throw new Error(`there is no server ${id}`)
    return node
  }

  handle(id: ServerId, event: FullEvent): void {
    const { state, effects } = this.#step(this.node(id), event)
    this.#nodes.set(id, state)
    for (const message of sent(effects)) {
      const link = this.#linkTo(message.to)
      link.sent += messageLength(message)
      link.queue.push(message)
      if (link.queue.length > maxQueue) link.queue.shift()
      this.#transmitNext(link)
    }
  }

  run(milliseconds: number): void {
    this.#clock.run(this.#clock.now + milliseconds)
  }

  elect(id: ServerId): void {
    for (const server of this.#nodes.keys()) this.handle(server, { type: "minimumElectionTimeout" })
    this.handle(id, { type: "electionTimeout" })
    this.run(2 * heartbeatMs)
  }

  /** Proposes commands, while the servers in `cutOff` can neither send nor receive. */
  write(id: ServerId, commands: readonly Json[], cutOff: readonly ServerId[] = []): void {
    this.deliveryDelays = ({ from, to }) => (cutOff.includes(from) || cutOff.includes(to) ? [] : [0])
    this.handle(id, { type: "proposeAll", commands })
    this.run(10 * heartbeatMs)
  }

  /** Stops a server's link, so that its messages queue up until `assertCatchUp` is called. */
  hold(id: ServerId): void {
    this.#linkTo(id).isHeld = true
  }

  /**
   * Fails unless `isDone` holds in about the time that the link needs, and the server is sent at most twice what it
   * lacks, plus one batch.
   * @param missingLength  how many characters the server lacks
   */
  assertCatchUp(id: ServerId, missingLength: number, scenario: string, isDone: () => boolean): void {
    const link = this.#linkTo(id)
    const budget = 2 * missingLength + batchLength
    const seconds = Math.ceil((2 * missingLength) / this.speed + 2)
    const isWithinBudget = () => link.sent <= budget

    link.isHeld = false
    link.sent = 0
    this.#transmitNext(link)

    for (let ms = 0; ms < 1_000 * seconds && isWithinBudget() && !isDone(); ms += heartbeatMs) this.run(heartbeatMs)
    const isInTime = isDone()
    // Late replies may still make the leader send more.
    for (let i = 0; i < 10 && isWithinBudget(); i++) this.run(heartbeatMs)

    const trace = `${scenario}\n${id} lacks ${formatSize(missingLength)}, and its link carries ${formatSize(this.speed)} a second`
    assertTrue(isWithinBudget(), {
      scenario: trace,
      expected: `it is sent at most ${formatSize(budget)}`,
      got: `${formatSize(link.sent)} so far`,
    })
    assertTrue(isInTime, {
      scenario: trace,
      expected: `it catches up within ${seconds} simulated seconds`,
      got: `it has not, after ${formatSize(link.sent)}`,
    })
  }

  #linkTo(id: ServerId): Link {
    const link = this.#links.get(id) ?? { queue: [], isBusy: false, isHeld: false, sent: 0 }
    this.#links.set(id, link)
    return link
  }

  #transmitNext(link: Link): void {
    if (link.isBusy || link.isHeld) return
    const message = link.queue.shift()
    if (!message) return

    link.isBusy = true
    const transmissionMs = (1_000 * messageLength(message)) / this.speed
    this.#after(transmissionMs, () => {
      for (const delay of this.deliveryDelays(message)) {
        this.#after(latencyMs + delay, () => this.handle(message.to, message))
      }
      link.isBusy = false
      this.#transmitNext(link)
    })
  }

  #sendHeartbeat(): void {
    for (const { id, role } of this.#nodes.values()) {
      if (role === "leader") this.handle(id, { type: "heartbeatTimeout" })
    }
    this.#after(heartbeatMs, () => this.#sendHeartbeat())
  }

  #after(delay: number, callback: () => void): void {
    this.#clock.at(this.#clock.now + delay, callback)
  }
}

interface Link {
  readonly queue: FullMessage[]
  isBusy: boolean
  isHeld: boolean
  /** The number of characters that have been queued on this link. */
  sent: number
}

const formatSize = (characters: number): string => `${Math.round(characters / 1_000).toLocaleString("en-US")} kB`

/**
 * Returns several `deliveryDelays` functions that delay or duplicate replies, by their description. The functions count
 * the replies that they have seen, so each call creates new ones.
 */
export function unreliableReplies(): Readonly<Record<string, SlowLinks["deliveryDelays"]>> {
  const forReplies = (deliveryDelays: (count: number) => readonly number[]): SlowLinks["deliveryDelays"] => {
    let count = 0
    return ({ type }) => (type.endsWith("Response") ? deliveryDelays(++count) : [0])
  }
  return {
    "every reply arrives twice": forReplies(() => [0, 1]),
    "every reply takes a tenth of a second": forReplies(() => [100]),
    "every third reply is up to a second late": forReplies((count) => [count % 3 === 0 ? (37 * count) % 1_000 : 0]),
  }
}
