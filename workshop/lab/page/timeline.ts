/** Draws the lab's timeline as SVG: the servers' events and messages over the steps of a replay. */
import type { Action } from "../../../projects/08-testing/contract.ts"
import { violationOf, type ClusterState } from "../../raft/scenes/replay.ts"
import { hasProject11 } from "../../raft/scenes/reads.ts"
import { termStyle } from "../../web/board/shapes.ts"
import { html, type Markup } from "../../web/markup.ts"
import { formatArrowLabel } from "./descriptions.ts"
import { requestOf } from "../../raft/scenes/scene-action.ts"

/** A space-time diagram: one line per server, with arrows for messages. Time goes from left to right. */
export interface Timeline {
  readonly states: readonly ClusterState[]
  readonly at: number
  readonly width: number
}

// Horizontal lengths, in pixels. Each step has a column.
const columnWidth = 46
const leftMargin = 34
const rightMargin = 24
const serverNameX = 0

const minColumns = 4

/** How far a text's baseline lies below its point, in pixels. */
const textOffset = { above: -9, inCircle: 4, centred: 5, below: 16 }

/**
 * Returns the first and last steps to draw, so that long scenes render as fast as short ones. The range moves by half
 * its length at a time, so that most steps move only the cursor.
 */
function visibleRange({ states, at, width }: Timeline): { readonly first: number; readonly last: number } {
  const columns = Math.max(minColumns, Math.floor((width - leftMargin - rightMargin) / columnWidth))
  const lastStep = states.length - 1
  if (lastStep <= columns) return { first: 0, last: lastStep }

  // Start at a multiple of `stride` that leaves at least half a stride before the cursor.
  const stride = Math.ceil(columns / 2)
  const preferredFirst = stride * Math.floor(at / stride - 0.5)
  const first = Math.min(Math.max(0, preferredFirst), lastStep - columns)
  return { first, last: first + columns }
}

interface Point {
  /** In pixels from the left. */
  readonly x: number
  /** A percentage from the top. */
  readonly y: number
}

const xOf = (timeline: Timeline, step: number): number =>
  leftMargin + columnWidth * (step - visibleRange(timeline).first)

/** The servers share the height equally, and each one's line runs through the middle of its share. */
function yOf({ states }: Timeline, id: string): number {
  const serverCount = states[0]?.nodes.length ?? 1
  const serverNumber = Number(id.slice(1))
  return (100 * (serverNumber - 0.5)) / serverCount
}

const pointOf = (timeline: Timeline, step: number, id: string): Point => ({
  x: xOf(timeline, step),
  y: yOf(timeline, id),
})

const lineView = (from: Point, to: Point, term: number, kind: string): Markup =>
  html`<line x1="${from.x}" y1="${from.y}%" x2="${to.x}" y2="${to.y}%" style="${termStyle(term)}" class="${kind}" />`

/** @param dy  the offset below the point, in pixels */
const textView = ({ x, y }: Point, dy: number, kind: string, text: string): Markup =>
  html`<text x="${x}" y="${y}%" dy="${dy}" class="${kind}">${text}</text>`

/** The diagram, without the cursor. */
export function timelineView(timeline: Timeline): Markup {
  const { states } = timeline
  const { first, last } = visibleRange(timeline)
  if (last === 0) return html``

  const steps = Array.from({ length: last - first }, (_, i) => first + i + 1)
  const clickTargets = [first, ...steps].map((step) => {
    const kind = violationOf(states[step]) ? "target broken" : "target"
    const x = xOf(timeline, step) - columnWidth / 2
    return html`<rect data-at="${step}" x="${x}" width="${columnWidth}" height="100%" class="${kind}" />`
  })

  const events = steps.map((step) => eventView(timeline, step))
  const arrows = events.map(({ arrow }) => arrow)
  const captions = events.map(({ caption }) => caption)

  return html`<svg role="img" aria-label="${states.length - 1} steps; the current one is described under “This step”">
    <defs>
      <marker id="tip" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="6" markerHeight="6" orient="auto">
        <path d="M0 0L8 4L0 8z" fill="context-stroke" />
      </marker>
    </defs>
    ${clickTargets} ${lifelinesView(timeline, steps)} ${arrows} ${captions}
    <g id="cursor"></g>
  </svg>`
}

