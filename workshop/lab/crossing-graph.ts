import { existsSync } from "node:fs"
import type { CrossingEvent, Project, SetLight } from "../../projects/02-traffic-light/contract.ts"
import { parseStage } from "../course/stages.ts"
import { UsageError } from "../lib/usage-error.ts"
import { codeSourceOf } from "../run/load-mutants.ts"
import { runWithin } from "../suite/time-limit.ts"
import { loadForPage } from "../raft/link/find-code.ts"
import { linkCrossing } from "../raft/link/link.ts"
import { isWhose } from "../course/whose.ts"
import { findBug } from "../raft/link/changed-rafts.ts"

type Lamps = ReturnType<Project["lights"]>

export interface CrossingGraph {
  readonly what: string
  readonly states: readonly CrossingState[]
  /** Whether `states` contains all of the crossing's states. */
  readonly complete: boolean
  /** The shortest path to a point where neither direction is red; `null` if there is none. */
  readonly accident: string | null
}

export interface CrossingState {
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

const stage = parseStage("2")

/**
 * No correct crossing has this many states. If there are more, the state probably contains a number that keeps growing.
 */
const maxStates = 2_000

/** The time limit for exploring, in milliseconds of CPU time. */
const timeLimit = 2_000

/** @param name  `mine`, `ours`, a folder, or a planted bug in project 2 */
export async function loadCrossing(name: string): Promise<CrossingGraph> {
  const bug = isWhose(name) || /[./\\]/.test(name) || existsSync(name) ? undefined : findBug(name, [stage]).bug
  if (bug) return graphOf(await linkCrossing(codeSourceOf(stage, bug)), `our crossing with a planted bug: ${bug.what}`)
  return await loadForPage(name, "crossing", stage, "ours", async ({ fillIn, ...source }, what) => {
    // Fill in only optional functions, since each crossing's state has its own format.
    return graphOf(await linkCrossing(fillIn ? { ...source, fillIn: stage.n } : source), what)
  }).catch((error: unknown) => {
    throw error instanceof Error ? new UsageError(error.message) : error // reported without a stack trace
  })
}

/** Includes the lights, because an accident may happen between two effects of the same step. */
interface Snapshot {
  readonly state: unknown
  readonly lamps: Lamps
}

function graphOf({ initial, lights, step }: Omit<Project, "startController">, what: string): CrossingGraph {
  const apply = ({ state, lamps }: Snapshot, event: CrossingEvent) => {
    const { state: next, effects } = step(state, event)
    let isAccident = false
    for (const { direction, colour } of effects) {
      lamps = { ...lamps, [direction]: colour }
      isAccident ||= lamps.NS !== "red" && lamps.EW !== "red"
    }
    return { snapshot: { state: next, lamps }, isAccident, sent: effects }
  }
  const found = runWithin(() => {
    const first: Snapshot = { state: initial, lamps: lights(initial) }
    const seen = new Map([[key(first), { number: 0, snapshot: first, path: "" }]])
    const states: CrossingState[] = []
    let accident: string | null = null
    // States are visited in insertion order, so the path to the first accident is as short as possible.
    for (const { snapshot, path } of seen.values()) {
      const all = events.map((event, i) => {
        const { snapshot: after, isAccident, sent } = apply(snapshot, event)
        if (isAccident) accident ??= `${path}${i}`
        const known = seen.get(key(after)) ?? { number: seen.size, snapshot: after, path: `${path}${i}` }
        if (known.number < maxStates) seen.set(key(after), known)
        return { to: known.number < maxStates ? known.number : 0, sent }
      })
      states.push({ lamps: snapshot.lamps, json: JSON.stringify(snapshot.state), next: all })
    }
    return { what, states, complete: states.length < maxStates, accident }
  }, timeLimit)
  if (!found) throw new UsageError("`step` ran for two seconds: is there an infinite loop?")
  return found.value
}

/** Serializes a state. The order of properties does not matter. */
function key(snapshot: Snapshot): string {
  return JSON.stringify(snapshot, (_, value: unknown) =>
    typeof value === "object" && value !== null && !Array.isArray(value)
      ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : value,
  )
}
