/** What a level consists of. The levels themselves are in `levels/`. */
import type { Goal } from "./harm.ts"
import { parseMoves, type MoveType } from "./moves.ts"
import { playAll } from "./play.ts"
import { newPosition, type GameRaft, type Position } from "./position.ts"

/** What a game starts with: a Raft, a first position, and the kinds of move on offer. */
export interface GameSetup {
  /** The name in URLs and commands. It must never change. */
  readonly id: string
  readonly title: string
  /** A name from the lab's `changedRafts`, or `reference`. */
  readonly raft: string
  /** The Raft without the flaw. */
  readonly real: "reference" | "reference-11"
  readonly servers: number
  /** The moves that lead to the first position. */
  readonly start: string
  readonly moveTypes: readonly MoveType[]
}

export interface Level extends GameSetup {
  readonly flaw: string
  readonly goal: Goal
  /** The goal in this level's words. */
  readonly task: string
  /** One sentence after a win: which rule would have stopped it, and in which project one writes that rule. */
  readonly victory: string
  /** Explains a word or a move that is new in this level. */
  readonly introduction?: string
  /** Each says more than the one before. After the last, a hint is the next move. */
  readonly hints: readonly string[]
  /** A shortest win, whose length earns a star; `null` if this Raft cannot be broken. */
  readonly solution: string | null
  readonly rule: TaughtRule
  /**
   * The reasons that a player can give for "it cannot be broken". A level with these does not reveal the length of its
   * shortest win.
   */
  readonly claims?: readonly SafetyClaim[]
  /** The export of a project that follows the rule. With this, a win can be replayed on the student's own Raft. */
  readonly decidedIn?: { readonly project: number; readonly name: string }
  /** The part of the course that ends with this level. `chapter` is for project 11. */
  readonly challenge?: { readonly project: number; readonly chapter?: number }
}

/** What a level teaches. */
export interface TaughtRule {
  readonly name: string
  readonly text: string
  /** In the paper. */
  readonly section: string
}

/** A reason that a player can give for "it cannot be broken", and the game's reply to it. */
export interface SafetyClaim {
  readonly reason: string
  readonly isRight: boolean
  readonly reply: string
}

export interface LevelGroup {
  readonly title: string
  readonly levels: readonly Level[]
}

/** The number of moves in a shortest win; `null` if the level cannot be broken. */
export const fewestMovesOf = ({ solution }: Level): number | null =>
  solution === null ? null : parseMoves(solution).length

/** The position in which the player makes the first move. */
export function startOf(setup: Pick<GameSetup, "servers" | "start">, raft: GameRaft): Position {
  const empty = newPosition(raft, setup.servers)
  const opening = playAll(raft, empty, parseMoves(setup.start))
  return opening.at(-1)?.after ?? empty
}

/** Most levels have three servers, and begin after n1 has been elected. */
export const defaultSetup = {
  real: "reference",
  servers: 3,
  start: "elect n1 with n2",
  moveTypes: ["elect", "write", "copy"],
} as const
