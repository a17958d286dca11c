// Tries every schedule within some bounds. To fit millions of cluster states in memory, each is stored as a *row*: a
// short array of numbers, which `exhaust/space.ts` defines.

import type { Action, Exhausted, ExhaustOptions, Violation } from "../../projects/08-testing/contract.ts"
import { properties as figure3 } from "./properties.ts"
import { replay } from "./world.ts"
import { Arena } from "./exhaust/row-set.ts"
import { Judge } from "./exhaust/property-checker.ts"
import { SingleActions, type Moves, type Visitor } from "./exhaust/moves.ts"
import { Rounds } from "./exhaust/rounds.ts"
import { none, Space } from "./exhaust/space.ts"
import { withoutSymmetry, upToNames, type Canonical } from "./exhaust/symmetry.ts"

export function exhaust({
  raft,
  bounds,
  mode = "messages",
  symmetry = true,
  properties = figure3,
  maxStates = Number.POSITIVE_INFINITY,
  onProgress,
}: ExhaustOptions): Exhausted {
  const space = new Space(raft, bounds, properties)
  const moves = mode === "rounds" ? new Rounds(space) : new SingleActions(space)
  const judge = new Judge(space, properties)
  const breadth = new BreadthFirstSearch(
    moves,
    symmetry ? upToNames(space) : withoutSymmetry,
    judge,
    space.begin(),
    maxStates,
  )

  const depth = breadth.run(onProgress)
  const { violation } = breadth
  const schedule = violation && { servers: bounds.servers, actions: breadth.pathToViolation() }
  return {
    states: breadth.states,
    depth,
    complete: breadth.complete && violation === null,
    // The replay describes the violation using the schedule's server names.
    found: schedule && { schedule, violation: replay(raft, schedule, properties).violation ?? violation },
    never: judge.never,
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
  readonly #judge: Judge
  readonly #first: Int32Array
  readonly #maxStates: number
  readonly #arena: Arena
  /** The state being expanded. */
  readonly #row: Int32Array
  /** The canonical form of its most recent successor. */
  readonly #form: Int32Array
  /** The position in the arena of the state being expanded. */
  #current = 0

  constructor(moves: Moves, canonical: Canonical, judge: Judge, first: Int32Array, maxStates: number) {
    this.#moves = moves
    this.#canonical = canonical
    this.#judge = judge
    this.#first = first
    this.#maxStates = maxStates
    this.#arena = new Arena(first.length)
    this.#row = first.slice()
    this.#form = first.slice()
  }

  get states(): number {
    return this.#arena.size
  }

  /** @returns the distance of the farthest state found */
  run(onProgress: ExhaustOptions["onProgress"]): number {
    this.#canonical(this.#first, this.#form)
    this.#arena.add(this.#form, none, this.#maxStates)

    for (let depth = 0; ; depth++) {
      const end = this.#arena.size
      for (; this.#current < end; this.#current++) {
        this.#arena.read(this.#current, this.#row)
        const hasStopped = this.#moves.expand(this.#row, this)
        if (hasStopped) return this.#arena.size > end ? depth + 1 : depth
      }
      onProgress?.({ states: this.#arena.size, depth })
      if (this.#arena.size === end) return depth
    }
  }

  passing(row: Int32Array, serverStep: number): boolean {
    this.violation = this.#judge.step(serverStep) ?? this.#judge.state(row, serverStep)
    return this.violation !== null
  }

  arrived(row: Int32Array, serverStep: number): boolean {
    if (serverStep !== none) this.violation = this.#judge.step(serverStep)
    if (this.violation) return true

    this.#canonical(row, this.#form)
    switch (this.#arena.add(this.#form, this.#current, this.#maxStates)) {
      case "known":
        return false
      case "full":
        this.complete = false
        return true
      case "new":
        if (serverStep !== none) this.violation = this.#judge.state(row, serverStep)
        return this.violation !== null
    }
  }

  /**
   * Returns the actions that lead to the violation. Only canonical forms are stored, and servers may have been renamed
   * from one form to the next, so each move has to be found again, starting from a state that has the original names.
   */
  pathToViolation(): readonly Action[] {
    const forms: Int32Array[] = []
    for (let number = this.#current; number > 0; number = this.#arena.parent(number)) {
      const form = this.#first.slice()
      this.#arena.read(number, form)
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
      serverStep !== none && (this.#judge.step(serverStep) ?? this.#judge.state(next, serverStep)) !== null

    let reached = row
    this.#moves.expand(row, {
      passing: isViolation,
      arrived: (next, serverStep) => {
        if (!isGoal(next) && !isViolation(next, serverStep)) return false
        reached = next.slice()
        return true
      },
    })
    return reached
  }
}
