// A cluster for project 11's examples. Nothing happens in it by itself: the example decides which timers fire, and
// which messages arrive.
import { lastIndex } from "#04-the-log"
import { firstSaved, startNode, stepWith } from "#11-the-rest-of-raft"
import type { Json, ServerId } from "../../projects/03-planning/contract.ts"
import type {
  Chapter,
  FullEffect,
  FullEvent,
  FullMessage,
  FullNode,
  FullStep,
} from "../../projects/11-the-rest-of-raft/contract.ts"

export class ScriptedCluster {
  /** The messages that have been sent, and have neither arrived nor been lost. */
  inFlight: FullMessage[] = []
  /** Called for every effect of every server. */
  onEffect: (server: ServerId, effect: FullEffect) => void = () => undefined

  readonly #raft: FullStep
  readonly #firstVoters: readonly ServerId[]
  readonly #servers = new Map<ServerId, FullNode>()

  constructor(chapters: readonly Chapter[], voters: readonly ServerId[]) {
    this.#raft = stepWith(chapters)
    this.#firstVoters = voters
  }

  /** A server that is not among the first voters starts without a configuration, and waits to be added. */
  node(server: ServerId): FullNode {
    return (
      this.#servers.get(server) ??
      startNode(server, firstSaved(this.#firstVoters.includes(server) ? this.#firstVoters : []))
    )
  }

  handle(server: ServerId, event: FullEvent): void {
    const stepped = this.#raft(this.node(server), event)
    this.#servers.set(server, stepped.state)

    for (const effect of stepped.effects) {
      if (effect.type === "send") this.inFlight.push(effect.message)
      this.onEffect(server, effect)
    }
  }

  /** Crashes a server, and starts it again with its persistent state. */
  restart(server: ServerId): void {
    const { currentTerm, votedFor, log, snapshot } = this.node(server)
    this.#servers.set(server, startNode(server, { currentTerm, votedFor, log, snapshot }))
  }

  /** Delivers messages, and the replies to them, until none is left. Those for which `arrives` is false are lost. */
  deliver(arrives: (message: FullMessage) => boolean = () => true): void {
    for (let message = this.inFlight.shift(); message; message = this.inFlight.shift()) {
      if (arrives(message)) this.handle(message.to, message)
    }
  }

  /** Lets a server's election timer expire. By then, the others have not heard from a leader for a while either. */
  elect(server: ServerId, arrives?: (message: FullMessage) => boolean): void {
    for (const voter of this.#firstVoters) this.handle(voter, { type: "minimumElectionTimeout" })
    this.handle(server, { type: "electionTimeout" })
    this.deliver(arrives)
  }

  propose(server: ServerId, command: Json, arrives?: (message: FullMessage) => boolean): void {
    this.handle(server, { type: "propose", command })
    this.deliver(arrives)
  }

  /** Proposes a command, and sends heartbeats until it is committed. Some leaders send entries only with those. */
  commit(server: ServerId, command: Json, arrives?: (message: FullMessage) => boolean): void {
    this.propose(server, command, arrives)

    const isCommitted = (): boolean => this.node(server).commitIndex === lastIndex(this.node(server).log)
    for (let i = 0; i < 10 && !isCommitted(); i++) this.heartbeat(server, arrives)
  }

  heartbeat(server: ServerId, arrives?: (message: FullMessage) => boolean): void {
    this.handle(server, { type: "heartbeatTimeout" })
    this.deliver(arrives)
  }
}

/** One side of a network partition: a message arrives only if both its sender and its receiver are among `ids`. */
export function within(...ids: readonly ServerId[]): (message: FullMessage) => boolean {
  return ({ from, to }) => ids.includes(from) && ids.includes(to)
}
