/** Draws a log that shows only its terms. In a text or a table, it is written as inline code: `terms 1 1 3`. */
import { drawEntry } from "../../../web/board/draw-row.ts"
import { boxHeight } from "../../../web/board/shapes.ts"

/** The terms in a text such as `terms 1 1 3`, or `undefined` if the text is something else. */
export function termsIn(text: string): readonly number[] | undefined {
  return /^terms ([\d ]+)$/.exec(text)?.[1]?.split(" ").map(Number)
}

/** An entry of this width shows only its term. The pitch is the distance from one entry to the next. */
const entryWidth = 32
export const entryPitch = 36

/** Draws a box for each entry. The log begins at x = 0, and its middle is at y = 0. */
export function Log({ terms }: { readonly terms: readonly number[] }) {
  const entries = terms.map((term, i) => drawEntry({ term }, { x: i * entryPitch, width: entryWidth }, false))
  return <g class="drawing log" dangerouslySetInnerHTML={{ __html: entries.join("") }} />
}

export function InlineLog({ terms }: { readonly terms: readonly number[] }) {
  const viewBox = `-2 ${-boxHeight / 2 - 2} ${terms.length * entryPitch} ${boxHeight + 4}`
  const label = `entries with the terms ${terms.join(", ")}`
  return (
    <span class="inline-log">
      <svg viewBox={viewBox} role="img" aria-label={label}>
        <Log terms={terms} />
      </svg>
    </span>
  )
}
