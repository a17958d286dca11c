/**
 * Draws what a picture adds to the board: messages, and what a leader believes about a follower.
 * Each row has its middle at y = 0. Lengths are in pixels.
 */
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { AnyMessage } from "../../raft/scenes/scene.ts"
import {
  badgeX,
  drawEntry,
  drawLabels,
  isNarrow,
  labelX,
  logX,
  middleOf,
  spanOf,
  rowHeight,
  type Columns,
} from "../../web/board/draw-row.ts"
import { shownEntry, type ShownEntry } from "../../web/board/row.ts"
import { box, boxHeight, group, lines, translate, path, rect, termColour, text } from "../../web/board/shapes.ts"
import type { Series } from "../../book/series.ts"

export type Layout = Series & Columns

export const shows = ({ hide }: Series, detail: Series["hide"][number]): boolean => !hide.includes(detail)

/** An entry without what the series hides. */
export const withoutHiddenDetails = (series: Series, { label, term }: ShownEntry): ShownEntry => ({
  label: shows(series, "commands") ? label : undefined,
  term: shows(series, "terms") ? term : undefined,
})

/** An outline whose tip is at `tip`, and points down (1) or up (-1) at the entry that the receiver checks. */
function drawBubble(x: number, width: number, tip: number, sign: number): string {
  const radius = 10
  const half = boxHeight / 2 + 6
  const near = sign * half
  const far = -sign * half
  const turn = sign * radius
  const right = x + width

  const outline = [
    `M${x + radius} ${far}`,
    `H${right - radius}q${radius} 0 ${radius} ${turn}`, // the edge that is far from the receiver, and a corner
    `V${near - turn}q0 ${turn} ${-radius} ${turn}`, // the right edge
    `H${tip + 7}l-7 ${sign * 8}l-7 ${-sign * 8}`, // the near edge, up to and including the tip
    `H${x + radius}q${-radius} 0 ${-radius} ${-turn}`, // the rest of the near edge
    `V${far + turn}q0 ${-turn} ${radius} ${-turn}z`, // the left edge
  ]
  return path(outline.join(""), "envelope")
}

/** An AppendEntries is drawn in the logs' own columns, so that the reader can compare it with the log next to it. */
function entriesRow(layout: Layout, message: Extract<AnyMessage, { type: "AppendEntries" }>, sign: number) {
  const { prevLogIndex, prevLogTerm, entries } = message
  const hasPrevious = prevLogIndex > 0
  const first = Math.max(1, prevLogIndex)
  const last = Math.max(first, prevLogIndex + entries.length)
  const { x, width } = spanOf(layout, first, last)
  const parts = [drawBubble(x - 5, width + 10, middleOf(layout, first), sign)]

  if (hasPrevious) {
    const after = shows(layout, "terms") ? ["prev", `term ${prevLogTerm}`] : ["after", `entry ${prevLogIndex}`]
    const previous = box(spanOf(layout, prevLogIndex), isNarrow(layout) ? [String(prevLogTerm)] : after, "dashed")
    parts.push(group(shows(layout, "terms") ? termColour(prevLogTerm) : "grey", previous))
  } else if (entries.length === 0) {
    parts.push(text(middleOf(layout, 1), 4, "mid s grey", "empty"))
  }

  for (const [i, entry] of entries.entries()) {
    const place = spanOf(layout, prevLogIndex + 1 + i)
    parts.push(drawEntry(withoutHiddenDetails(layout, shownEntry(entry)), place, false))
  }

  return parts.join("")
}

function wordsOf(message: Exclude<AnyMessage, { type: "AppendEntries" }>): readonly string[] {
  switch (message.type) {
    case "RequestVote": {
      const { lastLogIndex, lastLogTerm } = message
      const last = `My last entry: index ${lastLogIndex}, term ${lastLogTerm}`
      return ["Vote for me?", lastLogIndex === 0 ? "My log is empty" : last]
    }
    case "RequestVoteResponse":
      return [message.voteGranted ? "Yes, you have my vote" : "No"]
    case "AppendEntriesResponse":
      return [message.success ? `I have it, up to entry ${message.matchIndex}` : "No"]
    case "InstallSnapshot":
      return ["Take my snapshot", `up to entry ${message.lastIncludedIndex}, term ${message.lastIncludedTerm}`]
    case "InstallSnapshotResponse":
      return [message.installed ? "I have the snapshot" : "Send the next part"]
    case "Confirm":
      return ["Am I still the leader?"]
    case "ConfirmResponse":
      return ["Yes, you are"]
  }
}

export const heightOf = ({ type }: AnyMessage): number => (type === "AppendEntries" ? 66 : 54)

/** The approximate width of a character in a message. */
const characterWidth = { firstLine: 9, otherLines: 6.2 }

/** @param sign  1 if the receiver is below this row, -1 if it is above */
export function drawMessage(layout: Layout, message: AnyMessage, sign: number): string {
  const { type, from, to, term } = message
  const isReply = type.endsWith("Response")
  const plain = isReply ? `${from} replies` : `${from} to ${to}`

  const label = drawLabels(labelX - 8, [
    { words: shows(layout, "names") && !isReply ? type : plain, style: "xs grey" },
    {
      words: shows(layout, "terms") && shows(layout, "roles") ? `term ${term}` : undefined,
      style: `xs ${termColour(term)}`,
    },
  ])
  if (type === "AppendEntries") return label + translate(0, -2 * sign, entriesRow(layout, message, sign))

  const words = wordsOf(message)
  const lineWidths = words.map(
    ({ length }, i) => length * (i === 0 ? characterWidth.firstLine : characterWidth.otherLines),
  )
  const longest = Math.max(...lineWidths)
  const width = Math.min(Math.round(longest) + 24, layout.width - logX + 5)
  return label + rect(logX - 5, -22, width, 44, "envelope", 16) + lines({ x: logX - 5, width }, words)
}

/** `matchIndex` is a bar over the entries that are known to match; `nextIndex` is a hollow pointer. */
export function drawBeliefs(layout: Layout, leader: RaftNode, follower: string): string {
  const next = leader.nextIndex[follower] ?? 1
  const match = leader.matchIndex[follower] ?? 0
  const end = logX + spanOf(layout, 1, match).width

  return [
    text(8, -4, "s grey", `for ${follower}:`),
    match > 0 ? rect(logX, 18, end - logX, 4, "solid", 2) : rect(end - 3, 12, 3, 10, "solid", 1),
    text(end - (match > 0 ? 0 : 6), 13, "end s b", `matchIndex ${match}`),
    path(`M${middleOf(layout, next)} 0v14m-6 0h12l-6 8z`, "stroke"),
    text(middleOf(layout, next) + 14, -4, "end s b", `nextIndex ${next}`),
  ].join("")
}

/**
 * An arrow between two rows, by their middles. Neighbours get a straight one; any other goes around the servers in
 * between.
 */
export function drawArrow(from: number, to: number, isDirect: boolean): string {
  const sign = Math.sign(to - from)
  const start = from + sign * (rowHeight / 2 + 3)
  const end = to - sign * (rowHeight / 2 + 3)
  const turn = 6 * sign

  if (isDirect) return path(`M${badgeX} ${start}V${end}m-5 ${-turn}l5 ${turn}l5 ${-turn}`, "stroke grey")
  return path(`M-2 ${from}h-3q-6 0 -6 ${turn}V${to - turn}q0 ${turn} 6 ${turn}h3m-4 -4l4 4l-4 4`, "stroke grey")
}
