/**
 * A gutter is the strip below a server's row in which one message is drawn. This file decides where a page's board has
 * gutters, and which messages get one. The other messages are not drawn.
 */
import { drawEmptyGutter, drawMessage, gutterHeight, gutterOf, rowGap } from "./draw-message.ts"
import { isNarrow, rowHeight, type Columns } from "./draw-row.ts"
import type { ShownMessage } from "./message.ts"
import type { Row } from "./row.ts"
import { text } from "./shapes.ts"

/**
 * Whether the board has a single gutter, below the last row, instead of one between every two rows. A screen has room
 * for separate gutters only with up to three servers. Gutters keep their space while empty, so that no server moves
 * under the reader's finger.
 */
const sharesOneGutter = (servers: number): boolean => servers > 3

export const countGutters = (servers: number): number => (sharesOneGutter(servers) ? 1 : servers - 1)

/** The height of all rows and gutters together, in pixels. */
export function trafficHeight(servers: number): number {
  const gaps = sharesOneGutter(servers) ? (servers - 2) * rowGap : 0
  return servers * rowHeight + countGutters(servers) * gutterHeight + gaps
}

/** The y of the client's line, which is above the first row. */
const clientY = -21

interface Traffic {
  /** The distance between two rows, in pixels. */
  readonly gap: number
  readonly height: number
  readonly drawn: readonly ShownMessage[]
  /** SVG text, with the first row's upper edge at y = 0. */
  readonly drawing: string
}

/** @param messages  the most important first */
export function layOutTraffic(rows: readonly Row[], messages: readonly ShownMessage[], columns: Columns): Traffic {
  const servers = rows.map(({ id }) => id)
  const last = servers.at(-1) ?? ""
  const isShared = sharesOneGutter(servers.length)
  const gap = isShared ? rowGap : gutterHeight

  const middleOf = (id: string): number =>
    id === "client" ? clientY : rowHeight / 2 + servers.indexOf(id) * (rowHeight + gap)
  const gutterBelow = (id: string): number => middleOf(id) + (rowHeight + gutterHeight) / 2

  const byGutter = new Map<number, ShownMessage>()
  for (const message of messages) {
    const gutter = gutterBelow(isShared ? last : gutterOf(message, servers))
    if (!byGutter.has(gutter)) byGutter.set(gutter, message)
  }

  const parts = [...byGutter].map(([gutter, message]) => {
    const route = { from: middleOf(message.from), to: middleOf(message.to), gutter }
    return drawMessage(inWordsIfUnclear(message, columns), columns, route)
  })
  if (!isShared) {
    const gutters = servers.slice(0, -1).map(gutterBelow)
    parts.push(...gutters.filter((gutter) => !byGutter.has(gutter)).map(drawEmptyGutter))
  } else if (byGutter.size === 0) {
    parts.push(text(columns.width / 2, gutterBelow(last) + 6, "mid xs grey", "Messages appear here"))
  }

  return {
    gap,
    height: trafficHeight(servers.length),
    drawn: [...byGutter.values()],
    drawing: parts.join(""),
  }
}

/**
 * Makes a message show words instead of entry boxes if the boxes would be unclear: for a heartbeat, which has only the
 * box of the previous entry, and when the boxes are too narrow for labels. Unlike a picture in the book, a board has no
 * caption to explain them.
 */
function inWordsIfUnclear(message: ShownMessage, columns: Columns): ShownMessage {
  if (!message.carries) return message

  const { prevIndex, prevTerm, entries } = message.carries
  if (entries.length > 0 && !isNarrow(columns)) return message

  const words = [...message.words]
  if (prevIndex > 0 && prevTerm !== undefined) words.push(`prev: entry ${prevIndex}, term ${prevTerm}`)
  return { ...message, words, carries: undefined }
}
