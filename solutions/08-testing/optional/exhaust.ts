// The model checker: tries every schedule within some bounds. To fit millions of cluster states in memory, each is
// stored as a *row*: a short array of numbers, which `exhaust/space.ts` defines.

import type { Action, Exhausted, ExhaustOptions, Violation } from "../../../projects/08-testing/contract.ts"
import { properties as figure3 } from "../properties.ts"
import { replay } from "../world.ts"
import { RowSet } from "./exhaust/row-set.ts"
import { PropertyChecker } from "./exhaust/property-checker.ts"
import { SingleActions, type Moves, type Visitor } from "./exhaust/moves.ts"
import { Rounds } from "./exhaust/rounds.ts"
import { none, StateSpace } from "./exhaust/space.ts"
import { withoutSymmetry, withSymmetry, type Canonical } from "./exhaust/symmetry.ts"

/** Optional, rules 33 to 40. */
export function exhaust({
  raft,
  bounds,
  mode = "messages",
  symmetry = true,
  properties = figure3,
  maxStates = Number.POSITIVE_INFINITY,
  onProgress,
}: ExhaustOptions): Exhausted {
  const space = new StateSpace(raft, bounds, properties)
  const moves = mode === "rounds" ? new Rounds(space) : new SingleActions(space)
  const checker = new PropertyChecker(space, properties)
  const search = new BreadthFirstSearch(
    moves,
    symmetry ? withSymmetry(space) : withoutSymmetry,
    checker,
    space.begin(),
    maxStates,
  )

  const depth = search.run(onProgress)
  const { violation } = search
  const schedule = violation && { servers: bounds.servers, actions: search.pathToViolation() }
  return {
    states: search.states,
    depth,
    complete: search.complete && violation === null,
    // The replay describes the violation using the schedule's server names.
    found: schedule && { schedule, violation: replay(raft, schedule, properties).violation ?? violation },
    never: checker.never,
  }
}

/**
 * Searches breadth-first: all states one move away, then two, and so on. The first violation found therefore has the
 * shortest path.
 */
class BreadthFirstSearch implements Visitor {
  violation: Violation | null = null
  complete = true
  readonly #moves: Moves
  readonly #canonical: Canonical
  readonly #checker: PropertyChecker
  readonly #first: Int32Array
  readonly #maxStates: number
  readonly #visited: RowSet
  /** The state being expanded. */
  readonly #row: Int32Array
  /** The canonical form of its most recent successor. */
  readonly #form: Int32Array
  /** The position in `#visited` of the state being expanded. */
  #current = 0

  constructor(moves: Moves, canonical: Canonical, checker: PropertyChecker, first: Int32Array, maxStates: number) {
    this.#moves = moves
    this.#canonical = canonical
    this.#checker = checker
    this.#first = first
    this.#maxStates = maxStates
    this.#visited = new RowSet(first.length)
    this.#row = first.slice()
    this.#form = first.slice()
  }

  get states(): number {
    return this.#visited.size
  }

  /** @returns the distance of the farthest state found */
  run(onProgress: ExhaustOptions["onProgress"]): number {
    this.#canonical(this.#first, this.#form)
    this.#visited.add(this.#form, none, this.#maxStates)

    for (let depth = 0; ; depth++) {
      const end = this.#visited.size
      for (; this.#current < end; this.#current++) {
        this.#visited.read(this.#current, this.#row)
        const hasStopped = this.#moves.expand(this.#row, this)
        if (hasStopped) return this.#visited.size > end ? depth + 1 : depth
      }
      onProgress?.({ states: this.#visited.size, depth })
      if (this.#visited.size === end) return depth
    }
  }

  onStep(row: Int32Array, serverStep: number): boolean {
    this.violation = this.#checker.step(serverStep) ?? this.#checker.state(row, serverStep)
    return this.violation !== null
  }

  onMoveEnd(row: Int32Array, serverStep: number): boolean {
    if (serverStep !== none) this.violation = this.#checker.step(serverStep)
    if (this.violation) return true

    this.#canonical(row, this.#form)
    switch (this.#visited.add(this.#form, this.#current, this.#maxStates)) {
      case "known":
        return false
      case "full":
        this.complete = false
        return true
      case "new":
        if (serverStep !== none) this.violation = this.#checker.state(row, serverStep)
        return this.violation !== null
    }
  }

  /**
   * Returns the actions that lead to the violation. Only canonical forms are stored, and servers may have been renamed
   * from one form to the next, so each move has to be found again, starting from a state that has the original names.
   */
  pathToViolation(): readonly Action[] {
    const forms: Int32Array[] = []
    for (let number = this.#current; number > 0; number = this.#visited.parent(number)) {
      const form = this.#first.slice()
      this.#visited.read(number, form)
      forms.push(form)
    }

    const actions: Action[] = []
    let row = this.#first
    for (const goal of forms.reverse()) {
      row = this.#follow(row, (next) => {
        this.#canonical(next, this.#form)
        return this.#form.every((number, i) => number === goal[i])
      })
      actions.push(...this.#moves.actions())
    }

    this.#follow(row, () => false) // the last move has no goal: it ends at the violation
    return [...actions, ...this.#moves.actions()]
  }

  /** Tries the moves from a state until one reaches the goal or a violation. */
  #follow(row: Int32Array, isGoal: (next: Int32Array) => boolean): Int32Array {
    const isViolation = (next: Int32Array, serverStep: number) =>
      serverStep !== none && (this.#checker.step(serverStep) ?? this.#checker.state(next, serverStep)) !== null

    let reached = row
    this.#moves.expand(row, {
      onStep: isViolation,
      onMoveEnd: (next, serverStep) => {
        if (!isGoal(next) && !isViolation(next, serverStep)) return false
        reached = next.slice()
        return true
      },
    })
    return reached
  }
}
