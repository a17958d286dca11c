/**
 * Instruments a file for code coverage: every branch gets a probe, which is a call that records that the branch has
 * run. V8 can measure coverage without probes, but it is far too slow to be asked after each of a suite's steps.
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
    const branches = branchesOf(parent)
    const resumptions = resumptionsIn(parent)

    for (const node of childrenOf(parent).toSorted((a, b) => a.start - b.start)) {
      const isBranch = branches.includes(node)
      let closing = ""

      if (isBranch || resumptions.includes(node)) {
        // A server that a test starts as a program has no recorder, so the call is optional.
        const probe = `globalThis.${probeName}?.(${first + offsets.length})`
        offsets.push(node.start)

        const insertion = isBranch ? wrapping(node, probe) : prefixing(node, probe)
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

/** The children of a node that may or may not run when the node does. */
function branchesOf(node: AnyNode): readonly (AnyNode | null | undefined)[] {
  if (isFunction(node) || isLoop(node) || node.type === "CatchClause") return [node.body]
  if (node.type === "IfStatement" || node.type === "ConditionalExpression") return [node.consequent, node.alternate]
  return node.type === "LogicalExpression" ? [node.right] : []
}

/**
 * The statements at which a block goes on after an `if` or a loop that may have returned, and the start of a `case`.
 */
function resumptionsIn(node: AnyNode): readonly AnyNode[] {
  if (node.type === "SwitchCase") return node.consequent.slice(0, 1)
  if (node.type !== "BlockStatement") return []

  return node.body.filter((_, i) => {
    const previous = node.body[i - 1]
    return previous !== undefined && (previous.type === "IfStatement" || isLoop(previous))
  })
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

const prefixing = ({ start }: AnyNode, probe: string): Insertion => ({ at: start, opening: `${probe};`, closing: "" })
