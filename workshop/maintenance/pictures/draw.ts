/** Draws one step of a replayed scene as an SVG file. */
import type { Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { ClusterState } from "../../raft/scenes/replay.ts"
import { isYes } from "../../raft/scenes/scene.ts"
import { damageAt } from "../../web/board/damage.ts"
import { columnsFor, drawIndexes, drawRow, isNarrow, rowHeight } from "../../web/board/draw-row.ts"
import { describeRow, endOf, rowOf, type Row } from "../../web/board/row.ts"
import { group, moved, rect, text } from "../../web/board/shapes.ts"
import { escape } from "../../web/markup.ts"
import { sharedFile } from "../../web/page-files.ts"
import { arrow, beliefsRow, explained, heightOf, messageRow, shows, type Layout } from "./rows.ts"
import type { Picture, Series } from "./series.ts"

/** A scene's first state, and its state after each action. */
export interface Replayed {
  readonly states: readonly ClusterState[]
  readonly hasBug: boolean
}

const margin = 16

function stateAt({ states }: Replayed, at: number): ClusterState {
  const state = states[at]
  if (!state) throw new Error(`there is no step ${at}: the scene has ${states.length - 1} actions`)
  return state
}

function nodesIn({ nodes }: ClusterState, { servers }: Series): readonly RaftNode[] {
  return servers?.flatMap((server) => nodes.filter(({ id }) => id === server)) ?? nodes
}

function layoutOf(scene: Replayed, series: Series): Layout {
  const rows = Object.values(series.draw).flatMap((picture) => rowsOf(scene, series, picture))
  // `nextIndex` is past the end.
  const last = Math.max(...rows.map(({ log }) => endOf(log))) + (series.track === undefined ? 0 : 1)
  const longest = { id: "", log: { base: last, entries: [], commitIndex: 0 } }
  return { ...series, ...columnsFor([longest], { room: Math.min(6, Math.max(4, last)) }) }
}

/**
 * The messages that matter at a step: those just sent, and the one that is delivered next. None reaches a server that
 * is cut off.
 */
function messagesAt(scene: Replayed, { at, away }: Picture): readonly Message[] {
  const { inFlight, frame } = stateAt(scene, at)
  const action = scene.states[at + 1]?.action
  const next = action && "message" in action ? action.message : undefined
  return inFlight.filter((each) => !away.includes(each.to) && (each === next || frame?.sent.includes(each)))
}

/** The rows of the board, without what the series hides. */
function rowsOf(scene: Replayed, series: Series, picture: Picture): readonly Row[] {
  const state = stateAt(scene, picture.at)
  const marks = damageAt(scene.states, picture.at)
  const next = picture.verdict ? stateAt(scene, picture.at + 1).frame : null
  return nodesIn(state, series).map((node) => {
    const { id, role, term, log, mark } = rowOf(node, state.nodes, marks)
    const isAway = picture.away.includes(id)
    const reply = next?.after?.id === id ? next.sent[0] : undefined
    const entries = log.entries.map((entry) => explained(series, entry))
    return {
      id,
      ...(shows(series, "roles") && { role, term: shows(series, "terms") ? term : undefined }),
      detail: series.voters ? listOf(node, scene) : undefined,
      log: { ...log, entries, commitIndex: shows(series, "commit") ? log.commitIndex : 0 },
      isAway,
      tag: isAway ? `${id} is cut off` : reply && `${id} ${isYes(reply) ? "accepts" : "refuses"}`,
      mark,
    }
  })
}

function listOf({ voters, oldVoters }: RaftNode, scene: Replayed): string {
  if (oldVoters.length > 0) return "both lists"
  return String(voters) === String(stateAt(scene, 0).nodes[0]?.voters) ? "old list" : "new list"
}

/**
 * Draws the servers from `top` downwards, each message beside its receiver.
 * @returns the parts, and where they end
 */
function drawCluster(scene: Replayed, layout: Layout, picture: Picture, top: number) {
  const nodes = nodesIn(stateAt(scene, picture.at), layout)
  const place = (server: string): number => nodes.findIndex(({ id }) => id === server)
  const messages = (shows(layout, "messages") ? messagesAt(scene, picture) : []).filter(
    ({ from, to }) => place(from) !== -1 && place(to) !== -1,
  )
  const parts: string[] = []
  const middles = new Map<string, number>()
  let y = top
  const add = (height: number, part: string): void => {
    parts.push(moved(0, y + height / 2, part))
    y += height
  }
  const drawMessagesTo = (id: string, sign: number): void => {
    for (const message of messages) {
      if (message.to !== id || Math.sign(place(id) - place(message.from)) !== sign) continue
      add(heightOf(message), messageRow(layout, message, sign))
    }
  }
  for (const row of rowsOf(scene, layout, picture)) {
    const node = nodes[place(row.id)]
    drawMessagesTo(row.id, 1)
    if (layout.track !== undefined && node?.role === "leader") add(42, beliefsRow(layout, node, layout.track))
    middles.set(row.id, y + rowHeight / 2 + 3)
    add(rowHeight + 6, drawRow(row, layout))
    drawMessagesTo(row.id, -1)
  }
  for (const { from, to } of messages) {
    parts.push(arrow(middles.get(from) ?? 0, middles.get(to) ?? 0, Math.abs(place(from) - place(to)) === 1))
  }
  return { parts, bottom: y }
}

/** The key below a picture, one line for each thing that needs it. */
function keyOf(scene: Replayed, layout: Layout): readonly ((y: number) => string)[] {
  const sample = (style: string, x: number, y: number, words: string): string =>
    group(style, rect(x, y - 11, 16, 12, "box", 3)) + text(x + 22, y, "s grey", words)
  const commit = (y: number): string =>
    sample("grey full", 0, y, "this server knows it is committed") + sample("grey", 254, y, "it does not")
  const note = (words: string) => (y: number) => text(0, y, "s grey", words)
  return [
    ...(shows(layout, "commit") ? [commit] : []),
    ...(isNarrow(layout) ? [note("The number in a box is the entry's term.")] : []),
    ...(scene.hasBug ? [note("These servers run a Raft with a deliberate bug.")] : []),
  ]
}

/**
 * The pages' styles, light and dark. A picture has its own background, so it stays legible if a viewer picks the wrong
 * theme.
 */
export function styleSheet(): string {
  const pack = (name: string): string => sharedFile(name).replace(/\/\*.*?\*\/|\s*\n\s*/g, "")
  const theme = (which: "$1" | "$2"): string =>
    pack("colours.css")
      .replace(/color-scheme.*?;/, "")
      .replace(/light-dark\((#\w+), (#\w+)\)/g, which)
  const shapes = pack("drawing.css").replace(".drawing", "svg").replaceAll(".drawing ", "")
  return `<style>${theme("$1")}\n@media(prefers-color-scheme:dark){${theme("$2")}}\n${shapes}</style>`
}

/** @throws Error if the series names a step that the scene does not have */
export function drawPicture(scene: Replayed, series: Series, picture: Picture): string {
  const layout = layoutOf(scene, series)
  const width = layout.width + 2 * margin
  const perLine = Math.floor(layout.width / 8.4)
  const caption = picture.caption.match(new RegExp(`\\S.{0,${perLine - 1}}(?=\\s|$)`, "g")) ?? []
  const top = (layout.last > 0 ? 32 : 16) + 21 * caption.length
  const { parts, bottom } = drawCluster(scene, layout, picture, top + 11)
  const key = keyOf(scene, layout)
  const height = bottom + 12 + 20 * key.length
  const tint = shows(series, "terms") ? "" : ' style="--t0:var(--t1)"' // all in one colour, as in the first term
  const description = rowsOf(scene, series, picture).map((row) => describeRow(row))
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img"${tint}>`,
    `<title>${escape(picture.caption)}</title><desc>${escape(description.join(" "))}</desc>`,
    styleSheet(),
    rect(0.5, 0.5, width - 1, height - 1, "card", 12),
    ...caption.map((line, i) => text(margin, 30 + 21 * i, "b", line)),
    moved(margin, top, drawIndexes(layout)),
    moved(margin, 0, parts.join("\n"), ...key.map((line, i) => line(bottom + 18 + 20 * i))),
    "</svg>\n",
  ].join("\n")
}
