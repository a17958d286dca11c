/** What a level consists of. The levels themselves are in `levels/`. */
import type { Goal } from "./harm.ts"
import { parseMoves, type MoveType } from "./moves.ts"
import { playAll } from "./play.ts"
import { newGameState, type GameRaft, type GameState } from "./game-state.ts"

/** What a game starts with: a Raft, a first game state, and the kinds of move on offer. */
export interface GameSetup {
  /** The name in URLs and commands. It must never change. */
  readonly id: string
  readonly title: string
  /** The Raft to play on: `reference`, or the id of a planted bug (see `raft/loader/changed-rafts.ts`). */
  readonly raft: string
  /** The Raft without the flaw. */
  readonly real: "reference" | "reference-11"
  readonly servers: number
  /** The moves that lead to the first game state. */
  readonly start: string
  readonly moveTypes: readonly MoveType[]
}

export interface Level extends GameSetup {
  /** Tells the player what this level's Raft does wrong. */
  readonly flaw: string
  readonly goal: Goal
  /** Tells the player the goal. */
  readonly task: string
  /** One sentence after a win: which rule would have stopped it, and in which project one writes that rule. */
  readonly victory: string
  /** Explains a word or a move that is new in this level. */
  readonly introduction?: string
  /** Hints, each more revealing than the one before. After the last, the game suggests the next move instead. */
  readonly hints: readonly string[]
  /** A shortest win, whose length earns a star; `null` if this Raft cannot be broken. */
  readonly solution: string | null
  readonly rule: TaughtRule
  /**
   * The reasons that a player can give for "it cannot be broken". A level with these does not reveal the length of its
   * shortest win.
   */
  readonly claims?: readonly SafetyClaim[]
  /**
   * The project, and the name of its export, in which a student implements this level's rule. If it is given, a win can
   * be replayed on the student's own Raft.
   */
  readonly decidedIn?: { readonly project: number; readonly name: string }
  /** The project (or chapter of project 11) after which a student is offered this level as a challenge. */
  readonly challenge?: { readonly project: number; readonly chapter?: number }
}

/** What a level teaches. */
export interface TaughtRule {
  readonly name: string
  readonly text: string
  /** The section of the Raft paper that has the rule. */
  readonly section: string
}

/** A reason that a player can give for "it cannot be broken", and the game's reply to it. */
interface SafetyClaim {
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

/** The game state in which the player makes the first move. */
export function startOf(setup: Pick<GameSetup, "servers" | "start">, raft: GameRaft): GameState {
  const empty = newGameState(raft, setup.servers)
  const opening = playAll(raft, empty, parseMoves(setup.start))
  return opening.at(-1)?.after ?? empty
}

/** Most levels have three servers, and begin after n1 has been elected. */
export const defaultSetup = {
  real: "reference",
  servers: 3,
  start: "elect n1 with n2",
  moveTypes: ["elect", "write", "replicate"],
} as const
