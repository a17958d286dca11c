/**
 * Tests of the crossing's buttons. It has two traffic lights, north-south (NS) and east-west (EW). A tick is one
 * second. Without button presses, a cycle has 100 ticks: EW is green from 0 and yellow from 30, and NS is green from 35
 * and yellow from 95. A press can end the other direction's green after 15 ticks. Sums such as `ticks(35 + 15)` are
 * made of these numbers.
 */
import { test, fail, group, assertTrue, assertEqual } from "#suite"
import { countStates, modelLights, assertLights, stateLimit, visitAllStates } from "./support/model.ts"
import {
  assertShownMatches,
  allEvents,
  applyEffect,
  ewGreen,
  ewYellow,
  nsGreen,
  nsYellow,
  play,
  press,
  project,
  assertSafe,
  tick,
  ticks,
  formatEvents,
  formatLights,
} from "./support/project.ts"

const stepState = (state: unknown, event: (typeof allEvents)[number]) => project.step(state, event).state

group("2b", "Buttons", () => {
  test(
    "2b.1",
    "a press immediately ends the other direction's green if it has lasted 15 seconds",
    { rules: [6, 7] },
    () => {
      assertLights([...ticks(15), press("NS")], ewYellow)
      assertLights([...ticks(22), press("NS")], ewYellow)
      assertLights([...ticks(29), press("NS")], ewYellow)
      assertLights([...ticks(35 + 15), press("EW")], nsYellow)
      assertLights([...ticks(35 + 40), press("EW")], nsYellow)
    },
  )

  test("2b.2", "a press in the first 15 seconds ends the green phase at 15 seconds", { rules: [8] }, () => {
    for (const n of [0, 1, 7, 13, 14]) {
      assertLights([...ticks(n), press("NS")], ewGreen)
      assertLights([...ticks(n), press("NS"), ...ticks(14 - n)], ewGreen)
      assertLights([...ticks(n), press("NS"), ...ticks(15 - n)], ewYellow)
    }
    assertLights([...ticks(40), press("EW"), ...ticks(9)], nsGreen)
    assertLights([...ticks(40), press("EW"), ...ticks(10)], nsYellow)
  })

  test("2b.3", "in every cycle, the 15 seconds start when the light turns green", { rules: [8] }, () => {
    assertLights([...ticks(100 + 14), press("NS")], ewGreen)
    assertLights([...ticks(100 + 15), press("NS")], ewYellow)
    assertLights([...ticks(15), press("NS"), ...ticks(5 + 14), press("EW")], nsGreen)
    assertLights([...ticks(15), press("NS"), ...ticks(5 + 15), press("EW")], nsYellow)
  })

  test("2b.4", "a shortened green phase is followed by a full yellow phase", { rules: [10] }, () => {
    assertLights([...ticks(20), press("NS"), ...ticks(4)], ewYellow)
    assertLights([...ticks(20), press("NS"), ...ticks(5)], nsGreen)
  })

  test("2b.5", "a press for a direction showing yellow applies to the next cycle", { rules: [9] }, () => {
    const pressed = [...ticks(97), press("NS")]
    assertLights([...pressed, ...ticks(3 + 14)], ewGreen)
    assertLights([...pressed, ...ticks(3 + 15)], ewYellow)
  })

  test("2b.6", "a press for a direction showing green has no effect", { rules: [9] }, () => {
    assertLights([...ticks(10), press("EW"), ...ticks(20)], ewYellow)
    assertLights([...ticks(10), press("EW"), ...ticks(35 - 10 + 59)], nsGreen)
    assertLights([...ticks(50), press("NS"), ...ticks(50 + 29)], ewGreen)
  })

  test("2b.7", "a press takes effect only once: it is cleared when its direction turns green", { rules: [9] }, () => {
    const served = [...ticks(15), press("NS"), ...ticks(5 + 60 + 5)]
    assertLights([...served, ...ticks(29)], ewGreen)
    assertLights([...served, ...ticks(30)], ewYellow)

    const inYellow = [...ticks(32), press("NS"), ...ticks(3 + 60 + 5)]
    assertLights([...inYellow, ...ticks(29)], ewGreen)
  })

  test("2b.8", "a press never shortens the yellow phase, whichever button is pressed", { rules: [10] }, () => {
    for (const direction of ["NS", "EW"] as const) {
      assertLights([...ticks(31), press(direction), ...ticks(3)], ewYellow)
      assertLights([...ticks(31), press(direction), ...ticks(4)], nsGreen)
      assertLights([...ticks(96), press(direction), ...ticks(3)], nsYellow)
      assertLights([...ticks(96), press(direction), ...ticks(4)], ewGreen)
    }
  })

  test("2b.9", "a press never extends a phase; several presses count as one", { rules: [10] }, () => {
    assertLights([...ticks(5), press("NS"), press("NS"), press("NS"), ...ticks(10)], ewYellow)
    assertLights([...ticks(29), press("EW"), tick], ewYellow)
    assertLights([...ticks(15), press("NS"), press("NS"), press("EW"), ...ticks(5)], nsGreen)
  })

  test("2b.10", "each button's press is remembered separately", { rules: [6, 9] }, () => {
    const both = [...ticks(32), press("EW"), press("NS")]
    assertLights([...both, ...ticks(3 + 14)], nsGreen)
    assertLights([...both, ...ticks(3 + 15)], nsYellow)
    assertLights([...both, ...ticks(3 + 15 + 5 + 29)], ewGreen)
  })

  test("2b.11", "when a press changes a light, the effects are returned in the same step", { rules: [4, 7] }, () => {
    const events = [...ticks(20), press("NS")]
    const { state, shown } = play(events)
    assertShownMatches(shown, state, events)
  })

  test(
    "2b.12",
    "whichever buttons are pressed, the lights are correct in every state",
    { rules: [2, 7, 8, 9, 10] },
    () => {
      visitAllStates(project.initial, stepState, ({ crossing, model, events }) => {
        const got = project.lights(crossing)
        const expected = modelLights(model)
        if (got.NS === expected.NS && got.EW === expected.EW) return
        fail("wrong-result", `expected ${formatLights(expected)}, got ${formatLights(got)}`, {
          scenario: `${formatEvents(events)} (found by searching all states; no shorter sequence shows a difference)`,
          expected: formatLights(expected),
          got: formatLights(got),
        })
      })
    },
  )

  test("2b.13", "at least one direction is always red, and lights change in the right order", { rules: [3] }, () => {
    const next = { green: "yellow", yellow: "red", red: "green" } as const
    visitAllStates(project.initial, stepState, ({ crossing, events }) => {
      const before = project.lights(crossing)
      assertSafe(before, formatEvents(events))

      for (const event of allEvents) {
        const after = project.lights(project.step(crossing, event).state)
        for (const direction of ["NS", "EW"] as const) {
          const from = before[direction]
          const to = after[direction]
          if (from !== to) assertEqual(to, next[from], `${formatEvents([...events, event])}: the colour after ${from}`)
        }
      }
    })
  })

  test("2b.14", "in every state, the effects are safe and consistent with `lights`", { rules: [4, 5] }, () => {
    visitAllStates(project.initial, stepState, ({ crossing, events }) => {
      for (const event of allEvents) {
        const { state, effects } = project.step(crossing, event)
        let shown = project.lights(crossing)
        for (const effect of effects) {
          shown = applyEffect(shown, effect)
          assertSafe(shown, `${formatEvents([...events, event])}: while the effects are executed`)
        }
        assertShownMatches(shown, state, [...events, event])
      }
    })
  })

  test("2b.15", "there are fewer than 1,000 states, so no counter grows without bound", { rules: [12] }, () => {
    const states = countStates(project.initial, stepState)
    assertTrue(states < stateLimit, {
      scenario: "every sequence of ticks and presses: the number of distinct states, compared as JSON",
      expected: `fewer than ${stateLimit}`,
      got: `at least ${stateLimit}`,
    })

    visitAllStates(project.initial, stepState, ({ crossing, events }) => {
      assertEqual(
        JSON.parse(JSON.stringify(crossing)),
        crossing,
        `${formatEvents(events)}: the state after a JSON round trip`,
      )
    })
  })

  test("2b.16", "from every state, a press turns its direction green within 25 seconds", { rules: [11] }, () => {
    visitAllStates(project.initial, stepState, ({ crossing, events }) => {
      for (const direction of ["NS", "EW"] as const) {
        let state = project.step(crossing, press(direction)).state
        let seconds = 0
        while (project.lights(state)[direction] !== "green" && seconds <= 25) {
          state = project.step(state, tick).state
          seconds++
        }

        const scenario = `${formatEvents([...events, press(direction)])}, then only ticks`
        assertTrue(seconds <= 25, { scenario, expected: `${direction} green within 25 s`, got: "still not green" })
      }
    })
  })

  test("2b.17", "from every state, each direction is green again within 100 seconds", { rules: [11] }, () => {
    visitAllStates(project.initial, stepState, ({ crossing, events }) => {
      const green = new Set<string>()
      let state = crossing
      for (let second = 0; second <= 100 && green.size < 2; second++) {
        const shown = project.lights(state)
        for (const direction of ["NS", "EW"] as const) {
          if (shown[direction] === "green") green.add(direction)
        }
        state = project.step(state, tick).state
      }

      assertEqual(
        [...green].toSorted(),
        ["EW", "NS"],
        `${formatEvents(events)}, then 100 ticks: the directions that were green`,
      )
    })
  })
})
