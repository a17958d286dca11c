/** A simulated cluster whose servers run the student's replica and storage, on disks that can lose power. */
import { describeDifference, fail, rethrow } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { RespValue } from "../../../../projects/10-the-system/contract.ts"
import type {
  Chapter,
  FullInput,
  FullMessage,
  FullNode,
  FullOutput,
  FullReplica,
  FullStep,
  ReplicaOptions,
  Storage,
} from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { entriesFirst } from "../../../../projects/10-the-system/given/entries-first.ts"
import { addresses } from "../../../support/store/requests.ts"
import type { Stepped } from "../../../support/reference.ts"
import { Network } from "../../../support/simulated-cluster/network.ts"
import { toMonitorEffects } from "./full-cluster.ts"
import { runUntilPowerFails } from "../../../support/disk/stores.ts"
import { Disk, type Files } from "../../../support/disk/disk.ts"
import { openOn } from "../disk/saved-states.ts"
import { project, generousLimits, stepWith } from "../project.ts"
import { formatFullEvent, formatFullNode } from "../format.ts"

export interface DiskClusterOptions {
  readonly chapters?: readonly Chapter[]
  readonly voters?: readonly ServerId[]
  readonly compactAt?: number
  /** Whether a leader's new entries are sent before they are on its own disk, which the engine allows. */
  readonly sendsFirst?: boolean
  /** Called before each output. If it returns true, the process dies at that point. */
  readonly shouldCrash?: () => boolean
  /** Chooses the files left on a disk after a crash. */
  readonly filesAfterCrash?: (disk: Disk) => Files
}

/** A process and its disk. */
interface Process {
  readonly disk: Disk
  readonly storage: Storage
  replica: FullReplica<string>
}

/**
 * A cluster of complete servers, each with a replica and a disk that loses unsynced data in a crash. In `FullCluster`,
 * a step is atomic. Here, outputs are executed in order, and a server can crash between any two of them, or during a
 * save. Every state that another server or a client could observe is checked against the invariants that hold for every
 * cluster.
 */
export class DiskCluster extends Network<FullNode, FullMessage> {
  onReply: (client: string, reply: RespValue) => void = () => undefined
  onCrash: (server: ServerId) => void = () => undefined

  readonly #options: ReplicaOptions
  readonly #voters: readonly ServerId[]
  readonly #sendsFirst: boolean
  readonly #shouldCrash: () => boolean
  readonly #filesAfterCrash: (disk: Disk) => Files
  readonly #up = new Map<ServerId, Process>()
  readonly #down = new Map<ServerId, Files>()
  /** For each value of lastApplied, the state machine (as JSON) of the first server that reached that value. */
  readonly #machines = new Map<number, string>()
  /** For each server, the state that was last compared with the others. */
  readonly #lastCompared = new Map<ServerId, { readonly machine: unknown; readonly lastApplied: number }>()
  /** The steps that the current batch has caused. */
  #steps: Stepped[] = []

  constructor(ids: readonly ServerId[], options: DiskClusterOptions = {}) {
    super()
    const { chapters = project.chapters, voters = ids, compactAt = 8 } = options
    const { sendsFirst = false, shouldCrash = () => false, filesAfterCrash = (disk: Disk) => disk.durable } = options

    const inner = stepWith(chapters)
    const step: FullStep = (node, event) => {
      const stepped = inner(node, event)
      this.#steps.push({ before: node, after: stepped.state, effects: stepped.effects.flatMap(toMonitorEffects) })
      return stepped
    }

    this.#options = { ...generousLimits, step, cluster: addresses, compactAt }
    this.#voters = voters
    this.#sendsFirst = sendsFirst
    this.#shouldCrash = shouldCrash
    this.#filesAfterCrash = filesAfterCrash

    for (const id of ids) {
      this.#down.set(id, new Map())
      this.boot(id)
    }
  }

