/** Draws the rows of a picture: a server with its log, a message, and what a leader believes about a follower. */
import type { Entry, RaftNode } from "../../../projects/03-planning/contract.ts"
import { box, drawEntry, entrySize, group, labelOf, lines, rect, termColour, text } from "../../web/drawing.ts"
import type { Place } from "../../web/drawing.ts"
import { entryAt } from "../../raft/scenes/replay.ts"
import type { AnyMessage } from "../../raft/scenes/scene.ts"
import type { Series } from "./series.ts"
import { path } from "./svg.ts"

/** Distances in pixels. A picture is narrow so that its text can still be read when a phone shrinks it. */
export const [serverX, labelX, logX, radius] = [42, 66, 174, 17]
const [boxHeight, gap] = [entrySize.height, 6]

/** The columns of a series: one for each index. */
export interface Layout extends Series {
  readonly columns: number
  /** The distance between two columns. */
  readonly pitch: number
}

/** A short text about a server, such as "cut off". */
export interface Remark {
  readonly words: string
  readonly style: string
}

export const widePitch = entrySize.width + gap

export const shows = ({ hide }: Series, detail: Series["hide"][number]): boolean => !hide.includes(detail)

const left = ({ pitch }: Layout, index: number): number => logX + (index - 1) * pitch

export const centre = (layout: Layout, index: number): number => left(layout, index) + (layout.pitch - gap) / 2

function colour(layout: Layout, term: number): string {
  if (!shows(layout, "terms")) return "t1"
  return term === 0 ? "grey" : termColour(term)
}

function placeOf(layout: Layout, index: number, y: number): Place {
  return { x: left(layout, index), y, width: layout.pitch - gap, height: layout.pitch < widePitch ? 30 : boxHeight }
}

function entry(layout: Layout, index: number, y: number, found: Entry, isCommitted = false): string {
  const words = [
    ...(shows(layout, "commands") ? [labelOf(found)] : []),
    ...(shows(layout, "terms") ? [`term ${found.term}`] : []),
  ]
  const shown = layout.pitch < widePitch ? [String(found.term)] : words
  return drawEntry(placeOf(layout, index, y), shown, colour(layout, found.term), isCommitted)
}

/** Up to three short lines beside the servers' circles, centred on `y`. */
function labels(y: number, all: readonly (Remark | false | undefined)[]): string {
  const shown = all.filter((each) => each !== false && each !== undefined)
  return shown
    .map(({ words, style }, i) => text(labelX, y + 5 + (i - (shown.length - 1) / 2) * 16, style, words))
    .join("")
}

export function serverRow(layout: Layout, node: RaftNode, y: number, remark: Remark | undefined): string {
  const { id, currentTerm, log, commitIndex } = node
  const hasRole = shows(layout, "roles")
  const role = hasRole ? node.role : "follower"
  const term = hasRole ? colour(layout, currentTerm) : "grey"
  const circle = `<circle cx="${serverX}" cy="${y}" r="${radius}" class="${role === "candidate" ? "dashed" : "box"}"/>`
  const parts = [
    group(`${term}${role === "leader" ? " full" : ""}`, circle, text(serverX, y + 5, "mid b", id)),
    labels(y, [
      hasRole && { words: role, style: role === "follower" ? "" : "b" },
      hasRole && shows(layout, "terms") && { words: `term ${currentTerm}`, style: `s ${term}` },
      remark,
    ]),
  ]
  if (log.base.index > 0) {
    const width = log.base.index * layout.pitch - gap
    const words = lines(logX + width / 2, y, ["snapshot", `up to entry ${log.base.index}`])
    parts.push(group("grey full", rect(logX, y - boxHeight / 2, width, boxHeight, "box"), words))
  }
  for (let index = log.base.index + 1; index <= layout.columns; index++) {
    const found = entryAt(log, index)
    const isCommitted = shows(layout, "commit") && index <= commitIndex
    const slot = rect(centre(layout, index) - 7, y - 1, 14, 2, "slot", 1)
    parts.push(found ? entry(layout, index, y, found, isCommitted) : slot)
  }
  return parts.join("")
}

