/**
 * The shapes that the board is made of, as SVG text. Their classes are in `page/drawing.css`. All lengths are in
 * pixels.
 */
import { escape } from "../markup.ts"

export const text = (x: number, y: number, style: string, words: string | number): string =>
  `<text x="${x}" y="${y}" class="${style}">${escape(String(words))}</text>`

export const rect = (x: number, y: number, width: number, height: number, style: string, radius = 7): string =>
  `<rect x="${x}" y="${y}" width="${width}" height="${height}" rx="${radius}" class="${style}"/>`

export const path = (outline: string, style: string): string => `<path d="${outline}" class="${style}"/>`

export const group = (style: string, ...parts: readonly string[]): string => `<g class="${style}">${parts.join("")}</g>`

export const moved = (x: number, y: number, ...parts: readonly string[]): string =>
  `<g transform="translate(${x} ${y})">${parts.join("")}</g>`

/** The name of a term's colour in `colours.css`, which is also a class. The colours repeat after eight terms. */
export const termColour = (term: number): string => `t${term > 0 ? ((Math.ceil(term) - 1) % 8) + 1 : 0}`

/** The same colour as an element's `style`. */
export const termStyle = (term: number): string => `--c:var(--${termColour(term)})`

export const boxHeight = 38

/** The left edge and the width of a box, whose middle is at y = 0. */
export interface Place {
  readonly x: number
  readonly width: number
}

/** One or two lines of text, in the middle of a place. */
export function lines({ x, width }: Place, [first = "", second]: readonly string[]): string {
  const middle = x + width / 2
  const style = width < 100 && first.length * 9.5 > width ? "mid b xs" : "mid b"
  if (second === undefined) return text(middle, 5, style, first)
  return text(middle, -2, style, first) + text(middle, 13, "mid xs", second)
}

export const box = (place: Place, words: readonly string[], outline = "box"): string =>
  rect(place.x, -boxHeight / 2, place.width, boxHeight, outline, Math.min(7, Math.floor(place.width / 4))) +
  lines(place, words)
