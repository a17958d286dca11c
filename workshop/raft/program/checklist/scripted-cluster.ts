/**
 * A cluster in which a scenario of the checklist decides every event. It checks the safety properties after each one,
 * and records them as a schedule.
 */

import type { Message, RaftNode, ServerId } from "../../../../projects/03-planning/contract.ts"
import type { Action, Raft, Transition, Violation, World } from "../../../../projects/08-testing/contract.ts"
import type { TestingWithInvariants } from "../../invariants/with-invariants.ts"
import { isProgramNode, type ProgramNode } from "../program-node.ts"
import { ScenarioEnded } from "./outcome.ts"

export interface Delivery {
  /** Delivery stops as soon as this holds. */
  readonly until?: () => boolean
  /** Any other message is lost. */
  readonly only?: (message: Message) => boolean
}

/**
 * The most messages that one call of `deliver` handles, for each server of the cluster. There has to be a limit, since
 * a leader may answer every reply with another request.
 */
const maxDeliveriesPerServer = 20

export class ScriptedCluster {
  readonly all: readonly ServerId[]
  /** How many servers are a majority. */
  readonly majority: number
  readonly actions: Action[] = []
  /** What the scenario has done so far, in a few sentences. */
  readonly summary: string[] = []
  /** The servers that have reset their election timers since the last call of `watch`. */
  readonly timersReset = new Set<ServerId>()
  /** Whether the network keeps a copy of each message that it delivers. The copies are held back. */
  keepsCopies = false

  /** The first broken invariant. The scenario goes on, since a safety violation may follow. */
  brokenInvariant: Violation | null = null
  /** Whether some reply has not shown its server's real state. */
  hasGaps = false
  /** The number of actions before the last call of `watch`. */
  watchedFrom = 0
  /** The number of actions up to the last one that changed who leads, a log or a commit index. */
  lastProgress = 0

  readonly #testing: TestingWithInvariants
  readonly #raft: Raft
  #world: World
  #held = new Set<Message>()
  #proposals = 0

  constructor(testing: TestingWithInvariants, raft: Raft, servers: number) {
    this.#testing = testing
    this.#raft = raft
    this.#world = testing.begin(raft, servers)
    this.all = this.#world.nodes.map(({ id }) => id)
    this.majority = Math.floor(servers / 2) + 1
  }

  /** Begins the part of the scenario that the next demand is about. If that is not met, only this part is printed. */
  watch(): void {
    this.watchedFrom = this.actions.length
    this.timersReset.clear()
  }

  // What the servers have reported.

  node(id: ServerId): ProgramNode {
    const node = this.#world.nodes.find((each) => each.id === id)
    if (!node || !isProgramNode(node)) throw new Error(`the scenario has no server ${id}`)
    return node
  }

  except(...excluded: readonly ServerId[]): readonly ServerId[] {
    return this.all.filter((id) => !excluded.includes(id))
  }

  leads(id: ServerId): boolean {
    return this.node(id).role === "leader"
  }

  /** The index of a command in a server's log, or 0 if it is not there. */
  indexOf(id: ServerId, command: string): number {
    return this.node(id).log.entries.findIndex((entry) => entry.command === command) + 1
  }

  has(id: ServerId, command: string): boolean {
    return this.indexOf(id, command) > 0
  }

  hasCommitted(id: ServerId, command: string): boolean {
    return this.has(id, command) && this.indexOf(id, command) <= this.node(id).commitIndex
  }

  // Events at a server.

  timeout(server: ServerId): void {
    this.#act({ type: "timeout", server })
  }

  heartbeat(server: ServerId): void {
    this.#act({ type: "heartbeat", server })
  }

  crash(server: ServerId): void {
    this.#act({ type: "crash", server })
  }

  /** Proposes the next of the lab's commands x=1, x=2, …, and returns it if the server has appended it. */
  propose(server: ServerId): string | undefined {
    const command = `x=${++this.#proposals}`
    this.#act({ type: "propose", server, command })
    return this.has(server, command) ? command : undefined
  }

  // The network.

  /**
   * Delivers the messages between these servers in the order in which they were sent, and the replies too. Messages to
   * and from other servers are lost.
   * @returns whether `until` holds
   */
  deliver(group: readonly ServerId[], { until = () => false, only = () => true }: Delivery = {}): boolean {
    for (let i = 0; i < maxDeliveriesPerServer * this.all.length && !until(); i++) {
      const message = this.#world.inFlight.find((each) => !this.#held.has(each))
      if (!message) break

      const arrives = group.includes(message.from) && group.includes(message.to) && only(message)
      if (!arrives) {
        this.#act({ type: "drop", message })
      } else if (this.keepsCopies) {
        this.#held.add(message)
        this.#act({ type: "duplicate", message })
      } else {
        this.#act({ type: "deliver", message })
      }
    }
    return until()
  }

  /** The messages in flight, oldest first, without those that are held back. */
  inFlight(): readonly Message[] {
    return this.#world.inFlight.filter((message) => !this.#held.has(message))
  }

  loseMessages(): void {
    for (const message of this.inFlight()) this.#act({ type: "drop", message })
  }

  /** Keeps the chosen messages in flight, whatever else is delivered or lost, and returns them. */
  holdBack(isChosen: (message: Message) => boolean): readonly Message[] {
    const chosen = this.inFlight().filter(isChosen)
    for (const message of chosen) this.#held.add(message)
    return chosen
  }

  /** The messages that are held back, oldest first. */
  held(): readonly Message[] {
    return [...this.#held]
  }

  /** Delivers messages that were held back, in the given order. The replies stay in flight. */
  deliverLate(messages: readonly Message[]): void {
    for (const message of messages) {
      this.#held.delete(message)
      this.#act({ type: "deliver", message })
    }
  }

  /** @throws ScenarioEnded if the action violates a safety property */
  #act(action: Action): void {
    const { act, inspect, properties, invariants } = this.#testing
    const acted = act(this.#raft, this.#world, action)
    if (!acted) throw new Error(`the scenario's action is impossible: ${JSON.stringify(action)}`)

    this.#world = acted.world
    this.actions.push(action)
    if (!acted.transition) return

    const violation = inspect(properties, acted.transition)
    if (violation) throw new ScenarioEnded({ kind: "unsafe", violation })

    this.brokenInvariant ??= inspect(invariants, acted.transition)
    this.#note(acted.transition)
  }

  #note({ before, after, effects }: Transition): void {
    if (effects.some(({ type }) => type === "resetElectionTimer")) this.timersReset.add(after.id)
    if (isProgress(before, after)) this.lastProgress = this.actions.length
    this.hasGaps ||= this.node(after.id).isStale
  }
}

/** A new term alone is no progress: in a stuck election, the terms rise for ever. */
const isProgress = (before: RaftNode, after: RaftNode): boolean =>
  (before.role === "leader") !== (after.role === "leader") ||
  before.log !== after.log ||
  before.commitIndex !== after.commitIndex
