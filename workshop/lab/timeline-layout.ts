/** Works out where everything goes on the lab's timeline. Lengths are in pixels, and time runs from left to right. */
import type { ClusterState } from "../raft/scenes/replay.ts"
import { commandName } from "../raft/scenes/scene.ts"
import { placeLabels, type Label } from "./place-labels.ts"
import { serversIn } from "./test-replay.ts"
import { sendingStepOf, serverStepAt } from "./trace/step.ts"

interface TimelineInput {
  /** The steps to draw. */
  readonly states: readonly ClusterState[]
  /** How many steps the width stands for. */
  readonly length: number
  readonly at: number
  readonly mistake?: number | undefined
  readonly violation?: number | undefined
  readonly width: number
  readonly height: number
}

export interface Lane {
  readonly id: string
  readonly y: number
  readonly periods: readonly Period[]
  readonly labels: readonly LaneLabel[]
}

/** A stretch in which a server's role and term stay the same. */
interface Period {
  readonly left: number
  readonly right: number
  readonly role: string
  readonly term: number
}

interface LaneLabel extends Label {
  readonly kind: "term" | "command"
  readonly text: string
  readonly term: number
}

/** A label above the lanes. All but a `tick` have a line through the lanes, which is called a marker. */
interface Pin extends Label {
  readonly kind: "cursor" | "wrong" | "fault" | "tick"
  readonly text: string
}

interface Point {
  readonly x: number
  readonly y: number
}

interface Arrow {
  readonly step: number
  readonly from: Point
  readonly to: Point
  readonly kind: "current" | "lost" | "delivered"
}

export interface TimelineLayout {
  readonly lanes: readonly Lane[]
  readonly arrows: readonly Arrow[]
  readonly markers: readonly Pick<Pin, "x" | "kind">[]
  readonly pins: readonly Pin[]
  readonly barHeight: number
  /** The step that is nearest to a point. */
  readonly stepAt: (x: number) => number
}

const margins = { left: 26, right: 22, top: 22 }
const maxBarHeight = 16

/** The least height of a bar that can have a label, and the least width of a timeline that has arrows. */
const minHeightForLabels = 13
const minWidthForArrows = 500

/** A longer run has arrows only for the steps near the cursor. */
const maxStepsWithAllArrows = 40
const arrowsAroundCursor = 6

/** An estimate for the timeline's font, with padding. */
const widthOf = (text: string): number => text.length * 6.8 + 10

export function layOutTimeline(input: TimelineInput): TimelineLayout {
  const { states, length, width, height } = input
  const stepWidth = (width - margins.left - margins.right) / Math.max(1, length)
  const xOf = (step: number): number => margins.left + step * stepWidth

  const servers = serversIn(states)
  const laneHeight = (height - margins.top) / servers.length
  const yOf = (id: string): number => margins.top + (servers.indexOf(id) + 0.5) * laneHeight
  const barHeight = Math.min(maxBarHeight, laneHeight - 3)

  const lanes = servers.map((id): Lane => {
    const periods = periodsOf(states, id, xOf)
    const labels = barHeight >= minHeightForLabels ? labelsOf(states, id, periods, xOf) : []
    return { id, y: yOf(id), periods, labels: placeLabels(labels, margins.left, width) }
  })

  // A fault's line is drawn only if its pin has room, since it would mean nothing without one.
  const pins = pinsOf(input, xOf)
  const placed = placeLabels(pins, 0, width)
  const markers = [
    ...placed.filter(({ kind }) => kind === "fault"),
    ...pins.filter(({ kind }) => kind === "wrong" || kind === "cursor"),
  ]

  return {
    lanes,
    barHeight,
    arrows: width >= minWidthForArrows ? arrowsOf(input, xOf, yOf) : [],
    markers,
    pins: placed,
    stepAt: (x) => Math.round((x - margins.left) / stepWidth),
  }
}

type Scale = (step: number) => number

/** The last state gets a short period of its own, so that a server that has only just won is drawn as a leader. */
const overhang = 10

