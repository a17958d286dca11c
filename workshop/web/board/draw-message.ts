/**
 * Draws a message: a bubble with what it carries, and an arrow from its sender to its receiver. The bubble lies in a
 * gutter, a strip below a server's row, so it covers nothing. The functions return SVG text, and lengths are in pixels.
 */
import {
  badgeX,
  drawEntry,
  drawLabels,
  isNarrow,
  labelX,
  middleOf,
  nameNumber,
  rowHeight,
  spanOf,
  truncate,
  type Columns,
} from "./draw-row.ts"
import type { CarriedEntries, ShownMessage } from "./message.ts"
import { box, boxHeight, group, lines, path, termColour, translate, type Span } from "./shapes.ts"

/** From the lower edge of one row to the upper edge of the next, with and without a gutter between them. */
export const gutterHeight = 64
export const rowGap = 6

/**
 * Chooses a message's gutter, and returns the server whose row is above that gutter. The gutter is next to the
 * receiver, on the side of the sender.
 */
export function gutterOf({ from, to }: Pick<ShownMessage, "from" | "to">, servers: readonly string[]): string {
  // The client is above all servers, and has no gutter of its own.
  const beside = servers.indexOf(to === "client" ? from : to)
  const comesFromBelow = servers.indexOf(from) > beside
  return servers[comesFromBelow ? beside : Math.max(0, beside - 1)] ?? ""
}

/** The y of the middle of the sender's row, the receiver's row, and the message's gutter. */
interface Route {
  readonly from: number
  readonly to: number
  readonly gutter: number
}

/** 1 for down, -1 for up, and 0 for neither. */
type Direction = number

const touchesGutter = (row: number, gutter: number): boolean =>
  Math.abs(row - gutter) === (rowHeight + gutterHeight) / 2

/** In bold, a longer detail would run into the bubble. */
const maxBoldDetail = 11

export function drawMessage(message: ShownMessage, columns: Columns, route: Route): string {
  const { from, to, label = `${from} to ${to}`, term, detail, carries, motion = "" } = message
  const labels = drawLabels(labelX - 8, [
    { words: label, style: "xs grey" },
    { words: term === undefined ? undefined : `term ${term}`, style: `xs ${termColour(term ?? 0)}` },
    { words: detail, style: (detail?.length ?? 0) > maxBoldDetail ? "xs" : "xs b" },
  ])

  const pointing = touchesGutter(route.to, route.gutter) ? Math.sign(route.to - route.gutter) : 0
  const content =
    carries && fitsColumns(carries, columns)
      ? drawCarried(carries, columns, pointing)
      : drawWords(wordsOnRoute(message, route), columns, pointing)
  const bubble = group(route.to > route.gutter ? "bubble down" : "bubble up", content)

  return group(`in-flight ${motion}`.trim(), translate(0, route.gutter, labels, bubble), drawArrow(route, message))
}

/**
 * Returns the lines in a message's bubble. A reader assumes that a message passes between the two rows around it. If it
 * does not, and the second line is free, that line names the sender or the client.
 */
function wordsOnRoute({ from, to, words }: ShownMessage, route: Route): readonly string[] {
  if (words.length > 1) return words
  if (to === "client") return [...words, "to the client"]
  return touchesGutter(route.from, route.gutter) ? words : [...words, `from ${from}`]
}

/** A faint line through an empty gutter, which shows that the gap between two servers is the network. */
export const drawEmptyGutter = (gutter: number): string =>
  `<path d="M${badgeX} ${gutter - 24}v49" class="stroke grey" stroke-dasharray="0 8" opacity="0.6"/>`

/** How far a bubble reaches beyond the entries in it. */
const bubblePadding = 4

