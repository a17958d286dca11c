/** Replays a win on another Raft, and finds the step at which that Raft saves the day. */
import { differenceIn, resultOn, type Difference } from "./flaw.ts"
import type { Playable, Rafts } from "./game.ts"
import { anyHarmIn, type Harm } from "./harm.ts"

import { parseMoves, type Move } from "./moves.ts"
import { newNearMisses } from "./near-misses.ts"
import { playAll, type Played } from "./play.ts"
import { newPosition, type GameRaft } from "./position.ts"
import { tell, type Story } from "./story.ts"

export interface TurningPoint extends Difference {
  /** The move, counted from 0. */
  readonly at: number
  /** The guards, handlers and rules that acted in the step. */
  readonly because: readonly string[]
}

export interface Trial {
  readonly stories: readonly Story[]
  /** The first harm of any kind, or the first error, with the move in which it happens. */
  readonly broken: (Harm & { readonly at: number }) | null
  /** The first step that the flawed Raft would get wrong and this one does not; `null` if the moves lead to none. */
  readonly turningPoint: TurningPoint | null
}

/** A move that this Raft refuses still has its effects, and the replay goes on. So no harm hides behind a refusal. */
export function tryOn(raft: GameRaft, level: Playable, rafts: Rafts, moves: readonly Move[]): Trial {
  const opening = parseMoves(level.start)
  const withOpening = playAll(raft, newPosition(raft, level.servers), [...opening, ...moves])
  const all = withOpening.slice(opening.length)
  const [broken = null] = withOpening.flatMap(({ after, failure }, i) => {
    // An error on the way to the level's first position counts for the first move.
    const at = Math.max(0, i - opening.length)
    if (failure?.kind === "throws") {
      const on = failure.server
      const words = "stops with an error"
      return [{ at, sentence: `${on} ${words}: ${failure.error}`, marks: [{ on, words }] }]
    }
    const harm = anyHarmIn(after)
    return harm ? [{ at, ...harm }] : []
  })
  const stories = all.map((played) => tell(played, () => [], newNearMisses(played, level.goal)))
  return { stories, broken, turningPoint: turningPointIn(all, rafts) }
}

function turningPointIn(all: readonly Played[], { flawed, real }: Rafts): TurningPoint | null {
  for (const [at, { steps }] of all.entries()) {
    for (const step of steps) {
      const wrong = resultOn(flawed, step)
      // A learner's Raft may differ from ours in harmless ways. Those are not what saves it.
      const difference = differenceIn(step, wrong, resultOn(real, step)) && differenceIn(step, wrong, step.result)
      if (difference) return { ...difference, at, because: step.result.because }
    }
  }
  return null
}
