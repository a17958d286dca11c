/** A simulated cluster whose servers run the project's `step`. A test drives it one event at a time. */
import type {
  Change,
  Effect,
  Json,
  Message,
  RaftEvent,
  RaftNode,
  ServerId,
} from "../../../projects/03-planning/contract.ts"
import { TestFailure, aside, fail, inFull, lastCall, rethrow, rethrowInStep, show } from "#suite"
import type { Stepper } from "../raft/any-step.ts"
import { successReply, restarted, sent } from "../raft/build.ts"
import { lastIndex, termAt } from "../reference.ts"
import { Network } from "./network.ts"
import { differing, formatEventAt, formatNode } from "../raft/format.ts"
import { addServer, beginRun } from "../raft/recording.ts"
import { describeStep } from "../raft/trace.ts"
import { findSpecViolation } from "../raft/spec-violations.ts"

export type { Stepper }

/**
 * A cluster for projects 5 to 7. After every step, a `SafetyMonitor` checks Raft's safety properties, and the step is
 * compared with Figure 2. (Project 11 departs from Figure 2, and has its own clusters.)
 */
export class Cluster extends Network<RaftNode, Message> {
  readonly #project: Stepper
  readonly #termsHandledBy: "project" | "suite"

  /**
   * @param termsHandledBy  who compares the terms of messages: the project's own guards, or (before project 7) this
   * class
   */
  constructor(project: Stepper, nodes: readonly RaftNode[], termsHandledBy: "project" | "suite" = "project") {
    super()
    this.#project = project
    this.#termsHandledBy = termsHandledBy

    beginRun()
    for (const node of nodes) {
      this.begin(node)
      addServer(node)
    }
  }

  protected override describe(node: RaftNode): string {
    return formatNode(node)
  }

  /** Passes one event to one server. */
  handle(id: ServerId, event: RaftEvent): readonly Effect[] {
    const before = this.node(id)
    const step = this.history.step(before, () => formatEventAt(before, event))

    // A failure is either about this step alone, or about a safety property of the whole cluster.
    let isStepAtFault = true
    try {
      const { state, effects } = this.#project.step(before, event)
      step.reaction = { after: state, effects }
      this.set(state)

      const violation = findSpecViolation({ before, event, after: state, effects })
      if (violation) throw new TestFailure(violation)

      isStepAtFault = false
      this.monitor.record({ before, after: state, effects })

      const messages = sent(effects)
      if (messages.length > 0) this.inFlight = [...this.inFlight, ...messages]
      return effects
    } catch (failure) {
      const callTrace = lastCall()
      if (!isStepAtFault || inFull()) return rethrow(failure, this.trace(), { callTrace })

      // The message shows only this step, since all earlier ones were checked.
      return rethrowInStep(failure, { ...describeStep(step, formatNode), callTrace })
    }
  }

  /** Sets a server's state directly, bypassing the project's code. */
  replaceState(id: ServerId, description: string, node: RaftNode): void {
    this.note({ text: `${id} ${description}`, after: node })
    this.#adopt(id, node, [])
  }

  /** Makes a server the leader with the project's own `lead`. */
  lead(id: ServerId, lead: (node: RaftNode) => Change<RaftNode, Effect>): void {
    const node = this.node(id)
    const { set = {}, effects = [] } = lead(node)

    this.history.note(() => `${id} is made leader`)
    this.#adopt(id, { ...node, ...set }, effects)
  }

  #adopt(id: ServerId, node: RaftNode, effects: readonly Effect[]): void {
    const before = this.node(id)
    this.set(node)

    try {
      this.monitor.step({ before, after: node, effects })
    } catch (failure) {
      rethrow(failure, this.trace())
    }

    this.inFlight = [...this.inFlight, ...sent(effects)]
  }

  propose(id: ServerId, command: Json): readonly Effect[] {
    return this.handle(id, { type: "propose", command })
  }

  override heartbeat(id: ServerId): void {
    this.handle(id, { type: "heartbeatTimeout" })
  }

  timeout(id: ServerId): void {
    this.handle(id, { type: "electionTimeout" })
  }

  /** Shortens an AppendEntries in flight to `entries` entries, as if the leader had sent only those. */
  shorten(at: number, entries: number): void {
    const message = this.inFlight[at]
    if (message?.type !== "AppendEntries") return
    this.inFlight = this.inFlight.with(at, { ...message, entries: message.entries.slice(0, entries) })
  }

  protected override handleMessage(message: Message): void {
    const node = this.node(message.to)
    if (this.#termsHandledBy === "suite" && message.term !== node.currentTerm) {
      if (message.term < node.currentTerm) return // project 7 handles stale terms
      this.replaceState(node.id, `learns of term ${message.term}`, inTerm(node, message.term))
    }
    this.handle(message.to, message)
  }

  /**
   * Fails if a server's last step ended while one of its triggers could still fire. To find out, this gives each server
   * a message that it must ignore. Triggers run after every event, so any change or effect comes from them.
   */
  assertTriggersSettled(): void {
    for (const node of this.nodes) aside(() => this.#requireNoWorkLeft(node))
  }

  #requireNoWorkLeft(node: RaftNode): void {
    const ignorable = successReply({ from: "elsewhere", to: node.id, term: node.currentTerm, matchIndex: 0 })
    const { state, effects } = this.#project.step(node, ignorable)
    const { got } = differing(state, node)
    if (effects.length === 0 && Object.keys(got).length === 0) return

    fail("wrong-result", "after a step, the triggers still had work to do", {
      scenario: `${this.trace()}\nnow ${node.id} receives a reply from a server that is not in the cluster`,
      expected: "no change and no effects: the previous step should have left no work",
      got: show({ changed: got, effects }),
    })
  }

  /** Crashes and restarts a server, which keeps only its persistent state. */
  restart(id: ServerId): void {
    this.restartAs(restarted(this.node(id)))
  }

  /** Whether all logs are the same. Log Matching holds at every step, so it is enough to compare the last entries. */
  hasEqualLogs(): boolean {
    const ends = this.nodes.map(({ log }) => `${lastIndex(log)}/${termAt(log, lastIndex(log))}`)
    return new Set(ends).size === 1
  }
}

/** The server as a follower that has just learned of `term`. */
export function inTerm(node: RaftNode, term: number): RaftNode {
  return { ...node, currentTerm: term, votedFor: null, role: "follower", leader: null, votesGranted: [] }
}
