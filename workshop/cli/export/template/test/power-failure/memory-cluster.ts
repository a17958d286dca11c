/** Provided: a cluster in memory. The test moves its messages and fires its timers, so a run always repeats. */
import type { RaftNode, ServerId } from "../../../../../../projects/03-planning/contract.ts"
import type { RespValue } from "../../../../../../projects/10-the-system/contract.ts"
import { MemoryDisk } from "./memory-disk.ts"
import {
  MemoryServer,
  type AnyMessage,
  type AnyReplica,
  type AnyTimeout,
  type Saves,
  type ServerCode,
} from "./memory-server.ts"

export type Disks = ReadonlyMap<ServerId, MemoryDisk>

export interface ClusterOptions {
  readonly servers: readonly ServerId[]
  /** The disks from which the servers start. By default, they are empty. */
  readonly disks?: Disks
  /** Asked after everything that a server does. A server that loses power restarts at once. */
  readonly doesPowerFail?: (id: ServerId, after: string) => boolean
}

export interface Restart extends Saves {
  /** The state with which the server came back. */
  readonly node: RaftNode
  /** All messages that it had sent before. */
  readonly sent: readonly AnyMessage[]
}

/** A cluster's public methods, which are the same whatever code its servers run. */
export type AnyCluster = Omit<MemoryCluster<never, never, never>, never>

/** With a majority, a command needs only a few heartbeats and elections, even if one server loses power meanwhile. */
const maxTimeouts = 10

export class MemoryCluster<R extends AnyReplica, T extends AnyTimeout, M extends AnyMessage> {
  readonly restarts: Restart[] = []
  readonly #code: ServerCode<R, T, M>
  readonly #options: ClusterOptions
  readonly #servers = new Map<ServerId, MemoryServer<R, T, M>>()
  readonly #sent: M[] = []
  readonly #inFlight: M[] = []
  #connected: readonly ServerId[]

  constructor(code: ServerCode<R, T, M>, options: ClusterOptions) {
    this.#code = code
    this.#options = options
    this.#connected = options.servers
    for (const id of options.servers) this.#start(id, options.disks?.get(id)?.afterPowerFailure() ?? new MemoryDisk())
  }

  /** Makes a network partition, in which only these servers can reach each other and be reached by the client. */
  connect(...connected: readonly ServerId[]): void {
    this.#connected = connected
  }

  /**
   * Sends a command to the leader. If there is none, the connected servers time out in the order of their listing.
   * @returns the reply, or `undefined` if none came
   */
  async command(name: string, ...args: readonly string[]): Promise<RespValue | undefined> {
    const leader = await this.#elect()
    if (!leader) return undefined

    const replies: RespValue[] = []
    leader.request({ type: "plain", command: { name, args } }, (reply) => replies.push(reply))
    await this.#deliverAll()

    for (let i = 0; i < this.#timeoutsToTry && replies.length === 0 && leader.hasPower; i++) {
      leader.put(this.#code.timers.heartbeat)
      await this.#deliverAll()
    }
    return replies[0]
  }

  /** Lets a server's election timer fire, at a time when the others haven't heard from a leader either. */
  async timeOut(candidate: ServerId): Promise<void> {
    const { timers } = this.#code
    for (const [id, server] of this.#servers) {
      for (const event of id === candidate ? timers.candidate : timers.voter) server.put(event)
    }
    await this.#deliverAll()
  }

  /** Cuts one server's power, and starts it again. */
  restart(id: ServerId): void {
    const old = this.#server(id)
    const { node } = this.#start(id, old.powerOff())
    this.restarts.push({ ...old.saves, node, sent: this.#sent.filter(({ from }) => from === id) })
  }

  /** Cuts the power of all servers, and returns what is left on their disks. */
  powerOff(): Disks {
    return new Map(this.#options.servers.map((id) => [id, this.#server(id).powerOff()]))
  }

  #start(id: ServerId, disk: MemoryDisk): MemoryServer<R, T, M> {
    const server = new MemoryServer(this.#code, {
      id,
      voters: this.#options.servers,
      disk,
      send: (message) => {
        this.#sent.push(message)
        this.#inFlight.push(message)
      },
      doesPowerFail: (after) => this.#options.doesPowerFail?.(id, after) ?? false,
    })
    this.#servers.set(id, server)
    return server
  }

  #server(id: ServerId): MemoryServer<R, T, M> {
    const server = this.#servers.get(id)
    if (!server) throw new RangeError(`${id} is not among ${this.#options.servers.join(", ")}`)
    return server
  }

  /** A minority gets nowhere, however long it tries. */
  get #timeoutsToTry(): number {
    const isMajority = this.#connected.length > this.#options.servers.length / 2
    return isMajority ? maxTimeouts : 0
  }

  async #elect(): Promise<MemoryServer<R, T, M> | undefined> {
    await this.#deliverAll()

    const candidates = Array.from({ length: this.#timeoutsToTry }, () => this.#connected).flat()
    for (const candidate of candidates) {
      if (this.#leader()) break
      await this.timeOut(candidate)
    }
    return this.#leader()
  }

  /** The leader of the latest term that a connected server knows. */
  #leader(): MemoryServer<R, T, M> | undefined {
    const servers = this.#connected.map((id) => this.#server(id))
    const latestTerm = Math.max(...servers.map(({ node }) => node.currentTerm))
    return servers.find(({ node }) => node.role === "leader" && node.currentTerm === latestTerm)
  }

  /** Delivers messages, and the replies to them, until there are no more. */
  async #deliverAll(): Promise<void> {
    for (;;) {
      for (const server of this.#servers.values()) await server.idle()
      for (const [id, server] of this.#servers) {
        if (!server.hasPower) this.restart(id)
      }

      if (this.#inFlight.length === 0) return
      for (const message of this.#inFlight.splice(0)) {
        const canArrive = this.#connected.includes(message.from) && this.#connected.includes(message.to)
        if (canArrive) this.#server(message.to).put(message)
      }
    }
  }
}
