/**
 * Replays a player's winning moves on another Raft (the correct one, or the student's), and finds the step at which
 * that Raft prevents the safety violation. Such a replay is called a "trial".
 */
import { differenceIn, resultOn, type FlawDifference } from "./flaw.ts"
import type { Playable, RaftPair } from "./game.ts"
import { anyHarmIn, type Harm } from "./harm.ts"
import { parseMoves, type Move } from "./moves.ts"
import { newNearMisses } from "./near-misses.ts"
import { playAll, type PlayedMove } from "./play.ts"
import { newGameState, type GameRaft } from "./game-state.ts"
import { narrate, type Narration } from "./narration.ts"

/** The step at which the replayed Raft first avoids the flawed Raft's mistake. */
interface TurningPoint extends FlawDifference {
  /** The move, counted from 0. */
  readonly at: number
  /** The guards, handlers and triggers that acted in the step. */
  readonly because: readonly string[]
}

export interface RaftTrial {
  readonly narrations: readonly Narration[]
  /** The first harm of any kind, or the first error, with the move in which it happens. */
  readonly broken: (Harm & { readonly at: number }) | null
  /** The first step that the flawed Raft would get wrong and this one does not; `null` if the moves lead to none. */
  readonly turningPoint: TurningPoint | null
}

/**
 * Plays the moves on `raft`. Unlike in a game, a move that fails is not undone, so a safety violation during that move
 * is still found.
 */
export function replayOnRaft(raft: GameRaft, level: Playable, raftPair: RaftPair, moves: readonly Move[]): RaftTrial {
  const opening = parseMoves(level.start)
  const withOpening = playAll(raft, newGameState(raft, level.servers), [...opening, ...moves])
  const playerMoves = withOpening.slice(opening.length)

  const noRemarks = () => []
  return {
    narrations: playerMoves.map((played) => narrate(played, noRemarks, newNearMisses(played, level.goal))),
    broken: firstHarmIn(withOpening, opening.length),
    turningPoint: turningPointIn(playerMoves, raftPair),
  }
}

function firstHarmIn(moves: readonly PlayedMove[], openingLength: number): RaftTrial["broken"] {
  for (const [i, { after, failure }] of moves.entries()) {
    // An error on the way to the level's first game state counts for the first move.
    const at = Math.max(0, i - openingLength)

    if (failure?.kind === "throws") {
      const { server, error } = failure
      const label = "stops with an error"
      return { at, sentence: `${server} ${label}: ${error}`, highlights: [{ target: server, label }] }
    }

    const harm = anyHarmIn(after)
    if (harm) return { at, ...harm }
  }
  return null
}

function turningPointIn(moves: readonly PlayedMove[], { flawed, real }: RaftPair): TurningPoint | null {
  for (const [at, { steps }] of moves.entries()) {
    for (const step of steps) {
      // A student's Raft may differ from the reference in harmless ways, so look only at steps in which the flaw
      // matters.
      const flawedResult = resultOn(flawed, step)
      const realResult = resultOn(real, step)
      if (!differenceIn(step, flawedResult, realResult)) continue

      const difference = differenceIn(step, flawedResult, step.result)
      if (difference) return { ...difference, at, because: step.result.because }
    }
  }
  return null
}
