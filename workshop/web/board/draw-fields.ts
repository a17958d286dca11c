/** Draws a few of a server's fields at the end of its row, one below the other. Lengths are in pixels. */
import { escape } from "../escape.ts"
import type { ShownField } from "./row.ts"
import { group, rect, text } from "./shapes.ts"

const marginRight = 9
const lineHeight = 16
const middleBaseline = 4

/** An estimate, since text cannot be measured without a browser. */
const characterWidth = 7.2
const pill = { height: 15, padding: 4, above: 11.5 }

/** The room that the fields need at the end of a row, if their values have this many digits. */
export const fieldsWidth = (digits: number): number => 124 + 2 * digits * characterWidth

export function drawFields(fields: readonly ShownField[], rowWidth: number): string {
  const firstBaseline = middleBaseline - (lineHeight * (fields.length - 1)) / 2
  return fields.map((field, i) => drawField(field, rowWidth - marginRight, firstBaseline + i * lineHeight)).join("")
}

/** A value that has changed, or that is wrong, is drawn in a filled box. */
function drawField({ name, value, was, isWrong = false }: ShownField, right: number, baseline: number): string {
  if (was === undefined && !isWrong) {
    const words = `<tspan class="grey">${escape(name)}</tspan> <tspan class="b">${escape(value)}</tspan>`
    return `<text x="${right}" y="${baseline}" class="end xs">${words}</text>`
  }

  const shown = was === undefined ? value : `${was}→${value}`
  const arrowWidth = was === undefined ? 0 : characterWidth
  const width = shown.length * characterWidth + arrowWidth + 2 * pill.padding
  const label = text(right - width - pill.padding, baseline, "end xs grey", name)
  const background = rect(right - width, baseline - pill.above, width, pill.height, "pill", pill.padding)
  return label + group(isWrong ? "bad full" : "full", background, text(right - width / 2, baseline, "mid xs b", shown))
}
