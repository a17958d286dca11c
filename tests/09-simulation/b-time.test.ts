import fc from "fast-check"
import { check, forAll, group, holds, refuses, same, show } from "#suite"
import type { VirtualClock } from "../../projects/09-simulation/contract.ts"
import { createClock } from "../raft/reference.ts"
import { checksOf, reader } from "../raft/rows.ts"
import { clockOf, project } from "./project.ts"

/** The numbers from 0 to n - 1, always shuffled the same way. */
function shuffled(n: number): readonly number[] {
  const all = Array.from({ length: n }, (_, i) => i)
  let state = 12_345
  for (let i = n - 1; i > 0; i--) {
    state = (Math.imul(state, 1_103_515_245) + 12_345) & 0x7fffffff
    const j = (state >>> 8) % (i + 1)
    ;[all[i], all[j]] = [all[j] ?? 0, all[i] ?? 0]
  }
  return all
}

/**
 * Clock checks, written as rows: actions | the callbacks called, and when | more actions | the callbacks called | …
 *
 *     a 5, b 1, a does cancel c, c 7, run 10 | b@1 a@5
 *
 * `a 5` schedules callback a at 5 ms. `a does …` says what the callback does when called. `refused at 5` and `refused run 5` mean
 * that the clock throws a RangeError.
 */
const clockRow = reader((cells) => {
  const clock = clockOf()
  same(clock.now, 0, "a new clock: the current time")
  const perform = playOn(clock)
  for (let i = 0; i < cells.length; i += 2) {
    const story = cells.slice(0, i + 1).join("\n")
    const expected = cells[i + 1] ?? "none"
    same(perform(cells[i] ?? "").join(" ") || "none", expected || "none", `${story}\nthe calls and their times`)
    const until = /(?:^|, )run (\S+)$/.exec(cells[i] ?? "")?.[1]
    if (until !== undefined) same(clock.now, Number(until), `${story}\nthe current time`)
  }
})
const clockRows = checksOf(clockRow)

/** Returns a function that executes a cell's actions and reports which callbacks fired. */
function playOn(clock: VirtualClock): (cell: string) => readonly string[] {
  const cancels = new Map<string, () => void>()
  const tasks = new Map<string, readonly string[]>()
  let called: string[] = []
  const perform = (text: string): void => {
    const [name = "", what = "", ...more] = text.split(" ")
    const callback = () => {
      called.push(`${name}@${clock.now}`)
      tasks.get(name)?.forEach(perform)
    }
    if (name === "run") clock.run(Number(what))
    else if (name === "cancel") cancels.get(what)?.()
    else if (what === "does") tasks.set(name, [...(tasks.get(name) ?? []), more.join(" ")])
    else if (name === "refused") {
      const before = clock.now
      const wrong = `${what === "run" ? "run" : "refused-callback"} ${more.join(" ")}`
      refuses(() => perform(wrong), "RangeError", [], `at ${before} ms: ${what}(${more.join(" ")})`)
      same(clock.now, before, `after ${what}(${more.join(" ")}) was rejected: the current time`)
    } else cancels.set(name, clock.at(Number(what), callback))
  }
  return (cell) => {
    called = []
    cell.split(", ").forEach(perform)
    return called
  }
}

