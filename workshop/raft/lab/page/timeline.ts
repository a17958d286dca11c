import type { Action } from "../../../../projects/08-testing/contract.ts"
import { violationOf, type ClusterState } from "../replay.ts"
import { html, type Markup } from "./markup.ts"
import { colour, label, orderOf } from "./descriptions.ts"

/** A space-time diagram: one line per server, with arrows for messages. Time goes from left to right. */
export interface Timeline {
  readonly states: readonly ClusterState[]
  readonly at: number
  readonly width: number
}

const [column, left] = [46, 34]

/**
 * Returns the first and the last position to draw, so that long scenes are drawn as fast as short ones. The range moves by half of
 * its length at a time, so that most steps move only the cursor.
 */
function visible({ states, at, width }: Pick<Timeline, "states" | "at" | "width">): readonly [number, number] {
  const room = Math.max(4, Math.floor((width - left - 24) / column))
  const last = states.length - 1
  const half = Math.ceil(room / 2)
  const first = last <= room ? 0 : Math.min(Math.max(0, half * Math.floor(at / half - 0.5)), last - room)
  return [first, Math.min(last, first + room)]
}

/** In pixels from the left, and in percent from the top, so that each line is in the middle of its server's lane. */
type Point = readonly [x: number, y: number]

function pointOf(timeline: Timeline, place: number, id: string): Point {
  const count = timeline.states[0]?.nodes.length ?? 1
  return [left + column * (place - visible(timeline)[0]), (100 * (Number(id.slice(1)) - 0.5)) / count]
}

const line = ([x1, y1]: Point, [x2, y2]: Point, term: number, kind: string): Markup =>
  html`<line x1="${x1}" y1="${y1}%" x2="${x2}" y2="${y2}%" style="${colour(term)}" class="${kind}" />`

/** @param down  how far below the point, in pixels */
const word = ([x, y]: Point, down: number, kind: string, words: string): Markup =>
  html`<text x="${x}" y="${y}%" dy="${down}" class="${kind}">${words}</text>`

/** The diagram, without the cursor. */
export function historyView(timeline: Timeline): Markup {
  const { states } = timeline
  const [first, last] = visible(timeline)
  if (last === 0) return html``
  const places = Array.from({ length: last - first }, (_, i) => first + i + 1)
  const targets = [first, ...places].map((place) => {
    const kind = violationOf(states[place]) ? "target broken" : "target"
    const x = pointOf(timeline, place, "n1")[0] - column / 2
    return html`<rect data-at="${place}" x="${x}" width="${column}" height="100%" class="${kind}" />`
  })
  const events = places.map((place) => eventView(timeline, place))
  return html`<svg role="img" aria-label="${states.length - 1} steps; the current one is described below">
    <defs>
      <marker id="tip" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="6" markerHeight="6" orient="auto">
        <path d="M0 0L8 4L0 8z" fill="context-stroke" />
      </marker>
    </defs>
    ${targets} ${lifelinesView(timeline, places)} ${events.map(([lines]) => lines)} ${events.map(([, words]) => words)}
    <g id="cursor"></g>
  </svg>`
}

/** Marks the current position, and fades what follows. */
export function cursorView(timeline: Timeline): Markup {
  const [now, end] = [timeline.at, visible(timeline)[1]].map((place) => pointOf(timeline, place, "n1")[0])
  const later = Math.max(0, (end ?? 0) - (now ?? 0))
  return html`<path d="M${(now ?? 0) - 6} 0h12l-6 7z" class="cursor" />
    <rect x="${(now ?? 0) + 13}" width="${later}" height="100%" class="veil" />`
}

/** Draws a line for each server, which shows its role and its term. */
function lifelinesView(timeline: Timeline, places: readonly number[]): readonly Markup[] {
  return (timeline.states[0]?.nodes ?? []).flatMap(({ id }, i) => {
    const parts = places.map((place) => {
      const { currentTerm = 0, role = "" } = timeline.states[place]?.nodes[i] ?? {}
      return line(pointOf(timeline, place - 1, id), pointOf(timeline, place, id), currentTerm, `lifeline ${role}`)
    })
    return [word([12, pointOf(timeline, 0, id)[1]], 5, "name", id), ...parts]
  })
}

/** Draws an action: its line, and the text that is drawn above all lines. */
function eventView(timeline: Timeline, place: number): readonly [lines: Markup | false, words: Markup] {
  const { action = null, nodes = [] } = timeline.states[place] ?? {}
  if (!action) return [false, word(pointOf(timeline, place, "n1"), -9, "tag", "not possible")]
  if ("message" in action) return arrowView(timeline, action, place)
  const { server } = action
  const [x, y] = pointOf(timeline, place, server)
  const style = colour(nodes.find(({ id }) => id === server)?.currentTerm ?? 0)
  const sign = word([x, y], 4, "sign", signs[orderOf(action) ?? action.type])
  return [false, html`<g style="${style}"><circle cx="${x}" cy="${y}%" r="10" class="event" />${sign}</g>`]
}

const signs = { timeout: "T", heartbeat: "♥", propose: "+", crash: "↯", members: "M", compact: "S" } as const

export const signsText =
  "filled box: committed, as far as that server knows · T: an election timer fires · ♥: a heartbeat · +: a client's command · ↯: a crash and restart · ✕: a lost message · thick line: a leader · colour: a term"

/** Draws a message. The text is beyond the tip of the arrow, so that it does not cover a line. */
function arrowView(
  timeline: Timeline,
  { message, type }: Extract<Action, { message: unknown }>,
  place: number,
): readonly [lines: Markup, words: Markup] {
  let sent = place - 1
  while (sent > 0 && timeline.states[sent]?.frame?.sent.includes(message) !== true) sent--
  const from = pointOf(timeline, Math.max(sent, visible(timeline)[0] - 0.3), message.from)
  const to = pointOf(timeline, place, message.to)
  const middle: Point = [(from[0] + to[0]) / 2, (from[1] + to[1]) / 2]
  if (type === "drop") return [line(from, middle, message.term, "way drop"), word(middle, 5, "sign", "✕")]
  return [line(from, to, message.term, "way"), word(to, to[1] > from[1] ? 16 : -9, "tag", label(message))]
}
