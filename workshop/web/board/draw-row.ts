/**
 * Draws a server for all pages and pictures: a badge, its role and term, then its log. A colour stands for a term, but
 * never alone: the term is also written, and a violation's highlight has words and a shape.
 *
 * The functions return SVG text. Lengths are in pixels, and the middle of the row is at y = 0.
 */
import type { Index } from "../../../projects/03-planning/contract.ts"
import { drawFields } from "./draw-fields.ts"
import { lastShownIndex, type Highlight, type Row, type ShownEntry, type ShownLog } from "./row.ts"
import { box, boxHeight, group, translate, path, rect, termColour, text, type Span } from "./shapes.ts"

export const rowHeight = 52
export const badgeX = 24
export const labelX = 48
export const logX = 140

/** The pitch is the distance from one entry's left edge to the next one's. It shrinks for long logs. */
const widePitch = 54
const minPitch = 18
const gap = 4
const wideEntryWidth = widePitch - gap

/** The narrowest entry that has room for "term 1". Five of them fit on a page's board. */
const minWidthForTerm = 39

/** Estimated widths of a character, since text cannot be measured without a browser. */
const characterWidth = { index: 8, entry: 7.5, secondLine: 6.5, tag: 7.2 }

/** All rows of a board have the same columns, so that entries with the same index are above each other. */
export interface Columns {
  readonly width: number
  /** Where the log begins. */
  readonly left: number
  /** The first and last index that are shown. */
  readonly first: Index
  readonly last: Index
  readonly pitch: number
  /** The room at the end of each row on which a page puts buttons. Default: none. */
  readonly reserved?: number
}

interface ColumnOptions {
  /** How many entries of full width a row has room for. Default: four, as on a phone. */
  readonly room?: number
  readonly left?: number
  /** The most entries to show. */
  readonly most?: number
}

/**
 * Lays out the columns for these rows. Longer logs get narrower entries. If that is not enough, only the ends of the
 * logs are shown, or the part with the highlighted entry.
 */
export function columnsFor(
  rows: readonly Row[],
  { room = 4, left = logX, most = (room * widePitch) / minPitch }: ColumnOptions = {},
): Columns {
  const highlightedIndexes = rows.map(({ highlight }) => highlight?.index).filter((index) => index !== undefined)
  const logEnds = rows.map(({ log }) => lastShownIndex(log))
  const highestIndex = Math.max(0, ...highlightedIndexes, ...logEnds)
  const firstHighlighted = Math.min(...highlightedIndexes) // Infinity if nothing is highlighted
  const last = Math.min(highestIndex, firstHighlighted + most - 1)
  const count = Math.min(last, most)

  const logWidth = room * widePitch
  const pitch = Math.min(widePitch, Math.floor(logWidth / count))
  return { width: left + logWidth + gap, left, first: last - count + 1, last, pitch }
}

/** Whether all entries show their term as a bare number. */
export const isNarrow = ({ pitch }: Columns): boolean => pitch - gap < minWidthForTerm

/** Returns a label such as "term 1", or only the number if the box has no room for both. */
export function nameNumber(name: string, number: number, { width }: Span): string {
  const inFull = `${name} ${number}`
  return inFull.length * characterWidth.secondLine <= width ? inFull : String(number)
}

/** The left edge and the width of the entries from `index` to `upTo`. */
export const spanOf = ({ left, first, pitch }: Columns, index: Index, upTo = index): Span => ({
  x: left + (index - first) * pitch,
  width: (upTo - index + 1) * pitch - gap,
})

export const middleOf = (columns: Columns, index: Index): number => spanOf(columns, index).x + (columns.pitch - gap) / 2

const indexesIn = ({ first, last }: Columns): readonly Index[] =>
  Array.from({ length: last - first + 1 }, (_, i) => first + i)

/** The indexes above the rows, with their baseline at y = 0. Some are left out if they would overlap. */
export function drawIndexes(columns: Columns): string {
  const numberWidth = String(columns.last).length * characterWidth.index
  const columnsPerNumber = Math.ceil(numberWidth / columns.pitch)
  const shown = indexesIn(columns).filter((_, i) => i % columnsPerNumber === 0)
  if (shown.length === 0) return ""

  const heading = text(columns.left - 8, 0, "end", "index")
  const numbers = shown.map((index) => text(middleOf(columns, index), 0, "mid", index))
  return group("xs grey", heading, ...numbers)
}