/** An outline centred on `y`. Its tip is at `tip`, and points down (1) or up (-1) at the entry that the receiver checks. */
function bubble(x: number, y: number, width: number, tip: number, sign: number): string {
  const [r, half] = [10, boxHeight / 2 + 6]
  const [near, far, turn] = [y + sign * half, y - sign * half, sign * r]
  const outline = [
    `M${x + r} ${far}H${x + width - r}q${r} 0 ${r} ${turn}V${near - turn}q0 ${turn} ${-r} ${turn}`,
    `H${tip + 7}l-7 ${sign * 8}l-7 ${-sign * 8}H${x + r}q${-r} 0 ${-r} ${-turn}V${far + turn}q0 ${-turn} ${r} ${-turn}z`,
  ]
  return path(outline.join(""), "envelope")
}

/** An AppendEntries is drawn in the logs' own columns, so that the reader can compare it with the log next to it. */
function entriesRow(layout: Layout, message: Extract<AnyMessage, { type: "AppendEntries" }>, y: number, sign: number) {
  const { prevLogIndex, prevLogTerm, entries } = message
  const first = Math.max(1, prevLogIndex)
  const cells = Math.max(1, entries.length + Math.min(1, prevLogIndex))
  const after = shows(layout, "terms") ? ["prev", `term ${prevLogTerm}`] : ["after", `entry ${prevLogIndex}`]
  const previous = box(
    placeOf(layout, prevLogIndex, y),
    layout.pitch < widePitch ? [String(prevLogTerm)] : after,
    "dashed",
  )
  return [
    bubble(left(layout, first) - 5, y, cells * layout.pitch + 4, centre(layout, first), sign),
    prevLogIndex > 0 ? group(shows(layout, "terms") ? colour(layout, prevLogTerm) : "grey", previous) : "",
    prevLogIndex + entries.length === 0 ? text(centre(layout, 1), y + 4, "mid s grey", "empty") : "",
    ...entries.map((each, i) => entry(layout, prevLogIndex + 1 + i, y, each)),
  ].join("")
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

export const heightOf = ({ type }: AnyMessage): number => (type === "AppendEntries" ? 74 : 56)

/** @param sign  1 if the receiver is below this row, -1 if it is above */
export function messageRow(layout: Layout, message: AnyMessage, y: number, sign: number): string {
  const { type, from, to, term } = message
  const isReply = type.endsWith("Response")
  const plain = isReply ? `${from} replies` : `${from} to ${to}`
  const label = labels(y, [
    { words: shows(layout, "names") && !isReply ? type : plain, style: "s grey" },
    shows(layout, "terms") && shows(layout, "roles") && { words: `term ${term}`, style: `s ${colour(layout, term)}` },
  ])
  if (type === "AppendEntries") return label + entriesRow(layout, message, y - 2 * sign, sign)
  const words = wordsOf(message)
  const width = Math.round(Math.max(...words.map(({ length }, i) => length * (i === 0 ? 8.6 : 7)))) + 28
  return label + rect(logX - 5, y - 22, width, 44, "envelope", 16) + lines(logX - 5 + width / 2, y, words)
}

/** `matchIndex` is a bar over the entries that are known to match; `nextIndex` is a hollow pointer. */
export function beliefsRow(layout: Layout, leader: RaftNode, follower: string, y: number): string {
  const [next = 1, match = 0] = [leader.nextIndex[follower], leader.matchIndex[follower]]
  const end = match > 0 ? left(layout, match + 1) - gap : logX - 4
  return [
    text(serverX - radius, y - 19, "s grey", `for ${follower}:`),
    match > 0 ? rect(logX, y + 4, end - logX, 4, "solid", 2) : rect(end - 3, y - 1, 3, 10, "solid", 1),
    text(end - (match > 0 ? 0 : 6), y - 1, "end s b", `matchIndex ${match}`),
    path(`M${centre(layout, next)} ${y - 14}v15m-6 0h12l-6 8z`, "stroke"),
    text(centre(layout, next) + 14, y - 19, "end s b", `nextIndex ${next}`),
  ].join("")
}

/** An arrow between two servers' circles. Neighbours get a straight one; any other goes around the servers in between. */
export function arrow(from: number, to: number, isDirect: boolean): string {
  const sign = Math.sign(to - from)
  const [start, end] = [from + sign * (radius + 5), to - sign * (radius + 5)]
  if (isDirect) return path(`M${serverX} ${start}V${end}m-5 ${-6 * sign}l5 ${6 * sign}l5 ${-6 * sign}`, "stroke grey")
  const [x, turn] = [serverX - radius - 3, 6 * sign]
  return path(`M${x} ${from}H15q-6 0 -6 ${turn}V${to - turn}q0 ${turn} 6 ${turn}H${x}m-5 -5l5 5l-5 5`, "stroke grey")
}
