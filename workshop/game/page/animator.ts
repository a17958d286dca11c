/** Plays a narration on the board: each message travels, and then its effects appear. */
import { html, type Markup } from "../../web/markup.ts"
import type { GameState } from "../game-state.ts"
import { sentencesIn, type MessageInFlight, type Sentence, type Narration } from "../narration.ts"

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

/**
 * Shows sentences grouped by kind. Ordinary events share one paragraph. The flaw, near misses and failures each get a
 * highlighted paragraph below it.
 */
export function sentencesView(sentences: readonly Sentence[]): Markup {
  const paragraphs: Markup[] = []
  for (const kind of ["event", "flaw", "near miss", "failure"] as const) {
    const texts = sentences.filter((sentence) => sentence.kind === kind).map(({ text }) => text)
    if (texts.length === 0) continue

    const withoutRepeats = [...new Set(texts)]
    paragraphs.push(html`<p class="${kind.replace(" ", "-")}">${withoutRepeats.join(" ")}</p>`)
  }
  return html`${paragraphs}`
}

export const narrationView = (narration: Narration): Markup => sentencesView(sentencesIn(narration))

/** The messages of a move as a list, for those who did not see them travel. */
export function messagesView({ segments }: Narration): Markup | false {
  const flights = segments.map(({ flight }) => flight).filter((flight) => flight !== null)
  if (flights.length === 0) return false

  const name = (endpoint: string): string => (endpoint === "network" ? "held back" : endpoint)
  const items = flights.map(({ from, to, words }) => html`<li>${name(from)} → ${name(to)}: ${words}</li>`)
  return html`<details>
    <summary>The messages of this move</summary>
    <ol>
      ${items}
    </ol>
  </details>`
}
