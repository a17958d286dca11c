/**
 * acorn, with a limit on how deeply it recurses. A student's text is parsed in the grader's own process, where a stack
 * overflow cannot always be caught: if V8 has to compile a regular expression at that moment, it ends the process.
 */
import { Parser } from "acorn"

/** This allows about a hundred levels of brackets or functions, and needs less than half of Node's stack. */
const maxDepth = 1_500

/** How many calls of the parser's methods are running. Parsing is synchronous, so all parsers can share the count. */
let depth = 0

function withLimitedDepth(method: (...args: readonly unknown[]) => unknown) {
  return function (this: Parser, ...args: readonly unknown[]): unknown {
    if (depth === maxDepth) throw new SyntaxError("the code is nested too deeply")

    depth++
    try {
      return Reflect.apply(method, this, args)
    } finally {
      depth--
    }
  }
}

/** Throws a SyntaxError at the limit. Every method counts, so that no kind of nesting is missed. */
export const LimitedParser = Parser.extend((Base) => {
  class Limited extends Base {}

  for (const [name, method] of Object.entries(Base.prototype)) {
    Reflect.set(Limited.prototype, name, withLimitedDepth(method))
  }
  return Limited
})
