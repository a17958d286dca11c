/** Pins the line that tells a student how far they are in a project. */
import { expect, test } from "vitest"
import { formatProgress } from "../../course/required.ts"

const passed = { id: "1a.1", passed: true, rules: [1] }
const failed = { ...passed, passed: false }

test.each([
  ["is half done", { required: [failed, passed], optional: [passed] }],
  ["is done", { required: [passed], optional: [failed] }],
  ["is done, with some optional work", { required: [passed], optional: [failed, passed] }],
])("a project that %s", (_, tests) => {
  expect(formatProgress(tests)).toMatchSnapshot()
})
