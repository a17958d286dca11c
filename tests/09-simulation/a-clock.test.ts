// Tests of the simulator's virtual clock.
// The shorthand for callbacks and their times is explained in `support/recording-clock.ts`.
import fc from "fast-check"
import { test, cpuTime, fail, forAll, group, assertTrue, assertEqual, settings, show } from "#suite"
import { createClock } from "../support/reference.ts"
import { project } from "./support/project.ts"
import { RecordingClock } from "./support/recording-clock.ts"

/** The numbers from 0 to n - 1, always shuffled the same way. */
function shuffled(n: number): readonly number[] {
  const all = Array.from({ length: n }, (_, i) => i)
  let state = 12_345
  for (let i = n - 1; i > 0; i--) {
    // A Fisher-Yates shuffle, with the linear congruential generator of C's `rand`.
    state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fffffff
    const j = (state >>> 8) % (i + 1)

    const swapped = all[i] ?? 0
    all[i] = all[j] ?? 0
    all[j] = swapped
  }
  return all
}

/**
 * How often `createPacer` measures the CPU time, in milliseconds. Measuring it for every operation would be too slow.
 */
const paceIntervalMs = 20

/**
 * The CPU time that a series of operations gets, in multiples of an ordinary test's limit: some at the start, and more
 * as it goes along. A heap needs about a tenth of the sum, and a list that is sorted at every call far more.
 */
const paceBudget = { atStart: 0.25, overall: 2 }

/** The time limit of a test with pacers is above the sum of their budgets, so that only they judge the speed. */
const timeFactor = 10

/**
 * Returns a function to call once for each of the next `total` operations. That function fails the test as soon as the
 * operations are too far behind to finish within their budget. Without this early failure, a slow clock would use
 * up the whole time limit in every run of the suite. So would a clock whose callbacks never end, because its time
 * stands still.
 */
function createPacer(total: number, scenario: string): () => void {
  const start = cpuTime()
  const limit = settings().timeLimits.computing
  let done = 0
  let nextMeasurement = 0

  return () => {
    done++
    if (done > total) {
      const due = total.toLocaleString("en-US")
      assertTrue(false, { scenario, expected: `${due} calls of these callbacks`, got: `more than ${due}` })
    }

    if (performance.now() < nextMeasurement) return
    nextMeasurement = performance.now() + paceIntervalMs

    const allowed = limit * (paceBudget.atStart + (paceBudget.overall * done) / total)
    if (cpuTime() - start > allowed && !settings().inspect) {
      fail("wrong-result", "the clock is too slow", { scenario })
    }
  }
}

