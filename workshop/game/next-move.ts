/** The last hint: what to do next, from wherever the player has got to. */
import { harmIn } from "./harm.ts"
import { startOf, type Level } from "./level.ts"
import { formatMove, renamingsOf, type Move } from "./moves.ts"
import { offeredMoves } from "./offers.ts"
import { counts, play, playAll } from "./play.ts"
import type { GameRaft, Position } from "./position.ts"
import { solve, type Puzzle } from "./solve.ts"

export type Advice =
  /** `left` is the number of moves to a win, including this one. */
  | { readonly kind: "move"; readonly move: string; readonly left: number }
  /** No win was found from here, but there is one after the first `keep` moves. */
  | { readonly kind: "undo"; readonly keep: number }

/** About half a second on a laptop. */
const tries = 30_000

export const puzzleOf = ({ tools, goal }: Level, raft: GameRaft): Puzzle => ({
  raft,
  movesIn: (position) => offeredMoves(position, tools),
  isWon: (position) => harmIn(position, goal) !== null,
})

/** Following this advice always ends in a win, unless the level has none. */
export function nextMove(level: Level, raft: GameRaft, moves: readonly Move[]): Advice {
  const puzzle = puzzleOf(level, raft)
  const start = startOf(level, raft)
  const positions = [start, ...playAll(raft, start, moves).map(({ after }) => after)]
  const here = positions.at(-1) ?? start
  const endings = endingsOf(
    level,
    start.nodes.map(({ id }) => id),
  )
  const par = endings.at(-1)?.length ?? 0
  const known = endings.find((ending) => wins(puzzle, here, ending))
  const isBest = known !== undefined && moves.length + known.length === par
  const found = isBest ? undefined : solve(puzzle, here, { depth: (known?.length ?? Infinity) - 1, tries })
  const line = found?.kind === "win" ? found.moves : known
  if (line?.[0]) return { kind: "move", move: formatMove(line[0]), left: line.length }
  const keep = positions.findLastIndex((position) => endings.some((ending) => wins(puzzle, position, ending)))
  return { kind: "undo", keep: Math.max(0, keep) }
}

/**
 * The last moves of the level's solution, with the servers in any roles, shortest first. A search cannot see that far
 * in time.
 */
function endingsOf({ solution }: Level, servers: readonly string[]): readonly (readonly Move[])[] {
  const renamed = renamingsOf(solution ?? "", servers)
  return renamed.flatMap((line) => line.map((_, i) => line.slice(i))).toSorted((a, b) => a.length - b.length)
}

function wins({ raft, movesIn, isWon }: Puzzle, start: Position, moves: readonly Move[]): boolean {
  let position = start
  for (const move of moves) {
    if (!movesIn(position, Infinity).map(formatMove).includes(formatMove(move))) return false
    const played = play(raft, position, move)
    if (!counts(played)) return false
    position = played.after
  }
  return isWon(position)
}
