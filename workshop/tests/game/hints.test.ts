/** Tests the game's "Next move" hint: following it always leads to a win. */
import { expect, test } from "vitest"
import { playGame } from "../../game/game.ts"
import { levels } from "../../game/levels/index.ts"
import { formatMoves, parseMoves, type Move } from "../../game/moves.ts"
import { nextMove } from "../../game/next-move.ts"
import { raftsFor, randomGame, solutionOf } from "./games.ts"

const breakable = levels.filter(({ solution }) => solution !== null)

test.each(breakable)(
  "$id: the hints lead to a win, and from the start they do so in the fewest moves",
  async (level) => {
    const raftPair = await raftsFor(level)

    /** Makes the moves in `start`, and then follows the hints until the game is won. Returns all moves. */
    function followHints(start: readonly Move[]): readonly Move[] {
      let moves = start
      let left = Infinity

      for (;;) {
        const game = playGame(level, raftPair, moves)
        const isWon = game.harm !== null
        if (isWon) return moves
        expect(game.refused, formatMoves(moves)).toBeNull()

        // Each hint gets closer, so this loop ends. Only the first may go back.
        const advice = nextMove(level, raftPair.flawed, moves)
        if (advice.kind === "undo") {
          expect(moves).toBe(start)
          expect(advice.keep).toBeLessThan(moves.length)
          moves = moves.slice(0, advice.keep)
        } else {
          expect(advice.left, formatMoves(moves)).toBeLessThan(left)
          moves = [...moves, ...parseMoves(advice.move)]
          left = advice.left
        }
      }
    }

    expect(followHints([])).toHaveLength(solutionOf(level).length)

    const opening = randomGame(level, raftPair, { seed: levels.indexOf(level), length: 4 })
    followHints(opening.moves)
  },
)
