/**
 * Instruments a file for code coverage: the body of every function and loop gets a probe, which is a call that records
 * that it has run. V8 can measure coverage without probes, but it is far too slow to be asked after each of a suite's
 * steps.
 */
import type { AnyNode, Program } from "acorn"
import { probeName } from "../suite/protocol.ts"
import { childrenOf, isLoop, isFunction } from "../../lib/syntax-tree.ts"

interface ProbedFile {
  /** The file with its probes. Every line keeps its number, so stack traces stay right. */
  readonly text: string
  /** Where each probe is, as an offset in the original text. */
  readonly offsets: readonly number[]
}

/** @param first  the number of the file's first probe. All files of a project share one sequence of numbers */
export function insertProbes(text: string, program: Program, first: number): ProbedFile {
  const offsets: number[] = []
  let probed = ""
  let copied = 0

  const insert = (at: number, code: string): void => {
    probed += text.slice(copied, at) + code
    copied = at
  }

  const visit = (parent: AnyNode): void => {
    const body = isFunction(parent) || isLoop(parent) ? parent.body : undefined

    for (const node of childrenOf(parent).toSorted((a, b) => a.start - b.start)) {
      let closing = ""

      if (node === body) {
        // A server that a test starts as a program has no recorder, so the call is optional.
        const probe = `globalThis.${probeName}?.(${first + offsets.length}, ${isLoop(parent)})`
        offsets.push(node.start)

        const insertion = wrapping(node, probe)
        insert(insertion.at, insertion.opening)
        closing = insertion.closing
      }

      visit(node)

      // If a probe's bracket ended a statement that has no semicolon, a next line such as `[a, b] = …` would join it.
      const lacksSemicolon = mayEndInExpression(node, parent) && text[node.end - 1] !== ";"
      if (lacksSemicolon || closing !== "") insert(node.end, (lacksSemicolon ? ";" : "") + closing)
    }
  }

  visit(program)
  return { text: probed + text.slice(copied), offsets }
}

const statementsWithExpression: readonly string[] = [
  "ExpressionStatement",
  "ReturnStatement",
  "ThrowStatement",
  "VariableDeclaration",
  "PropertyDefinition",
  "ExportDefaultDeclaration",
]

function mayEndInExpression(node: AnyNode, parent: AnyNode): boolean {
  const isInHeadOfLoop = isLoop(parent) && parent.body !== node
  return statementsWithExpression.includes(node.type) && !isInHeadOfLoop
}

/** The code to insert at the offset `at`, and the code to insert after the node. */
interface Insertion {
  readonly at: number
  readonly opening: string
  readonly closing: string
}

function wrapping({ type, start }: AnyNode, probe: string): Insertion {
  if (type === "BlockStatement") return { at: start + 1, opening: `${probe};`, closing: "" }
  if (type.endsWith("Statement") || type === "VariableDeclaration") {
    return { at: start, opening: `{${probe};`, closing: "}" }
  }
  return { at: start, opening: `(${probe},`, closing: ")" }
}
