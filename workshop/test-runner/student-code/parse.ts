/** Parses a student's TypeScript as they wrote it, so that the lines of the syntax tree are theirs. */
import { tsPlugin } from "@sveltejs/acorn-typescript"
import { Parser, type AnyNode, type Comment, type Program } from "acorn"
import { memoize } from "../../lib/memoize.ts"
import { childrenOf } from "../../lib/syntax-tree.ts"

export interface ParsedFile {
  readonly program: Program
  readonly comments: readonly Comment[]
}

const parser = Parser.extend(tsPlugin())

/** Enough for a project and its skeleton. Without a limit, `--watch` would keep a tree for every saved version. */
const maxCachedFiles = 50

/** @returns `undefined` if the text does not parse. The bundler reports the syntax error */
export const parseTypeScript = memoize((text: string): ParsedFile | undefined => {
  const comments: Comment[] = []

  try {
    const program = parser.parse(text, {
      ecmaVersion: "latest",
      sourceType: "module",
      locations: true,
      onComment: comments,
    })
    return { program, comments }
  } catch {
    return undefined
  }
}, maxCachedFiles)

/** The line in which a node begins, counted from 1. */
export const lineOf = ({ loc }: AnyNode | Comment): number => loc?.start.line ?? 1

export const lastLineOf = ({ loc }: AnyNode): number => loc?.end.line ?? 1

const typeOperators: readonly string[] = ["TSAsExpression", "TSSatisfiesExpression", "TSNonNullExpression"]

/** Returns `x` for `x as T`, `x satisfies T` and `x!`. */
export function withoutTypes(node: AnyNode): AnyNode {
  const [operand] = typeOperators.includes(node.type) ? childrenOf(node) : []
  return operand ? withoutTypes(operand) : node
}

/** The statements at the top of a file, without any `export` in front of them. */
export function topLevelStatements({ body }: Program): readonly AnyNode[] {
  return body.map((statement) => ("declaration" in statement ? (statement.declaration ?? statement) : statement))
}

/** The same, but with a node for each variable, since one statement can declare several. */
export function topLevelNodes(program: Program): readonly AnyNode[] {
  return topLevelStatements(program).flatMap<AnyNode>((node) =>
    node.type === "VariableDeclaration" ? node.declarations : node,
  )
}
