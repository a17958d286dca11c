/** Draws steps of a replayed scene as SVG. */
import type { Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import type { ClusterState } from "../../raft/scenes/replay.ts"
import { isYes } from "../../raft/scenes/scene.ts"
import { highlightsAt } from "../../web/board/highlights.ts"
import { columnsFor, drawIndexes, drawRow, isNarrow, rowHeight } from "../../web/board/draw-row.ts"
import { describeRow, lastShownIndex, rowOf, type Row } from "../../web/board/row.ts"
import { group, translate, rect, text } from "../../web/board/shapes.ts"
import { escape } from "../../web/escape.ts"
import { sharedFile } from "../../web/page-files.ts"
import { drawMessage, gutterHeight, gutterOf, rowGap } from "../../web/board/draw-message.ts"
import { describeShownMessage, type ShownMessage } from "../../web/board/message.ts"
import { drawFollowerProgress, messageIn, shows, withoutHiddenDetails, type Layout } from "./details.ts"
import type { Picture, PictureGroup } from "../../book/scene-pictures.ts"

/** A scene's first state, and its state after each action. */
export interface ReplayedScene {
  readonly states: readonly ClusterState[]
  readonly hasBug: boolean
}

// Lengths are in pixels.
const margin = 16
const followerProgressHeight = 45
const captionCharacterWidth = 8.4
const captionLineHeight = 21
const keyLineHeight = 20

/** The range for the number of entries that the columns are laid out for. */
const minRoom = 4
const maxRoom = 6

function stateAt({ states }: ReplayedScene, at: number): ClusterState {
  const state = states[at]
  if (!state) throw new Error(`there is no step ${at}: the scene has ${states.length - 1} actions`)
  return state
}

function nodesIn({ nodes }: ClusterState, { servers }: PictureGroup): readonly RaftNode[] {
  return servers?.flatMap((server) => nodes.filter(({ id }) => id === server)) ?? nodes
}

/** The layout that all frames of an animation share, so that nothing moves from one to the next. */
interface SharedLayout extends Layout {
  /** The servers that have a gutter below them: a strip in which a message is drawn. */
  readonly gutters: readonly string[]
  readonly captionLines: number
}

function sharedLayoutFor(scene: ReplayedScene, group: PictureGroup, steps: readonly Picture[]): SharedLayout {
  const layout = layoutOf(scene, group)
  const gutters = steps.flatMap((step) => [...messagesByGutter(scene, group, step).keys()])
  const captionLines = Math.max(...steps.map(({ caption }) => wrapCaption(caption, layout.width).length))
  return { ...layout, gutters, captionLines }
}

function layoutOf(scene: ReplayedScene, group: PictureGroup): Layout {
  const rows = Object.values(group.draw).flatMap((picture) => rowsOf(scene, group, picture))
  const columnForNextIndex = group.track === undefined ? 0 : 1 // `nextIndex` is past the end of the log
  const last = Math.max(...rows.map(({ log }) => lastShownIndex(log))) + columnForNextIndex

  const longest = { id: "", log: { base: last, entries: [], commitIndex: 0 } }
  const room = Math.min(maxRoom, Math.max(minRoom, last))
  return { ...group, ...columnsFor([longest], { room }) }
}

/**
 * Chooses the messages that a picture shows, one for each gutter (the strip below a server). These are the messages
 * that were just sent, and the one that is delivered next, which takes precedence in its gutter. Messages from or to a
 * server that is cut off are not shown.
 */
function messagesByGutter(
  scene: ReplayedScene,
  group: PictureGroup,
  { at, away, quiet }: Picture,
): ReadonlyMap<string, ShownMessage> {
  const byGutter = new Map<string, ShownMessage>()
  if (quiet || !shows(group, "messages")) return byGutter

  const state = stateAt(scene, at)
  const servers = nodesIn(state, group).map(({ id }) => id)
  const isReachable = (id: string): boolean => servers.includes(id) && !away.includes(id)

  const add = (message: Message, motion?: "arrives"): void => {
    if (!isReachable(message.from) || !isReachable(message.to)) return
    byGutter.set(gutterOf(message, servers), { ...messageIn(group, message), motion })
  }

  for (const message of state.stepRecord?.sent ?? []) add(message)

  const next = scene.states[at + 1]?.action
  if (next && "message" in next) add(next.message, next.type === "drop" ? undefined : "arrives")
  return byGutter
}

/** The rows of the board, without what the picture's group hides. */
function rowsOf(scene: ReplayedScene, group: PictureGroup, picture: Picture): readonly Row[] {
  const state = stateAt(scene, picture.at)
  // Highlights mention commands.
  const highlights = shows(group, "commands") ? highlightsAt(scene.states, picture.at) : []
  const next = picture.verdict ? stateAt(scene, picture.at + 1).stepRecord : null
  const absence = picture.crashed ? "has crashed" : "is cut off"

  return nodesIn(state, group).map((node) => {
    const { id, role, term, log, highlight } = rowOf(node, state.nodes, highlights)
    const isUnreachable = picture.away.includes(id)
    const reply = next?.after?.id === id ? next.sent[0] : undefined
    const entries = log.entries.map((entry) => withoutHiddenDetails(group, entry))
    const roleAndTerm = shows(group, "roles") ? { role, term: shows(group, "terms") ? term : undefined } : {}
    const verdict = reply && `${id} ${isYes(reply) ? "accepts" : "refuses"}`

    return {
      id,
      ...roleAndTerm,
      detail: group.voters ? describeVoters(node, scene) : undefined,
      log: { ...log, entries, commitIndex: shows(group, "commit") ? log.commitIndex : 0 },
      isUnreachable,
      tag: isUnreachable ? `${id} ${absence}` : verdict,
      highlight,
    }
  })
}

function describeVoters({ voters, oldVoters }: RaftNode, scene: ReplayedScene): string {
  if (oldVoters.length > 0) return "both lists"
  return String(voters) === String(stateAt(scene, 0).nodes[0]?.voters) ? "old list" : "new list"
}

/**
 * Draws the servers from `top` downwards, each message beside its receiver.
 * @returns the parts, and where they end
 */
function drawCluster(scene: ReplayedScene, sharedLayout: SharedLayout, picture: Picture, top: number) {
  const { nodes } = stateAt(scene, picture.at)
  const parts: string[] = []
  const middles = new Map<string, number>()
  let y = top

  for (const row of rowsOf(scene, sharedLayout, picture)) {
    const node = nodes.find(({ id }) => id === row.id)
    if (sharedLayout.track !== undefined && node?.role === "leader") {
      parts.push(translate(0, y + 18, drawFollowerProgress(sharedLayout, node, sharedLayout.track)))
      y += followerProgressHeight
    }

    middles.set(row.id, y + rowHeight / 2)
    parts.push(translate(0, y + rowHeight / 2, drawRow(row, sharedLayout)))
    y += rowHeight + (sharedLayout.gutters.includes(row.id) ? gutterHeight : rowGap)
  }

  const middleOf = (id: string): number => middles.get(id) ?? 0
  for (const [below, message] of messagesByGutter(scene, sharedLayout, picture)) {
    const gutter = middleOf(below) + (rowHeight + gutterHeight) / 2
    parts.push(drawMessage(message, sharedLayout, { from: middleOf(message.from), to: middleOf(message.to), gutter }))
  }

  return { parts, bottom: y - rowGap / 2 }
}

/** Returns the legend below a picture, as a function for each line that draws it at a given height. */
function keyOf(scene: ReplayedScene, layout: Layout): readonly ((y: number) => string)[] {
  const sample = (style: string, x: number, y: number, words: string): string =>
    group(style, rect(x, y - 11, 16, 12, "box", 3)) + text(x + 22, y, "s grey", words)

  const commit = (y: number): string =>
    sample("grey full", 0, y, "this server knows it is committed") + sample("grey", 264, y, "it does not")

  const note = (words: string) => (y: number) => text(0, y, "s grey", words)

  const lines: ((y: number) => string)[] = []
  if (shows(layout, "commit")) lines.push(commit)
  if (isNarrow(layout)) lines.push(note("The number in a box is the entry's term."))
  if (scene.hasBug) lines.push(note("These servers run a Raft with a deliberate bug."))
  return lines
}

/**
 * The pages' styles, light and dark. A picture has its own background, so it stays legible if a viewer picks the wrong
 * theme.
 */
export function styleSheet(): string {
  const commentOrLineBreak = /\/\*.*?\*\/|\s*\n\s*/g
  const readMinified = (name: string): string => sharedFile(name).replace(commentOrLineBreak, "")

  const colours = readMinified("colours.css").replace(/color-scheme.*?;/, "")
  const lightDark = /light-dark\((?<light>#\w+), (?<dark>#\w+)\)/g
  const light = colours.replace(lightDark, "$<light>")
  const dark = colours.replace(lightDark, "$<dark>")

  const shapes = readMinified("drawing.css").replace(".drawing", "svg").replaceAll(".drawing ", "")
  return `<style>${light}\n@media(prefers-color-scheme:dark){${dark}}\n${shapes}</style>`
}

function wrapCaption(caption: string, width: number): readonly string[] {
  const perLine = Math.floor(width / captionCharacterWidth)
  const wordsThatFit = new RegExp(`\\S.{0,${perLine - 1}}(?=\\s|$)`, "g")
  return caption.match(wordsThatFit) ?? []
}

/** @throws Error if the group names a step that the scene does not have */
export function drawPicture(scene: ReplayedScene, group: PictureGroup, picture: Picture): string {
  return drawInLayout(scene, sharedLayoutFor(scene, group, [picture]), picture, styleSheet())
}

/**
 * Draws the frames of an animation, all of the same size, and without a style sheet, since they only appear in the
 * book.
 */
export function drawSteps(scene: ReplayedScene, group: PictureGroup, steps: readonly Picture[]): readonly string[] {
  // An animation always shows messages, because they are what moves. If the still picture hides them, they appear
  // without their names, which its page may not have introduced yet.
  const hide = group.hide.map((detail) => (detail === "messages" ? "names" : detail))
  const draw = Object.fromEntries(steps.entries())

  const sharedLayout = sharedLayoutFor(scene, { ...group, hide, draw }, steps)
  return steps.map((step) => drawInLayout(scene, sharedLayout, step, ""))
}

function drawInLayout(scene: ReplayedScene, layout: SharedLayout, picture: Picture, styles: string): string {
  const width = layout.width + 2 * margin

  const caption = wrapCaption(picture.caption, layout.width)
  const hasIndexes = layout.last > 0
  const top = (hasIndexes ? 2 * margin : margin) + captionLineHeight * layout.captionLines
  const { parts, bottom } = drawCluster(scene, layout, picture, top + 14)

  const key = keyOf(scene, layout)
  const keyLines = key.map((drawLine, i) => drawLine(bottom + 18 + keyLineHeight * i))
  const height = bottom + 12 + keyLineHeight * key.length

  const tint = shows(layout, "terms") ? "" : ' style="--t0:var(--t1)"' // all in one colour, as in the first term
  const rows = rowsOf(scene, layout, picture).map((row) => describeRow(row))
  const messages = [...messagesByGutter(scene, layout, picture).values()].map(describeShownMessage)
  const description = [...rows, ...messages]

  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img"${tint}>`,
    `<title>${escape(picture.caption)}</title><desc>${escape(description.join(" "))}</desc>`,
    styles,
    rect(0.5, 0.5, width - 1, height - 1, "card", 12),
    ...caption.map((line, i) => text(margin, 30 + captionLineHeight * i, "b", line)),
    translate(margin, top, drawIndexes(layout)),
    translate(margin, 0, parts.join("\n"), ...keyLines),
    "</svg>\n",
  ].join("\n")
}
