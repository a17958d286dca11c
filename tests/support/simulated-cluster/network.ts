/** The base class of the simulated clusters in which a test delivers every message by hand. */
import { fail, inFull } from "#suite"
import type { Envelope, RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import type { StepOfTest } from "../../../workshop/lab/test-run.ts"
import { recordChange } from "../raft/recording.ts"
import { SafetyMonitor } from "./safety-monitor.ts"
import { formatTogether, Trace } from "../raft/trace.ts"

/**
 * After this many deliveries, `settle` concludes that the servers never stop sending. The limit is high because a
 * follower that is thousands of entries behind may refuse one message for each missing entry.
 */
const maxDeliveries = 20_000

/**
 * Servers and the messages in flight between them. A test controls them one event at a time: no message is delivered,
 * lost or duplicated unless the test says so. Subclasses define how a server handles an event.
 */
export abstract class Network<Node extends RaftNode, Message extends Envelope> {
  /** Checks Raft's safety properties after every step. */
  readonly monitor = new SafetyMonitor()
  /** Messages in flight, oldest first. */
  inFlight: readonly Message[] = []
  /** What has happened so far, for failure messages. */
  readonly history = new Trace<Node>({ format: (node) => this.describe(node) })
  readonly #nodes = new Map<ServerId, Node>()
  readonly #delivered: Message[] = []
  /** The servers on one side of the network partition. The list is empty if there is no partition. */
  #cutOff: readonly ServerId[] = []

  protected abstract describe(node: Node): string
  protected abstract handleMessage(message: Message): void
  /** Fires a server's heartbeat timer. Unlike `heartbeatRounds`, this delivers no messages. */
  abstract heartbeat(id: ServerId): unknown

  /** Adds a server in its initial state. */
  protected begin(node: Node): void {
    this.#nodes.set(node.id, node)
    this.monitor.begin(node)
    this.history.begin(node)
  }

  protected set(node: Node): void {
    this.#nodes.set(node.id, node)
  }

  /** Tells the trace and the lab about something that the test itself does. */
  protected note(change: Omit<StepOfTest, "kind">): void {
    this.history.note(() => change.text)
    recordChange(change)
  }

  /** Replaces a server with its state after a restart. Messages in flight stay in flight. */
  protected restartAs(node: Node): void {
    this.note({ text: `${node.id} crashes and restarts`, after: node })
    this.set(node)
    this.monitor.begin(node)
  }

  /**
   * Restarts the trace from the servers' current states, so that a failure message omits the steps that set up the
   * test. Does nothing if the user has asked for the whole run.
   */
  beginTrace(): void {
    if (inFull()) return

    this.history.clear()
    for (const node of this.nodes) this.history.begin(node)
  }

  get ids(): readonly ServerId[] {
    return [...this.#nodes.keys()]
  }

  get nodes(): readonly Node[] {
    return [...this.#nodes.values()]
  }

  node(id: ServerId): Node {
    const node = this.#nodes.get(id)
    if (!node) throw new Error(`unknown server ${id}`)
    return node
  }

  /** Returns the leader, or the one with the highest term if there are several. */
  leader(): Node | undefined {
    return this.nodes.filter(({ role }) => role === "leader").toSorted((a, b) => b.currentTerm - a.currentTerm)[0]
  }

  /** Describes what has happened so far: the servers' initial states, followed by the last few steps. */
  trace(steps?: number): string {
    return this.history.format(steps)
  }

  /** Formats the current state of all servers. */
  format(): string {
    return formatTogether(this.nodes.map((node) => this.describe(node))).join("\n")
  }

  /**
   * Delivers the message at index `at` of `inFlight`.
   * @param keep  whether a copy stays in flight
   */
  deliver(at = 0, { keep = false }: { readonly keep?: boolean } = {}): void {
    const message = this.inFlight[at]
    if (!message) return

    if (!keep) this.lose(at)
    this.#delivered.push(message)
    this.#arrive(message)
  }

  /** Repeats an earlier delivery: the last one if `ago` is 0, the one before it if `ago` is 1, and so on. */
  deliverAgain(ago: number): void {
    const message = this.#delivered.at(-1 - ago)
    if (message) this.#arrive(message)
  }

  /** Delivers the messages that satisfy `wanted`, in order, including those sent in the meantime. */
  deliverWhere(wanted: (message: Message) => boolean, maxCount = 1_000): void {
    for (let delivered = 0; delivered < maxCount; delivered++) {
      const at = this.inFlight.findIndex(wanted)
      if (at === -1) return
      this.deliver(at)
    }
  }

  #arrive(message: Message): void {
    const { from, to } = message
    const isSameSide = this.#cutOff.includes(from) === this.#cutOff.includes(to)
    if (this.#nodes.has(to) && isSameSide) this.handleMessage(message)
  }

  /** Drops the message at index `at` of `inFlight`. */
  lose(at: number): void {
    this.inFlight = this.inFlight.toSpliced(at, 1)
  }

  loseWhere(unwanted: (message: Message) => boolean): void {
    this.inFlight = this.inFlight.filter((message) => !unwanted(message))
  }

  loseAll(): void {
    this.inFlight = []
  }

  /**
   * Partitions the network so that the given servers can reach only each other. With no arguments, heals the network.
   */
  partition(...servers: readonly ServerId[]): void {
    const text = servers.length === 0 ? "the partition heals" : `a network partition cuts off ${servers.join(", ")}`
    this.note({ text, cutOff: servers })
    this.#cutOff = servers
  }

  heal(): void {
    this.partition()
  }

  /** Delivers messages in order until none are in flight. Returns false if the servers do not stop sending. */
  settle(): boolean {
    for (let delivered = 0; delivered < maxDeliveries; delivered++) {
      if (this.inFlight.length === 0) return true
      this.deliver()
    }
    return false
  }

  /** Like `settle`, but fails the test if the servers do not stop sending. */
  settleOrFail(): void {
    if (this.settle()) return

    fail("wrong-result", "the servers never stop sending: each message triggers more messages", {
      scenario: this.trace(),
      expected: "the servers to stop sending when there are no further events",
      got: `${this.inFlight.length} messages still in flight after ${maxDeliveries} deliveries`,
    })
  }

  /**
   * Makes a leader send up to `times` heartbeats, delivering all messages after each. Stops early if `isDone` is true
   * for every server.
   */
  heartbeatRounds(id: ServerId, times = 8, isDone: (node: Node) => boolean = () => false): void {
    for (let round = 0; round < times; round++) {
      this.heartbeat(id)
      this.settleOrFail()
      if (this.nodes.every(isDone)) return
    }
  }
}
