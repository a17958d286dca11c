/** Suggests the next move from any game state. The game offers this once the level's written hints are used up. */
import { harmIn } from "./harm.ts"
import { fewestMovesOf, startOf, type Level } from "./level.ts"
import { formatMove, renamingsOf, type Move } from "./moves.ts"
import { offeredMoves } from "./offers.ts"
import { isEffective, play, playAll } from "./play.ts"
import type { GameRaft, GameState } from "./game-state.ts"
import { solve, type Puzzle } from "./solve.ts"

export type MoveHint =
  /** `left` is the number of moves to a win, including this one. */
  | { readonly kind: "move"; readonly move: string; readonly left: number }
  /** No win was found from here, but there is one after the first `keep` moves. */
  | { readonly kind: "undo"; readonly keep: number }

/** The most moves that a search may try: about half a second on a laptop. */
const tries = 30_000

export const puzzleOf = ({ moveTypes, goal }: Level, raft: GameRaft): Puzzle => ({
  raft,
  movesIn: (gameState) => offeredMoves(gameState, moveTypes),
  isWon: (gameState) => harmIn(gameState, goal) !== null,
})

/**
 * Returns the next move towards a win, or how many moves to undo first. Following this advice always ends in a win,
 * unless the level has none.
 */
export function nextMove(level: Level, raft: GameRaft, moves: readonly Move[]): MoveHint {
  const puzzle = puzzleOf(level, raft)
  const start = startOf(level, raft)
  const played = playAll(raft, start, moves)
  const current = played.at(-1)?.after ?? start

  const servers = start.nodes.map(({ id }) => id)
  const suffixes = solutionSuffixesOf(level, servers)
  const knownWinFrom = (gameState: GameState) => suffixes.find((suffix) => wins(puzzle, gameState, suffix))

  // Search for a shorter win, unless the known one already finishes the level in the fewest moves.
  let win = knownWinFrom(current)
  const knownLength = win?.length ?? Infinity
  if (moves.length + knownLength !== fewestMovesOf(level)) {
    const found = solve(puzzle, current, { depth: knownLength - 1, tries })
    if (found.kind === "win") win = found.moves
  }
  if (win?.[0]) return { kind: "move", move: formatMove(win[0]), left: win.length }

  const gameStates = [start, ...played.map(({ after }) => after)]
  const keep = gameStates.findLastIndex((gameState) => knownWinFrom(gameState) !== undefined)
  return { kind: "undo", keep: Math.max(0, keep) }
}

/**
 * Returns every suffix of the level's solution, under every renaming of the servers, shortest first. Trying these is
 * quick, whereas a search would take too long to find the longer wins.
 */
function solutionSuffixesOf({ solution }: Level, servers: readonly string[]): readonly (readonly Move[])[] {
  const solutions = renamingsOf(solution ?? "", servers)
  const suffixes = solutions.flatMap((moves) => moves.map((_, i) => moves.slice(i)))
  return suffixes.toSorted((a, b) => a.length - b.length)
}

function wins({ raft, movesIn, isWon }: Puzzle, start: GameState, moves: readonly Move[]): boolean {
  let gameState = start
  for (const move of moves) {
    const offered = movesIn(gameState, Infinity).map(formatMove)
    if (!offered.includes(formatMove(move))) return false

    const played = play(raft, gameState, move)
    if (!isEffective(played)) return false
    gameState = played.after
  }
  return isWon(gameState)
}
