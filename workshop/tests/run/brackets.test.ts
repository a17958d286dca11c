import { expect, test } from "vitest"
import { findUnmatched } from "../../run/compile/brackets.ts"

test.each([
  ["a block", "function f() {|  if (a) {|    b()|  c()|}|export {}", 2],
  ["the last block", "function f() {|  if (a) {|    b()|}|export {}", 2],
  ["a function, after one with an unusual layout", "function f() {|a()|}|function g() {|  b()||export {}", 4],
  ["a call", "f(() => {|  g(a, {|    b: 1,|  }|})", 2],
  ["a block, beside brackets that are no code", "function f() {|  a('}', /}/, `${b}}`) // }|export {}", 1],
  ["one too many", "function f() {|  if (a) b()|  }|  c()|}", 3],
  ["nothing", "function f() {|a +|}", undefined],
])("the line of an unmatched bracket: %s", async (_, lines, expected) => {
  expect((await findUnmatched(lines.replaceAll("|", "\n")))?.line).toBe(expected)
})
