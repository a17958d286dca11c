/** Runs the project's simulation with defaults under which nothing happens by itself, and reads its trace. */
import * as z from "zod"
import { fail } from "#suite"
import type { RaftEvent } from "../../../projects/03-planning/contract.ts"
import type {
  Distribution,
  Fault,
  SimulateOptions,
  Simulated,
  TraceEvent,
} from "../../../projects/09-simulation/contract.ts"
import { natural } from "../../support/shapes.ts"
import { project } from "./project.ts"

/** A simulation's result and its trace lines. */
export interface Run extends Simulated {
  readonly lines: readonly string[]
  readonly events: readonly TraceEvent[]
}

type TraceEventOf<T extends TraceEvent["type"]> = Extract<TraceEvent, { readonly type: T }>

export const constant = (ms: number): Distribution => ({ kind: "constant", ms })
export const between = (from: number, to: number): Distribution => ({ kind: "uniform", from, to })

export const quantiles = (...points: readonly (readonly [fraction: number, ms: number])[]): Distribution => ({
  kind: "quantiles",
  points,
})

/** A time longer than any simulation in this suite. */
export const neverMs = 1e9

/**
 * Runs a simulation with no timers, clients or properties other than those in `options`. Every message takes 5 ms.
 */
export function run(options: Partial<SimulateOptions> & Pick<SimulateOptions, "node">): Run {
  const lines: string[] = []
  const simulated = project.simulate({
    seed: 1,
    servers: 3,
    duration: 1_000,
    network: { latency: constant(5) },
    workload: null,
    properties: [],
    recovery: neverMs,
    ...options,
    timers: { election: constant(neverMs), heartbeat: neverMs, ...options.timers },
    onTrace: (line) => lines.push(line),
  })

  // Parsing is slow, so the trace is parsed only if a test reads it.
  let events: readonly TraceEvent[] | undefined
  return {
    ...simulated,
    lines,
    get events() {
      events ??= lines.map(parseTraceLine)
      return events
    },
  }
}

/** The times of one server's steps, optionally filtered by event type. */
export function stepTimes({ events }: Run, server: string, event?: RaftEvent["type"]): readonly number[] {
  return linesOf(events, "step")
    .filter((step) => step.server === server && (event === undefined || step.event === event))
    .map(({ at }) => at)
}

export function linesOf<T extends TraceEvent["type"]>(
  events: readonly TraceEvent[],
  type: T,
): readonly TraceEventOf<T>[] {
  return events.filter((event): event is TraceEventOf<T> => event.type === type)
}

/** The times in a range, both ends included, `step` apart. */
export function every(interval: number, { from, to }: { from: number; to: number }): readonly number[] {
  const length = Math.floor((to - from) / interval) + 1
  return Array.from({ length }, (_, i) => from + i * interval)
}

type Period = Pick<Fault, "at" | "for">

export const crash = (server: string, period: Period): Fault => ({ kind: "crash", server, ...period })
export const pause = (server: string, period: Period): Fault => ({ kind: "pause", server, ...period })

// ---- Trace lines. ----

const at = z.number()
const name = z.string()
const loose = z.looseObject({})

const sent = z.looseObject({
  id: natural,
  message: z.looseObject({ type: name, from: name, to: name }),
  arrives: z.array(at),
})

const node = z.looseObject({
  role: z.enum(["follower", "candidate", "leader"]),
  term: natural,
  votedFor: name.nullable(),
  lastIndex: natural,
  lastTerm: natural,
  commitIndex: natural,
})

const shape = z.discriminatedUnion("type", [
  z.looseObject({
    at,
    type: z.literal("begin"),
    version: z.literal(1),
    seed: natural,
    servers: z.array(name),
    duration: at,
  }),
  z.looseObject({
    at,
    type: z.literal("step"),
    server: name,
    event: name,
    message: natural.optional(),
    because: z.array(name),
    sent: z.array(sent),
    node,
  }),
  z.looseObject({ at, type: z.literal("missed"), message: natural, why: z.enum(["partitioned", "down"]) }),
  z.looseObject({
    at,
    type: z.literal("fault"),
    begins: z.boolean(),
    fault: z.looseObject({ kind: name, at, for: at }),
  }),
  z.looseObject({ at, type: z.literal("invoke"), client: name, key: name, what: z.enum(["read", "write", "cas"]) }),
  z.looseObject({ at, type: z.literal("return"), client: name, key: name, answered: z.boolean() }),
  z.looseObject({ at, type: z.literal("violation"), property: name, what: name }),
  z.looseObject({ at, type: z.literal("end"), statistics: loose }),
])

function isTraceEvent(json: unknown): json is TraceEvent {
  return shape.safeParse(json).success
}

/** Parses a trace line. */
function parseTraceLine(line: string): TraceEvent {
  const json = tryParseJson(line)
  if (isTraceEvent(json)) return json

  const issue = shape.safeParse(json).error?.issues[0]
  const path = issue?.path.map(String).join(".") ?? ""
  return fail("type-mismatch", `invalid line in the trace: ${issue?.message ?? "not a TraceEvent"}`, {
    expected: "a TraceEvent (contract.ts) as JSON",
    got: `at \`${path}\` of ${line}`,
  })
}

function tryParseJson(line: string): unknown {
  try {
    return JSON.parse(line)
  } catch {
    return undefined
  }
}
