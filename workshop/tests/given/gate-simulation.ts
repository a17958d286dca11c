/**
 * Simulates the provided code with which project 11's servers recognize each other (`Gate`, `Directory` and
 * `tryToFound`), around the reference replica and in virtual time. Unlike the clusters of the suites, these servers
 * begin without a configuration, and an operator loses and confuses their data folders.
 */
import { pick, random, type Random } from "../../../projects/08-testing/given/random.ts"
import type {
  FullInput,
  FullReplica,
  FullStep,
  Project,
  Saved,
} from "../../../projects/11-the-rest-of-raft/contract.ts"
import { Directory } from "../../../projects/11-the-rest-of-raft/given/internal/members/directory.ts"
import { tryToFound } from "../../../projects/11-the-rest-of-raft/given/internal/members/founding.ts"
import { Gate, type Stamped } from "../../../projects/11-the-rest-of-raft/given/internal/members/gate.ts"
import type { Identity } from "../../../projects/11-the-rest-of-raft/given/internal/members/identity.ts"
import { isConfiguration } from "../../../projects/11-the-rest-of-raft/given/configuration.ts"

// The `Gate` passes a packet to Raft only if it is meant for this server's data folder. The `Directory` knows which
// member id runs under each name. `tryToFound` bootstraps a cluster; its first voters are called founders.
const names = ["n1", "n2", "n3"]
const address = { host: "127.0.0.1", port: 1 }
const clusterFile = Object.fromEntries(names.map((name) => [name, { raft: address, client: address }]))

/**
 * Times in ticks. `heartbeat` and `hello` are intervals, and `election` is the minimum election timeout. The faults end
 * at `faultsEnd`, and the cluster must have recovered by `end`.
 */
const time = { heartbeat: 5, hello: 20, election: 15, faultsEnd: 1_000, end: 3_000 }

/** The most ticks that the operator spends on each activity. */
const operatorTicks = { beforeMistake: 100, withForeignFolder: 60, beforeRepair: 200, repair: 600, betweenRequests: 30 }

const chances = {
  /** The operator starts a server on another cluster's folder. */
  foreignFolder: 0.15,
  /** The operator starts a server on a folder that it has used before. */
  formerFolder: 0.25,
  /** A new folder is made with `--new`, and not with `--join`. */
  asFounder: 0.7,
  /** A server of a new cluster starts at once. */
  promptStart: 0.7,
  /** A link delivers its next packet in this tick. */
  delivery: 0.7,
  /** A client writes in this tick. */
  write: 0.05,
}

/**
 * Cumulative probabilities of the faults. In each tick, a random number from 0 to 1 selects the first of these whose
 * limit is above it. For example, `start` has a probability of 0.045 - 0.012.
 */
const faultLimits = { stop: 0.012, start: 0.045, partition: 0.055, reconnect: 0.085 }

/** When a packet is sent, its link keeps this many of the earlier ones. */
const maxBacklog = 30

/** A server's data folder: who it is, and its persistent Raft state. */
interface Folder {
  identity: Identity
  saved: Saved
}

interface Server {
  readonly folder: Folder
  readonly gate: Gate
  readonly directory: Directory
  replica: FullReplica<number>
  /** When its election timer was last reset, and when it fires. */
  timer: { readonly reset: number; readonly fires: number }
}

interface Link {
  readonly from: string
  readonly to: string
  /** As in project 3's network, packets wait in their sender's memory while the receiver is down. */
  queue: Stamped[]
  isPartitioned: boolean
}

type GateResult = "all is well" | "a committed entry is lost" | "the cluster does not recover"

export class GateSimulation {
  /** How often a server was started on another folder than its last. */
  operatorMistakes = 0
  readonly #code: Project
  readonly #step: FullStep
  readonly #random: Random
  readonly #reusesIds: boolean
  readonly #folders = new Map<string, Folder>()
  readonly #running = new Map<string, Server>()
  readonly #links = names.flatMap((from) => names.map((to): Link => ({ from, to, queue: [], isPartitioned: false })))
  /** Every entry that any server has applied, by its index. */
  readonly #applied = new Map<number, string>()
  #hasLostEntry = false
  #now = 0
  #lastFolderId = 0