  get up(): readonly ServerId[] {
    return [...this.#up.keys()]
  }

  get down(): readonly ServerId[] {
    return [...this.#down.keys()]
  }

  /** The servers that are up. */
  override get nodes(): readonly FullNode[] {
    return super.nodes.filter(({ id }) => this.isUp(id))
  }

  protected override describe(node: FullNode): string {
    return formatFullNode(node)
  }

  protected override handleMessage(message: FullMessage): void {
    if (this.isUp(message.to)) this.handle(message.to, message)
  }

  override heartbeat(id: ServerId): void {
    if (this.isUp(id)) this.handle(id, { type: "heartbeatTimeout" })
  }

  process(id: ServerId): Process {
    const found = this.#up.get(id)
    if (!found) throw new Error(`${id} is not up`)
    return found
  }

  isUp(id: ServerId): boolean {
    return this.#up.has(id)
  }

  /**
   * Starts a server from its disk.
   * @param crashAt  the power fails again just before the disk change with this number
   */
  boot(id: ServerId, crashAt = Number.POSITIVE_INFINITY): void {
    const disk = new Disk(this.#down.get(id))
    disk.crashAt = crashAt

    try {
      const storage = openOn(disk, this.#voters)
      const replica = project.startFullReplica<string>(project.startNode(id, storage.saved))
      this.#down.delete(id)
      this.#up.set(id, { disk, storage, replica })
      this.begin(replica.node)
    } catch (failure) {
      if (!disk.isDown) rethrow(failure, this.trace())
      this.history.note(() => `${id} loses power again while starting`)
      this.#down.set(id, this.#filesAfterCrash(disk))
    }
  }

  crash(id: ServerId): void {
    const { disk } = this.process(id)
    this.history.note(() => `${id} crashes`)
    this.#up.delete(id)
    this.#down.set(id, this.#filesAfterCrash(disk))
    this.onCrash(id)
  }

  /** Delivers a batch of inputs to a server. */
  handle(id: ServerId, ...inputs: readonly FullInput<string>[]): void {
    this.history.note(() => `${id} receives ${inputs.map(formatInput).join("; ")}`)
    const server = this.process(id)
    this.#steps = []

    try {
      const { replica, outputs } = project.handleAll(this.#options, server.replica, inputs)
      server.replica = replica
      this.set(replica.node)

      const hasSurvived = this.#execute(id, outputs, this.#steps)
      if (hasSurvived) this.#compareMachines(replica)
      else this.crash(id)
    } catch (failure) {
      rethrow(failure, this.trace())
    }
  }

  /**
   * Executes a batch's outputs in order, until the server crashes.
   * @returns whether the server is still up afterwards
   */
  #execute(id: ServerId, outputs: readonly FullOutput<string>[], steps: readonly Stepped[]): boolean {
    let areStepsChecked = false
    const checkStepsOnce = (): void => {
      if (areStepsChecked) return
      for (const step of steps) this.monitor.step(step)
      areStepsChecked = true
    }

    // The safety monitor sees the batch's steps only once their state is on disk, or a message has revealed it. If the
    // server crashes earlier, nobody can have observed those steps.
    if (!outputs.some(({ type }) => type === "save")) checkStepsOnce()

    const ordered = this.#sendsFirst ? entriesFirst(outputs) : outputs
    for (const output of ordered) {
      if (this.#shouldCrash()) return false
      if (output.type === "send") checkStepsOnce()

      const hasSurvived = this.#executeOne(id, output)
      if (!hasSurvived) return false
      if (output.type === "save") checkStepsOnce()
    }
    return true
  }

  #executeOne(id: ServerId, output: FullOutput<string>): boolean {
    const { storage, disk } = this.process(id)
    if (output.type === "send") this.inFlight = [...this.inFlight, output.message]
    if (output.type === "reply") this.onReply(output.client, output.reply)
    if (output.type !== "save") return true

    runUntilPowerFails(disk, () => storage.save(output.before, output.after))
    return !disk.isDown
  }

  /** Machines that have applied the same entries must be equal, whether or not they were restored from a snapshot. */
  #compareMachines({ node, service }: FullReplica<string>): void {
    const last = this.#lastCompared.get(node.id)
    if (last?.machine === service.machine && last.lastApplied === node.lastApplied) return // most steps apply nothing
    this.#lastCompared.set(node.id, { machine: service.machine, lastApplied: node.lastApplied })

    const machine = JSON.stringify(service.machine)
    const known = this.#machines.get(node.lastApplied) ?? machine
    this.#machines.set(node.lastApplied, known)
    if (known === machine) return

    const [expected, got] = describeDifference(JSON.parse(machine), JSON.parse(known), false)
    fail("wrong-result", "two servers applied the same entries, but their machines differ", {
      scenario: `both have applied all entries up to ${node.lastApplied}; one of them is ${node.id}`,
      expected,
      got,
    })
  }

  /**
   * Removes and returns up to `limit` messages in flight to a server, oldest first. The `skip` oldest stay in flight.
   */
  takeMessagesTo(id: ServerId, limit: number, skip = 0): readonly FullMessage[] {
    const taken = this.inFlight.filter(({ to }) => to === id).slice(skip, skip + limit)
    this.inFlight = this.inFlight.filter((message) => !taken.includes(message))
    return taken
  }
}

function formatInput(input: FullInput<string>): string {
  if (input.type === "giveUp") return `${input.client} gives up`
  if (input.type !== "request") return formatFullEvent(input)

  const { client, request } = input
  const words = "command" in request ? [request.command.name, ...request.command.args].join(" ") : "open"
  return `${words} from ${client}`
}
