// A *row* is a cluster's state as an array of numbers, and a *server step* is the result of one event on one server:
// see `space.ts`. The boolean that a method returns says whether the visitor wants to stop.

import type { Message } from "../../../../projects/03-planning/contract.ts"
import type { Action } from "../../../../projects/08-testing/contract.ts"
import { at } from "./row-set.ts"
import type { Moves, Visitor } from "./moves.ts"
import { command, none, type StateSpace } from "./space.ts"

/**
 * The maximum number of deliveries per round. If a leader and a follower need more, they continue in the next round.
 */
const maxDeliveries = 100

/**
 * Coarse-grained moves: a whole election, or a whole exchange between a leader and some followers. No message is in
 * flight between moves: any message that does not arrive in its round is lost.
 */
export class Rounds implements Moves {
  readonly #space: StateSpace
  readonly #next: Int32Array
  #actions: Action[] = []

  constructor(space: StateSpace) {
    this.#space = space
    this.#next = space.begin()
  }

  expand(row: Int32Array, visitor: Visitor): boolean {
    for (const server of this.#space.ids.keys()) {
      for (const serverStep of this.#space.localSteps(at(row, server))) {
        if (this.#expandStep(row, server, serverStep, visitor)) return true
      }
    }
    return false
  }

  actions(): readonly Action[] {
    return this.#actions
  }

  /** Tries every move that starts with `serverStep`: one for each set of servers that its messages may reach. */
  #expandStep(row: Int32Array, server: number, serverStep: number, visitor: Visitor): boolean {
    const { ids } = this.#space
    const { action } = this.#space.serverStep(serverStep)
    const startsExchange = action === "timeout" || action === "heartbeat"
    const others = startsExchange ? [...ids.keys()].filter((i) => i !== server) : []
    return subsets(others).some((reached) => this.#round(row, server, serverStep, reached, visitor))
  }

  /** Takes the server step `first`, then delivers the messages that follow from it, among `server` and `reached`. */
  #round(row: Int32Array, server: number, first: number, reached: readonly number[], visitor: Visitor): boolean {
    const space = this.#space
    const { action, sent } = space.serverStep(first)

    this.#next.set(row)
    this.#actions = [toAction(action, space.ids[server] ?? "")]
    const crashesLeft = row[space.crashes]
    if (action === "crash" && crashesLeft === 0) return false
    if (this.#take(server, first, visitor)) return true

    const participants = new Set([server, ...reached])
    const queue = [...sent]
    for (let delivered = 0; delivered < maxDeliveries; delivered++) {
      const id = queue.shift()
      if (id === undefined) break

      const message = space.messages.value(id)
      const receiver = space.receivers[id] ?? none
      if (!participants.has(receiver) || !belongsToRound(message, action)) continue

      const serverStep = space.delivery(at(this.#next, receiver), id)
      this.#actions.push({ type: "deliver", message })
      if (this.#take(receiver, serverStep, visitor)) return true
      queue.push(...space.serverStep(serverStep).sent)
    }

    const unreportedStep = none // `#take` has reported them all
    return visitor.onMoveEnd(this.#next, unreportedStep)
  }

  #take(server: number, serverStep: number, visitor: Visitor): boolean {
    this.#space.take(this.#next, server, serverStep)
    return visitor.onStep(this.#next, serverStep)
  }
}

/** An election ends when the votes are counted; the new leader's heartbeats form a separate round. */
function belongsToRound({ type }: Message, action: string): boolean {
  return action !== "timeout" || type === "RequestVote" || type === "RequestVoteResponse"
}

function toAction(action: string, server: string): Action {
  switch (action) {
    case "timeout":
    case "heartbeat":
    case "crash":
      return { type: action, server }
    default:
      return { type: "propose", server, command }
  }
}

function subsets<T>(list: readonly T[]): readonly (readonly T[])[] {
  let all: readonly (readonly T[])[] = [[]]
  for (const item of list) {
    const withItem = all.map((set) => [...set, item])
    all = [...all, ...withItem]
  }
  return all
}
