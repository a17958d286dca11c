/**
 * Counts what a write costs three of project 10's replicas, for that project's ticket. No message is lost, and all that
 * are in flight arrive together, so the counts need no clock and are the same on every machine.
 */
import type { Cluster, Message, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Input, Replica } from "../../../projects/10-the-system/contract.ts"
import { UnfinishedWork } from "../../test-runner/progress/progress.ts"
import type { ExportsByEntry } from "../loader/entry-points.ts"
import { withinTime } from "./within-time.ts"

type Code = ExportsByEntry["replica"]

const nothing = { heartbeats: 0, roundTrips: 0, messages: 0, entries: 0, leaderSaves: 0, followerSaves: 0 }

export type Counts = typeof nothing

/** What is counted, one after the other. In `duplicate`, the write's AppendEntries reaches a follower a second time. */
export const situations = ["write", "heartbeat", "secondHeartbeat", "duplicate"] as const

export type Situation = (typeof situations)[number]
export type Costs = Readonly<Record<Situation, Counts>>

/** The least with which a leader can keep both followers up to date. */
export const leastCosts: Costs = {
  write: { heartbeats: 0, roundTrips: 1, messages: 4, entries: 2, leaderSaves: 1, followerSaves: 2 },
  heartbeat: { ...nothing, messages: 4 },
  secondHeartbeat: { ...nothing, messages: 4 },
  duplicate: { ...nothing, messages: 1 },
}

const ids = ["n1", "n2", "n3"]
const leader = "n1"

const address = { host: "localhost", port: 1 }
const cluster: Cluster = Object.fromEntries(ids.map((id) => [id, { raft: address, client: address }]))

const maxHeartbeats = 5
const maxMessages = 200

class CountingCluster {
  readonly #handle: Code["handle"]
  readonly #replicas: Map<ServerId, Replica<string>>
  #inFlight: Message[] = []
  #counts = { ...nothing }
  #isWaiting = false
  /** The last message that has brought entries to a follower. */
  lastWithEntries: Message | undefined

  constructor({ handle, initialNode, startReplica }: Code) {
    this.#handle = handle
    this.#replicas = new Map(ids.map((id) => [id, startReplica(initialNode(id, ids))]))
  }

  count(action: () => void): Counts {
    this.#counts = { ...nothing }
    action()
    return this.#counts
  }

  write(key: string): void {
    this.#isWaiting = true
    this.give(leader, {
      type: "request",
      client: key,
      request: { type: "plain", command: { name: "INCR", args: [key] } },
    })

    for (; this.#isWaiting; this.#counts.heartbeats++) {
      if (this.#counts.heartbeats === maxHeartbeats) throw new UnfinishedWork("your cluster does not answer a write")
      this.heartbeat()
    }
  }

  heartbeat(): void {
    for (const id of ids) this.give(id, { type: "heartbeatTimeout" })
  }

  /** Gives a server an input, and delivers messages until there are none. */
  give(id: ServerId, input: Input<string>): void {
    this.#step(id, input)

    while (this.#inFlight.length > 0) {
      if (this.#counts.messages > maxMessages) throw new UnfinishedWork("your servers never stop sending messages")

      const arriving = this.#inFlight.splice(0)
      if (this.#isWaiting && arriving.some(({ to }) => to === leader)) this.#counts.roundTrips++
      for (const message of arriving) this.#step(message.to, message)
    }
  }

  #step(id: ServerId, input: Input<string>): void {
    const before = this.#replicas.get(id)
    if (!before) return

    const { replica, outputs } = this.#handle(cluster, before, input)
    this.#replicas.set(id, replica)

    for (const output of outputs) {
      if (output.type === "save") this.#counts[id === leader ? "leaderSaves" : "followerSaves"]++
      if (output.type === "reply" && output.reply.type !== "error") this.#isWaiting = false
      if (output.type === "send") this.#send(output.message)
    }
  }

  #send(message: Message): void {
    this.#inFlight.push(message)
    this.#counts.messages++
    if (message.type !== "AppendEntries" || message.entries.length === 0) return

    this.#counts.entries += message.entries.length
    this.lastWithEntries = message
  }
}

export function countCosts(code: Code): Costs {
  return withinTime("your replica", () => {
    // A new leader has work of its own, so the cluster first gets into its stride.
    const servers = new CountingCluster(code)
    servers.give(leader, { type: "electionTimeout" })
    for (const key of ["first", "second"]) {
      servers.count(() => servers.write(key))
      servers.heartbeat()
    }

    const write = servers.count(() => servers.write("counted"))
    const sent = servers.lastWithEntries
    const heartbeat = servers.count(() => servers.heartbeat())
    const secondHeartbeat = servers.count(() => servers.heartbeat())
    const duplicate = servers.count(() => sent && servers.give(sent.to, sent))
    return { write, heartbeat, secondHeartbeat, duplicate }
  })
}

const allCounts = Object.keys(nothing).filter((name): name is keyof Counts => name in nothing)

/** Whether two clusters have the same figures, in all situations. */
export function costSame(a: Costs, b: Costs, counts: readonly (keyof Counts)[] = allCounts): boolean {
  return situations.every((situation) => counts.every((name) => a[situation][name] === b[situation][name]))
}

/** Whether a student's cluster wastes what the slow one does. For each cause, other figures may differ. */
export function reproduces(yours: Costs, theirs: Costs): { readonly entries: boolean; readonly saves: boolean } {
  // A leader that thinks an entry is missing may also resend it at once, so only the size of its messages is compared.
  const entriesPerRequest = ({ secondHeartbeat: { entries, messages } }: Costs): number => entries / (messages / 2)
  const repeatsEntries = entriesPerRequest(yours) === entriesPerRequest(theirs)
  return { entries: repeatsEntries, saves: costSame(yours, theirs, ["leaderSaves", "followerSaves"]) }
}
