/**
 * Computes the graph of all states of project 2's crossing (a pair of traffic lights). The traffic light page gets this
 * graph as data and only follows its edges, so the browser never runs the student's code.
 */
import { existsSync } from "node:fs"
import type { CrossingEvent, Project, SetLight } from "../../../projects/02-traffic-light/contract.ts"
import { trafficLightStage } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { codeSourceOf } from "../../test-runner/bundle/load-mutants.ts"
import { runWithin } from "../../test-runner/suite/time-limit.ts"
import { loadForPage } from "../../raft/loader/find-code.ts"
import { loadCrossing } from "../../raft/loader/loader.ts"
import { isMineOrReference } from "../../course/whose.ts"
import { findBug } from "../../raft/loader/changed-rafts.ts"

type Lamps = ReturnType<Project["lights"]>

export interface CrossingGraph {
  /** The label that says whose crossing this is. */
  readonly label: string
  readonly states: readonly GraphState[]
  /** Whether `states` contains all of the crossing's states. */
  readonly complete: boolean
  /**
   * The shortest sequence of events after which neither direction is red, as a path (see `events`); `null` if there is
   * none.
   */
  readonly accident: string | null
}

export interface GraphState {
  readonly lamps: Lamps
  /** The crossing's state, as JSON. */
  readonly json: string
  /** For each event, the index of the next state and the commands sent to the lights. */
  readonly next: readonly { readonly to: number; readonly sent: readonly SetLight[] }[]
}

/** A path is a string with one digit per event: the event's index in this list. */
const events: readonly CrossingEvent[] = [
  { type: "tick" },
  { type: "button", direction: "NS" },
  { type: "button", direction: "EW" },
]

const stage = trafficLightStage

/**
 * The most states to explore. No correct crossing has this many, so beyond it the state probably contains a number that
 * keeps growing.
 */
const maxStates = 2_000

/** The time limit for exploring, in milliseconds of CPU time. */
const timeLimit = 2_000

/** @param name  `mine`, `reference`, a folder, or a planted bug in project 2 */
export async function loadCrossingGraph(name: string): Promise<CrossingGraph> {
  const isPath = /[./\\]/.test(name) || existsSync(name)
  if (!isMineOrReference(name) && !isPath) {
    const { bug } = findBug(name, [stage])
    const crossing = await loadCrossing(codeSourceOf(stage, bug))
    return graphOf(crossing, `the reference crossing with a planted bug: ${bug.description}`)
  }

  try {
    return await loadForPage(name, "crossing", stage, "reference", async ({ fallbackScope, ...source }, label) => {
      // Only optional functions fall back to the reference, since each crossing's state has its own format.
      const crossing = await loadCrossing(fallbackScope ? { ...source, fallbackScope: stage.n } : source)
      return graphOf(crossing, label)
    })
  } catch (error) {
    throw error instanceof Error ? new UsageError(error.message) : error // reported without a stack trace
  }
}

/**
 * A node of the graph: the crossing's own state, and the colours that its commands have given the lights. The lights
 * are tracked separately, because an accident may happen between two commands of the same step.
 */
interface StateAndLamps {
  readonly state: unknown
  readonly lamps: Lamps
}

type Crossing = Omit<Project, "startController">

function graphOf(crossing: Crossing, label: string): CrossingGraph {
  const found = runWithin(() => explore(crossing), timeLimit)
  if (!found) throw new UsageError("`step` ran for two seconds: it is too slow, or in an infinite loop")
  return { label, ...found.value }
}

/** A breadth-first search, so the path to the first accident is as short as possible. */
function explore(crossing: Crossing): Omit<CrossingGraph, "label"> {
  const { initial, lights } = crossing
  const first: StateAndLamps = { state: initial, lamps: lights(initial) }
  const seen = new Map([[keyOf(first), { index: 0, node: first, path: "" }]])
  const states: GraphState[] = []
  let accident: string | null = null

  // The loop also visits the states that it adds to `seen`.
  for (const { node, path } of seen.values()) {
    const next = []
    for (const [digit, event] of events.entries()) {
      const { after, isAccident, sent } = applyEvent(crossing, node, event)
      const nextPath = `${path}${digit}`
      if (isAccident) accident ??= nextPath

      const key = keyOf(after)
      if (!seen.has(key) && seen.size < maxStates) seen.set(key, { index: seen.size, node: after, path: nextPath })
      next.push({ to: seen.get(key)?.index ?? 0, sent }) // beyond the limit, an event leads back to the start
    }
    states.push({ lamps: node.lamps, json: JSON.stringify(node.state), next })
  }

  return { states, complete: states.length < maxStates, accident }
}

function applyEvent({ step }: Crossing, before: StateAndLamps, event: CrossingEvent) {
  const { state, effects } = step(before.state, event)

  let { lamps } = before
  let isAccident = false
  for (const { direction, colour } of effects) {
    lamps = { ...lamps, [direction]: colour }
    isAccident ||= lamps.NS !== "red" && lamps.EW !== "red"
  }

  return { after: { state, lamps }, isAccident, sent: effects }
}

/** Serializes a state. The order of properties does not matter. */
function keyOf(node: StateAndLamps): string {
  return JSON.stringify(node, (_, value: unknown) => sortProperties(value))
}

function sortProperties(value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value

  const sorted = Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1))
  return Object.fromEntries(sorted)
}
