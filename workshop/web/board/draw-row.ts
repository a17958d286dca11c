/**
 * The one drawing of a server: a badge, its role and term, then its log. A colour stands for a term, but never alone:
 * the term is also written, and damage has words and a shape. Everything is SVG text, with the middle of the row at y =
 * 0.
 */
import type { Index } from "../../../projects/03-planning/contract.ts"
import { endOf, type Mark, type Row, type ShownEntry, type ShownLog } from "./row.ts"
import { box, boxHeight, group, moved, path, rect, termColour, text, type Place } from "./shapes.ts"

export const rowHeight = 52
export const badgeX = 24
export const labelX = 48
export const logX = 140

/** The distance between two entries, when there is room and at the least, and the gap between them. */
const widePitch = 54
const leastPitch = 18
const gap = 4

/** All rows of a board have the same columns, so that entries with the same index are above each other. */
export interface Columns {
  /** The width of a row, and where its log begins. */
  readonly width: number
  readonly left: number
  readonly first: Index
  readonly last: Index
  readonly pitch: number
}

interface Room {
  /** How many entries of full width a row has room for. Default: four, as on a phone. */
  readonly room?: number
  readonly left?: number
  /** The most entries to show. */
  readonly most?: number
}

/** Longer logs get narrower entries. If that is not enough, only their ends are shown, or the place of the damage. */
export function columnsFor(
  rows: readonly Row[],
  { room = 4, left = logX, most = (room * widePitch) / leastPitch }: Room = {},
): Columns {
  const marked = rows.flatMap(({ mark }) => mark?.index ?? [])
  const end = Math.max(0, ...marked, ...rows.map(({ log }) => endOf(log)))
  const last = Math.min(end, Math.min(...marked) + most - 1)
  const count = Math.min(last, most)
  const pitch = Math.min(widePitch, Math.floor((room * widePitch) / count))
  return { width: left + room * widePitch + gap, left, first: last - count + 1, last, pitch }
}

export const isNarrow = ({ pitch }: Columns): boolean => pitch < widePitch

/** The place of the entries from `index` to `upTo`. */
export const placeOf = ({ left, first, pitch }: Columns, index: Index, upTo = index): Place => ({
  x: left + (index - first) * pitch,
  width: (upTo - index + 1) * pitch - gap,
})

export const middleOf = (columns: Columns, index: Index): number =>
  placeOf(columns, index).x + (columns.pitch - gap) / 2

const indexesIn = ({ first, last }: Columns): readonly Index[] =>
  Array.from({ length: last - first + 1 }, (_, i) => first + i)

/** The line above the rows, with its base at y = 0. */
export function drawIndexes(columns: Columns): string {
  const every = Math.ceil((String(columns.last).length * 8) / columns.pitch)
  const shown = indexesIn(columns).filter((_, i) => i % every === 0)
  const numbers = shown.map((index) => text(middleOf(columns, index), 0, "mid", index))
  return shown.length === 0 ? "" : group("xs grey", text(columns.left - 8, 0, "end", "index"), ...numbers)
}

export function drawRow(row: Row, columns: Columns): string {
  const { role, term, detail, log, isAway, tag, mark } = row
  const isHarmed = mark?.words !== undefined && mark.isWitness !== true
  const labels = [
    [role, role === "leader" ? "s b" : "s"],
    [term === undefined ? undefined : `term ${term}`, `s b ${termColour(term ?? 0)}`],
    [detail, "xs grey"],
  ] as const
  const end = Math.max(endOf(log), mark?.index ?? 0)
  const used = end < columns.first ? columns.left + (end === 0 ? 60 : 110) : placeOf(columns, end + 1).x
  const tagStyle = isHarmed ? "bad full" : mark?.words === undefined ? "grey" : "bad"
  return [
    rect(0, -rowHeight / 2, columns.width, rowHeight, isHarmed ? "row harmed" : isAway ? "row away" : "row", 11),
    moved(badgeX, 0, drawBadge(row)),
    drawLabels(labelX, labels),
    log ? drawLog(log, columns, mark) : "",
    drawTag(mark?.words ?? tag, tagStyle, used, columns.width),
  ].join("")
}

