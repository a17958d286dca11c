/** Decides where a page's board has lanes, and which messages get one. The others are only counted. */
import { drawEmptyLane, drawMessage, laneHeight, laneOf, rowGap } from "./draw-message.ts"
import { isNarrow, rowHeight, type Columns } from "./draw-row.ts"
import type { ShownMessage } from "./message.ts"
import type { Row } from "./row.ts"
import { text } from "./shapes.ts"

/**
 * Lanes are there even while they are empty, so that no server moves under the reader's finger. A screen has room for
 * one between each two of three servers. More servers share one lane, below the last.
 */
const sharesOneLane = (servers: number): boolean => servers > 3

export const countLanes = (servers: number): number => (sharesOneLane(servers) ? 1 : servers - 1)

/** The y of the client's line, which is above the first row. */
const clientY = -21

export interface Traffic {
  /** The rows, each with a count of its messages that are not drawn. */
  readonly rows: readonly Row[]
  /** The distance between two rows, in pixels. */
  readonly gap: number
  /** Of all rows and lanes together. */
  readonly height: number
  readonly drawn: readonly ShownMessage[]
  /** SVG text, with the first row's upper edge at y = 0. */
  readonly drawing: string
}

/** @param messages  the most important first */
export function layOutTraffic(rows: readonly Row[], messages: readonly ShownMessage[], columns: Columns): Traffic {
  const servers = rows.map(({ id }) => id)
  const last = servers.at(-1) ?? ""
  const isShared = sharesOneLane(servers.length)
  const gap = isShared ? rowGap : laneHeight

  const middleOf = (id: string): number =>
    id === "client" ? clientY : rowHeight / 2 + servers.indexOf(id) * (rowHeight + gap)
  const laneBelow = (id: string): number => middleOf(id) + (rowHeight + laneHeight) / 2

  const byLane = new Map<number, ShownMessage>()
  for (const message of messages) {
    const lane = laneBelow(isShared ? last : laneOf(message, servers))
    if (!byLane.has(lane)) byLane.set(lane, message)
  }

  const parts = [...byLane].map(([lane, message]) => {
    const route = { from: middleOf(message.from), to: middleOf(message.to), lane }
    const drawing = drawMessage(inWordsIfUnclear(message, columns), columns, route)
    return message.id === undefined ? drawing : `<g data-message="${message.id}">${drawing}</g>`
  })
  if (!isShared) {
    const lanes = servers.slice(0, -1).map(laneBelow)
    parts.push(...lanes.filter((lane) => !byLane.has(lane)).map(drawEmptyLane))
  } else if (byLane.size === 0) {
    parts.push(text(columns.width / 2, laneBelow(last) + 6, "mid xs grey", "Messages appear here"))
  }

  const drawn = [...byLane.values()]
  return {
    rows: rows.map((row) => withCount(row, messages, drawn)),
    gap,
    height: middleOf(last) + rowHeight / 2 + (isShared ? laneHeight - rowGap : 0),
    drawn,
    drawing: parts.join(""),
  }
}

/** Unlike a picture, a board has no caption to explain a heartbeat's lone box, or boxes with bare numbers. */
function inWordsIfUnclear(message: ShownMessage, columns: Columns): ShownMessage {
  if (!message.carries) return message

  const { prevIndex, prevTerm, entries } = message.carries
  if (entries.length > 0 && !isNarrow(columns)) return message

  const words = [...message.words]
  if (prevIndex > 0 && prevTerm !== undefined) words.push(`prev: entry ${prevIndex}, term ${prevTerm}`)
  return { ...message, words, carries: undefined }
}

function withCount(row: Row, messages: readonly ShownMessage[], drawn: readonly ShownMessage[]): Row {
  const incoming = messages.filter(({ to }) => to === row.id)
  const folded = incoming.filter((message) => !drawn.includes(message)).length
  if (folded === 0) return row

  const noun = folded === 1 ? "message" : "messages"
  const count = `${folded} ${folded < incoming.length ? "more" : noun} for ${row.id}`
  return { ...row, tag: row.tag === undefined ? count : `${row.tag} · ${count}` }
}