function periodsOf(states: readonly ClusterState[], id: string, xOf: Scale): readonly Period[] {
  const periods: Period[] = []

  for (const [step, { nodes, outages }] of states.entries()) {
    const node = nodes.find((candidate) => candidate.id === id)
    const role = !node || outages.stopped.includes(id) ? "stopped" : node.role
    const term = role === "stopped" ? 0 : (node?.currentTerm ?? 0)
    const right = step === states.length - 1 ? xOf(step) + overhang : xOf(step + 1)

    const previous = periods.at(-1)
    if (previous?.role === role && previous.term === term) periods.splice(-1, 1, { ...previous, right })
    else periods.push({ left: xOf(step), right, role, term })
  }
  return periods
}

const maxCommandLength = 5

/** Names the commands that a server has taken as the leader and, where that leaves room, the terms that it leads. */
function labelsOf(
  states: readonly ClusterState[],
  id: string,
  periods: readonly Period[],
  xOf: Scale,
): readonly LaneLabel[] {
  const commands = states.flatMap(({ action }, step): readonly LaneLabel[] => {
    const entry = action?.type === "propose" && action.server === id && serverStepAt(states, step)?.added.at(-1)
    const text = entry ? commandName(entry.command) : ""
    if (!entry || text.length > maxCommandLength) return []
    return [{ kind: "command", text, term: entry.term, x: xOf(step), width: widthOf(text) }]
  })

  const bars = periods.filter(({ role }) => role === "leader")
  const terms = bars.flatMap(({ left, right, term }): readonly LaneLabel[] => {
    const inBar = commands.filter(({ x }) => x >= left && x <= right)
    const starts = [left, ...inBar.map(({ x, width }) => x + width / 2 + 3)]
    const ends = [...inBar.map(({ x, width }) => x - width / 2 - 3), right]

    for (const text of [`leads term ${term}`, `term ${term}`]) {
      const start = starts.find((x, i) => (ends[i] ?? x) - x >= widthOf(text))
      if (start !== undefined) return [{ kind: "term", text, term, x: start + widthOf(text) / 2, width: widthOf(text) }]
    }
    return []
  })
  return [...commands, ...terms]
}

const faultNames: Readonly<Record<string, string>> = {
  stop: "stop",
  start: "start",
  partition: "partition",
  reconnect: "reconnect",
  crash: "crash",
}

/** The least distance between two numbers on the axis. */
const tickDistance = 110

/** Returns the pins, the most important first. */
function pinsOf({ states, length, at, mistake, violation }: TimelineInput, xOf: Scale): readonly Pin[] {
  const pin = (kind: Pin["kind"], step: number, text: string, slack = 0): Pin => ({
    kind,
    text,
    slack,
    x: xOf(step),
    width: widthOf(text) + 4,
  })

  const pins: Pin[] = []
  if (violation !== undefined) pins.push(pin("wrong", violation, `✘ ${violation}`))
  if (mistake !== undefined && mistake !== violation) pins.push(pin("wrong", mistake, `! ${mistake}`, Infinity))
  if (at !== mistake && at !== violation) pins.push(pin("cursor", at, String(at)))

  for (const [step, { sceneAction }] of states.entries()) {
    const name = faultNames[sceneAction?.type ?? ""]
    if (name !== undefined && sceneAction && "server" in sceneAction) {
      pins.push(pin("fault", step, `${name} ${sceneAction.server}`))
    }
  }

  const interval = [1, 5, 10, 20, 50, 100, 200].find((steps) => xOf(steps) - xOf(0) >= tickDistance) ?? 500
  for (let step = 0; step <= length; step += interval) pins.push(pin("tick", step, String(step)))
  return pins
}

function arrowsOf({ states, at }: TimelineInput, xOf: Scale, yOf: (id: string) => number): readonly Arrow[] {
  const isShort = states.length - 1 <= maxStepsWithAllArrows

  return states.flatMap(({ action }, step): readonly Arrow[] => {
    if (!action || !("message" in action) || (!isShort && Math.abs(step - at) > arrowsAroundCursor)) return []

    // A test may invent a message, which then starts just before it arrives.
    const { message } = action
    const from = { x: xOf(sendingStepOf(states, step) ?? step - 0.5), y: yOf(message.from) }
    const to = { x: xOf(step), y: yOf(message.to) }
    if (action.type === "drop") return [{ step, from, to: { x: to.x, y: (from.y + 2 * to.y) / 3 }, kind: "lost" }]
    return [{ step, from, to, kind: step === at ? "current" : "delivered" }]
  })
}
