/**
 * Finds the shortest win by breadth-first search. It proves each par, gives hints, and tells how near an answer came.
 */
import type { RaftEvent, RaftNode } from "../../projects/03-planning/contract.ts"
import type { Move } from "./moves.ts"
import { play } from "./play.ts"
import { respond, type GameRaft, type Position, type Result } from "./position.ts"

export interface Puzzle {
  readonly raft: GameRaft
  /** The moves to try. `left` is the number of moves that the search may still make, including this one. */
  readonly movesIn: (position: Position, left: number) => readonly Move[]
  readonly isWon: (position: Position) => boolean
}

export interface Limits {
  /** The most moves that a win may have. */
  readonly depth: number
  /** The most moves to try. A count, unlike a time, gives the same result on every machine. */
  readonly tries?: number
}

export type Solution =
  | { readonly kind: "win"; readonly moves: readonly Move[] }
  /** `none`: there is no win within the depth. `unknown`: the tries ran out first. */
  | { readonly kind: "none" | "unknown" }

interface Line {
  readonly position: Position
  readonly moves: readonly Move[]
}

export function solve({ raft: plain, movesIn, isWon }: Puzzle, start: Position, limits: Limits): Solution {
  const raft = new RememberingRaft(plain)
  const first = { ...start, nodes: start.nodes.map((node) => raft.unique(node)) }
  const seen = new Set([raft.keyOf(first)])
  let layer: readonly Line[] = [{ position: first, moves: [] }]
  let { tries = Infinity } = limits
  for (let depth = 1; depth <= limits.depth && layer.length > 0; depth++) {
    const next: Line[] = []
    for (const { position, moves } of layer) {
      for (const move of movesIn(position, limits.depth - depth + 1)) {
        if (tries-- === 0) return { kind: "unknown" }
        const { after, failure } = play(raft, position, move)
        if (failure) continue
        if (isWon(after)) return { kind: "win", moves: [...moves, move] }
        if (depth === limits.depth) continue
        const key = raft.keyOf(after)
        if (!seen.has(key)) next.push({ position: after, moves: [...moves, move] })
        seen.add(key)
      }
    }
    layer = next
  }
  return { kind: "none" }
}

/**
 * A search meets few different states of a single server, in very many combinations. So each step is computed only
 * once.
 */
class RememberingRaft implements GameRaft {
  readonly #raft: GameRaft
  readonly #nodes = new Map<string, RaftNode>()
  readonly #numbers = new Map<RaftNode, number>()
  readonly #results = new Map<RaftNode, Map<unknown, Result>>()

  constructor(raft: GameRaft) {
    this.#raft = raft
  }

  initialNode(id: string, servers: readonly string[]): RaftNode {
    return this.unique(this.#raft.initialNode(id, servers))
  }

  step(node: RaftNode, event: RaftEvent): Result {
    return this.#remember(node, event.type === "propose" ? event.command : event, () => this.#raft.step(node, event))
  }

  readonly restart = (node: RaftNode): RaftNode =>
    this.#remember(node, null, () => respond(this.#raft, node, { type: "restart" })).state

  /** Returns the same object for all equal states. */
  unique(node: RaftNode): RaftNode {
    const text = JSON.stringify(node)
    const known = this.#nodes.get(text)
    if (known) return known
    this.#nodes.set(text, node)
    this.#numbers.set(node, this.#numbers.size)
    return node
  }

  /** The ballots are left out, since they follow from the candidates' states. */
  keyOf({ nodes, held, saved, writes, reads }: Position): string {
    const numbers = nodes.map((node) => this.#numbers.get(node))
    const promises = saved.map(({ index, entry, term, byLeader }) => [index, entry.command, term, byLeader])
    return JSON.stringify([numbers, held, promises, writes, reads])
  }

  #remember(node: RaftNode, input: unknown, compute: () => Result): Result {
    const results = this.#results.get(node) ?? new Map<unknown, Result>()
    const known = results.get(input)
    if (known) return known
    const { state, ...rest } = compute()
    const result = { state: this.unique(state), ...rest }
    this.#results.set(node, results.set(input, result))
    return result
  }
}