  /**
   * @param reusesIds  plants a bug that the simulation must find: a new folder gets the id of the folder that it
   * replaces
   */
  constructor(code: Project, seed: number, { reusesIds = false } = {}) {
    this.#code = code
    this.#random = random(seed)
    this.#reusesIds = reusesIds
    const step = code.stepWith(code.chapters)

    this.#step = (node, event) => {
      const stepped = step(node, event)
      for (const effect of stepped.effects) {
        if (effect.type === "apply") this.#recordApplied(effect.index, effect.entry)
      }
      return stepped
    }
  }

  run(): GateResult {
    const operator = this.#operate()

    for (; this.#now < time.end && !this.#hasLostEntry; this.#now++) {
      const isRepaired = operator.next().done === true
      if (this.#now < time.faultsEnd) this.#injectFaults()
      if (this.#now === time.faultsEnd) this.#heal()

      this.#deliver()
      for (const server of this.#running.values()) this.#tick(server)
      if (isRepaired && this.#hasAppliedAll()) return "all is well"
    }

    return this.#hasLostEntry ? "a committed entry is lost" : "the cluster does not recover"
  }

  /** Makes one mistake at a time, and repairs it as docs/reference/operating.md says. Each `yield` waits for a tick. */
  *#operate(): Generator<void> {
    const former = new Map<string, Folder | undefined>()
    this.#startOver()

    do {
      yield* this.#wait(operatorTicks.beforeMistake)
      const name = pick(names, this.#random)
      const before = former.get(name)
      const roll = this.#random()
      former.set(name, this.#folders.get(name))
      this.operatorMistakes++

      if (roll < chances.foreignFolder) {
        this.#replace(name, this.#foreignFolder(name))
        yield* this.#repair(operatorTicks.withForeignFolder)
      }

      // Do not bring back a former folder if ids are reused. It would look like an outdated copy of the current folder,
      // which no server can detect.
      const isFormer = roll > 1 - chances.formerFolder && before !== undefined && !this.#reusesIds
      if (isFormer) {
        this.#replace(name, before)
      } else {
        const founders = this.#random() < chances.asFounder ? names : []
        this.#replace(name, this.#newFolder(name, founders))
      }
      yield* this.#wait(operatorTicks.beforeRepair)

      for (;;) {
        const isRepaired = yield* this.#repair(operatorTicks.repair)
        if (isRepaired) break

        if (this.#applied.size === 0) {
          former.clear()
          this.#startOver() // a folder was lost before the cluster had begun
        } else if (isFormer) {
          this.#replace(name, this.#newFolder(name, [])) // the former folder may have founded a cluster of its own
        }
      }
    } while (this.#now < time.faultsEnd)
  }

  *#wait(atMost: number): Generator<void> {
    for (let left = atMost * this.#random(); left > 0; left--) yield
  }

  /**
   * Sends `RAFT members n1 n2 n3` to the leader now and then.
   * @returns whether the folders in use became the voters in time
   */
  *#repair(ticks: number): Generator<void, boolean> {
    for (let tick = 0; tick < ticks; tick++) {
      yield
      const leader = tick % operatorTicks.betweenRequests === 0 ? this.#leader() : undefined
      if (!leader) continue

      const { voters, oldVoters, log, commitIndex } = leader.replica.node
      const uncommitted = log.entries.slice(commitIndex - log.base.index)
      const isChangingMembers = oldVoters.length > 0 || uncommitted.some(({ command }) => isConfiguration(command))
      if (isChangingMembers) continue

      const membersInUse = names.map((name) => this.#folders.get(name)?.identity.member)
      if (voters.join() === membersInUse.join()) return true

      const members = names.flatMap((name) => leader.directory.find(name) ?? [])
      if (members.length === names.length) this.#sendCommand(leader, "RAFT", "members", ...members)
    }
    return false
  }

  /** Gives every server a new folder, so that they bootstrap a new cluster. */
  #startOver(): void {
    for (const name of names) {
      this.#stop(name)
      this.#folders.set(name, this.#newFolder(name, names))
      if (this.#now >= time.faultsEnd || this.#random() < chances.promptStart) this.#start(name)
    }
  }

  /** Returns a folder as `--new` creates it, or as `--join` does if `founders` is empty. */
  #newFolder(name: string, founders: readonly string[]): Folder {
    if (!this.#reusesIds) this.#lastFolderId++

    const member = `${name}@${this.#lastFolderId}`
    return { identity: { member, cluster: null, founders }, saved: this.#code.firstSaved([]) }
  }

  /**
   * A folder from another cluster. Its entries have the indexes and terms that this cluster's first entries are likely
   * to have.
   */
  #foreignFolder(name: string): Folder {
    const voters = names.map((voter) => `${voter}@foreign`)
    const entries = [
      { term: 1, command: { type: "configuration", voters, oldVoters: [] } },
      { term: 2, command: null },
    ]

    const empty = this.#code.firstSaved([])
    return {
      identity: {
        member: `${name}@foreign`,
        cluster: { founder: "n1@foreign" },
        founders: names,
      },
      saved: { ...empty, currentTerm: 2, log: { ...empty.log, entries } },
    }
  }

  #replace(name: string, folder: Folder): void {
    this.#stop(name)
    this.#folders.set(name, folder)
    this.#start(name)
  }

  #start(name: string): void {
    const folder = this.#folders.get(name)
    if (!folder || this.#running.has(name)) return

    const send = (packet: Stamped): void => {
      const link = this.#links.find(({ from, to }) => from === packet.from && to === packet.to)
      if (link) link.queue = [...link.queue.slice(-maxBacklog), packet]
    }

    const gate = new Gate({ identity: folder.identity, save: (identity) => (folder.identity = identity), send })
    const directory = new Directory({ gate, clusterFile, node: () => server.replica.node, send, log: () => undefined })
    const server: Server = { folder, gate, directory, replica: this.#replicaOn(folder), timer: this.#newTimer() }
    this.#running.set(name, server)
  }

  #replicaOn({ identity, saved }: Folder): FullReplica<number> {
    return this.#code.startFullReplica(this.#code.startNode(identity.member, saved))
  }

  #stop(name: string): void {
    this.#running.delete(name)
    for (const link of this.#links) if (link.from === name) link.queue = []
  }

  #injectFaults(): void {
    const a = pick(names, this.#random)
    const b = pick(names, this.#random)
    const roll = this.#random()
    const between = this.#links.filter(({ from, to }) => (from === a && to === b) || (from === b && to === a))

    if (roll < faultLimits.stop) {
      this.#stop(a)
    } else if (roll < faultLimits.start) {
      this.#start(a)
    } else if (roll < faultLimits.partition) {
      for (const link of between) link.isPartitioned = true
    } else if (roll < faultLimits.reconnect) {
      for (const link of between) link.isPartitioned = false
    }

    const leader = this.#leader()
    if (leader && this.#random() < chances.write) this.#sendCommand(leader, "SET", "x", String(this.#now))
  }

  #heal(): void {
    for (const link of this.#links) link.isPartitioned = false
    for (const name of names) this.#start(name)
  }

  #deliver(): void {
    for (const link of this.#links) {
      const server = this.#running.get(link.to)
      if (!server || link.isPartitioned) continue

      while (link.queue[0] && this.#random() < chances.delivery) {
        const [packet, ...rest] = link.queue
        link.queue = rest

        server.directory.hear(packet)
        const message = server.gate.receive(packet)
        if (message) this.#handle(server, message)
      }
    }
  }

  #tick(server: Server): void {
    if (this.#now % time.hello === 0) server.directory.greet()
    if (this.#now % time.heartbeat === 0) this.#handle(server, { type: "heartbeatTimeout" })
    if (this.#now === server.timer.reset + time.election) this.#handle(server, { type: "minimumElectionTimeout" })
    if (this.#now < server.timer.fires) return

    server.timer = { ...this.#newTimer(), reset: server.timer.reset }
    this.#handle(server, { type: "electionTimeout" })
  }

  #newTimer(): Server["timer"] {
    return { reset: this.#now, fires: this.#now + time.election * (1 + this.#random()) }
  }

  #sendCommand(server: Server, name: string, ...args: readonly string[]): void {
    this.#handle(server, { type: "request", client: this.#now, request: { type: "plain", command: { name, args } } })
  }

  #handle(server: Server, input: FullInput<number>): void {
    const { folder, gate, directory } = server
    const first = tryToFound(gate, directory, server.replica.node)

    if (first) {
      folder.saved = first
      server.replica = this.#replicaOn(folder)
    }

    const options = { step: this.#step, cluster: directory.addresses, compactAt: 20, maxState: 1e6, maxKeys: 1e3 }
    const { replica, outputs } = this.#code.handleAll(options, server.replica, [input])
    server.replica = replica

    for (const output of outputs) {
      if (output.type === "send") {
        gate.send(output.message)
      } else if (output.type === "resetElectionTimer") {
        server.timer = this.#newTimer()
      } else if (output.type === "save") {
        const { currentTerm, votedFor, log, snapshot } = output.after
        folder.saved = { currentTerm, votedFor, log, snapshot }
      }
    }
  }

  #recordApplied(index: number, entry: unknown): void {
    const text = JSON.stringify(entry)
    const earlier = this.#applied.get(index)
    if (earlier !== undefined && earlier !== text) this.#hasLostEntry = true

    this.#applied.set(index, text)
  }

  #leader(): Server | undefined {
    const leaders = [...this.#running.values()].filter(({ replica }) => replica.node.role === "leader")
    return leaders.toSorted((a, b) => b.replica.node.currentTerm - a.replica.node.currentTerm)[0]
  }

  #hasAppliedAll(): boolean {
    if (this.#hasLostEntry) return false
    return names.every((name) => this.#running.get(name)?.replica.node.lastApplied === this.#applied.size)
  }
}
