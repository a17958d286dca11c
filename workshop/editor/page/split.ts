/** Says how two panes share their room, and remembers that for the next visit. */
import type { Work } from "./work.ts"

export type Side = "first" | "second"

/** A pane that is any smaller is of no use, and can be folded instead. */
export const minPercent = 15
export const maxPercent = 100 - minPercent

export class Split {
  /** The first pane's share, while neither is folded. */
  percent: number
  folded: Side | undefined

  readonly defaultPercent: number
  readonly #path: string
  readonly #work: Work
  readonly #onChange: () => void

  constructor(name: string, defaultPercent: number, work: Work, onChange: () => void) {
    this.defaultPercent = defaultPercent
    this.#path = `.workshop/layout/${name}`
    this.#work = work
    this.#onChange = onChange

    const folded = work.text(`${this.#path}/folded`)
    this.folded = folded === "first" || folded === "second" ? folded : undefined
    this.percent = withinLimits(Number(work.text(`${this.#path}/percent`)) || defaultPercent)
  }

  resize(percent: number): void {
    this.percent = withinLimits(percent)
    this.#work.write(`${this.#path}/percent`, String(this.percent))
    this.fold(undefined)
  }

  fold(side: Side | undefined): void {
    this.folded = side
    this.#work.write(`${this.#path}/folded`, side ?? "")
    this.#onChange()
  }

  unfold(side: Side): void {
    if (this.folded === side) this.fold(undefined)
  }
}

const withinLimits = (percent: number): number => Math.max(minPercent, Math.min(maxPercent, percent))