/** A server's name in a circle around (0, 0). A leader's is filled and has a crown, and a candidate's is dashed. */
export function drawBadge({ id, role, term = 0 }: Row): string {
  const circle = `<circle r="15" class="${role === "candidate" ? "dashed" : "box"}"/>${text(0, 5, "mid b", id)}`
  if (role?.endsWith("leader") !== true) return group(termColour(term), circle)
  const crown = path("M-8-17l-2-9 6 4 4-6 4 6 6-4-2 9z", role === "leader" ? "crown" : "crown old")
  return moved(0, 6, group(`${termColour(term)} full`, circle), crown)
}

/** Up to three short lines, one above the other. */
export function drawLabels(x: number, all: readonly (readonly [words: string | undefined, style: string])[]): string {
  const shown = all.filter(([words]) => words !== undefined)
  return shown.map(([words = "", style], i) => text(x, 4.5 + (i - (shown.length - 1) / 2) * 15, style, words)).join("")
}

function drawLog(log: ShownLog, columns: Columns, mark: Mark | undefined): string {
  const { base, entries, commitIndex } = log
  if (endOf(log) < columns.first && !mark?.missing) {
    return text(columns.left, 4, "xs grey", endOf(log) === 0 ? "empty log" : `ends at entry ${endOf(log)}`)
  }
  const drawn = indexesIn(columns).map((index) => {
    const entry = entries[index - base - 1]
    const place = placeOf(columns, index)
    const found = entry ? drawEntry(entry, place, index <= commitIndex) : ""
    if (index !== mark?.index) return found
    if (index > endOf(log) && mark.missing) return drawMissing(mark.missing, place)
    return found + rect(place.x - 3, -boxHeight / 2 - 3, place.width + 6, boxHeight + 6, "stroke bad ring", 9)
  })
  return (base >= columns.first ? drawSnapshot(base, columns) : "") + drawn.join("")
}

/** A box in its term's colour, which is filled if the entry is committed. */
export const drawEntry = (entry: ShownEntry, place: Place, isCommitted: boolean): string =>
  group(`${termColour(entry.term ?? 0)}${isCommitted ? " full" : ""}`, box(place, wordsOf(entry, place)))

/** An empty place. It says so if there is room, and is struck out otherwise. */
function drawMissing(entry: ShownEntry, place: Place): string {
  const [name = ""] = wordsOf(entry, place)
  if (place.width >= widePitch - gap) return group("bad missing", box(place, [name, "missing"], "dashed"))
  const stroke = path(`M${place.x + 2} ${boxHeight / 2 - 2}l${place.width - 4} ${4 - boxHeight}`, "stroke")
  return group("bad missing", box(place, wordsOf(entry, place), "dashed"), stroke)
}

/** The command above the term, as far as they fit. */
function wordsOf({ label, term }: ShownEntry, { width }: Place): readonly string[] {
  const letters = Math.floor(width / 7.5)
  const isWide = width >= widePitch - gap
  const command =
    label === undefined || label.length <= letters ? label : isWide ? `${label.slice(0, letters - 1)}…` : undefined
  const number = term === undefined ? undefined : isWide && term < 100 ? `term ${term}` : String(term)
  return [command, number].filter((each) => each !== undefined)
}

function drawSnapshot(upTo: Index, columns: Columns): string {
  const place = placeOf(columns, columns.first, Math.min(upTo, columns.last))
  const words = place.width > 90 ? ["snapshot", `up to entry ${upTo}`] : place.width > 40 ? ["snap-", "shot"] : ["S"]
  return group("grey full", box(place, words))
}

/**
 * At the end of the row or, if the log reaches that far, on its upper edge. So it covers no entry, and nothing moves
 * for it.
 */
function drawTag(words: string | undefined, style: string, used: number, width: number): string {
  if (words === undefined) return ""
  const shown = words.length > 42 ? `${words.slice(0, 41)}…` : words
  const length = Math.round(shown.length * 6.5) + 14
  const x = width - 6 - length
  const top = x > used ? -8 : -rowHeight / 2 - 10
  return group(style, rect(x, top, length, 16, "pill", 8), text(x + length / 2, top + 12, "mid b xs", shown))
}