group("9a", "A clock that never waits", () => {
  test("9a.1", "the clock starts at 0 and calls callbacks in time order", { rules: [1, 2] }, () => {
    const clock = new RecordingClock()
    clock.schedule({ a: 5, b: 1, c: 3, d: 0, e: 4, f: 2 })
    clock.assertRun(10, { d: 0, b: 1, f: 2, c: 3, e: 4, a: 5 })
  })

  test("9a.2", "callbacks for the same time are called in the order they were scheduled", { rules: [1] }, () => {
    // These times defeat a clock that packs the time and a sequence number into one sort key: 0.3 and 0.1 + 0.2 differ
    // only in their last bit, and 1e15 leaves almost no bits to spare.
    const someTime = fc.constantFrom(0, 1, 2, 10, 0.3, 0.1 + 0.2, 2 ** 32, 1e15)
    forAll(fc.array(someTime, { maxLength: 40 }), (times) => {
      const callbacks = times.map((time, i) => [`c${i}`, time] as const)
      const clock = new RecordingClock()
      clock.schedule(Object.fromEntries(callbacks))

      const inOrder = callbacks.toSorted(([, a], [, b]) => a - b)
      clock.assertRun(Math.max(0, ...times), Object.fromEntries(inOrder))
    })
  })

  test("9a.3", "a callback may schedule others, even for the current time", { rules: [1] }, () => {
    const clock = new RecordingClock()
    clock.at(5, "a", () => {
      clock.at(5, "c", () => clock.at(5, "d"))
      clock.schedule({ h: 8, e: 6 })
    })
    clock.schedule({ b: 5, g: 8 })
    clock.assertRun(10, { a: 5, b: 5, c: 5, d: 5, e: 6, g: 8, h: 8 })
  })

  test("9a.4", "within a callback, `now` is exactly the callback's scheduled time", { rules: [2] }, () => {
    const clock = new RecordingClock()
    const a = 0.1 + 0.2
    const b = 1 / 3
    const c = 1e-9
    const d = 1e6 + 1 / 7
    clock.schedule({ a, b, c, d })
    clock.assertRun(2_000_000, { c, a, b, d })
  })

  test("9a.5", "`run` calls all callbacks up to and including `until`, and no others", { rules: [3] }, () => {
    const clock = new RecordingClock()
    clock.schedule({ a: 1, b: 10, c: 10.5, d: 20 })
    clock.assertRun(10, { a: 1, b: 10 })
    clock.assertRun(15, { c: 10.5 })
    clock.at(15, "e")
    clock.assertRun(15, { e: 15 })
    clock.assertRun(30, { d: 20 })
  })

  test(
    "9a.6",
    "after `run`, `now` is `until`, even if nothing was due or a callback was cancelled",
    { rules: [3, 4] },
    () => {
      const idle = new RecordingClock()
      idle.assertRun(0, {})
      idle.assertRun(12.5, {})
      idle.at(20, "a")
      idle.cancel("a")
      idle.assertRun(30, {})

      const busy = new RecordingClock()
      busy.at(35, "a", () => busy.at(38, "b", () => busy.at(41, "c")))
      busy.assertRun(40, { a: 35, b: 38 })
      busy.assertRun(50, { c: 41 })
    },
  )

  test("9a.7", "`run` rethrows a callback's error, and the other callbacks stay scheduled", { rules: [3] }, () => {
    const clock = project.createClock()
    const called: string[] = []
    const callbackNamed = (name: string) => () => called.push(`${name}@${clock.now}`)
    const error = new Error("thrown by a callback")

    clock.at(3, callbackNamed("a"))
    clock.at(5, () => {
      callbackNamed("b")()
      if (called.length === 2) throw error
    })
    clock.at(5, callbackNamed("c"))
    clock.at(9, callbackNamed("d"))

    let thrown: unknown = "nothing"
    try {
      clock.run(20)
    } catch (caught) {
      thrown = caught
    }

    const scenario = "callbacks a at 3, b at 5 (throws), c at 5 and d at 9, run(20)"
    assertTrue(thrown === error, {
      scenario: `${scenario}: the error`,
      expected: "the error that was thrown",
      got: show(thrown),
    })
    assertEqual([clock.now, ...called], [5, "a@3", "b@5"], `${scenario}: the time and the callbacks called`)

    clock.at(7, callbackNamed("e"))
    clock.run(20)
    const all = [20, "a@3", "b@5", "c@5", "e@7", "d@9"]
    assertEqual(
      [clock.now, ...called],
      all,
      `${scenario}, then e at 7 and run(20) again: the time and the callbacks called`,
    )
  })

  test("9a.8", "a cancelled callback is not called", { rules: [1, 4] }, () => {
    const clock = new RecordingClock()
    clock.schedule({ a: 1, b: 2, c: 2, d: 3, e: 4 })
    clock.cancel("b")
    clock.cancel("d")
    clock.assertRun(10, { a: 1, c: 2, e: 4 })

    const call = fc.record({ name: fc.constantFrom("f", "g"), at: fc.nat({ max: 2 }), isCancelled: fc.boolean() })
    forAll(fc.array(call), (calls) => {
      const shared = project.createClock()
      const got = new Array<string>()
      const functions = { f: () => got.push(`f at ${shared.now}`), g: () => got.push(`g at ${shared.now}`) }

      const cancels = calls.map(({ name, at }) => shared.at(at, functions[name]))
      for (const [i, { isCancelled }] of calls.entries()) {
        if (isCancelled) cancels[i]?.()
      }
      shared.run(2)

      const left = calls.filter(({ isCancelled }) => !isCancelled).toSorted((a, b) => a.at - b.at)
      const expected = left.map(({ name, at }) => `${name} at ${at}`)
      assertEqual(
        got,
        expected,
        "the same two functions are scheduled for these times, and then some calls are cancelled",
      )
    })
  })

  test("9a.9", "a callback may cancel others that are scheduled for the same time or later", { rules: [4] }, () => {
    const clock = new RecordingClock()
    clock.at(5, "a", () => {
      clock.cancel("b")
      clock.cancel("d")
    })
    clock.schedule({ b: 5, c: 5, d: 6, e: 6 })
    clock.assertRun(10, { a: 5, c: 5, e: 6 })
  })

  test("9a.10", "cancelling twice, or too late, does nothing", { rules: [4] }, () => {
    const clock = new RecordingClock()
    clock.schedule({ a: 5, b: 5, c: 7 })
    clock.at(6, "d", () => {
      clock.cancel("d")
      clock.cancel("d")
    })
    clock.assertRun(5, { a: 5, b: 5 })

    clock.cancel("a")
    clock.cancel("a")
    clock.at(6, "e")
    clock.cancel("a")
    clock.assertRun(6, { d: 6, e: 6 })

    clock.at(8, "f")
    clock.cancel("f")
    clock.at(8, "g")
    clock.cancel("f")
    clock.assertRun(10, { c: 7, g: 8 })
  })

  test("9a.11", "random callbacks that schedule and cancel others are called in order", { rules: [1, 4] }, () => {
    const delays = fc.array(fc.nat({ max: 3 }), { maxLength: 3 })
    const callback = fc.record({ at: fc.nat({ max: 5 }), delays, cancels: fc.option(fc.nat({ max: 25 })) })

    forAll(fc.array(callback, { maxLength: 12 }), (steps) => {
      const names = steps.flatMap(({ delays }, i) => [`c${i}`, ...delays.map((_, j) => `c${i}.${j}`)])
      const underTest = new RecordingClock()
      const reference = new RecordingClock(createClock())

      for (const clock of [underTest, reference]) {
        for (const [i, { at, delays, cancels }] of steps.entries()) {
          clock.at(at, `c${i}`, () => {
            for (const [j, delay] of delays.entries()) clock.at(at + delay, `c${i}.${j}`)
            if (cancels !== null) clock.cancel(names[cancels] ?? "nothing")
          })
        }
      }

      for (const until of [4, 20]) {
        const expected = Object.fromEntries(reference.run(until))
        underTest.assertRun(until, expected)
      }
    })
  })

  test("9a.12", "past times and NaN are rejected, and nothing changes", { rules: [5] }, () => {
    const clock = new RecordingClock()
    clock.assertRefusal("at", -1)
    clock.schedule({ a: 15, b: 20 })
    clock.assertRun(10, {})

    for (const method of ["at", "run"] as const) {
      for (const time of [9, 9.999, -1, NaN, -Infinity]) clock.assertRefusal(method, time)
    }
    clock.at(16, "c", () => clock.assertRefusal("at", 15.5))
    clock.assertRun(30, { a: 15, c: 16, b: 20 })
  })

  test("9a.13", "100,000 callbacks run quickly", { rules: [24], timeFactor }, () => {
    const n = 100_000
    const orders = [
      { label: "in random order", order: shuffled(n) },
      { label: "in reverse order", order: Array.from({ length: n }, (_, i) => n - 1 - i) },
    ]

    for (const { label, order } of orders) {
      const clock = project.createClock()
      let last = -1
      let calls = 0
      let wrong = 0

      let keepPace = createPacer(n, `scheduling 100,000 callbacks ${label}`)
      for (const time of order) {
        keepPace()
        clock.at(time, () => {
          keepPace()
          calls++
          if (time < last) wrong++
          last = time
        })
      }

      keepPace = createPacer(n, `running 100,000 callbacks that were scheduled ${label}`)
      clock.run(n)
      assertEqual(
        { calls, wrong },
        { calls: n, wrong: 0 },
        `100,000 callbacks, scheduled ${label}: the number of calls, and how many were out of order`,
      )
    }
  })

  test(
    "9a.14",
    "the clock stays fast when 100,000 callbacks are cancelled or schedule others",
    { rules: [24], timeFactor },
    () => {
      const n = 100_000
      const clock = project.createClock()
      let calls = 0
      let wrong = 0

      let keepPace = createPacer(n, "scheduling 100,000 callbacks in random order")
      const cancels = shuffled(n).map((time) => {
        keepPace()
        return clock.at(time, () => {
          keepPace()
          calls++
          if (time !== clock.now) wrong++
        })
      })

      keepPace = createPacer(n, "cancelling every other one of 100,000 callbacks")
      cancels.forEach((cancel, i) => {
        keepPace()
        if (i % 2 === 0) cancel()
      })

      keepPace = createPacer(n / 2, "running 100,000 callbacks, every other one cancelled")
      clock.run(n)
      assertEqual(
        { calls, wrong },
        { calls: n / 2, wrong: 0 },
        "100,000 callbacks, every other one cancelled: the number of calls, and how many were at the wrong time",
      )

      let left = n
      const next = (): void => {
        left--
        if (left > 0) clock.at(clock.now, next)
      }
      clock.at(clock.now, next)
      clock.run(n)
      assertEqual(left, 0, "a callback schedules the next one for the same time, 100,000 times: how many are left")
    },
  )

  test(
    "9a.15",
    "callbacks that were called or cancelled do not slow the clock down",
    { rules: [4], timeFactor },
    () => {
      const heartbeats = 50_000
      const scenario =
        "50,000 heartbeats, 50 ms apart. Each schedules the next, cancels a timeout, and schedules a new timeout " +
        "200 ms ahead, so at most two callbacks are ever waiting"
      const clock = project.createClock()
      const keepPace = createPacer(heartbeats, scenario)
      const calls = { heartbeats: 0, timeouts: 0 }

      let cancelTimeout: (() => void) | undefined
      const heartbeat = (): void => {
        keepPace()
        calls.heartbeats++
        clock.at(clock.now + 50, heartbeat)
        cancelTimeout?.()
        cancelTimeout = clock.at(clock.now + 200, () => calls.timeouts++)
      }

      clock.at(50, heartbeat)
      clock.run(50 * heartbeats)
      assertEqual(calls, { heartbeats, timeouts: 0 }, `${scenario}: the number of calls`)
    },
  )
})