export function drawRow(row: Row, columns: Columns): string {
  const { role, term, detail, log, highlight } = row
  const labels: readonly LabelLine[] = [
    { words: role, style: role === "leader" ? "s b" : "s" },
    { words: term === undefined ? undefined : `term ${term}`, style: `s b ${termColour(term ?? 0)}` },
    { words: detail, style: "xs grey" },
  ]

  const tag = placeTag(row, columns)
  const logBox = tag?.isAboveLog ? logBelowTag : usualLog

  return [
    drawBackground(row, columns),
    translate(badgeX, 0, drawBadge(row)),
    drawLabels(labelX, labels),
    log ? moveDown(logBox.middle, drawLog(log, columns, highlight, logBox.height)) : "",
    tag ? drawTag(tag, row, columns) : drawFields(row.fields ?? [], columns.width),
  ].join("")
}

const moveDown = (y: number, drawing: string): string => (y === 0 ? drawing : translate(0, y, drawing))

const hasViolation = ({ highlight }: Row): boolean => highlight?.label !== undefined && highlight.isEvidence !== true

function drawBackground(row: Row, { width }: Columns): string {
  let style = "row"
  if (row.isUnreachable) style += " away"
  if (hasViolation(row) || row.outline === "mistaken") style = "row violated"
  else if (row.outline === "acted") style += " acted"

  const cornerRadius = 11
  return rect(0, -rowHeight / 2, width, rowHeight, style, cornerRadius)
}

const crownOutline = "M-8-17l-2-9 6 4 4-6 4 6 6-4-2 9z"

/** A server's name in a circle around (0, 0). A leader's is filled and has a crown, and a candidate's is dashed. */
export function drawBadge({ id, role, term = 0 }: Row): string {
  const outline = role === "candidate" ? "dashed" : "box"
  const circle = `<circle r="15" class="${outline}"/>` + text(0, 5, "mid b", id)
  const hasCrown = role?.endsWith("leader") // "old leader" too
  if (!hasCrown) return group(termColour(term), circle)

  const filledCircle = group(`${termColour(term)} full`, circle)
  const crown = path(crownOutline, role === "leader" ? "crown" : "crown old")
  const roomForCrown = 6
  return translate(0, roomForCrown, filledCircle, crown)
}

interface LabelLine {
  /** A line without words is left out. */
  readonly words: string | undefined
  readonly style: string
}

/** Up to three short lines, one above the other, and centred vertically. */
export function drawLabels(x: number, labels: readonly LabelLine[]): string {
  const lineHeight = 15
  const middleBaseline = 4.5

  const shown = labels.filter(({ words }) => words !== undefined)
  const firstBaseline = middleBaseline - (lineHeight * (shown.length - 1)) / 2
  return shown.map(({ words = "", style }, i) => text(x, firstBaseline + i * lineHeight, style, words)).join("")
}

function drawLog(log: ShownLog, columns: Columns, highlight: Highlight | undefined, height: number): string {
  const last = lastShownIndex(log)
  if (last < columns.first && !highlight?.missing) {
    return text(columns.left, 4, "xs grey", last === 0 ? "empty log" : `ends at entry ${last}`)
  }

  const snapshot = log.base >= columns.first ? drawSnapshot(log.base, columns, height) : ""
  const cells = indexesIn(columns).map((index) =>
    drawCell(log, index, { ...spanOf(columns, index), height }, highlight),
  )
  return snapshot + cells.join("")
}

/** Draws what a log has at one index, and the highlight if it points there. */
function drawCell(log: ShownLog, index: Index, span: Span, highlight: Highlight | undefined): string {
  const entry = log.entries[index - log.base - 1]
  const drawing = entry ? drawEntry(entry, span, index <= log.commitIndex) : ""
  if (index !== highlight?.index) return drawing

  if (index > lastShownIndex(log) && highlight.missing) return drawMissing(highlight.missing, span)
  return drawing + drawRing(span)
}

function drawRing({ x, width, height = boxHeight }: Span): string {
  const margin = height < boxHeight ? 2 : 3
  const cornerRadius = 9
  return rect(
    x - margin,
    -height / 2 - margin,
    width + 2 * margin,
    height + 2 * margin,
    "stroke bad ring",
    cornerRadius,
  )
}

/** A box in its term's colour, which is filled if the entry is committed. */
export function drawEntry(entry: ShownEntry, span: Span, isCommitted: boolean): string {
  const colour = termColour(entry.term ?? 0)
  const style = isCommitted ? `${colour} full` : colour
  return group(style, box(span, entryLines(entry, span)))
}

/** A dashed box for an entry that a log lacks. It says "missing" if there is room, and is struck out otherwise. */
function drawMissing(entry: ShownEntry, span: Span): string {
  const lines = entryLines(entry, span)
  if (span.width >= wideEntryWidth) {
    const [name = ""] = lines
    return group("bad missing", box(span, [name, "missing"], "dashed"))
  }

  const inset = 2
  const { height = boxHeight } = span
  const fromBottomLeft = `M${span.x + inset} ${height / 2 - inset}`
  const toTopRight = `l${span.width - 2 * inset} ${2 * inset - height}`
  return group("bad missing", box(span, lines, "dashed"), path(fromBottomLeft + toTopRight, "stroke"))
}

