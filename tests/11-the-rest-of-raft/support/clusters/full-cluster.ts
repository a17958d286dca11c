/** The simulated cluster that the scenarios and random schedules of chapters 2 to 7 run on. */
import { fail, lastCall, assertEqual } from "#suite"
import type { Index, Json, RaftEvent, ServerId } from "../../../../projects/03-planning/contract.ts"
import type {
  FullEffect,
  FullEvent,
  FullMessage,
  FullNode,
  FullStep,
  Saved,
} from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { sent } from "../../../support/raft/build.ts"
import { entryAt, type Stepped } from "../../../support/reference.ts"
import { Network } from "../../../support/simulated-cluster/network.ts"
import { formatFullEvent, formatFullNode, isBasicEvent, isRoutine } from "../format.ts"
import { completeEvent, type ServerInput } from "../inputs.ts"
import { project, stepWith } from "../project.ts"
import type { DiskCluster } from "./disk-cluster.ts"
import { Machines } from "./machines.ts"

interface ClusterOptions {
  readonly step?: FullStep
  /** The initial voters. Default: all. */
  readonly voters?: readonly ServerId[]
  /** The saved state of any servers that are not new. */
  readonly saved?: Readonly<Record<ServerId, Saved>>
  /** The length of the snapshots that servers write, in characters. */
  readonly snapshotLength?: number
}

/**
 * A cluster that runs only project 11's `step`, with the suite's own state machines, so that chapters 2 to 7 are tested
 * without a replica or a storage. After every step, it checks the invariants that hold for any set of chapters.
 */
export class FullCluster extends Network<FullNode, FullMessage> {
  readonly machines = new Machines()
  /** The round numbers of all Confirm messages sent so far, in order. */
  readonly rounds = new Set<number>()
  /** The number of reads so far, which is also the id of the latest read. */
  reads = 0
  readonly #step: FullStep
  readonly #snapshotLength: number

  constructor(
    ids: readonly ServerId[],
    { step = stepWith(), voters = ids, saved = {}, snapshotLength = 60 }: ClusterOptions = {},
  ) {
    super()
    this.#step = step
    this.#snapshotLength = snapshotLength

    const savedById = new Map(Object.entries(saved))
    for (const id of ids) {
      const node = project.startNode(id, savedById.get(id) ?? project.firstSaved(voters))
      this.begin(node)
      this.machines.begin(node)
    }
  }

  protected override describe(node: FullNode): string {
    return formatFullNode(node)
  }

  /** Fills in the fields of an input that depend on the server that receives it. */
  eventFor(id: ServerId, input: ServerInput): FullEvent {
    return completeEvent(input, { node: this.node(id), rounds: this.rounds, machines: this.machines })
  }

  /** Delivers one event to one server. */
  handle(id: ServerId, input: ServerInput): readonly FullEffect[] {
    const event = this.eventFor(id, input)
    const before = this.node(id)
    const step = this.history.step(before, () => formatFullEvent(event))

    try {
      const { state, effects, because } = this.#step(before, event)
      step.reaction = { after: state, effects }
      step.isRoutine = () => isRoutine({ before, event, after: state }, because)
      this.set(state)

      if (isBasicEvent(event)) checkProposalReplies(event, state, effects)
      this.monitor.step({ before, after: state, effects: effects.flatMap(toMonitorEffects) })
      this.machines.step(before, state, effects)

      const messages = sent(effects)
      for (const message of messages) if (message.type === "Confirm") this.rounds.add(message.round)
      this.inFlight = [...this.inFlight, ...messages]
      return effects
    } catch (failure) {
      return this.history.rethrowAbout(id, failure, { callTrace: lastCall() })
    }
  }

  protected override handleMessage(message: FullMessage): void {
    this.handle(message.to, message)
  }

  propose(id: ServerId, command: Json): readonly FullEffect[] {
    return this.handle(id, { type: "propose", command })
  }

  override heartbeat(id: ServerId): readonly FullEffect[] {
    return this.handle(id, { type: "heartbeatTimeout" })
  }

  /** Fires the server's minimum election timeout, then its full election timeout. */
  timeout(id: ServerId): readonly FullEffect[] {
    return [...this.handle(id, { type: "minimumElectionTimeout" }), ...this.handle(id, { type: "electionTimeout" })]
  }

  /** Sends a client read to the server. */
  read(id: ServerId, now?: number): readonly FullEffect[] {
    const read = ++this.reads
    this.machines.recordRead(read, this.nodes)
    return this.handle(id, now === undefined ? { type: "read", read } : { type: "read", read, now })
  }

  /** Makes the server take a snapshot of its state machine and compact its log. */
  compact(id: ServerId, index: Index = this.node(id).lastApplied): readonly FullEffect[] {
    return this.handle(id, {
      type: "compact",
      index,
      data: this.machines.writeSnapshot(id, index, this.#snapshotLength),
    })
  }

  /** Restarts the server, which loses everything except its persistent state. */
  restart(id: ServerId): void {
    const { currentTerm, votedFor, log, snapshot } = this.node(id)
    const node = project.startNode(id, { currentTerm, votedFor, log, snapshot })
    this.restartAs(node)
    this.machines.restart(node)
  }

  /** Fires the server's election timeout repeatedly, delivering all messages, until it becomes leader. */
  elect(id: ServerId): void {
    for (let round = 0; round < 3 && this.node(id).role !== "leader"; round++) {
      timeOutFirst(this, id)
      this.settleOrFail()
    }
    if (this.node(id).role === "leader") return

    const description =
      "times out three times but never wins, although all messages arrive and no server hears from a leader"
    fail("wrong-result", `${id} ${description}`, {
      scenario: this.trace(),
      expected: `${id} leads`,
      got: this.format(),
    })
  }
}

/**
 * Makes `id` the first server to time out. Fires the minimum election timeout on every server, so that none ignores
 * candidates, and then the election timeout on `id`.
 */
export function timeOutFirst(cluster: FullCluster | DiskCluster, id: ServerId): void {
  for (const server of cluster.ids) cluster.handle(server, { type: "minimumElectionTimeout" })
  cluster.handle(id, { type: "electionTimeout" })
}

type MonitorEffect = Stepped["effects"][number]

/**
 * Checks that each proposal gets one reply, other events get none, and an accepted command is in the leader's log
 * (project 5).
 */
function checkProposalReplies(event: RaftEvent, { log }: FullNode, effects: readonly FullEffect[]): void {
  const replies = effects.filter((effect) => effect.type === "accepted" || effect.type === "refused")
  assertEqual(replies.length, event.type === "propose" ? 1 : 0, "the number of replies to proposals")

  for (const reply of replies) {
    if (event.type === "propose" && reply.type === "accepted") {
      assertEqual(entryAt(log, reply.index)?.command, event.command, `entry ${reply.index}, which was accepted`)
    }
  }
}

/**
 * Converts an effect for `SafetyMonitor`, which checks projects 5 to 7. Drops effects that those projects do not have.
 */
export function toMonitorEffects(effect: FullEffect): readonly MonitorEffect[] {
  switch (effect.type) {
    case "send":
      return isBasicEvent(effect.message) ? [{ type: "send", message: effect.message }] : []
    case "declined":
    case "readable":
    case "notReadable":
      return []
    default:
      return [effect]
  }
}