/** An outline around a span. Its tip is at x = `tip`, and points at the receiver if that is next to it. */
function drawBubble(span: Span, tip: number, pointing: Direction): string {
  const radius = Math.min(10, span.width / 4)
  const sign = pointing || 1
  const near = sign * (boxHeight / 2 + bubblePadding)
  const far = -near
  const turn = sign * radius
  const left = span.x - bubblePadding
  const right = span.x + span.width + bubblePadding

  const outline = [
    `M${left + radius} ${far}`,
    `H${right - radius}q${radius} 0 ${radius} ${turn}`, // the edge that is far from the receiver, and a corner
    `V${near - turn}q0 ${turn} ${-radius} ${turn}`, // the right edge
    `H${tip + 7}l-7 ${pointing * 7}l-7 ${-pointing * 7}`, // the near edge, up to and including the tip
    `H${left + radius}q${-radius} 0 ${-radius} ${-turn}`, // the rest of the near edge
    `V${far + turn}q0 ${-turn} ${radius} ${-turn}z`, // the left edge
  ]
  return path(outline.join(""), "envelope")
}

const spanOfCarried = ({ prevIndex, entries }: CarriedEntries, columns: Columns): Span =>
  spanOf(columns, Math.max(1, prevIndex), prevIndex + entries.length)

function fitsColumns(carried: CarriedEntries, columns: Columns): boolean {
  const { x, width } = spanOfCarried(carried, columns)
  return carried.prevIndex >= 0 && x >= columns.left && x + width <= columns.width
}

/**
 * Draws a bubble with the entries of an AppendEntries, in the same columns as the logs. Its tip points at the entry
 * that the receiver checks.
 */
function drawCarried(carried: CarriedEntries, columns: Columns, pointing: Direction): string {
  const { prevIndex, entries } = carried
  const bubble = drawBubble(spanOfCarried(carried, columns), middleOf(columns, Math.max(1, prevIndex)), pointing)
  const previous = prevIndex > 0 ? drawPrevious(carried, columns) : ""
  const boxes = entries.map((entry, i) => drawEntry(entry, spanOf(columns, prevIndex + 1 + i), false))
  return bubble + previous + boxes.join("")
}

function drawPrevious({ prevIndex, prevTerm }: CarriedEntries, columns: Columns): string {
  const span = spanOf(columns, prevIndex)
  const inFull =
    prevTerm === undefined
      ? ["after", nameNumber("entry", prevIndex, span)]
      : ["prev", nameNumber("term", prevTerm, span)]
  const words = isNarrow(columns) ? [String(prevTerm ?? "")] : inFull
  const colour = prevTerm === undefined ? "grey" : termColour(prevTerm)
  return group(colour, box(span, words, "dashed"))
}

/**
 * The estimated width of a character in a bubble's first and second line, since text cannot be measured without a
 * browser.
 */
const characterWidth = { first: 8, second: 6.2 }

function drawWords([first = "", second = ""]: readonly string[], columns: Columns, pointing: Direction): string {
  const room = columns.width - columns.left - 2 * bubblePadding
  const shown = [
    truncate(first, Math.floor(room / characterWidth.first)),
    truncate(second, Math.floor(room / characterWidth.second)),
  ]

  const textWidth = Math.max(first.length * characterWidth.first, second.length * characterWidth.second)
  const span = { x: columns.left, width: Math.min(Math.round(textWidth) + 28, room) }
  return drawBubble(span, span.x + 22, pointing) + lines(span, shown.filter(Boolean))
}

/**
 * Draws a message's arrow. It goes straight through the gutter if the sender and the receiver are on either side of it,
 * and otherwise around the servers, on their left.
 */
function drawArrow({ from, to, gutter }: Route, { motion, term = 0 }: ShownMessage): string {
  const sign = Math.sign(to - from)
  const turn = 6 * sign
  const reach = sign * (gutterHeight / 2 - 4)

  const isStraight = touchesGutter(from, gutter) && touchesGutter(to, gutter)
  const line = isStraight
    ? `M${badgeX} ${gutter - reach}V${gutter + reach}`
    : `M-2 ${from}h-3q-6 0 -6 ${turn}V${to - turn}q0 ${turn} 6 ${turn}h3`
  const head = isStraight ? `m-5 ${-turn}l5 ${turn}l5 ${-turn}` : "m-4 -4l4 4l-4 4"

  const dot = `<circle r="5.5" class="dot solid ${termColour(term)}" style="offset-path:path('${line}')"/>`
  return path(line + head, "stroke grey") + (motion === "travels" ? dot : "")
}
