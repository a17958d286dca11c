/** Plays a story on the board: each message travels, and then its effects appear. */
import { termStyle } from "../../web/board/shapes.ts"
import { html, type Markup } from "../../web/markup.ts"
import { boundsOf } from "../../web/page/frame.ts"
import type { Position } from "../position.ts"
import { sentencesIn, type Flight, type Sentence, type Story } from "../story.ts"

/** In milliseconds: long enough to read a few words. */
const flightTime = 750

/** How far from a row's left edge a message appears and vanishes, and how far out it travels, in pixels. */
const flightInset = { near: 12, far: 64 }

export class StoryAnimator {
  /** While a story plays: what has happened so far. */
  frame: { readonly position: Position; readonly sentences: readonly Sentence[] } | null = null
  /** Identifies the current call of `play`, so that an earlier call notices that it was skipped. */
  #run: symbol | null = null
  #animation: Animation | null = null
  readonly #draw: () => void

  constructor(draw: () => void) {
    this.#draw = draw
  }

  /** Resolves when the story has ended or was skipped. With reduced motion, that is at once. */
  async play(story: Story): Promise<void> {
    this.skip()
    const run = Symbol()
    this.#run = run

    const beats = matchMedia("(prefers-reduced-motion: reduce)").matches ? [] : story.beats
    this.frame = { position: story.before, sentences: [] }
    for (const { flight, sentences, after } of beats) {
      this.#draw()
      if (flight) await this.#fly(flight)
      if (this.#run !== run) return
      this.frame = { position: after, sentences: [...(this.frame?.sentences ?? []), ...sentences] }
    }

    this.skip()
    this.#draw()
  }

  skip(): void {
    this.#run = null
    this.frame = null
    this.#animation?.finish()
  }

  /** The message leaves its sender, swings out to where it covers no name, and enters its receiver. */
  async #fly({ from, to, words, term }: Flight): Promise<void> {
    const table = document.getElementById("table")
    const start = boundsOf(`[data-place="${from}"]`)
    const end = boundsOf(`[data-place="${to}"]`)
    if (!table || !start || !end) return

    const pill = document.createElement("div")
    pill.className = "message flight"
    pill.ariaHidden = "true"
    pill.textContent = `${end.top > start.top ? "↓" : "↑"} ${words}`
    pill.style.cssText = termStyle(term)
    table.append(pill)

    const { top, left } = table.getBoundingClientRect()
    const topToCentreOn = (row: DOMRect): number => row.top + row.height / 2 - top - pill.offsetHeight / 2
    const startY = topToCentreOn(start)
    const endY = topToCentreOn(end)
    const near = start.left - left + flightInset.near
    const far = start.left - left + flightInset.far

    this.#animation = pill.animate(
      [
        { translate: `${near}px ${startY}px`, scale: 0.3, opacity: 0.5 },
        { translate: `${far}px ${startY}px`, scale: 1, opacity: 1, offset: 0.15, easing: "ease-in-out" },
        { translate: `${far}px ${endY}px`, scale: 1, opacity: 1, offset: 0.85 },
        { translate: `${near}px ${endY}px`, scale: 0.3, opacity: 0.5 },
      ],
      flightTime,
    )
    await this.#animation.finished
    pill.remove()
  }
}

/** Plain events run on as one paragraph. The flaw, a near miss and a failure each stand out below it. */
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

export const storyView = (story: Story): Markup => sentencesView(sentencesIn(story))

/** The messages of a move as a list, for those who did not see them travel. */
export function messagesView({ beats }: Story): Markup | false {
  const flights = beats.map(({ flight }) => flight).filter((flight) => flight !== null)
  if (flights.length === 0) return false

  const name = (place: string): string => (place === "network" ? "held back" : place)
  const items = flights.map(({ from, to, words }) => html`<li>${name(from)} → ${name(to)}: ${words}</li>`)
  return html`<details>
    <summary>The messages of this move</summary>
    <ol>
      ${items}
    </ol>
  </details>`
}
