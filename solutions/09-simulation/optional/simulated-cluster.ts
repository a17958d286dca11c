import type { Effect, Message, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Fault, Millis, Network, Random, Sent, VirtualClock } from "../../../projects/09-simulation/contract.ts"
import { MessageStormDetector } from "../../../projects/09-simulation/given/message-storm.ts"
import { SafetyJudge } from "./judge.ts"
import { createNetwork } from "./network.ts"
import type { Settings } from "../../../projects/09-simulation/given/options.ts"
import type { SavedStep, Proposal } from "../../../projects/09-simulation/given/incoming.ts"
import { Server } from "../server.ts"
import type { Tally } from "../../../projects/09-simulation/given/statistics.ts"
import { isWorthALine, summary, type Trace } from "../../../projects/09-simulation/given/trace.ts"

/** What the cluster needs, and where it reports what happens. */
export interface Parts {
  readonly settings: Settings
  readonly random: Random
  readonly clock: VirtualClock
  readonly trace: Pick<Trace, "write">
  readonly tally: Tally
  /** For a nemesis (see `hunt/hunt.ts`): sees each step before its messages leave, and may change when they arrive. */
  readonly intercept?: (step: SavedStep) => Reroute | undefined
}

/** Takes the times at which the network would deliver a message, and returns the times to use instead. */
export type Reroute = (message: Message, usual: readonly Millis[]) => readonly Millis[]

/** Optional, rules 50, 52, 53 and 66. The servers, the network between them, and the faults affecting both. */
export class Cluster {
  readonly servers: readonly Server[]
  readonly #parts: Parts
  readonly #network: Network
  readonly #servers: ReadonlyMap<ServerId, Server>
  readonly #safety: SafetyJudge
  readonly #stormDetector = new MessageStormDetector()
  #messages = 0

  constructor(parts: Parts) {
    const { settings, random } = parts
    this.#parts = parts
    this.#network = createNetwork(settings.network, random.fork("network"))

    const servers = settings.servers.map((id) => this.#create(id))
    this.servers = servers
    this.#servers = new Map(servers.map((server) => [server.id, server]))
    this.#safety = new SafetyJudge(
      settings.properties,
      servers.map(({ node }) => node),
    )
  }

  /** The number of entries committed so far. */
  get commits(): number {
    return this.#safety.commits
  }

  /** Delivers a client request. A server that is down refuses the connection. */
  propose(server: ServerId, proposal: Proposal): void {
    const receiver = this.#servers.get(server)
    if (!receiver || receiver.isDown) proposal.reply({ type: "refused", proposal, leader: null })
    else receiver.receive({ event: { type: "propose", command: proposal.command }, proposal })
  }

  /** @returns a function that ends the fault */
  begin(fault: Fault): () => void {
    const end = this.#cause(fault)
    this.#updateLeaderStatistics()
    return () => {
      end()
      this.#updateLeaderStatistics()
    }
  }

  #cause(fault: Fault): () => void {
    switch (fault.kind) {
      case "partition": {
        const { inside } = fault
        const outside = this.#parts.settings.servers.filter((server) => !inside.includes(server))
        const ends = [this.#network.partition(inside, outside), this.#network.partition(outside, inside)]
        return () => {
          for (const end of ends) end()
        }
      }
      case "oneWay":
        return this.#network.partition(fault.from, fault.to)
      case "pause":
        return this.#server(fault.server).pause()
      case "crash":
        return this.#server(fault.server).crash()
      case "slowDisk":
        return this.#server(fault.server).slowDown(fault.extra)
      case "drift":
        return this.#server(fault.server).drift(fault.rate)
    }
  }

  #create(id: ServerId): Server {
    const { settings, random, clock } = this.#parts
    const { timers, disk } = settings
    const raft = settings.raftOf(id)
    return new Server(raft.initialNode(id, settings.servers), {
      raft,
      clock,
      timers,
      disk,
      random: random.fork(id),
      onStep: (step) => {
        this.#onStep(id, step)
      },
      onCrash: (before, after) => {
        this.#safety.saw(before, after, [])
      },
    })
  }

  #onStep(server: ServerId, { incoming, before, stepped }: SavedStep): void {
    const { clock, trace, tally, intercept } = this.#parts
    const { event, message } = incoming
    const { state, effects, because } = stepped

    tally.steps++
    const reroute = intercept?.({ incoming, before, stepped })
    const sent = this.#send(server, effects, reroute)
    if (sent.length > 0 || isWorthALine(before, state)) {
      const which = message === undefined ? {} : { message }
      const node = summary(state)
      trace.write({ at: clock.now, type: "step", server, event: event.type, ...which, because, sent, node })
    }

    this.#safety.saw(before, state, effects)
    if (state.role !== before.role) this.#updateLeaderStatistics()
  }

  #send(from: ServerId, effects: readonly Effect[], reroute: Reroute | undefined): readonly Sent[] {
    const { clock, tally } = this.#parts
    const sent: Sent[] = []
    for (const effect of effects) {
      if (effect.type !== "send") continue

      const { message } = effect
      const id = ++this.#messages
      const usual = this.#network.send(from, message.to, clock.now)
      const arrives = reroute?.(message, usual) ?? usual
      for (const time of arrives) {
        clock.at(time, () => {
          this.#arrive(id, from, message)
        })
      }

      this.#stormDetector.sent(arrives.length, clock.now)
      tally.sent++
      if (arrives.length === 0) tally.lost++
      sent.push({ id, message, arrives })
    }
    return sent
  }

  #arrive(id: number, from: ServerId, message: Message): void {
    const { clock, trace, tally } = this.#parts
    const receiver = this.#servers.get(message.to)
    this.#stormDetector.arrived()

    // The link may have been partitioned while the message was in flight.
    if (receiver && !receiver.isDown && !this.#network.isPartitioned(from, message.to)) {
      tally.delivered++
      receiver.receive({ event: message, message: id })
    } else {
      tally.lost++
      const why = this.#network.isPartitioned(from, message.to) ? "partitioned" : "down"
      trace.write({ at: clock.now, type: "missed", message: id, why })
    }
  }

  #updateLeaderStatistics(): void {
    const exists = this.servers.some((server) => server.node.role === "leader" && this.#reachesMajority(server))
    this.#parts.tally.leader(exists, this.#parts.clock.now)
  }

  /**
   * Whether the server can exchange messages with a majority, including itself. If not, it does not count as a leader,
   * regardless of its role.
   */
  #reachesMajority(server: Server): boolean {
    const { servers } = this
    const reached = servers.filter(
      ({ id, runs }) =>
        runs && !this.#network.isPartitioned(server.id, id) && !this.#network.isPartitioned(id, server.id),
    )
    return server.runs && 2 * reached.length > servers.length
  }

  #server(id: ServerId): Server {
    const server = this.#servers.get(id)
    if (!server) throw new RangeError(`unknown server ${id}`)
    return server
  }
}