group("9b", "Time", () => {
  clockRows(`
    9b.1 [8 9] the clock starts at 0 and calls callbacks in time order
      a 5, b 1, c 3, d 0, e 4, f 2 | none | run 10 | d@0 b@1 f@2 c@3 e@4 a@5
  `)

  check("9b.2", [8], "callbacks for the same time are called in the order they were scheduled", () => {
    forAll(fc.array(fc.nat({ max: 6 }), { maxLength: 40 }), (times) => {
      const order = times.map((time, i) => ({ time, i })).sort((a, b) => a.time - b.time || a.i - b.i)
      const asked = times.map((time, i) => `c${i} ${time}`)
      clockRow(`${[...asked, "run 6"].join(", ")} | ${order.map(({ time, i }) => `c${i}@${time}`).join(" ")}`)
    })
  })

  clockRows(`
    9b.3 [8] a callback may schedule others, even for the current time
      a 5, b 5, g 8, a does c 5, c does d 5, a does h 8, a does e 6, run 10 | a@5 b@5 c@5 d@5 e@6 g@8 h@8
  `)

  check("9b.4", [8, 11], "random callbacks that schedule and cancel others are called in order", () => {
    const asks = fc.array(fc.nat({ max: 3 }), { maxLength: 3 })
    const step = fc.record({ at: fc.nat({ max: 5 }), asks, cancels: fc.option(fc.nat({ max: 25 })) })
    forAll(fc.array(step, { maxLength: 12 }), (steps) => {
      const names = steps.flatMap(({ asks }, i) => [`c${i}`, ...asks.map((_, j) => `c${i}.${j}`)])
      const script = steps.flatMap(({ at, asks, cancels }, i) => {
        const name = `c${i}`
        const others = asks.map((delay, j) => `${name} does ${name}.${j} ${at + delay}`)
        const victim = cancels === null ? [] : [`${name} does cancel ${names[cancels] ?? ""}`]
        return [`${name} ${at}`, ...others, ...victim]
      })
      const cell = [...script, "run 4", "run 20"].join(", ")
      clockRow(`${cell} | ${playOn(createClock())(cell).join(" ")}`)
    })
  })

  clockRows(`
    9b.5 [9] within a callback, \`now\` is exactly the callback's scheduled time
      a 0.30000000000000004, b 0.3333333333333333, c 1e-9, d 1000000.1428571428, run 2000000
        | c@1e-9 a@0.30000000000000004 b@0.3333333333333333 d@1000000.1428571428

    9b.6 [10] \`run\` calls all callbacks up to and including \`until\`, and no others
      a 1, b 10, c 10.5, d 20, run 10 | a@1 b@10 | run 15 | c@10.5 | e 15, run 15 | e@15 | run 30 | d@20

    9b.7 [10] after \`run\`, \`now\` is \`until\`, even if nothing happened
      run 0 | none | run 12.5 | none | a 20, cancel a, run 30 | none
      a 35, a does b 38, b does c 41, run 40 | a@35 b@38 | run 50 | c@41
  `)

  check("9b.8", [10], "`run` rethrows a callback's error, and the other callbacks stay scheduled", () => {
    const clock = project.createClock()
    const called: string[] = []
    const notes = (name: string) => () => called.push(`${name}@${clock.now}`)
    const error = new Error("thrown by a callback")
    clock.at(3, notes("a"))
    clock.at(5, () => {
      notes("b")()
      if (called.length === 2) throw error
    })
    clock.at(5, notes("c"))
    clock.at(9, notes("d"))
    let thrown: unknown = "nothing"
    try {
      clock.run(20)
    } catch (caught) {
      thrown = caught
    }
    const scenario = "callbacks a at 3, b at 5 (throws), c at 5 and d at 9, run(20)"
    holds(thrown === error, `${scenario}: the error`, "the error that was thrown", show(thrown))
    same([clock.now, ...called], [5, "a@3", "b@5"], `${scenario}: the time and the callbacks called`)
    clock.at(7, notes("e"))
    clock.run(20)
    const all = [20, "a@3", "b@5", "c@5", "e@7", "d@9"]
    same([clock.now, ...called], all, `${scenario}, then e at 7 and run(20) again: the time and the callbacks called`)
  })

  clockRows(`
    9b.9 [11] a cancelled callback is not called
      a 1, b 2, c 2, d 3, e 4, cancel b, cancel d, run 10 | a@1 c@2 e@4

    9b.10 [11] a callback may cancel others that are scheduled for the same time or later
      a 5, b 5, c 5, d 6, e 6, a does cancel b, a does cancel d, run 10 | a@5 c@5 e@6

    9b.11 [11] cancelling twice, or too late, does nothing
      a 5, b 5, c 7, d 6, d does cancel d, d does cancel d, run 5 | a@5 b@5
        | cancel a, cancel a, e 6, cancel a, run 6 | d@6 e@6 | f 8, cancel f, g 8, cancel f, run 10 | c@7 g@8
  `)

  clockRows(`
    9b.12 [12] past times and NaN are rejected, and nothing changes
      refused at -1, a 15, b 20, run 10 | none
        | refused at 9, refused at 9.999, refused at -1, refused at NaN, refused at -Infinity | none
        | refused run 9, refused run 9.999, refused run -1, refused run NaN, refused run -Infinity | none
        | c 16, c does refused at 15.5, run 30 | a@15 c@16 b@20
  `)

  check("9b.13", [13], "100,000 callbacks run quickly", () => {
    const n = 100_000
    for (const [label, order] of [
      ["in random order", shuffled(n)],
      ["in reverse order", shuffled(n).map((_, i) => n - 1 - i)],
    ] as const) {
      const clock = clockOf()
      let [last, calls, wrong] = [-1, 0, 0]
      for (const time of order) {
        clock.at(time, () => {
          calls++
          if (time < last) wrong++
          last = time
        })
      }
      clock.run(n)
      same(
        { calls, wrong },
        { calls: n, wrong: 0 },
        `100,000 callbacks, scheduled ${label}: the number of calls, and how many were out of order`,
      )
    }
  })

  check("9b.14", [13], "the clock stays fast when 100,000 callbacks are cancelled or schedule others", () => {
    const n = 100_000
    const clock = project.createClock()
    let [calls, wrong] = [0, 0]
    const cancels = shuffled(n).map((time) =>
      clock.at(time, () => {
        calls++
        if (time !== clock.now) wrong++
      }),
    )
    cancels.forEach((cancel, i) => {
      if (i % 2 === 0) cancel()
    })
    clock.run(n)
    same(
      { calls, wrong },
      { calls: n / 2, wrong: 0 },
      "100,000 callbacks, every other one cancelled: the number of calls, and how many were at the wrong time",
    )
    let left = n
    const next = (): void => {
      if (--left > 0) clock.at(clock.now, next)
    }
    clock.at(clock.now, next)
    clock.run(n)
    same(left, 0, "a callback schedules the next one for the same time, 100,000 times: how many are left")
  })
})
