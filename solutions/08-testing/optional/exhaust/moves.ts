// A *move* takes the model checker from one cluster state to the next. A *row* is such a state as an array of numbers,
// and a *server step* is the result of one event on one server: see `space.ts`.

import type { Action } from "../../../../projects/08-testing/contract.ts"
import { at, copy } from "./row-set.ts"
import { command, none, type StateSpace } from "./space.ts"
import { insert } from "./symmetry.ts"

/**
 * Receives the results of each move. A method returns true to stop the expansion. Rows are reused, so the next move
 * overwrites them.
 */
export interface Visitor {
  /** Called for each server step in a move that has several, with the resulting row. */
  onStep(row: Int32Array, serverStep: number): boolean
  /**
   * Called when a move ends. `serverStep` is its only server step, or `none` if it has none or they were reported to
   * `onStep`.
   */
  onMoveEnd(row: Int32Array, serverStep: number): boolean
}

/** Generates the moves that are possible in a state. */
export interface Moves {
  /** Calls the visitor with every row reachable in one move. Returns true if the visitor stopped the expansion. */
  expand(row: Int32Array, visitor: Visitor): boolean
  /** The actions of the most recently visited move. */
  actions(): readonly Action[]
}

/** Fine-grained moves, each consisting of a single action. */
export class SingleActions implements Moves {
  readonly #space: StateSpace
  readonly #next: Int32Array
  #last: { readonly type: Action["type"]; readonly server: number; readonly message: number } | undefined

  constructor(space: StateSpace) {
    this.#space = space
    this.#next = space.begin()
  }

  expand(row: Int32Array, visitor: Visitor): boolean {
    for (let server = 0; server < this.#space.ids.length; server++) {
      for (const serverStep of this.#space.localSteps(at(row, server))) {
        if (this.#take(row, server, serverStep, none, visitor)) return true
      }
    }

    // A row ends with the messages in flight. It stores each id plus one, so that 0 can mark an empty slot.
    for (let position = this.#space.inFlight; position < row.length && at(row, position) !== 0; position++) {
      if (this.#expandMessage(row, position, visitor)) return true
    }
    return false
  }

  /** Tries each outcome for a message: it is lost, it is delivered, or it is delivered and a copy stays in flight. */
  #expandMessage(row: Int32Array, position: number, visitor: Visitor): boolean {
    const message = at(row, position) - 1
    const server = this.#space.receivers[message] ?? none

    copy(row, this.#next)
    remove(this.#next, position)
    if (this.#visit("drop", server, message, none, visitor)) return true
    if (server === none) return false

    const serverStep = this.#space.delivery(at(row, server), message)
    if (!this.#space.hasEffect(serverStep)) return false // equivalent to losing the message
    if (this.#take(row, server, serverStep, position, visitor)) return true
    return this.#take(row, server, serverStep, none, visitor, message)
  }

  /**
   * Applies a server step. Returns true if the visitor stops the expansion.
   * @param position  where the row has a message that is delivered and leaves the network
   * @param kept      the id of a message that is delivered and stays in flight
   */
  #take(row: Int32Array, server: number, serverStep: number, position: number, visitor: Visitor, kept = none): boolean {
    const space = this.#space
    const { action, sent } = space.serverStep(serverStep)
    const next = this.#next

    copy(row, next)
    if (!space.take(next, server, serverStep)) return false
    if (position !== none) remove(next, position)
    for (const message of sent) {
      const fits = add(next, space.inFlight, message + 1)
      if (!fits) return false
    }

    const message = position === none ? kept : at(row, position) - 1
    return this.#visit(kept === none ? action : "duplicate", server, message, serverStep, visitor)
  }

  #visit(type: Action["type"], server: number, message: number, serverStep: number, visitor: Visitor): boolean {
    this.#last = { type, server, message }
    return visitor.onMoveEnd(this.#next, serverStep)
  }

  actions(): readonly Action[] {
    if (!this.#last) return []
    const { type, server, message } = this.#last
    const id = this.#space.ids[server] ?? ""
    switch (type) {
      case "timeout":
      case "heartbeat":
      case "crash":
        return [{ type, server: id }]
      case "propose":
        return [{ type, server: id, command }]
      case "deliver":
      case "duplicate":
      case "drop":
        return [{ type, message: this.#space.messages.value(message) }]
    }
  }
}

function remove(row: Int32Array, position: number): void {
  for (let i = position; i < row.length - 1; i++) row[i] = at(row, i + 1)
  row[row.length - 1] = 0
}

/**
 * Inserts a number into the sorted range beginning at `start`, unless already present. Returns false if there is no
 * room.
 */
function add(row: Int32Array, start: number, number: number): boolean {
  let end = start
  while (end < row.length && at(row, end) !== 0) {
    if (at(row, end) === number) return true
    end++
  }

  if (end === row.length) return false
  insert(row, start, end, number)
  return true
}
