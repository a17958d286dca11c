/**
 * Finds the shortest win by breadth-first search. Tests use it to check that a level has no shorter solution, the game
 * for hints, and the exam to tell how near an answer came.
 */
import type { RaftEvent, RaftNode } from "../../projects/03-planning/contract.ts"
import type { Move } from "./moves.ts"
import { play } from "./play.ts"
import { respond, type GameRaft, type GameState, type StepResult } from "./game-state.ts"

export interface Puzzle {
  readonly raft: GameRaft
  /** The moves to try. `left` is the number of moves that the search may still make, including this one. */
  readonly movesIn: (gameState: GameState, left: number) => readonly Move[]
  readonly isWon: (gameState: GameState) => boolean
}

interface SolverLimits {
  /** The most moves that a win may have. */
  readonly depth: number
  /** The most moves to try. A count, unlike a time, gives the same result on every machine. */
  readonly tries?: number
}

export type Solution =
  | { readonly kind: "win"; readonly moves: readonly Move[] }
  /** `none`: there is no win within the depth. `unknown`: the tries ran out first. */
  | { readonly kind: "none" | "unknown" }

/** A game state, and the moves that lead to it. */
interface SearchNode {
  readonly gameState: GameState
  readonly moves: readonly Move[]
}

export function solve({ raft: uncached, movesIn, isWon }: Puzzle, start: GameState, limits: SolverLimits): Solution {
  const raft = new CachingRaft(uncached)
  const first = { ...start, nodes: start.nodes.map((node) => raft.intern(node)) }
  const seen = new Set([raft.keyOf(first)])
  let layer: readonly SearchNode[] = [{ gameState: first, moves: [] }]
  let triesLeft = limits.tries ?? Infinity

  for (let depth = 1; depth <= limits.depth && layer.length > 0; depth++) {
    const next: SearchNode[] = []
    const movesLeft = limits.depth - depth + 1

    for (const { gameState, moves } of layer) {
      for (const move of movesIn(gameState, movesLeft)) {
        if (triesLeft === 0) return { kind: "unknown" }
        triesLeft--

        const { after, failure } = play(raft, gameState, move)
        if (failure) continue
        if (isWon(after)) return { kind: "win", moves: [...moves, move] }
        if (depth === limits.depth) continue

        const key = raft.keyOf(after)
        if (!seen.has(key)) next.push({ gameState: after, moves: [...moves, move] })
        seen.add(key)
      }
    }
    layer = next
  }

  return { kind: "none" }
}

const restart = { type: "restart" } as const

/**
 * Wraps a Raft, and caches the result of each step. A search meets only a few different states of a single server, in
 * very many combinations, so most steps are repeats.
 */
class CachingRaft implements GameRaft {
  readonly #raft: GameRaft
  /** Each distinct state, by its JSON. */
  readonly #nodes = new Map<string, RaftNode>()
  /** A number for each distinct state, which keeps the keys of game states short. */
  readonly #numbers = new Map<RaftNode, number>()
  /** For each state, the result of each input. */
  readonly #results = new Map<RaftNode, Map<unknown, StepResult>>()

  constructor(raft: GameRaft) {
    this.#raft = raft
  }

  initialNode(id: string, servers: readonly string[]): RaftNode {
    return this.intern(this.#raft.initialNode(id, servers))
  }

  step(node: RaftNode, event: RaftEvent): StepResult {
    // A proposal is a new object each time. Other events are reused, so they can be their own keys.
    const key = event.type === "propose" ? event.command : event
    return this.#cached(node, key, () => this.#raft.step(node, event))
  }

  readonly restart = (node: RaftNode): RaftNode =>
    this.#cached(node, restart, () => respond(this.#raft, node, restart)).state

  /** Returns the same object for all equal states. */
  intern(node: RaftNode): RaftNode {
    const text = JSON.stringify(node)
    const known = this.#nodes.get(text)
    if (known) return known

    this.#nodes.set(text, node)
    this.#numbers.set(node, this.#numbers.size)
    return node
  }

  /** A text that identifies a game state. `voteRequests` is left out, since it follows from the candidates' states. */
  keyOf({ nodes, held, saved, writes, reads }: GameState): string {
    const numbers = nodes.map((node) => this.#numbers.get(node))
    const promises = saved.map(({ index, entry, term, byLeader }) => [index, entry.command, term, byLeader])
    return JSON.stringify([numbers, held, promises, writes, reads])
  }

  #cached(node: RaftNode, input: unknown, compute: () => StepResult): StepResult {
    const results = this.#results.get(node) ?? new Map<unknown, StepResult>()
    const known = results.get(input)
    if (known) return known

    const { state, ...rest } = compute()
    const result = { state: this.intern(state), ...rest }
    results.set(input, result)
    this.#results.set(node, results)
    return result
  }
}
