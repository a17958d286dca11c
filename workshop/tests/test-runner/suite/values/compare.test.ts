/** Tests the assertions `assertEqual` and `assertMatches`, and how their messages show a difference. */
import { describe, expect, test } from "vitest"
import { emptyTable, write } from "../../../../../projects/01-kv-server/given/table.ts"
import { assertMatches, assertEqual } from "../../../../test-runner/suite/assert.ts"
import { exactly } from "../../../../test-runner/suite/values/compare.ts"
import { describeDifference } from "../../../../test-runner/suite/values/difference.ts"
import { TestFailure } from "../../../../test-runner/suite/failure.ts"
import { deepFreeze } from "../../../../test-runner/suite/values/freeze.ts"

/** The kind of failure that an assertion reports, or "passes". Any other error is reported as a bug in the suite. */
function verdict(assert: typeof assertEqual, got: unknown, expected: unknown): string {
  try {
    assert(got, expected, "a scenario")
    return "passes"
  } catch (thrown) {
    return thrown instanceof TestFailure ? thrown.failure.kind : "harness"
  }
}

class Point {
  x = 1
}

describe.each([assertEqual, assertMatches])("both comparisons", (assert) => {
  test.each([
    { got: new Point(), expected: { x: 1 } },
    { got: { x: 1, y: undefined }, expected: { x: 1 } },
    { got: { x: 1 }, expected: { y: undefined, x: 1 } },
    { got: Buffer.from([1]), expected: new Uint8Array([1]) },
    { got: { nextIndex: {}, command: {} }, expected: { nextIndex: {}, command: {} } },
  ])("accept $got for $expected", ({ got, expected }) => {
    expect(verdict(assert, got, expected)).toBe("passes")
  })

  test.each([
    { got: [1, 2], expected: [1] },
    { got: { 0: 1 }, expected: [1] },
    { got: { x: null }, expected: { x: undefined } },
    { got: new Set([1, 2]), expected: new Set([1]) },
    { got: Buffer.from([1, 2]), expected: new Uint8Array([1]) },
    { got: { nextIndex: { n2: 1 } }, expected: { nextIndex: {} } },
    { got: { matchIndex: { n2: 1, constructor: 1 } }, expected: { matchIndex: { n2: 1 } } },
    { got: { command: { a: 1, b: 2 } }, expected: { command: { a: 1 } } },
  ])("reject $got for $expected", ({ got, expected }) => {
    expect(verdict(assert, got, expected)).toBe("wrong-result")
  })
})

test("only `assertMatches` allows additional fields", () => {
  const got = [{ a: { x: 1, y: 2 } }]
  const expected = [{ a: { x: 1 } }]

  expect(verdict(assertEqual, got, expected)).toBe("wrong-result")
  expect(verdict(assertEqual, { x: 1 }, {})).toBe("wrong-result")
  expect(verdict(assertMatches, got, expected)).toBe("passes")
  expect(verdict(assertMatches, got, [{ a: exactly({ x: 1 }) }])).toBe("wrong-result")
})

test("an empty pattern is a bug in the suite, at any depth", () => {
  for (const pattern of [{}, [{}], { a: { b: {} } }]) expect(verdict(assertMatches, pattern, pattern)).toBe("harness")
  expect(verdict(assertMatches, { a: {} }, { a: exactly({}) })).toBe("passes")
})

test("a state that a project froze at the top is frozen all the way down", () => {
  const state = deepFreeze(Object.freeze({ log: { entries: [] } }))
  expect(Object.isFrozen(state.log.entries)).toBe(true)
})

test("of a huge array, only the items are frozen, since a frozen array is slow to copy", () => {
  const { entries } = deepFreeze({ entries: Array.from({ length: 20_000 }, () => ({ term: 1 })) })

  expect(Object.isFrozen(entries)).toBe(false)
  expect(entries.every((entry) => Object.isFrozen(entry))).toBe(true)
})

const entries = Array.from({ length: 90 }, (_, i) => ({ term: 1, command: `x=${i}` }))
const text = "abcdefghij".repeat(200)
const indexes = Object.fromEntries(entries.map((_, i) => [`n${i}`, 1]))

/** The room for a value in one line of a report: 80 columns, less 12 for the label. */
const firstLineLength = 68

test.each([
  {
    gotLine: "log.entries[70]: { command: 'x', term: 2 }",
    expectedLine: "log.entries[70]: { command: 'x=70', term: 1 }",
    got: { log: { entries: entries.with(70, { term: 2, command: "x" }) } },
    expected: { log: { entries } },
  },
  {
    gotLine: "[89]: missing",
    expectedLine: "[89]: { command: 'x=89', term: 1 }",
    got: entries.slice(0, -1),
    expected: entries,
  },
  {
    gotLine: "nextIndex.more: 2",
    expectedLine: "nextIndex.more: missing",
    got: { nextIndex: { ...indexes, more: 2 } },
    expected: { nextIndex: indexes },
  },
  { gotLine: "hijX", expectedLine: "hijY", got: [`${text}X${text}`], expected: [`${text}Y${text}`] },
  { gotLine: "hijX", expectedLine: "hijY", got: Buffer.from(`${text}X`), expected: Buffer.from(`${text}Y`) },
  { gotLine: "hij' => 1", expectedLine: "hij' => 2", got: new Map([[text, 1]]), expected: new Map([[text, 2]]) },
  {
    gotLine: "more: null",
    expectedLine: "more: [ {",
    got: { entries, more: null },
    expected: { entries, more: entries },
  },
])(
  "long values: the first line of each shows where they differ ($gotLine)",
  ({ gotLine, expectedLine, got, expected }) => {
    for (const assert of [assertEqual, assertMatches]) {
      const failure = failureOf(() => assert(got, expected, "a scenario"))
      expect(failure.got?.slice(0, firstLineLength)).toContain(gotLine)
      expect(failure.expected?.slice(0, firstLineLength)).toContain(expectedLine)
      expect(failure.summary).toContain(gotLine)
    }
  },
)

test("a field that a pattern allows is not shown as the difference", () => {
  const { summary } = failureOf(() => assertMatches({ extra: entries, x: 1 }, { x: 2 }, "a scenario"))
  expect(summary).toBe("expected x: 2, got x: 1")
})

function failureOf(assert: () => void): TestFailure["failure"] {
  try {
    assert()
  } catch (thrown) {
    if (thrown instanceof TestFailure) return thrown.failure
  }
  return expect.fail("the comparison did not fail")
}

test("project 1's table is shown as keys and values", () => {
  const storeWith = (value: string) => ({ store: write(write(emptyTable, "a", "1"), "n", value), pad: "x".repeat(100) })
  const [expected, got] = describeDifference(storeWith("15"), storeWith("17"), false)

  expect(expected).toMatch(/^store\.n: '17'\nin .*store: Table \{ a: '1', n: '17' \}/)
  expect(got).toMatch(/^store\.n: '15'\n/)
})
