/**
 * The board is the drawing of a cluster in the lab, the game and the exam: a row for each server. These components put
 * it into a page. They have no state, so they can also be rendered without a browser.
 */
import type { ComponentChildren } from "preact"
import { columnsFor, drawIndexes, drawRow, rowHeight, type Columns } from "./draw-row.ts"
import { describeShownMessage, type ShownMessage } from "./message.ts"
import { describeRow, type Row } from "./row.ts"
import { layOutTraffic } from "./traffic.ts"

/** Which server is selected. If a board has a selection, each row is a button. */
export interface ServerSelection {
  readonly chosen: string | null
  /** The server that the reader is told to choose. */
  readonly suggested: string | null
  readonly onChoose: (id: string) => void
}

interface BoardProps {
  readonly rows: readonly Row[]
  readonly columns?: Columns | undefined
  readonly selection?: ServerSelection | undefined
  /** A line of text, such as a `TextRow`. Default: the log indexes. */
  readonly above?: ComponentChildren
  /** The messages in flight, the most important first. Without this property, the board has no room for messages. */
  readonly messages?: readonly ShownMessage[] | undefined
  /** Returns the controls that lie on the right end of a row. */
  readonly controlsFor?: ((row: Row) => ComponentChildren) | undefined
}

export function Board({ rows, columns = columnsFor(rows), selection, above, messages, controlsFor }: BoardProps) {
  const servers = rows.map((row) => (
    <div class="server-row" key={row.id}>
      <ServerRow row={row} columns={columns} selection={selection} />
      {controlsFor?.(row)}
    </div>
  ))

  return (
    <div class="board" style={`--width:${columns.width}px`}>
      {above === undefined ? <Indexes columns={columns} /> : above}
      {messages ? (
        <Traffic rows={rows} columns={columns} messages={messages}>
          {servers}
        </Traffic>
      ) : (
        servers
      )}
    </div>
  )
}

interface DrawingProps {
  /** SVG text from the functions in this folder, which escape all text that they are given. */
  readonly shapes: string
  readonly viewBox: string
  /** What a screen reader says instead. Without it, the drawing is hidden from screen readers. */
  readonly label?: string
  readonly row?: string
}

/** The shapes are made as text, because the same functions also write the SVG files of the book's pictures. */
function Drawing({ shapes, viewBox, label, row }: DrawingProps) {
  const description = label === undefined ? { "aria-hidden": true } : ({ role: "img", "aria-label": label } as const)
  return (
    <svg
      class="drawing"
      viewBox={viewBox}
      data-row={row}
      {...description}
      dangerouslySetInnerHTML={{ __html: shapes }}
    />
  )
}

interface TrafficProps {
  readonly rows: readonly Row[]
  readonly columns: Columns
  readonly messages: readonly ShownMessage[]
  readonly children: ComponentChildren
}

/**
 * Shows the servers' rows on top of one SVG drawing of all messages. The gap between rows is a percentage, so that it
 * scales with that drawing.
 */
function Traffic({ rows, columns, messages, children }: TrafficProps) {
  const { gap, height, drawn, drawing } = layOutTraffic(rows, messages, columns)
  const label = drawn.map(describeShownMessage).join(" ") || "No message is shown."

  return (
    <div class="traffic" style={`--gap:${(100 * gap) / height}%`}>
      <Drawing shapes={drawing} viewBox={`0 0 ${columns.width} ${height}`} label={label} />
      <div>{children}</div>
    </div>
  )
}

/** The strip that shows the log indexes, in pixels. Their baseline is at y = 0. */
export const indexStrip = { top: -11, height: 21 }

export function Indexes({ columns }: { readonly columns: Columns }) {
  const viewBox = `0 ${indexStrip.top} ${columns.width} ${indexStrip.height}`
  return <Drawing shapes={drawIndexes(columns)} viewBox={viewBox} />
}

interface ServerRowProps {
  readonly row: Row
  readonly columns: Columns
  readonly selection?: ServerSelection | undefined
}

export function ServerRow({ row, columns, selection }: ServerRowProps) {
  const { id } = row
  const viewBox = `0 ${-rowHeight / 2} ${columns.width} ${rowHeight}`
  const label = describeRow(row, columns.first)
  const drawing = <Drawing shapes={drawRow(row, columns)} viewBox={viewBox} label={label} row={id} />
  if (!selection) return drawing

  const isChosen = selection.chosen === id
  const style = selection.suggested === id && !isChosen ? "server suggested" : "server"
  return (
    <button id={`server-${id}`} class={style} aria-pressed={isChosen} onClick={() => selection.onChoose(id)}>
      {drawing}
    </button>
  )
}

interface TextRowProps {
  readonly name: string
  readonly hasViolation?: boolean
  readonly children: ComponentChildren
}

/** A line on the board for something other than a server. */
export function TextRow({ name, hasViolation = false, children }: TextRowProps) {
  return (
    <div class={hasViolation ? "text-row bad" : "text-row"}>
      <b>{name}</b> <span>{children}</span>
    </div>
  )
}
