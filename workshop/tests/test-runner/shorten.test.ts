/** Tests how a failure's details are shortened to fit a screen. */
import fc from "fast-check"
import { describe, expect, test } from "vitest"
import * as z from "zod"
import { rowsOf, shortenSteps } from "../../lib/text/steps.ts"
import { shortenDetails } from "../../test-runner/diagnosis/shorten.ts"
import type { Detail } from "../../test-runner/suite/protocol.ts"
import { typeMismatchFailure } from "../../test-runner/suite/type-mismatches.ts"

const width = 68

const linesFor = (count: number, lineAt: (i: number) => string): string =>
  Array.from({ length: count }, (_, i) => lineAt(i + 1)).join("\n")

describe("a scenario", () => {
  const letters = linesFor(20, (i) => `step ${String.fromCharCode(96 + i)}`)

  test("keeps its first step and its last ones, and says how many lines are missing", () => {
    expect(shortenSteps(letters, { rows: 4, width })).toBe("step a\n(+16 lines) step r\nstep s\nstep t")
  })

  test("keeps the last round of a cycle, and the steps before and after it", () => {
    const cycle = linesFor(100, (i) => `read ${i}\nconfirm ${i}`)
    const shown = shortenSteps(`start\nelect\n${cycle}\ncrash\nthe replies`, { rows: 6, width })

    expect(shown).toBe("start\nelect\n(+198 lines) read 100\nconfirm 100\ncrash\nthe replies")
  })

  test("cuts older steps to one row before it leaves any out", () => {
    const long = (name: string): string => `${name} ${"word ".repeat(20)}end`
    const shown = shortenSteps([long("old"), long("new"), "the replies"].join("\n"), { rows: 4, width })

    expect(shown).toMatch(/^old .* …\nnew .* end\nthe replies$/)
  })

  test("never takes more rows than it has, and always ends as it did", () => {
    const line = fc.array(fc.stringMatching(/^[a-c\d]{1,9}$/), { minLength: 1, maxLength: 60, size: "max" })
    const scenarios = fc.array(line, { minLength: 1, maxLength: 30 })

    const property = fc.property(scenarios, fc.integer({ min: 1, max: 20 }), (lines, rows) => {
      const shown = shortenSteps(lines.map((words) => words.join(" ")).join("\n"), { rows, width })

      expect(rowsOf(shown, width)).toBeLessThanOrEqual(rows)
      expect(shown.endsWith(lines.at(-1)?.at(-1) ?? "")).toBe(true)
    })
    fc.assert(property, { seed: 1, numRuns: 500 })
  })
})

describe("a failure", () => {
  const rule: Detail = ["rule", `4. ${"A sentence, with a comma. ".repeat(8).trim()}`]
  const wrongValue = `term: ${"7".repeat(100)}`
  const details: readonly Detail[] = [
    rule,
    ["fine print", "small ".repeat(90)],
    ["scenario", linesFor(40, (i) => `step ${"x".repeat(i)}`)],
    ["server", "field ".repeat(70)],
    ["event", "heartbeatTimeout"],
    ["expected", `term: 1\nin ${"state ".repeat(40)}`],
    ["got", `${wrongValue}\nin ${"state ".repeat(40)}`],
    ["files", linesFor(30, (i) => `${i}│ {}`)],
    ["ran", "step:1 ".repeat(50)],
  ]
  const rowsIn = (shown: readonly Detail[]): number => shown.reduce((sum, [, text]) => sum + rowsOf(text, width), 0)

  test("that fits is left as it is", () => {
    expect(shortenDetails(details, { rows: rowsIn(details), width })).toEqual(details)
  })

  test("fits any space that its rule and its values leave a row of", () => {
    for (let rows = 10; rows < rowsIn(details); rows++) {
      expect(rowsIn(shortenDetails(details, { rows, width }))).toBeLessThanOrEqual(rows)
    }
  })

  test("keeps its rule and the wrong value whole, even if they do not fit", () => {
    const shown = shortenDetails(details, { rows: 1, width })

    expect(shown).toContainEqual(rule)
    expect(shown).toContainEqual(["got", wrongValue])
  })

  test("shows the whole state for both values or for neither", () => {
    for (let rows = 1; rows < rowsIn(details); rows++) {
      const withState = shortenDetails(details, { rows, width }).filter(([, text]) => text.includes("\nin state"))
      expect([0, 2]).toContain(withState.length)
    }
  })
})

test("a type mismatch shows the object that has the wrong field, however much comes before it", () => {
  const shape = z.object({ before: z.array(z.string()), inFlight: z.array(z.object({ from: z.string() })) })
  const value = { before: Array<string>(30).fill("x".repeat(100)), inFlight: [{ message: { from: "n1" } }] }

  expect(typeMismatchFailure("act", "result", value, shape)?.got).toBe("inFlight[0]: { message: { from: 'n1' } }")
})
