/**
 * Tests of `explore`, the student's model checker. The small state machines that it explores are in
 * `support/machines.ts`.
 */
import fc from "fast-check"
import { test, cpuTime, fail, forAll, group, assertTrue, assertMatches, assertEqual, settings } from "#suite"
import type { Exploration, Progress } from "../../projects/02-traffic-light/contract.ts"
import { brokenLight, counter, distances, graph, jugs, locks } from "./support/machines.ts"
import { countStates } from "./support/model.ts"
import { allEvents, project, sameData } from "./support/project.ts"

/** The state after `events`, computed without `explore`. */
function stateAfter<S, E>(machine: Exploration<S, E>, events: readonly E[]): S {
  let state = machine.initial
  for (const event of events) state = machine.step(state, event).state
  return state
}

/** Graphs of up to 12 states, each with up to 3 successors. */
const anyGraph = fc.integer({ min: 1, max: 12 }).chain((states) => {
  const successors = fc.array(fc.nat({ max: states - 1 }), { maxLength: 3 })
  return fc.array(successors, { minLength: states, maxLength: states })
})

function formatGraph(edges: readonly (readonly number[])[]): string {
  const arrows = edges.map((next, n) => `${n}→{${next.join(",")}}`)
  return `the graph ${arrows.join(" ")}`
}

/** Returns the number of states that `explore` finds in a machine that cycles through `states`. */
function countDistinct(...states: readonly unknown[]): number {
  const key = (state: unknown) => JSON.stringify(state)
  const step = (state: unknown) => {
    const at = states.findIndex((other) => key(other) === key(state))
    return { state: states[(at + 1) % states.length], effects: [] }
  }
  return project.explore<unknown, "turn">({ initial: states[0], events: () => ["turn"], step }).states
}

/** The two jugs, with an invariant that fails when the large jug holds 4 litres. */
const jugsWithInvariant = { ...jugs, invariants: { "never 4 litres": ({ large }: { large: number }) => large !== 4 } }

/**
 * Wraps a counter so that the test fails with a helpful message once `explore` has used too much CPU time. Without
 * this, a slow model checker would run until the test's longer time limit, and be reported as hanging.
 */
function withDeadline<Event>(exploration: Exploration<number, Event>): Exploration<number, Event> {
  const start = cpuTime()
  const limit = 1.5 * settings().timeLimits.computing

  const step = (state: number, event: Event) => {
    const shouldMeasure = state % 100 === 0 && !settings().inspect // `cpuTime` is too slow for every step
    if (shouldMeasure && cpuTime() - start > limit) {
      fail(
        "wrong-result",
        `\`explore\` is too slow: it reached only ${state} of 20,000 states in ${limit / 1000} s. The work for one state must not grow with the number of states seen, as it does if you search a list or copy a path`,
      )
    }
    return exploration.step(state, event)
  }
  return { ...exploration, step }
}

