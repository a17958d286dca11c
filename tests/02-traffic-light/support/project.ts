/**
 * The tests call project 2 through the wrapper below, which checks the type of every result.
 * This file also has helpers for events and lights.
 */
import * as z from "zod"
import { anything, assertTrue, objectWith, promiseOf, returns, assertEqual, show, subject } from "#suite"
import type {
  Colour,
  CrossingEvent,
  Direction,
  Project,
  SetLight,
} from "../../../projects/02-traffic-light/contract.ts"
import { close, port } from "../../support/shapes.ts"

const direction = z.enum(["NS", "EW"])
const colour = z.enum(["green", "yellow", "red"])
const path = z.object({ events: z.array(z.unknown()), state: z.unknown() })

export const project = subject<Project>({
  initial: anything,
  lights: returns(z.object({ NS: colour, EW: colour })),
  step: returns(
    z.object({ state: z.unknown(), effects: z.array(z.object({ type: z.literal("set"), direction, colour })) }),
  ),
  explore: returns(
    z.object({
      states: z.number(),
      complete: z.boolean(),
      deadlocks: z.array(path),
      violation: path.extend({ invariant: z.string() }).nullable(),
    }),
  ),
  startController: returns(promiseOf(objectWith("controller", { port, close }))),
})

export const tick: CrossingEvent = { type: "tick" }
export const press = (direction: Direction): CrossingEvent => ({ type: "button", direction })
export const allEvents: readonly CrossingEvent[] = [tick, press("NS"), press("EW")]

export const ticks = (n: number): readonly CrossingEvent[] => Array.from({ length: n }, () => tick)

export type Lights = Readonly<Record<Direction, Colour>>

/** Formats events, as in `12 ticks, press NS, 1 tick`. */
export function formatEvents(events: readonly CrossingEvent[]): string {
  const parts: string[] = []
  let tickCount = 0

  for (const [i, event] of events.entries()) {
    if (event.type === "button") {
      parts.push(`press ${event.direction}`)
      continue
    }

    tickCount++
    if (events[i + 1]?.type === "tick") continue

    parts.push(tickCount === 1 ? "1 tick" : `${tickCount} ticks`)
    tickCount = 0
  }

  return parts.length === 0 ? "no events yet" : parts.join(", ")
}

/** The state of the crossing after `events`, and what the hardware shows after their effects. */
export function play(events: readonly CrossingEvent[]): { readonly state: unknown; readonly shown: Lights } {
  let state = project.initial
  let shown: Lights = project.lights(state)
  for (const event of events) {
    const stepped = project.step(state, event)
    state = stepped.state
    for (const effect of stepped.effects) shown = applyEffect(shown, effect)
  }
  return { state, shown }
}

export function applyEffect(shown: Lights, { direction, colour }: SetLight): Lights {
  return { ...shown, [direction]: colour }
}

export function formatLights({ NS, EW }: Lights): string {
  return `NS ${NS}, EW ${EW}`
}

/** Checks that the hardware shows what `lights` returns for `state`. */
export function assertShownMatches(shown: Lights, state: unknown, events: readonly CrossingEvent[]): void {
  const scenario = `${formatEvents(events)}: lights after the effects, compared with \`lights\``
  assertEqual(formatLights(shown), formatLights(project.lights(state)), scenario)
}

/** Checks that at least one direction is red. */
export function assertSafe(shown: Lights, scenario: string): void {
  assertTrue(shown.NS === "red" || shown.EW === "red", {
    scenario,
    expected: "at least one direction red",
    got: formatLights(shown),
  })
}

export const ewGreen: Lights = { NS: "red", EW: "green" }
export const ewYellow: Lights = { NS: "red", EW: "yellow" }
export const nsGreen: Lights = { NS: "green", EW: "red" }
export const nsYellow: Lights = { NS: "yellow", EW: "red" }

/** Like `assertEqual`, but exact: extra properties are not allowed. */
export function sameData(got: unknown, expected: unknown, scenario: string): void {
  assertEqual(show(got), show(expected), scenario)
}
