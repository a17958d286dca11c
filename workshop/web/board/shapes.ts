/**
 * The shapes that the board is made of, as SVG text. All lengths are in pixels. A `style` is a list of classes from
 * `page/drawing.css`, such as `mid` (centred), `b` (bold), `s` and `xs` (smaller), or `full` (filled).
 */
import { escape } from "../escape.ts"

const cornerRadius = 7

export const text = (x: number, y: number, style: string, words: string | number): string =>
  `<text x="${x}" y="${y}" class="${style}">${escape(String(words))}</text>`

export const rect = (
  x: number,
  y: number,
  width: number,
  height: number,
  style: string,
  radius = cornerRadius,
): string => `<rect x="${x}" y="${y}" width="${width}" height="${height}" rx="${radius}" class="${style}"/>`

export const path = (outline: string, style: string): string => `<path d="${outline}" class="${style}"/>`

export const group = (style: string, ...parts: readonly string[]): string => `<g class="${style}">${parts.join("")}</g>`

export const translate = (x: number, y: number, ...parts: readonly string[]): string =>
  `<g transform="translate(${x} ${y})">${parts.join("")}</g>`

const termColourCount = 8

/** The name of a term's colour in `colours.css`, which is also a class: `t0` for term 0, then `t1` to `t8` in turn. */
export function termColour(term: number): string {
  const cyclePosition = (Math.ceil(term) - 1) % termColourCount
  return term > 0 ? `t${cyclePosition + 1}` : "t0"
}

/** A `style` attribute that gives an element a term's colour. */
export const termStyle = (term: number): string => `--c:var(--${termColour(term)})`

export const boxHeight = 38

/** The left edge and the width of a box, whose middle is at y = 0. */
export interface Span {
  readonly x: number
  readonly width: number
  /** Default: `boxHeight`. */
  readonly height?: number
}

/** An estimate, since text cannot be measured without a browser. */
const boldCharacterWidth = 9.5

/** In a box that is narrower than this, a first line that does not fit gets a smaller font. */
const narrowBoxWidth = 100

const baselines = { onlyLine: 5, firstLine: -2, secondLine: 13 }

/** One or two lines of text, centred in a span. */
export function lines({ x, width, height = boxHeight }: Span, [first = "", second]: readonly string[]): string {
  const middle = x + width / 2
  const needsSmallFont = width < narrowBoxWidth && first.length * boldCharacterWidth > width
  const style = needsSmallFont ? "mid b xs" : "mid b"

  if (second === undefined) return text(middle, baselines.onlyLine, style, first)

  const secondLine = baselines.secondLine - Math.floor((boxHeight - height) / 3)
  return text(middle, baselines.firstLine, style, first) + text(middle, secondLine, "mid xs", second)
}

export function box(span: Span, words: readonly string[], outline = "box"): string {
  const { x, width, height = boxHeight } = span
  const radius = Math.min(cornerRadius, Math.floor(width / 4))
  return rect(x, -height / 2, width, height, outline, radius) + lines(span, words)
}
