/**
 * Tests of the crossing: the state machine of two traffic lights, north-south (NS) and east-west (EW). A tick is one
 * second. Without button presses, a cycle has 100 ticks: EW is green from 0 and yellow from 30, and NS is green from 35
 * and yellow from 95.
 */
import { test, group, assertMatches, assertEqual } from "#suite"
import { assertLights } from "./support/model.ts"
import {
  assertShownMatches,
  applyEffect,
  ewGreen,
  ewYellow,
  nsGreen,
  nsYellow,
  play,
  project,
  assertSafe,
  tick,
  ticks,
} from "./support/project.ts"

group("2a", "The basic cycle", () => {
  test("2a.1", "the crossing starts with east-west green and north-south red", { rules: [1] }, () => {
    assertLights([], ewGreen)
  })

  test("2a.2", "east-west stays green for 30 seconds", { rules: [2] }, () => {
    assertLights(ticks(1), ewGreen)
    assertLights(ticks(29), ewGreen)
    assertLights(ticks(30), ewYellow)
  })

  test("2a.3", "yellow lasts 5 seconds; then the other direction is green", { rules: [2] }, () => {
    assertLights(ticks(34), ewYellow)
    assertLights(ticks(35), nsGreen)
  })

  test("2a.4", "north-south stays green for 60 seconds", { rules: [2] }, () => {
    assertLights(ticks(94), nsGreen)
    assertLights(ticks(95), nsYellow)
    assertLights(ticks(99), nsYellow)
  })

  test("2a.5", "after 100 seconds, the cycle repeats with the same timing", { rules: [2] }, () => {
    assertLights(ticks(100), ewGreen)
    assertLights(ticks(129), ewGreen)
    assertLights(ticks(130), ewYellow)
    assertLights(ticks(194), nsGreen)
    assertLights(ticks(200), ewGreen)
  })

  test("2a.6", "once the effects are executed, the hardware shows what `lights` returns", { rules: [4] }, () => {
    for (let n = 0; n <= 200; n++) {
      const { state, shown } = play(ticks(n))
      assertShownMatches(shown, state, ticks(n))
    }
  })

  test("2a.7", "red is set before green: the lights are safe even between two effects", { rules: [5] }, () => {
    let state = project.initial
    let shown = project.lights(state)

    for (let n = 1; n <= 100; n++) {
      const stepped = project.step(state, tick)
      state = stepped.state
      for (const effect of stepped.effects) {
        shown = applyEffect(shown, effect)
        assertSafe(shown, `tick ${n}, after the effect "${effect.direction} ${effect.colour}"`)
      }
    }
  })

  test(
    "2a.8",
    "`step` does not modify its arguments, and the same input always gives the same state",
    { rules: [12] },
    () => {
      const before = play(ticks(12)).state
      const once = project.step(before, tick)
      assertEqual(once, project.step(before, tick), "12 ticks; then one more tick, computed twice")
      assertMatches(project.lights(before), ewGreen, "the lights in the old state (12 ticks) after one more tick")
    },
  )
})