export const truncate = (words: string, maxLength: number): string =>
  words.length > maxLength ? `${words.slice(0, maxLength - 1)}…` : words

/** The text in an entry's box: the command above the term, as far as they fit. */
function entryLines({ label, term }: ShownEntry, span: Span): readonly string[] {
  const { width } = span
  const maxLength = Math.floor(width / characterWidth.entry)
  const isWide = width >= wideEntryWidth

  const lines: string[] = []
  if (label !== undefined && (isWide || label.length <= maxLength)) lines.push(truncate(label, maxLength))
  if (term !== undefined) lines.push(nameNumber("term", term, span))
  return lines
}

function drawSnapshot(upTo: Index, columns: Columns, height: number): string {
  const span = { ...spanOf(columns, columns.first, Math.min(upTo, columns.last)), height }
  return group("grey full", box(span, snapshotLines(upTo, span.width)))
}

/** The longest text that fits into a snapshot's box. */
function snapshotLines(upTo: Index, width: number): readonly string[] {
  if (width > 90) return ["snapshot", `up to entry ${upTo}`]
  if (width > 40) return ["snap-", "shot"]
  return ["S"]
}

/** The box around a tag. */
const pill = { lineHeight: 14, padding: 6, baseline: 11, cornerRadius: 7, marginRight: 6, marginTop: 1 }

/** The height of a log's boxes, and the y of their middle. They make room for a tag above them. */
const usualLog = { middle: 0, height: boxHeight }
const logBelowTag = { middle: 7, height: 31 }

interface PlacedTag {
  readonly lines: readonly string[]
  readonly isAboveLog: boolean
}

const rightEdgeOfTag = ({ width, reserved = 0 }: Columns): number => width - reserved - pill.marginRight

const widthOfTag = (lines: readonly string[]): number =>
  Math.round(Math.max(...lines.map(({ length }) => length)) * characterWidth.tag) + 2 * pill.padding

/**
 * Places a row's tag, or its highlight's label, at the end of the row: beside the log if it fits there in one line or
 * in two, and otherwise above it. A tag stays inside its row and to the right of the labels, so that it covers nothing.
 */
function placeTag(row: Row, columns: Columns): PlacedTag | undefined {
  const tag = row.highlight?.label ?? row.tag
  if (tag === undefined) return undefined

  const right = rightEdgeOfTag(columns)
  const roomBesideLog = right - rightEdgeOfLog(row, columns)
  const lines = [[tag], inTwoLines(tag)].find((each) => widthOfTag(each) <= roomBesideLog)
  if (lines) return { lines, isAboveLog: false }

  const maxLength = Math.floor((right - columns.left - 2 * pill.padding) / characterWidth.tag)
  return { lines: [truncate(tag, maxLength)], isAboveLog: true }
}

/** Breaks a text at the space that makes it narrowest. */
function inTwoLines(tag: string): readonly string[] {
  const breaks = [...tag.matchAll(/ /g)].map(({ index }) => [tag.slice(0, index), tag.slice(index + 1)])
  return breaks.toSorted((a, b) => widthOfTag(a) - widthOfTag(b))[0] ?? [tag]
}

function drawTag({ lines, isAboveLog }: PlacedTag, row: Row, columns: Columns): string {
  const width = widthOfTag(lines)
  const x = rightEdgeOfTag(columns) - width
  const textHeight = lines.length * pill.lineHeight
  const top = isAboveLog ? -rowHeight / 2 + pill.marginTop : -textHeight / 2

  // Above a log, there is no room for a margin around the text.
  const margin = isAboveLog ? 0 : 2
  const background = rect(x, top - margin, width, textHeight + 2 * margin, "pill", pill.cornerRadius + margin)
  const words = lines.map((line, i) => text(x + width / 2, top + pill.baseline + i * pill.lineHeight, "mid b xs", line))
  return group(tagStyle(row), background, ...words)
}

function tagStyle(row: Row): string {
  if (hasViolation(row)) return "bad full"
  return row.highlight?.label === undefined ? "grey" : "bad"
}

/** The widths of the texts that `drawLog` writes when it has no entry to show. */
const placeholderWidth = { emptyLog: 66, endsAtEntry: 125 }

function rightEdgeOfLog({ log, highlight }: Row, columns: Columns): number {
  const last = Math.max(lastShownIndex(log), highlight?.index ?? 0)
  if (last >= columns.first) return spanOf(columns, last + 1).x
  return columns.left + (last === 0 ? placeholderWidth.emptyLog : placeholderWidth.endsAtEntry)
}
