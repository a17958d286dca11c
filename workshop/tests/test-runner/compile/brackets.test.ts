/** Tests that an unmatched bracket is reported at the line where the mistake is. */
import { expect, test } from "vitest"
import { findUnmatched } from "../../../test-runner/compile/brackets.ts"

/** In `source`, each "|" stands for a line break. */
const cases = [
  { what: "a block", source: "function f() {|  if (a) {|    b()|  c()|}|export {}", line: 2 },
  { what: "the last block", source: "function f() {|  if (a) {|    b()|}|export {}", line: 2 },
  {
    what: "a function, after one with an unusual layout",
    source: "function f() {|a()|}|function g() {|  b()||export {}",
    line: 4,
  },
  { what: "a call", source: "f(() => {|  g(a, {|    b: 1,|  }|})", line: 2 },
  {
    what: "a block, beside brackets that are no code",
    source: "function f() {|  a('}', /}/, `${b}}`) // }|export {}",
    line: 1,
  },
  { what: "one too many", source: "function f() {|  if (a) b()|  }|  c()|}", line: 3 },
  { what: "a backtick", source: "/** `f` */|function f() {|  log(`a ${b})|}|/** Calls `f`. */|f()", line: 3 },
  { what: "nothing, beside a backtick in a string", source: 'log("`")|log("a', line: undefined },
  { what: "nothing, beside a template of two lines", source: 'log(`a|b`)|log("a', line: undefined },
  { what: "nothing", source: "function f() {|a +|}", line: undefined },
]

for (const { what, source, line } of cases) {
  test(`the line of an unmatched bracket: ${what}`, async () => {
    const unmatched = await findUnmatched(source.replaceAll("|", "\n"))
    expect(unmatched?.line).toBe(line)
  })
}
