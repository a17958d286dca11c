/** The last hint never leaves a player stuck. */
import { expect, test } from "vitest"
import { playGame } from "../../game/game.ts"
import { levels } from "../../game/levels/index.ts"
import { formatMoves, parseMoves, type Move } from "../../game/moves.ts"
import { nextMove } from "../../game/next-move.ts"
import { raftsFor, randomGame, solutionOf } from "./games.ts"

const breakable = levels.filter(({ solution }) => solution !== null)

test.each(breakable)("$id: the hints lead to a win, and from the start they do so in par", async (level) => {
  const rafts = await raftsFor(level)
  const follow = (start: readonly Move[]): readonly Move[] => {
    let moves = start
    let left = Infinity
    for (let game = playGame(level, rafts, moves); !game.harm; game = playGame(level, rafts, moves)) {
      expect(game.refused, formatMoves(moves)).toBeNull()
      const advice = nextMove(level, rafts.flawed, moves)
      // Each hint gets closer, so this loop ends. Only the first may go back.
      if (advice.kind === "undo") expect([moves === start, advice.keep < moves.length]).toEqual([true, true])
      else expect(advice.left, formatMoves(moves)).toBeLessThan(left)
      if (advice.kind === "undo") moves = moves.slice(0, advice.keep)
      else [moves, left] = [[...moves, ...parseMoves(advice.move)], advice.left]
    }
    return moves
  }
  expect(follow([])).toHaveLength(solutionOf(level).length)
  follow(randomGame(level, rafts, levels.indexOf(level), 4).moves)
})
