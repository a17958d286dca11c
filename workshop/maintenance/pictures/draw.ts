/** Draws one step of a replayed scene as an SVG file. */
import type { Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import { group, rect, text } from "../../web/drawing.ts"
import { escape } from "../../web/markup.ts"
import { lastIndexOf, type ClusterState } from "../../raft/scenes/replay.ts"
import { isYes } from "../../raft/scenes/scene.ts"
import { arrow, beliefsRow, centre, heightOf, logX, messageRow, serverRow, shows, widePitch } from "./rows.ts"
import type { Layout, Remark } from "./rows.ts"
import type { Picture, Series } from "./series.ts"
import { styleSheet } from "./svg.ts"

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
  const nodes = Object.values(series.draw).flatMap(({ at }) => nodesIn(stateAt(scene, at), series))
  const columns = Math.max(...nodes.map(({ log }) => lastIndexOf(log))) + (series.track === undefined ? 0 : 1)
  return { ...series, columns, pitch: columns <= 6 ? widePitch : Math.max(28, Math.floor(320 / columns)) }
}

/** The messages that matter at a step: those just sent, and the one that is delivered next. None reaches a server that is cut off. */
function messagesAt(scene: Replayed, { at, away }: Picture): readonly Message[] {
  const { inFlight, frame } = stateAt(scene, at)
  const action = scene.states[at + 1]?.action
  const next = action && "message" in action ? action.message : undefined
  return inFlight.filter((each) => !away.includes(each.to) && (each === next || frame?.sent.includes(each)))
}

function remarkOn(node: RaftNode, scene: Replayed, { voters }: Series, picture: Picture): Remark | undefined {
  if (picture.away.includes(node.id)) return { words: "cut off", style: "s b" }
  const next = picture.verdict ? stateAt(scene, picture.at + 1).frame : null
  const reply = next?.after?.id === node.id ? next.sent[0] : undefined
  if (reply) return isYes(reply) ? { words: "accepts", style: "b good" } : { words: "refuses", style: "b bad" }
  if (!voters) return undefined
  const isOld = String(node.voters) === String(stateAt(scene, 0).nodes[0]?.voters)
  return { words: node.oldVoters.length > 0 ? "both lists" : isOld ? "old list" : "new list", style: "s b" }
}

/** Draws the servers from `top` downwards, each message beside its receiver. @returns the parts, and where they end */
function drawCluster(scene: Replayed, layout: Layout, picture: Picture, top: number) {
  const nodes = nodesIn(stateAt(scene, picture.at), layout)
  const place = (server: string): number => nodes.findIndex(({ id }) => id === server)
  const messages = (shows(layout, "messages") ? messagesAt(scene, picture) : []).filter(
    ({ from, to }) => place(from) !== -1 && place(to) !== -1,
  )
  const parts: string[] = []
  const middles = new Map<string, number>()
  const rowHeight = layout.pitch < widePitch && !shows(layout, "roles") ? 40 : 56
  let y = top
  const drawMessagesTo = (id: string, sign: number): void => {
    for (const message of messages) {
      if (message.to !== id || Math.sign(place(id) - place(message.from)) !== sign) continue
      parts.push(messageRow(layout, message, y + heightOf(message) / 2, sign))
      y += heightOf(message)
    }
  }
  for (const node of nodes) {
    drawMessagesTo(node.id, 1)
    if (layout.track !== undefined && node.role === "leader")
      parts.push(beliefsRow(layout, node, layout.track, (y += 42) - 6))
    middles.set(node.id, y + rowHeight / 2)
    const row = serverRow(layout, node, y + rowHeight / 2, remarkOn(node, scene, layout, picture))
    parts.push(group(picture.away.includes(node.id) ? "away" : "", row))
    y += rowHeight
    drawMessagesTo(node.id, -1)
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
    sample("grey full", margin, y, "this server knows it is committed") + sample("grey", 270, y, "it does not")
  const note = (words: string) => (y: number) => text(margin, y, "s grey", words)
  return [
    ...(shows(layout, "commit") ? [commit] : []),
    ...(layout.pitch < widePitch ? [note("The number in a box is the entry's term.")] : []),
    ...(scene.hasBug ? [note("These servers run a Raft with a deliberate bug.")] : []),
  ]
}

function describeServer({ id, role, currentTerm, log }: RaftNode): string {
  const entries = log.entries.map(({ term }) => term).join(" ")
  return `${id}, ${role} in term ${currentTerm}, has ${entries === "" ? "no entries" : `entries of terms ${entries}`}.`
}

/** @throws Error if the series names a step that the scene does not have */
export function drawPicture(scene: Replayed, series: Series, picture: Picture): string {
  const layout = layoutOf(scene, series)
  const width = Math.max(440, logX + layout.columns * layout.pitch + 10)
  const perLine = Math.floor((width - 2 * margin) / 9)
  const caption = picture.caption.match(new RegExp(`\\S.{0,${perLine - 1}}(?=\\s|$)`, "g")) ?? []
  const top = (layout.columns > 0 ? 36 : 16) + 21 * caption.length
  const indexes = Array.from({ length: layout.columns }, (_, i) =>
    text(centre(layout, i + 1), top, "mid s grey", i + 1),
  )
  const { parts, bottom } = drawCluster(scene, layout, picture, top + 4)
  const key = keyOf(scene, layout)
  const height = bottom + 12 + 20 * key.length
  const description = nodesIn(stateAt(scene, picture.at), series).map(describeServer)
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img">`,
    `<title>${escape(picture.caption)}</title><desc>${description.join(" ")}</desc>`,
    styleSheet(),
    rect(0.5, 0.5, width - 1, height - 1, "card", 12),
    ...caption.map((line, i) => text(margin, 30 + 21 * i, "b", line)),
    layout.columns > 0 ? text(logX - 12, top, "end s grey", "index") + indexes.join("") : "",
    ...parts,
    ...key.map((line, i) => line(bottom + 18 + 20 * i)),
    "</svg>\n",
  ].join("\n")
}
