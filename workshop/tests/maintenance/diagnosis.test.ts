/**
 * Tests `leadsTo`, with which a benchmark judges the line that a failure points to. A line that would not help a
 * student must not count as right.
 */
import { expect, test } from "vitest"
import { leadsTo } from "../../maintenance/bench/diagnosis/functions.ts"
import { lineNumberOf } from "../helpers/text.ts"

const text = `export const feature = {
  handlers: {
    propose: (node) => helper(node),
    heartbeatTimeout: (node) => undefined,
  },
  triggers: { sendMore },
}
export const step = compose(feature)
function sendMore(node) {
  return helper(node)
}
function helper(node) {
  return edited(node)
}
function edited(node) {
  return "the bug"
}`

test.each([
  ["function edited", true],
  ["propose:", true],
  ["function sendMore", true],
  ["function helper", false],
  ["heartbeatTimeout:", false],
  ["const feature", false],
  ["const step", false],
])("the line with `%s` leads to the bug: %s", (named, isRight) => {
  const lineWith = (words: string) => ({ file: "index.ts", line: lineNumberOf(text, words) })
  expect(leadsTo(new Map([["index.ts", text]]), lineWith(named), [lineWith("the bug")])).toBe(isRight)
})
