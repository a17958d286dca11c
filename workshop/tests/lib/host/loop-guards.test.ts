/** Tests the counters that stop an infinite loop in a browser. */
import { runInThisContext } from "node:vm"
import { beforeEach, expect, test } from "vitest"
import { forgetStoppedLoop, stoppedLoop, withLoopGuards } from "../../../lib/host/browser/loop-guards.ts"
import { StoppedLoop } from "../../../lib/host/stopped-loop.ts"

const run = (code: string): unknown => runInThisContext(withLoopGuards(`(() => {${code}})()`))

beforeEach(forgetStoppedLoop)

test.each([
  "let n = 0; for (let i = 0; i < 3; i++) for (const x of [1, 2]) n += x; return n",
  "let n = 0; if (n) while (true); else do n += 9; while (false); return n",
  "let n = 0; outer: inner: for (;;) { for (;;) { if (++n < 9) continue outer; break inner } } return n",
  "const all = []; for (let i = 0; i < 10; i++) all.push(() => i); return all[9]()",
  "function* count() { for (let i = 0; ; i++) yield i } for (const n of count()) if (n === 9) return n",
])("a loop means the same with its guard: %s", (code) => {
  expect(run(code)).toBe(9)
})

test.each(["while (true);", "for (;;) try { continue } catch {}", "do { continue } while (true)"])(
  "%s is stopped",
  (code) => {
    expect(() => run(code)).toThrow(StoppedLoop)
  },
)

test("each run of a loop has a count of its own", () => {
  expect(run("let n = 0; for (let i = 0; i < 2000; i++) for (let j = 0; j < 1000; j++) n++; return n")).toBe(2_000_000)
})

test("a stopped loop is remembered, even if the code catches its error", () => {
  run("try { while (true); } catch {}")

  expect(stoppedLoop()).toBeInstanceOf(StoppedLoop)
})

test("every line keeps its number", () => {
  const code = "for (;;)\n  while (a)\n    b()\nc()"

  expect(
    withLoopGuards(code)
      .split("\n")
      .findIndex((line) => line.includes("c()")),
  ).toBe(3)
})
