import type { Action } from "../../../projects/08-testing/contract.ts"
import { violationOf, type ClusterState } from "../../raft/scenes/replay.ts"
import { hasProject11 } from "../../raft/scenes/reads.ts"
import { requestOf } from "../../raft/scenes/scene.ts"
import { termStyle } from "../../web/board/shapes.ts"
import { html, type Markup } from "../../web/markup.ts"
import { label } from "./descriptions.ts"

/** A space-time diagram: one line per server, with arrows for messages. Time goes from left to right. */
export interface Timeline {
  readonly states: readonly ClusterState[]
  readonly at: number
  readonly width: number
}

const column = 46
const left = 34

/**
 * Returns the first and last steps to draw, so that long scenes render as fast as short ones. The range moves by half
 * its length at a time, so that most steps move only the cursor.
 */
function visibleRange({ states, at, width }: Timeline): readonly [number, number] {
  const columns = Math.max(4, Math.floor((width - left - 24) / column))
  const last = states.length - 1
  const half = Math.ceil(columns / 2)
  const first = last <= columns ? 0 : Math.min(Math.max(0, half * Math.floor(at / half - 0.5)), last - columns)
  return [first, Math.min(last, first + columns)]
}

/** `x` is in pixels from the left. `y` is a percentage from the top. */
type Point = readonly [x: number, y: number]

function pointOf(timeline: Timeline, step: number, id: string): Point {
  const count = timeline.states[0]?.nodes.length ?? 1
  return [left + column * (step - visibleRange(timeline)[0]), (100 * (Number(id.slice(1)) - 0.5)) / count]
}

const line = ([x1, y1]: Point, [x2, y2]: Point, term: number, kind: string): Markup =>
  html`<line x1="${x1}" y1="${y1}%" x2="${x2}" y2="${y2}%" style="${termStyle(term)}" class="${kind}" />`

/** @param dy  the offset below the point, in pixels */
const textView = ([x, y]: Point, dy: number, kind: string, text: string): Markup =>
  html`<text x="${x}" y="${y}%" dy="${dy}" class="${kind}">${text}</text>`

/** The diagram, without the cursor. */
export function timelineView(timeline: Timeline): Markup {
  const { states } = timeline
  const [first, last] = visibleRange(timeline)
  if (last === 0) return html``
  const steps = Array.from({ length: last - first }, (_, i) => first + i + 1)
  const targets = [first, ...steps].map((step) => {
    const kind = violationOf(states[step]) ? "target broken" : "target"
    const x = pointOf(timeline, step, "n1")[0] - column / 2
    return html`<rect data-at="${step}" x="${x}" width="${column}" height="100%" class="${kind}" />`
  })
  const events = steps.map((step) => eventView(timeline, step))
  return html`<svg role="img" aria-label="${states.length - 1} steps; the current one is described under “This step”">
    <defs>
      <marker id="tip" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="6" markerHeight="6" orient="auto">
        <path d="M0 0L8 4L0 8z" fill="context-stroke" />
      </marker>
    </defs>
    ${targets} ${lifelinesView(timeline, steps)} ${events.map(([lines]) => lines)} ${events.map(([, text]) => text)}
    <g id="cursor"></g>
  </svg>`
}

/** Marks the current position and dims the later steps. */
export function cursorView(timeline: Timeline): Markup {
  const [x] = pointOf(timeline, timeline.at, "n1")
  const width = column * Math.max(0, visibleRange(timeline)[1] - timeline.at)
  return html`<path d="M${x - 6} 0h12l-6 7z" class="cursor" />
    <rect x="${x + 13}" width="${width}" height="100%" class="future" />`
}

/** Draws a line for each server, showing its role and term. */
function lifelinesView(timeline: Timeline, steps: readonly number[]): readonly Markup[] {
  return (timeline.states[0]?.nodes ?? []).flatMap(({ id }, i) => {
    const parts = steps.map((step) => {
      const { currentTerm = 0, role = "" } = timeline.states[step]?.nodes[i] ?? {}
      return line(pointOf(timeline, step - 1, id), pointOf(timeline, step, id), currentTerm, `lifeline ${role}`)
    })
    return [textView([12, pointOf(timeline, 0, id)[1]], 5, "name", id), ...parts]
  })
}

/** Draws an action. Its line and its text are returned separately so that the text can be drawn on top of all lines. */
function eventView(timeline: Timeline, step: number): readonly [lines: Markup | false, text: Markup] {
  const { action = null, nodes = [] } = timeline.states[step] ?? {}
  if (!action) return [false, textView(pointOf(timeline, step, "n1"), -9, "tag", "skip")]
  if ("message" in action) return arrowView(timeline, action, step)
  const { server } = action
  const [x, y] = pointOf(timeline, step, server)
  const style = termStyle(nodes.find(({ id }) => id === server)?.currentTerm ?? 0)
  const symbol = textView([x, y], 4, "symbol", symbols[requestOf(action) ?? action.type])
  return [false, html`<g style="${style}"><circle cx="${x}" cy="${y}%" r="10" class="event" />${symbol}</g>`]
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
 * Explains the diagram's marks. A Raft in another program adds marks of its own, which are explained once they appear.
 */
export function legend(states: readonly ClusterState[]): string {
  const isFull = states[0]?.nodes.some(hasProject11) === true
  const shows = (request: "compact" | "choose") => states.some(({ action }) => action && requestOf(action) === request)
  return [
    "T: an election timer fires · ♥: a heartbeat · +: a client's command",
    ...(isFull ? ["R: a read · M: a membership change · both, new: a configuration"] : []),
    ...(isFull || shows("compact") ? ["S: a snapshot is taken"] : []),
    ...(shows("choose") ? ["?: a choice that the program offers, such as holding back a thread"] : []),
    "↯: a crash and restart · ✕: a lost message · thick line: a leader · colour: a term",
  ].join(" · ")
}

/** Draws a message. The label is placed past the arrowhead so that it does not cover a line. */
function arrowView(
  timeline: Timeline,
  { message, type }: Extract<Action, { message: unknown }>,
  step: number,
): readonly [lines: Markup, text: Markup] {
  let sent = step - 1
  while (sent > 0 && timeline.states[sent]?.frame?.sent.includes(message) !== true) sent--
  const from = pointOf(timeline, Math.max(sent, visibleRange(timeline)[0] - 0.3), message.from)
  const to = pointOf(timeline, step, message.to)
  const middle: Point = [(from[0] + to[0]) / 2, (from[1] + to[1]) / 2]
  if (type === "drop") return [line(from, middle, message.term, "arrow drop"), textView(middle, 5, "symbol", "✕")]
  return [line(from, to, message.term, "arrow"), textView(to, to[1] > from[1] ? 16 : -9, "tag", label(message))]
}
