/**
 * Project 11's real gate, directory and founding around our replica, in virtual time. Unlike the clusters of the
 * suites, these servers begin without a configuration, and an operator loses and confuses their folders.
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

const names = ["n1", "n2", "n3"]
const address = { host: "127.0.0.1", port: 1 }
const clusterFile = Object.fromEntries(names.map((name) => [name, { raft: address, client: address }]))

/** In ticks. The faults end at `calm`, and the cluster must have recovered by `end`. */
const time = { heartbeat: 5, hello: 20, election: 15, calm: 1_000, end: 3_000 }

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
  isCut: boolean
}

export type Verdict = "all is well" | "a committed entry is lost" | "the cluster does not recover"

export class GateSimulation {
  /** How often a server was started on another folder than its last. */
  slips = 0
  readonly #code: Project
  readonly #step: FullStep
  readonly #next: Random
  readonly #reusesIds: boolean
  readonly #folders = new Map<string, Folder>()
  readonly #running = new Map<string, Server>()
  readonly #links = names.flatMap((from) => names.map((to): Link => ({ from, to, queue: [], isCut: false })))
  /** Every entry that any server has applied, by its index. */
  readonly #applied = new Map<number, string>()
  #isLost = false
  #now = 0
  #made = 0

  /** @param reusesIds  a fault: a new folder gets the id of the one that it replaces */
  constructor(code: Project, seed: number, reusesIds = false) {
    this.#code = code
    this.#next = random(seed)
    this.#reusesIds = reusesIds
    const step = code.stepWith(code.chapters)

    this.#step = (node, event) => {
      const stepped = step(node, event)
      for (const effect of stepped.effects) if (effect.type === "apply") this.#note(effect.index, effect.entry)
      return stepped
    }
  }

  run(): Verdict {
    const operator = this.#operate()
    for (; this.#now < time.end && !this.#isLost; this.#now++) {
      const isRepaired = operator.next().done === true
      if (this.#now < time.calm) this.#disturb()
      if (this.#now === time.calm) this.#heal()
      this.#deliver()
      for (const server of this.#running.values()) this.#tick(server)
      if (isRepaired && this.#hasAppliedAll()) return "all is well"
    }
    return this.#isLost ? "a committed entry is lost" : "the cluster does not recover"
  }

  /** Makes one slip at a time, and repairs it as docs/reference/operating.md says. */
  *#operate(): Generator<void> {
    const former = new Map<string, Folder | undefined>()
    this.#startOver()
    do {
      yield* this.#wait(100)
      const name = pick(names, this.#next)
      const before = former.get(name)
      const dice = this.#next()
      former.set(name, this.#folders.get(name))
      this.slips++

      if (dice < 0.15) {
        this.#replace(name, this.#foreignFolder(name))
        yield* this.#repair(60)
      }

      // With reused ids, a former folder would be an older copy, against which there is no defence.
      const isFormer = dice > 0.75 && before !== undefined && !this.#reusesIds
      this.#replace(name, isFormer ? before : this.#newFolder(name, this.#next() < 0.7 ? names : []))
      yield* this.#wait(200)

      while (!(yield* this.#repair(600))) {
        if (this.#applied.size === 0) {
          former.clear()
          this.#startOver() // a folder was lost before the cluster had begun
        } else if (isFormer) {
          this.#replace(name, this.#newFolder(name, [])) // it may have begun a cluster that nobody entered
        }
      }
    } while (this.#now < time.calm)
  }

  *#wait(atMost: number): Generator<void> {
    for (let left = atMost * this.#next(); left > 0; left--) yield
  }

  /**
   * Sends `RAFT members n1 n2 n3` to the leader now and then.
   * @returns whether the folders in use became the voters in time
   */
  *#repair(ticks: number): Generator<void, boolean> {
    for (let tick = 0; tick < ticks; tick++) {
      yield
      const leader = tick % 30 === 0 ? this.#leader() : undefined
      if (!leader) continue

      const { voters, oldVoters, configured, commitIndex } = leader.replica.node
      if (oldVoters.length > 0 || configured.index > commitIndex) continue
      if (voters.join() === names.map((name) => this.#folders.get(name)?.identity.member).join()) return true

      const members = names.flatMap((name) => leader.directory.find(name) ?? [])
      if (members.length === names.length) this.#ask(leader, "RAFT", "members", ...members)
    }
    return false
  }

  #startOver(): void {
    for (const name of names) {
      this.#stop(name)
      this.#folders.set(name, this.#newFolder(name, names))
      if (this.#now >= time.calm || this.#next() < 0.7) this.#start(name)
    }
  }

  /** What `--new` makes or, without founders, `--join`. */
  #newFolder(name: string, founders: readonly string[]): Folder {
    const member = `${name}@${this.#reusesIds ? 0 : ++this.#made}`
    return { identity: { member, cluster: null, founders }, saved: this.#code.firstSaved([]) }
  }

  /**
   * A folder from another cluster. Its entries have the indexes and terms that this cluster's first entries are likely
   * to have.
   */
  #foreignFolder(name: string): Folder {
    const voters = names.map((each) => `${each}@foreign`)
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
      if (link) link.queue = [...link.queue.slice(-30), packet]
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

  #disturb(): void {
    const a = pick(names, this.#next)
    const b = pick(names, this.#next)
    const dice = this.#next()
    const between = this.#links.filter(({ from, to }) => (from === a && to === b) || (from === b && to === a))

    if (dice < 0.012) this.#stop(a)
    else if (dice < 0.045) this.#start(a)
    else if (dice < 0.085) for (const link of between) link.isCut = dice < 0.055

    const leader = this.#leader()
    if (leader && this.#next() < 0.05) this.#ask(leader, "SET", "x", String(this.#now))
  }

  #heal(): void {
    for (const link of this.#links) link.isCut = false
    for (const name of names) this.#start(name)
  }

  #deliver(): void {
    for (const link of this.#links) {
      const server = this.#running.get(link.to)
      while (server && !link.isCut && link.queue[0] && this.#next() < 0.7) {
        const [packet, ...rest] = link.queue
        link.queue = rest
        server.directory.hear(packet)
        const message = server.gate.receive(packet)
        if (message) this.#put(server, message)
      }
    }
  }

  #tick(server: Server): void {
    if (this.#now % time.hello === 0) server.directory.greet()
    if (this.#now % time.heartbeat === 0) this.#put(server, { type: "heartbeatTimeout" })
    if (this.#now === server.timer.reset + time.election) this.#put(server, { type: "minimumElectionTimeout" })
    if (this.#now < server.timer.fires) return

    server.timer = { ...this.#newTimer(), reset: server.timer.reset }
    this.#put(server, { type: "electionTimeout" })
  }

  #newTimer(): Server["timer"] {
    return { reset: this.#now, fires: this.#now + time.election * (1 + this.#next()) }
  }

  #ask(server: Server, name: string, ...args: readonly string[]): void {
    this.#put(server, { type: "request", client: this.#now, request: { type: "plain", command: { name, args } } })
  }

  #put(server: Server, input: FullInput<number>): void {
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

  #note(index: number, entry: unknown): void {
    const text = JSON.stringify(entry)
    this.#isLost ||= (this.#applied.get(index) ?? text) !== text
    this.#applied.set(index, text)
  }

  #leader(): Server | undefined {
    const leaders = [...this.#running.values()].filter(({ replica }) => replica.node.role === "leader")
    return leaders.toSorted((a, b) => b.replica.node.currentTerm - a.replica.node.currentTerm)[0]
  }

  #hasAppliedAll(): boolean {
    return (
      !this.#isLost && names.every((name) => this.#running.get(name)?.replica.node.lastApplied === this.#applied.size)
    )
  }
}
