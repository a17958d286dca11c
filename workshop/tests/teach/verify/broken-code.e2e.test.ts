/**
 * Tests that `verify` finds a planted bug or variant that would fail the tests for the wrong reason. `screens.test.ts`
 * has those that do not fit their file, and `verify.e2e.test.ts` runs the command.
 */
import { expect, test } from "vitest"
import { describeBrokenCode } from "../../../teach/verify/broken-code.ts"
import { parseMutants } from "../../../test-runner/suite/mutants.ts"

test.each([
  "const a = Math.max(1, structuredClone([]).length)",
  "const a: NoSuchType = later(); function later() { return 1 }",
])("globals, type errors and later declarations are allowed: %s", (code) => {
  expect(describeBrokenCode(code)).toBeUndefined()
})

test.each([
  ["misspells a name", 'throw new Eror("no")', "`Eror`"],
  ["uses a name from another function", "function f() { const ends = [] }\nends[0]", "`ends`"],
  ["does not parse", "const a = 1\nconst b = (1 +)", "const b = (1 +)"],
])("code that %s is rejected", (_, code, quoted) => {
  expect(describeBrokenCode(code)).toContain(quoted)
})

test("a bug that only adds lines is rejected", () => {
  expect(() => parseMutants("my-change [5] a bug\n+void 0\n", "bugs.diff")).toThrow("bugs.diff:1: my-change")
})
