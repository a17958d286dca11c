// The model checker's compact form of states. Every distinct server state, message and history gets a number, its id.
// The state of a whole cluster is then a *row*, a short array of such ids, whose layout `StateSpace.begin` describes.

import type {
  Effect,
  Message,
  RaftEvent,
  RaftNode,
  ServerId,
  Stepped,
} from "../../../../projects/03-planning/contract.ts"
import type { Bounds, HistoryVariables, Property, Raft, Violation } from "../../../../projects/08-testing/contract.ts"
import { lastIndex } from "../../log.ts"
import { emptyHistory, remember } from "../../history.ts"
import { inspect } from "../../properties.ts"
import { messageOf } from "../../../../projects/08-testing/given/attempt.ts"
import { begin, restart } from "../../world.ts"
import { at } from "./row-set.ts"
import { Interned, memo } from "./intern.ts"
import { normalize } from "./normalize.ts"

/**
 * The result of one event on one server. It is deterministic because `step` is pure. States and messages are
 * represented by their ids.
 */
interface ServerStep {
  readonly action: "timeout" | "heartbeat" | "propose" | "crash" | "deliver"
  readonly before: number
  readonly after: number
  readonly effects: readonly Effect[]
  /** The ids of the messages sent, in ascending order and without duplicates. */
  readonly sent: readonly number[]
  /** The violation of a property with the scope `step`, or the error thrown by the step. */
  readonly violation: Violation | null
  /** The `sometimes` properties with the scope `step` that come true here. */
  readonly happens: readonly Property[]
}

/** The command used for every proposal. One is enough, because entries from different leaders have different terms. */
export const command = "x"

/** Takes the place of an id or a position where there is none. */
export const none = -1

/**
 * The server states, messages and histories found so far, indexed by id, and the server steps between those states.
 * Each step is computed only once.
 */
export class StateSpace {
  readonly ids: readonly ServerId[]
  /** Positions in a row, which is the state of a whole cluster as an array of numbers. `begin` has the layout. */
  readonly history: number
  readonly crashes: number
  readonly inFlight: number
  readonly nodes = new Interned<RaftNode>()
  readonly messages = new Interned<Message>()
  readonly histories = new Interned<HistoryVariables>()
  /** For each message, the number of its receiver. */
  readonly receivers: number[] = []
  readonly serverSteps: ServerStep[] = []
  /** The `sometimes` properties that come true in steps that change nothing. */
  readonly heldInIdleSteps = new Set<Property>()
  /** The number of the step taken by a server in state `node` when it receives `message`. */
  readonly delivery: (node: number, message: number) => number
  /** The history after a server reaches state `node`. */
  readonly historyAfter: (history: number, node: number) => number

  readonly #raft: Raft
  readonly #bounds: Bounds
  readonly #properties: readonly Property[]
  readonly #names: ReadonlyMap<ServerId, ServerId>
  readonly #logs = new Interned<RaftNode["log"]>()
  readonly #locals: (readonly number[])[] = []

