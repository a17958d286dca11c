/**
 * The board is the drawing of a cluster in the lab, the game and the exam: a row for each server. This file makes its
 * HTML, and needs no browser.
 */
import { html, Markup } from "../markup.ts"
import { columnsFor, drawIndexes, drawRow, rowHeight, type Columns } from "./draw-row.ts"
import { describeShownMessage, type ShownMessage } from "./message.ts"
import { describeRow, type Row } from "./row.ts"
import { layOutTraffic } from "./traffic.ts"

/**
 * Which server is selected. If a board has a selection, each row is a button, with the server's name in `data-server`.
 */
export interface ServerSelection {
  readonly chosen: string | null
  /** The server that the reader is told to choose. */
  readonly suggested: string | null
}

interface BoardOptions {
  readonly columns?: Columns
  readonly selection?: ServerSelection | undefined
  /** A line of text, from `textRowView`. Without it, the log indexes are shown there. */
  readonly above?: Markup
  /** The messages in flight, the most important first. Without this option, the board has no room for messages. */
  readonly messages?: readonly ShownMessage[] | undefined
}

export function boardView(
  rows: readonly Row[],
  { columns = columnsFor(rows), selection, above, messages }: BoardOptions = {},
): Markup {
  const servers = messages
    ? trafficView(rows, messages, columns, selection)
    : rows.map((row) => rowView(row, columns, selection))
  return html`<div class="board" style="--width:${columns.width}px">${above ?? indexesView(columns)}${servers}</div>`
}

/**
 * Shows the servers' rows on top of one SVG drawing of all messages. The gap between rows is a percentage, so that it
 * scales with that drawing.
 */
function trafficView(
  servers: readonly Row[],
  messages: readonly ShownMessage[],
  columns: Columns,
  selection?: ServerSelection,
): Markup {
  const { rows, gap, height, drawn, drawing } = layOutTraffic(servers, messages, columns)
  const label = drawn.map(describeShownMessage).join(" ") || "No message is shown."

  return html`<div class="traffic" style="--gap:${(100 * gap) / height}%">
    <svg class="drawing" viewBox="0 0 ${columns.width} ${height}" role="img" aria-label="${label}">
      ${new Markup(drawing)}
    </svg>
    <div>${rows.map((row) => rowView(row, columns, selection))}</div>
  </div>`
}

/** The strip that shows the log indexes, in pixels. Their baseline is at y = 0. */
const indexStrip = { top: -11, height: 21 }

const indexesView = (columns: Columns): Markup =>
  html`<svg class="drawing" viewBox="0 ${indexStrip.top} ${columns.width} ${indexStrip.height}" aria-hidden="true">
    ${new Markup(drawIndexes(columns))}
  </svg>`

export function rowView(row: Row, columns: Columns, selection?: ServerSelection): Markup {
  const { id } = row
  const viewBox = `0 ${-rowHeight / 2} ${columns.width} ${rowHeight}`
  const drawn = new Markup(drawRow(row, columns)) // safe, because `drawRow` escapes all text
  const label = describeRow(row, columns.first)
  const drawing = html`<svg class="drawing" viewBox="${viewBox}" data-row="${id}" role="img" aria-label="${label}">
    ${drawn}
  </svg>`
  if (!selection) return drawing

  const isChosen = selection.chosen === id
  const style = selection.suggested === id && !isChosen ? "server suggested" : "server"
  return html`<button id="server-${id}" class="${style}" data-server="${id}" aria-pressed="${String(isChosen)}">
    ${drawing}
  </button>`
}

/** A line on the board for something other than a server. */
export const textRowView = (name: string, words: Markup, { hasViolation = false } = {}): Markup =>
  html`<div class="text-row ${hasViolation && "bad"}"><b>${name}</b> <span>${words}</span></div>`
