/** Plays a narration on the board: each message travels, and then its effects appear. */
import type { GameState } from "../game-state.ts"
import type { MessageInFlight, Sentence, Narration } from "../narration.ts"

/** How long a message travels, in milliseconds. It is long enough to read a few words. */
const flightTime = 850

/** What has happened so far, and the message that is travelling. */
interface NarrationFrame {
  readonly gameState: GameState
  readonly sentences: readonly Sentence[]
  readonly flight: MessageInFlight | null
}

export class NarrationAnimator {
  /** What to draw just now; `null` unless a narration is playing. */
  frame: NarrationFrame | null = null
  /** Identifies the current call of `play`, so that an earlier call notices that it was skipped. */
  #run: symbol | null = null
  readonly #draw: () => void

  constructor(draw: () => void) {
    this.#draw = draw
  }

  /**
   * Plays a narration, and resolves when it has ended or was skipped. If the player prefers reduced motion, it ends at
   * once.
   */
  async play(narration: Narration): Promise<void> {
    this.skip()
    const run = Symbol()
    this.#run = run

    const segments = matchMedia("(prefers-reduced-motion: reduce)").matches ? [] : narration.segments
    let gameState = narration.before
    const told: Sentence[] = []
    for (const { flight, sentences, after } of segments) {
      this.frame = { gameState, sentences: told, flight }
      this.#draw()
      if (flight) await new Promise((resolve) => setTimeout(resolve, flightTime))
      if (this.#run !== run) return

      gameState = after
      told.push(...sentences)
    }

    this.skip()
    this.#draw()
  }

  skip(): void {
    this.#run = null
    this.frame = null
  }
}
