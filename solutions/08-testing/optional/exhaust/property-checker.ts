// A *row* is a cluster's state as an array of numbers, and a *server step* is the result of one event on one server:
// see `space.ts`. In this file, a parameter called `number` identifies a server step.

import type { Transition, Property, Violation } from "../../../../projects/08-testing/contract.ts"
import { inspect } from "../../properties.ts"
import { at } from "./row-set.ts"
import type { StateSpace } from "./space.ts"

/** Checks the properties and tracks which `sometimes` properties have not come true yet. */
export class PropertyChecker {
  readonly #space: StateSpace
  readonly #ofStates: readonly Property[]
  readonly #awaited: Set<Property>

  constructor(space: StateSpace, properties: readonly Property[]) {
    this.#space = space
    this.#ofStates = properties.filter((property) => property.of === "state")
    this.#awaited = new Set(properties.filter(({ kind }) => kind === "sometimes"))
  }

  /** The names of the `sometimes` properties that never came true, not even in a step that changed nothing. */
  get never(): readonly string[] {
    return [...this.#awaited].filter((each) => !this.#space.heldInIdleSteps.has(each)).map(({ name }) => name)
  }

  /** Returns the violation, if any, that was detected when this step was computed. */
  step(number: number): Violation | null {
    const { violation, happens } = this.#space.serverStep(number)
    for (const property of happens) this.#awaited.delete(property)
    return violation
  }

  /**
   * Returns the violation in the state after a server step, if any. Assumes that the previous state had none.
   */
  state(row: Int32Array, number: number): Violation | null {
    const transition = this.#transition(row, number)
    if (this.#awaited.size > 0) {
      for (const property of this.#ofStates) {
        if (property.kind === "sometimes" && property.happens(transition)) this.#awaited.delete(property)
      }
    }
    return inspect(this.#ofStates, transition)
  }

  #transition(row: Int32Array, number: number): Transition {
    const { nodes, histories, ids } = this.#space
    const { before, after, effects } = this.#space.serverStep(number)
    return {
      before: nodes.value(before),
      after: nodes.value(after),
      effects,
      nodes: ids.map((_, i) => nodes.value(at(row, i))),
      history: histories.value(at(row, ids.length)),
    }
  }
}