/** Marks the current step, and dims the later steps. */
export function cursorView(timeline: Timeline): Markup {
  const x = xOf(timeline, timeline.at)
  const triangle = `M${x - 6} -9h12l-6 7z` // above the diagram, clear of n1's labels
  const futureX = x + 13 // just past the circle of the current step
  const laterSteps = Math.max(0, visibleRange(timeline).last - timeline.at)

  return html`<path d="${triangle}" class="cursor" />
    <rect x="${futureX}" width="${columnWidth * laterSteps}" height="100%" class="future" />`
}

/** Draws a line for each server, showing its role and term. */
function lifelinesView(timeline: Timeline, steps: readonly number[]): readonly Markup[] {
  const servers = timeline.states[0]?.nodes ?? []
  return servers.flatMap(({ id }, i) => {
    const name = textView({ x: serverNameX, y: yOf(timeline, id) }, textOffset.centred, "name", id)
    const segments = steps.map((step) => {
      const { currentTerm = 0, role = "" } = timeline.states[step]?.nodes[i] ?? {}
      return lineView(pointOf(timeline, step - 1, id), pointOf(timeline, step, id), currentTerm, `lifeline ${role}`)
    })
    return [name, ...segments]
  })
}

/** An action is drawn in two parts, so that all captions can lie on top of all arrows. */
interface EventDrawing {
  readonly arrow?: Markup
  readonly caption: Markup
}

function eventView(timeline: Timeline, step: number): EventDrawing {
  const { action = null, nodes = [] } = timeline.states[step] ?? {}
  if (!action) return { caption: textView(pointOf(timeline, step, "n1"), textOffset.above, "tag", "skip") }
  if ("message" in action) return arrowView(timeline, action, step)

  const point = pointOf(timeline, step, action.server)
  const term = nodes.find(({ id }) => id === action.server)?.currentTerm ?? 0
  const circle = html`<circle cx="${point.x}" cy="${point.y}%" r="10" class="event" />`
  const symbol = textView(point, textOffset.inCircle, "symbol", symbols[requestOf(action) ?? action.type])
  return { caption: html`<g style="${termStyle(term)}">${circle}${symbol}</g>` }
}

const symbols = {
  timeout: "T",
  heartbeat: "♥",
  propose: "+",
  choose: "?",
  crash: "↯",
  members: "M",
  compact: "S",
  read: "R",
} as const

/**
 * Explains the diagram's symbols. A Raft behind `--program` adds symbols of its own, which are explained once they
 * appear.
 */
export function formatLegend(states: readonly ClusterState[]): string {
  const isFull = states[0]?.nodes.some(hasProject11) === true
  const shows = (request: "compact" | "choose") => states.some(({ action }) => action && requestOf(action) === request)

  const parts = ["T: an election timer fires · ♥: a heartbeat · +: a client's command"]
  if (isFull) parts.push("R: a read · M: a membership change · both, new: a configuration")
  if (isFull || shows("compact")) parts.push("S: a snapshot is taken")
  if (shows("choose")) parts.push("?: a choice that the program offers, such as holding back a thread")
  parts.push("↯: a crash and restart · ✕: a lost message · thick line: a leader · colour: a term")
  return parts.join(" · ")
}

/** The arrow of a message that was sent before the visible range begins this many columns to the left of it. */
const arrowOverhang = 0.3

/** Draws a message. The label is placed past the arrowhead so that it does not cover a line. */
function arrowView(
  timeline: Timeline,
  { message, type }: Extract<Action, { message: unknown }>,
  step: number,
): EventDrawing {
  let sentAt = step - 1
  while (sentAt > 0 && !timeline.states[sentAt]?.stepRecord?.sent.includes(message)) sentAt--

  const leftmost = visibleRange(timeline).first - arrowOverhang
  const from = pointOf(timeline, Math.max(sentAt, leftmost), message.from)
  const to = pointOf(timeline, step, message.to)

  if (type === "drop") {
    // A lost message's arrow ends half a line short of its receiver, so that it seems to reach no server.
    const lineGap = yOf(timeline, "n2") - yOf(timeline, "n1")
    const end = { x: to.x, y: to.y - (Math.sign(to.y - from.y) * lineGap) / 2 }
    return {
      arrow: lineView(from, end, message.term, "arrow drop"),
      caption: textView(end, textOffset.centred, "symbol", "✕"),
    }
  }

  const offset = to.y > from.y ? textOffset.below : textOffset.above
  return {
    arrow: lineView(from, to, message.term, "arrow"),
    caption: textView(to, offset, "tag", formatArrowLabel(message)),
  }
}
