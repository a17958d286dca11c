import { describe, expect, test } from "vitest"
import { matches, same } from "../../suite/assert.ts"
import { exactly } from "../../suite/compare.ts"
import { CheckFailure } from "../../suite/failure.ts"
import { deepFreeze } from "../../suite/freeze.ts"

/** The kind of failure that an assertion reports, or "passes". Any other error is reported as a bug in the suite. */
function verdict(assert: typeof same, got: unknown, expected: unknown): string {
  try {
    assert(got, expected, "a scenario")
    return "passes"
  } catch (thrown) {
    return thrown instanceof CheckFailure ? thrown.failure.kind : "harness"
  }
}

class Point {
  x = 1
}

describe.each([same, matches])("both comparisons", (assert) => {
  test.each<[unknown, unknown]>([
    [new Point(), { x: 1 }],
    [{ x: 1, y: undefined }, { x: 1 }],
    [{ x: 1 }, { y: undefined, x: 1 }],
    [Buffer.from([1]), new Uint8Array([1])],
    [
      { nextIndex: {}, command: {} },
      { nextIndex: {}, command: {} },
    ],
  ])("accept %o for %o", (got, expected) => {
    expect(verdict(assert, got, expected)).toBe("passes")
  })

  test.each<[unknown, unknown]>([
    [[1, 2], [1]],
    [{ 0: 1 }, [1]],
    [{ x: null }, { x: undefined }],
    [new Set([1, 2]), new Set([1])],
    [Buffer.from([1, 2]), new Uint8Array([1])],
    [{ nextIndex: { n2: 1 } }, { nextIndex: {} }],
    [{ matchIndex: { n2: 1, constructor: 1 } }, { matchIndex: { n2: 1 } }],
    [{ command: { a: 1, b: 2 } }, { command: { a: 1 } }],
  ])("reject %o for %o", (got, expected) => {
    expect(verdict(assert, got, expected)).toBe("broken")
  })
})

test("only `matches` allows additional fields", () => {
  const got = [{ a: { x: 1, y: 2 } }]
  const expected = [{ a: { x: 1 } }]

  expect(verdict(same, got, expected)).toBe("broken")
  expect(verdict(same, { x: 1 }, {})).toBe("broken")
  expect(verdict(matches, got, expected)).toBe("passes")
  expect(verdict(matches, got, [{ a: exactly({ x: 1 }) }])).toBe("broken")
})

test("an empty pattern is a bug in the suite, at any depth", () => {
  for (const pattern of [{}, [{}], { a: { b: {} } }]) expect(verdict(matches, pattern, pattern)).toBe("harness")
  expect(verdict(matches, { a: {} }, { a: exactly({}) })).toBe("passes")
})

test("a state that a project froze at the top is frozen all the way down", () => {
  const state = deepFreeze(Object.freeze({ log: { entries: [] } }))
  expect(Object.isFrozen(state.log.entries)).toBe(true)
})

const entries = Array.from({ length: 90 }, (_, i) => ({ term: 1, command: `x=${i}` }))
const text = "abcdefghij".repeat(200)
const indexes = Object.fromEntries(entries.map((_, i) => [`n${i}`, 1]))

test.each<[string, string, unknown, unknown]>([
  [
    "log.entries[70]: { command: 'x', term: 2 }",
    "log.entries[70]: { command: 'x=70', term: 1 }",
    { log: { entries: entries.with(70, { term: 2, command: "x" }) } },
    { log: { entries } },
  ],
  ["[89]: missing", "[89]: { command: 'x=89', term: 1 }", entries.slice(0, -1), entries],
  ["nextIndex.more: 2", "nextIndex.more: missing", { nextIndex: { ...indexes, more: 2 } }, { nextIndex: indexes }],
  ["hijX", "hijY", [`${text}X${text}`], [`${text}Y${text}`]],
  ["hijX", "hijY", Buffer.from(`${text}X`), Buffer.from(`${text}Y`)],
  ["hij' => 1", "hij' => 2", new Map([[text, 1]]), new Map([[text, 2]])],
  ["more: null", "more: [ {", { entries, more: null }, { entries, more: entries }],
])("long values: the first line of each shows where they differ (%s)", (gotLine, expectedLine, got, expected) => {
  for (const assert of [same, matches]) {
    const failure = failureOf(() => assert(got, expected, "a scenario"))
    expect(failure.got?.slice(0, 68)).toContain(gotLine)
    expect(failure.expected?.slice(0, 68)).toContain(expectedLine)
    expect(failure.summary).toContain(gotLine)
  }
})

test("a field that a pattern allows is not shown as the difference", () => {
  expect(failureOf(() => matches({ extra: entries, x: 1 }, { x: 2 }, "a scenario")).summary).toBe(
    "expected x: 2, got x: 1",
  )
})

function failureOf(assert: () => void): CheckFailure["failure"] {
  try {
    assert()
  } catch (thrown) {
    if (thrown instanceof CheckFailure) return thrown.failure
  }
  return expect.fail("the comparison did not fail")
}