  constructor(raft: Raft, bounds: Bounds, properties: readonly Property[]) {
    this.#raft = raft
    this.#bounds = bounds
    this.#properties = properties.filter((each) => each.of === "step")

    this.ids = begin(raft, bounds.servers).nodes.map(({ id }) => id)
    this.history = this.ids.length
    this.crashes = this.history + 1
    this.inFlight = this.crashes + 1

    this.#names = new Map(this.ids.map((id) => [id, id]))
    this.delivery = memo((node, message) => this.#step(node, "deliver", this.messages.value(message)))
    this.historyAfter = memo((history, node) =>
      this.historyId(remember(this.histories.value(history), this.nodes.value(node))),
    )
  }

  /**
   * Returns the id of a server's state, after renaming the servers with `names`. Equal logs are stored as a single
   * object, so that properties can detect a changed log by comparing references.
   */
  nodeId(node: RaftNode, names = this.#names): number {
    const named = normalize(node, names)
    return this.nodes.id({ ...named, log: this.#logs.value(this.#logs.id(named.log)) })
  }

  messageId(message: Message, names = this.#names): number {
    const id = this.messages.id(normalize(message, names))
    this.receivers[id] ??= this.ids.indexOf(this.messages.value(id).to)
    return id
  }

  historyId(history: HistoryVariables, names = this.#names): number {
    return this.histories.id(normalize(history, names))
  }

  /**
   * Returns the row for a new cluster. A row contains the server state ids; the history id at `history`; the number of
   * crashes left at `crashes`; and, starting at `inFlight`, the ids of the messages in flight (each plus one, in
   * ascending order), padded with zeros.
   */
  begin(): Int32Array {
    const { messages, crashes } = this.#bounds
    const nodes = this.ids.map((id) => this.nodeId(this.#raft.initialNode(id, this.ids)))
    return Int32Array.of(...nodes, this.historyId(emptyHistory), crashes, ...Array<number>(messages).fill(0))
  }

  /**
   * Applies a server step to a row, ignoring its messages. Returns false if it is a crash and no crashes are
   * left.
   */
  take(row: Int32Array, server: number, serverStep: number): boolean {
    const { action, after } = this.serverStep(serverStep)
    const { history, crashes } = this
    if (action === "crash") {
      if (row[crashes] === 0) return false
      row[crashes] = at(row, crashes) - 1
    }

    row[server] = after
    row[history] = this.historyAfter(at(row, history), after)
    return true
  }

  /**
   * The steps that a server in state `node` can take without a message, excluding any that exceed the bounds or
   * do nothing.
   */
  localSteps(node: number): readonly number[] {
    this.#locals[node] ??= this.#computeLocalSteps(node)
    return this.#locals[node]
  }

  #computeLocalSteps(id: number): readonly number[] {
    const node = this.nodes.value(id)
    const { terms, entries } = this.#bounds

    const serverSteps: number[] = []
    if (node.currentTerm < terms) serverSteps.push(this.#step(id, "timeout", { type: "electionTimeout" }))
    serverSteps.push(this.#step(id, "heartbeat", { type: "heartbeatTimeout" }))
    if (lastIndex(node.log) < entries) serverSteps.push(this.#step(id, "propose", { type: "propose", command }))
    serverSteps.push(this.#record(id, "crash", restart(this.#raft, node), []))
    return serverSteps.filter((each) => this.hasEffect(each))
  }

  /**
   * Whether a server step changes or sends anything. Steps that do neither are not followed, but their
   * `sometimes` properties still count.
   */
  hasEffect(serverStep: number): boolean {
    const { before, after, sent, violation, happens } = this.serverStep(serverStep)
    if (after !== before || sent.length > 0 || violation !== null) return true
    for (const property of happens) this.heldInIdleSteps.add(property)
    return false
  }

  serverStep(number: number): ServerStep {
    const serverStep = this.serverSteps[number]
    if (!serverStep) throw new RangeError(`unknown server step ${String(number)}`)
    return serverStep
  }

  #step(id: number, action: ServerStep["action"], event: RaftEvent): number {
    const node = this.nodes.value(id)
    let stepped: Stepped<RaftNode, Effect>
    try {
      stepped = this.#raft.step(node, event)
    } catch (error) {
      const violation = { property: "step throws", what: messageOf(error) }
      const nothing = { before: id, after: id, effects: [], sent: [], happens: [] }
      return this.#add({ action, ...nothing, violation })
    }
    return this.#record(id, action, stepped.state, stepped.effects)
  }

  /** Records a step from the state with this id, and checks the step properties. Returns the step's number. */
  #record(id: number, action: ServerStep["action"], state: RaftNode, effects: readonly Effect[]): number {
    const sent = effects.filter((effect) => effect.type === "send").map(({ message }) => this.messageId(message))
    const after = this.nodeId(state)
    const was = this.nodes.value(id)
    const is = this.nodes.value(after)
    const transition = { before: was, after: is, effects, nodes: [is], history: emptyHistory }

    return this.#add({
      action,
      before: id,
      after,
      effects,
      sent: [...new Set(sent)].toSorted((a, b) => a - b),
      violation: inspect(this.#properties, transition),
      happens: this.#properties.filter((each) => each.kind === "sometimes" && each.happens(transition)),
    })
  }

  #add(serverStep: ServerStep): number {
    this.serverSteps.push(serverStep)
    return this.serverSteps.length - 1
  }
}
