/** Small state machines for testing the model checker, `explore`. */
import type { Exploration, Stepped } from "../../../projects/02-traffic-light/contract.ts"

const moveTo = <S>(state: S): Stepped<S, never> => ({ state, effects: [] })

/** Counts from 0 to `n - 1`, then wraps around. */
export function counter(n: number): Exploration<number, "next"> {
  return { initial: 0, events: () => ["next"], step: (state) => moveTo((state + 1) % n) }
}

interface Jugs {
  readonly small: number
  readonly large: number
}

/** A 3-litre jug, a 5-litre jug, a tap and a drain. */
export const jugs: Exploration<
  Jugs,
  "fill small" | "fill large" | "empty small" | "empty large" | "to small" | "to large"
> = {
  initial: { small: 0, large: 0 },
  events: () => ["fill small", "fill large", "empty small", "empty large", "to small", "to large"],
  step: ({ small, large }, event) => {
    switch (event) {
      case "fill small":
        return moveTo({ small: 3, large })
      case "fill large":
        return moveTo({ small, large: 5 })
      case "empty small":
        return moveTo({ small: 0, large })
      case "empty large":
        return moveTo({ small, large: 0 })
      case "to small": {
        const poured = Math.min(large, 3 - small)
        return moveTo({ small: small + poured, large: large - poured })
      }
      case "to large": {
        const poured = Math.min(small, 5 - large)
        return moveTo({ small: small - poured, large: large + poured })
      }
    }
  },
}

interface Locks {
  /** Which process holds lock x, and which holds lock y. */
  readonly x: "a" | "b" | null
  readonly y: "a" | "b" | null
  /** How many locks each process holds. */
  readonly a: 0 | 1 | 2
  readonly b: 0 | 1 | 2
}

/** Two processes that take two locks in opposite orders, use them and release them. */
export const locks: Exploration<Locks, "a" | "b"> = {
  initial: { x: null, y: null, a: 0, b: 0 },
  events: ({ x, y, a, b }) => {
    const runnable: ("a" | "b")[] = []
    const nextLockOfA = a === 0 ? x : y
    const nextLockOfB = b === 0 ? y : x
    if (a === 2 || nextLockOfA === null) runnable.push("a")
    if (b === 2 || nextLockOfB === null) runnable.push("b")
    return runnable
  },
  step: (state, who) => {
    if (who === "a") {
      if (state.a === 0) return moveTo({ ...state, x: "a", a: 1 })
      if (state.a === 1) return moveTo({ ...state, y: "a", a: 2 })
      return moveTo({ ...state, x: null, y: null, a: 0 })
    }

    if (state.b === 0) return moveTo({ ...state, y: "b", b: 1 })
    if (state.b === 1) return moveTo({ ...state, x: "b", b: 2 })
    return moveTo({ ...state, x: null, y: null, b: 0 })
  },
}

/** A graph of numbered states: `edges[n]` lists the successors of state `n`. */
export function graph(edges: readonly (readonly number[])[]): Exploration<number, number> {
  return { initial: 0, events: (state) => edges[state] ?? [], step: (_, event) => moveTo(event) }
}

/** The distance of each state from state 0, found by the suite's own breadth-first search. */
export function distances(edges: readonly (readonly number[])[]): ReadonlyMap<number, number> {
  const found = new Map([[0, 0]])
  for (const [state, distance] of found) {
    for (const next of edges[state] ?? []) {
      if (!found.has(next)) found.set(next, distance + 1)
    }
  }
  return found
}

interface Lights {
  readonly NS: string
  readonly EW: string
}

/** A crossing with a bug: east-west may turn green while north-south is still yellow. */
export const brokenLight: Exploration<Lights, "tick"> = {
  initial: { NS: "green", EW: "red" },
  events: () => ["tick"],
  step: ({ NS, EW }) => {
    if (NS === "green") return moveTo({ NS: "yellow", EW })
    if (NS === "yellow" && EW === "red") return moveTo({ NS, EW: "green" })
    if (NS === "yellow") return moveTo({ NS: "red", EW })
    return moveTo({ NS: "green", EW: "red" })
  },
}