group("2d", "The model checker", () => {
  test("2d.1", "`explore` counts the states of a counter", { rules: [16] }, () => {
    for (const n of [1, 2, 7, 100]) {
      const expected = { states: n, complete: true, violation: null }
      assertMatches(project.explore(counter(n)), expected, `a counter from 0 to ${n - 1}`)
    }
  })

  test("2d.2", "a state reachable in several ways is counted once", { rules: [16] }, () => {
    assertEqual(project.explore(jugs).states, 16, "two jugs of 3 and 5 litres: distinct states")
    const diamond = graph([[1, 2], [3], [3], [0]])
    assertEqual(project.explore(diamond).states, 4, "a diamond: 0→1, 0→2, 1→3, 2→3, 3→0")
  })

  test("2d.3", "states are compared by value: the order of properties does not matter", { rules: [16] }, () => {
    const one = { a: 1, b: { c: 2, d: [3] } }
    const two = { b: { d: [3], c: 2 }, a: 1 }
    assertEqual(countDistinct(one, two), 1, "{ a: 1, b: { c: 2, d: [3] } } and { b: { d: [3], c: 2 }, a: 1 }")
    assertEqual(countDistinct([1, 2], [2, 1]), 2, "[1, 2] and [2, 1] are different states")
    assertEqual(countDistinct(1, "1", null, "null"), 4, '1, "1", null and "null" are four states')
  })

  test(
    "2d.4",
    "a violation includes the invariant's name, a state, and the events leading to it",
    { rules: [18] },
    () => {
      const { violation, complete } = project.explore(jugsWithInvariant)
      assertTrue(violation !== null, {
        scenario: "two jugs; invariant: the large one never holds 4 litres",
        expected: "a violation",
        got: "null",
      })
      if (violation === null) return

      assertEqual(violation.invariant, "never 4 litres", "two jugs: the violated invariant's name")
      assertEqual(violation.state.large, 4, "two jugs: litres in the large jug in the reported state")
      assertEqual(
        stateAfter(jugs, violation.events),
        violation.state,
        "two jugs: the state that the violation's events lead to",
      )
      assertEqual(complete, false, "two jugs: `complete`, after the search has stopped at a violation")

      const { states } = project.explore({ ...counter(8), invariants: { "not 7": (n) => n !== 7 } })
      assertEqual(states, 8, "a counter from 0 to 7; invariant: not 7: the number of states found")
    },
  )

  test("2d.5", "a violation is reported with a shortest path", { rules: [18] }, () => {
    const events = project.explore(jugsWithInvariant).violation?.events ?? []
    assertEqual(
      events.length,
      6,
      `two jugs, never 4 litres: events leading to a violation (found: ${events.join(", ")})`,
    )

    const detour = graph([[1, 5], [2], [3], [4], [6], [6], []])
    const short = project.explore({ ...detour, invariants: { "not 6": (state) => state !== 6 } }).violation
    sameData(short?.events, [5, 6], "a graph with a long path 0-1-2-3-4-6 and a short one 0-5-6; invariant: not 6")
  })

  test("2d.6", "invariants are also checked in the initial state", { rules: [19] }, () => {
    const { violation } = project.explore({ ...counter(5), invariants: { positive: (state) => state > 0 } })
    sameData(violation, { invariant: "positive", events: [], state: 0 }, "a counter from 0; invariant: positive")
  })

  test("2d.7", "with several invariants, the violation reports the one that failed", { rules: [18] }, () => {
    const invariants = { small: (n: number) => n < 50, "not seven": (n: number) => n !== 7 }
    const { violation } = project.explore({ ...counter(20), invariants })
    assertEqual(violation?.invariant, "not seven", "a counter; invariants: small, not seven")
    assertEqual(
      project.explore({ ...counter(5), invariants }).violation,
      null,
      "a counter up to 4; the same invariants",
    )
  })

  test("2d.8", "each deadlock is reported with the events that lead to it", { rules: [20] }, () => {
    const explored = project.explore(locks)
    const { deadlocks } = explored
    assertMatches(explored, { states: 6, violation: null }, "two processes take two locks in opposite orders")
    assertEqual(deadlocks.length, 1, "two processes take two locks in opposite orders: deadlocks")
    sameData(deadlocks[0]?.state, { x: "a", y: "b", a: 1, b: 1 }, "the deadlock: each holds the lock the other needs")
    assertEqual(deadlocks[0]?.events.length, 2, "the deadlock: events that lead to it")
    assertEqual(
      stateAfter(locks, deadlocks[0]?.events ?? []),
      deadlocks[0]?.state,
      "the state that the deadlock's events lead to",
    )

    const chain = project.explore(graph([[1], [2], [3], []]))
    sameData(chain.deadlocks[0]?.events, [1, 2, 3], "a chain 0→1→2→3: the events that lead to its deadlock")
  })

  test("2d.9", "a state is also a deadlock if every event leads back to it", { rules: [20] }, () => {
    const deadlocks = <S, E>(machine: Exploration<S, E>) => project.explore(machine).deadlocks.map(({ state }) => state)
    sameData(deadlocks(graph([[1, 2], [1], [0]])), [1], "a graph 0→1, 0→2, 1→1, 2→0: the deadlocks")

    const copy = ({ n }: { readonly n: number }) => ({ state: { n }, effects: [] })
    const copies = { initial: { n: 1 }, events: () => ["turn"], step: copy }
    sameData(deadlocks(copies), [{ n: 1 }], "a machine that always returns a copy of the same state: deadlocks")
    sameData(deadlocks({ ...counter(5), key: () => "x" }), [0], "a counter whose states share one key: deadlocks")
    sameData(deadlocks(counter(1)), [0], "a counter that stays at 0: deadlocks")
    sameData(deadlocks(counter(2)), [], "a counter from 0 to 1: deadlocks")
  })

  test("2d.10", "maxStates stops the search, leaving `complete` false", { rules: [17] }, () => {
    const stopped = { states: 10, complete: false, violation: null }
    assertMatches(project.explore({ ...counter(1000), maxStates: 10 }), stopped, "a 1000-state counter, maxStates 10")
    assertEqual(project.explore({ ...counter(1000), maxStates: 1 }).states, 1, "a 1000-state counter, maxStates 1")

    const last = project.explore({ ...counter(1000), maxStates: 10, invariants: { "not 9": (n) => n !== 9 } })
    assertEqual(last.violation?.state, 9, "a 1000-state counter, maxStates 10, invariant: not 9 (the tenth state)")

    const exact = { states: 10, complete: true }
    assertMatches(project.explore({ ...counter(10), maxStates: 10 }), exact, "a 10-state counter, maxStates 10")
  })

  test("2d.11", "maxStates stops the search of a machine with infinitely many states", { rules: [17] }, () => {
    const machine: Exploration<number, number> = {
      initial: 0,
      events: () => [1, 2],
      step: (state, event) => ({ state: state * 2 + event, effects: [] }),
    }
    assertEqual(project.explore({ ...machine, maxStates: 500 }).states, 500, "infinitely many states, maxStates 500")
  })

  test("2d.12", "with a key function, states with the same key count as one", { rules: [21] }, () => {
    const machine = { ...counter(100), key: (state: number) => String(state % 10) }
    assertEqual(project.explore(machine).states, 10, "a 100-state counter, key: the last digit")
  })

  test("2d.13", "progress is reported once per depth, with the number of states found so far", { rules: [22] }, () => {
    const reported: Progress[] = []
    project.explore({ ...graph([[1, 2], [3], [3], []]), onProgress: (progress) => reported.push({ ...progress }) })
    const expected = [3, 4, 4].map((states, depth) => ({ states, depth }))
    assertMatches(reported, expected, "a diamond 0→1, 0→2, 1→3, 2→3")
  })

  test("2d.14", "`explore` can handle a chain of 20,000 states", { rules: [16], timeFactor: 5 }, () => {
    assertEqual(project.explore(withDeadline(counter(20_000))).states, 20_000, "a 20,000-state counter")
    const { violation } = project.explore({
      ...withDeadline(counter(20_000)),
      invariants: { early: (n) => n < 19_999 },
    })
    assertEqual(
      violation?.events.length,
      19_999,
      "a 20,000-state counter: the number of events leading to its last state",
    )
  })

  test("2d.15", "states, shortest paths and deadlocks are correct for any graph", { rules: [16, 18, 20] }, () => {
    forAll(
      anyGraph,
      (edges) => {
        const reachable = distances(edges)
        const explored = project.explore(graph(edges))
        const { deadlocks } = explored
        assertMatches(explored, { states: reachable.size, complete: true }, "the reachable states")

        const stuck = [...reachable.keys()].filter((n) => (edges[n] ?? []).every((next) => next === n))
        const found = deadlocks.map(({ state }) => state)
        assertEqual(found.toSorted(), stuck.toSorted(), "the deadlocks")

        for (const { state, events } of deadlocks) {
          assertEqual(events.length, reachable.get(state), `events leading to deadlock ${state}`)
        }

        for (const [goal, distance] of reachable) {
          const { violation } = project.explore({ ...graph(edges), invariants: { never: (state) => state !== goal } })
          assertEqual(violation?.events.length, distance, `events leading to a violation in state ${goal}`)
        }
      },
      { scenario: formatGraph, runs: 60 },
    )
  })

  test("2d.16", "`explore` finds the bug in a broken traffic light", { rules: [18] }, () => {
    const safe = ({ NS, EW }: { NS: string; EW: string }) => NS === "red" || EW === "red"
    const { violation } = project.explore({ ...brokenLight, invariants: { "one is red": safe } })
    const scenario = "a light that turns green while the other is yellow; invariant: one is red"
    sameData(violation?.events, ["tick", "tick"], scenario)
  })

  test(
    "2d.17",
    "your model checker confirms that your crossing is always safe and has no deadlock",
    { rules: [3, 16, 20] },
    () => {
      const explored = project.explore({
        initial: project.initial,
        events: () => allEvents,
        step: (state, event) => project.step(state, event),
        maxStates: 1000,
        invariants: {
          "one is red": (state) => {
            const { NS, EW } = project.lights(state)
            return NS === "red" || EW === "red"
          },
        },
      })
      assertMatches(explored, { violation: null, deadlocks: [], complete: true }, "all states of your crossing")

      const states = countStates(project.initial, (state, event) => project.step(state, event).state)
      assertEqual(explored.states, states, "the number of states of your crossing")
    },
  )

  test("2d.18", "`explore` does not modify its arguments", { rules: [23] }, () => {
    const machine = { ...jugs, invariants: { any: () => true } }
    const one = project.explore(machine)
    const two = project.explore(machine)
    assertEqual(one, two, "two calls to explore with the same machine")
  })

  test(
    "2d.19",
    "nested data: the order of list items matters, but the order of properties does not",
    { rules: [16] },
    () => {
      assertEqual(countDistinct([{ a: 1, b: 2 }], [{ b: 2, a: 1 }]), 1, "[{ a: 1, b: 2 }] and [{ b: 2, a: 1 }]")
      assertEqual(countDistinct({ a: { b: 1 } }, { a: { b: 2 } }), 2, "{ a: { b: 1 } } and { a: { b: 2 } }")
      assertEqual(countDistinct([{ a: 1 }], [{ a: 2 }]), 2, "[{ a: 1 }] and [{ a: 2 }]")
      assertEqual(countDistinct({}, []), 2, "{} and []")
      assertEqual(countDistinct([1, [2]], [[1], 2]), 2, "[1, [2]] and [[1], 2]")
      assertEqual(countDistinct(["a,b"], ["a", "b"]), 2, '["a,b"] and ["a", "b"]')
      assertEqual(countDistinct(1, [1]), 2, "1 and [1]")
    },
  )
})
