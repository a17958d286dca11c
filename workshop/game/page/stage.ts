/** Plays a story on the board: each message travels, and then its effects appear. */
import { termStyle } from "../../web/board/shapes.ts"
import { html, type Markup } from "../../web/markup.ts"
import type { Position } from "../position.ts"
import { sentencesIn, type Flight, type Sentence, type Story } from "../story.ts"

/** In milliseconds: long enough to read a few words. */
const flightTime = 750

export class Stage {
  /** While a story plays: what has happened so far. */
  now: { readonly position: Position; readonly sentences: readonly Sentence[] } | null = null
  #run: object | null = null
  #animation: Animation | null = null
  readonly #draw: () => void

  constructor(draw: () => void) {
    this.#draw = draw
  }

  /** Resolves when the story has ended or was skipped. With reduced motion, that is at once. */
  async play(story: Story): Promise<void> {
    this.skip()
    const run = (this.#run = {})
    const beats = matchMedia("(prefers-reduced-motion: reduce)").matches ? [] : story.beats
    this.now = { position: story.before, sentences: [] }
    for (const { flight, sentences, after } of beats) {
      this.#draw()
      if (flight) await this.#fly(flight)
      if (this.#run !== run) return
      this.now = { position: after, sentences: [...(this.now?.sentences ?? []), ...sentences] }
    }
    this.skip()
    this.#draw()
  }

  skip(): void {
    this.#run = this.now = null
    this.#animation?.finish()
  }

  /** The message leaves its sender, swings out to where it covers no name, and enters its receiver. */
  async #fly({ from, to, words, term }: Flight): Promise<void> {
    const table = document.getElementById("table")
    const [start, end] = [from, to].map((place) =>
      document.querySelector(`[data-place="${place}"]`)?.getBoundingClientRect(),
    )
    if (!table || !start || !end) return
    const pill = Object.assign(document.createElement("div"), { className: "message flight", ariaHidden: "true" })
    pill.textContent = `${end.top > start.top ? "↓" : "↑"} ${words}`
    pill.style.cssText = termStyle(term)
    table.append(pill)
    const { top, left } = table.getBoundingClientRect()
    const [y0, y1] = [start, end].map((box) => box.top + box.height / 2 - top - pill.offsetHeight / 2)
    const near = start.left - left + 12
    const far = start.left - left + 64
    this.#animation = pill.animate(
      [
        { translate: `${near}px ${y0}px`, scale: 0.3, opacity: 0.5 },
        { translate: `${far}px ${y0}px`, scale: 1, opacity: 1, offset: 0.15, easing: "ease-in-out" },
        { translate: `${far}px ${y1}px`, scale: 1, opacity: 1, offset: 0.85 },
        { translate: `${near}px ${y1}px`, scale: 0.3, opacity: 0.5 },
      ],
      flightTime,
    )
    await this.#animation.finished
    pill.remove()
  }
}

/** Plain events run on as one paragraph. The flaw, a near miss and a failure each stand out below it. */
export function sentencesView(sentences: readonly Sentence[]): Markup {
  return html`${(["event", "flaw", "near miss", "failure"] as const).map((kind) => {
    const texts = new Set(sentences.filter((each) => each.kind === kind).map(({ text }) => text))
    return texts.size > 0 && html`<p class="${kind.replace(" ", "-")}">${[...texts].join(" ")}</p>`
  })}`
}

export const storyView = (story: Story): Markup => sentencesView(sentencesIn(story))

/** The messages of a move as a list, for those who did not see them travel. */
export function messagesView({ beats }: Story): Markup | false {
  const flights = beats.flatMap(({ flight }) => (flight ? [flight] : []))
  const name = (place: string): string => (place === "network" ? "held back" : place)
  return (
    flights.length > 0 &&
    html`<details>
      <summary>The messages of this move</summary>
      <ol>
        ${flights.map(({ from, to, words }) => html`<li>${name(from)} → ${name(to)}: ${words}</li>`)}
      </ol>
    </details>`
  )
}
