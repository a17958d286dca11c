/**
 * Makes a `SourceFile` of a file's syntax tree, so that it does not matter how the student spells or formats things.
 */
import type { AnyNode, Program } from "acorn"
import { descendantsOf, isFunction, nameOf } from "../../lib/syntax-tree.ts"
import { tableEntriesIn } from "./features.ts"
import { declarationAt } from "./named-functions.ts"
import { lastLineOf, lineOf, parseTypeScript, topLevelStatements, topLevelNodes } from "./parse.ts"
import { emptyFile, type Declaration, type Note, type SourceFile, type StateVariable } from "./source-file.ts"

/** Nothing is known about a file that does not parse. */
export function readTypeScript(path: string, text: string): SourceFile {
  const parsed = parseTypeScript(text)
  if (!parsed) return emptyFile(path)

  const { program, comments } = parsed
  const nodes = descendantsOf(program)

  const lineComments = comments.filter(({ type }) => type === "Line")
  const notes = [
    ...nodes.flatMap(stubAt),
    ...lineComments.map((comment) => ({ text: comment.value, line: lineOf(comment) })),
  ]
  const throwStatements = nodes.filter(({ type }) => type === "ThrowStatement")

  return {
    path,
    declarations: declarationsIn(path, program),
    notes: notes.toSorted((a, b) => a.line - b.line),
    stateVariables: [...topLevelStatements(program).flatMap(stateVariablesAt), ...nodes.flatMap(staticFieldAt)],
    throwStatements: throwStatements.map((node) => ({ line: lineOf(node), lastLine: lastLineOf(node) })),
  }
}

function declarationsIn(file: string, program: Program): readonly Declaration[] {
  const entries = tableEntriesIn(program)

  const declarations: Declaration[] = []
  for (const top of topLevelNodes(program)) {
    const owner = nameOf(declarationAt(top)?.name ?? top)

    for (const node of [top, ...descendantsOf(top)]) {
      const { name, definition } = declarationAt(node) ?? {}
      if (!name) continue

      const innerScope = "key" in node ? "member" : "local"
      declarations.push({
        name: nameOf(name),
        file,
        line: lineOf(name),
        scope: node === top ? "top-level" : innerScope,
        owner,
        isFunction: definition !== undefined && isFunction(definition),
        refersTo: definition?.type === "Identifier" ? definition.name : undefined,
        part: entries.find(({ property }) => property === node)?.part,
      })
    }
  }

  return declarations
}

function stubAt(node: AnyNode): readonly Note[] {
  if (node.type !== "CallExpression" || nameOf(node.callee) !== "notImplemented") return []

  const [label, text = ""] = node.arguments.map(nameOf)
  return [{ text, line: lineOf(node), label: label === "" ? undefined : label }]
}

function stateVariablesAt(statement: AnyNode): readonly StateVariable[] {
  if (statement.type !== "VariableDeclaration") return []

  const isAssignable = statement.kind !== "const"
  return statement.declarations
    .filter(({ id }) => id.type === "Identifier")
    .filter((variable) => isAssignable || isNewContainer(declarationAt(variable)?.definition))
    .map(({ id }) => ({ name: nameOf(id), line: lineOf(id), isAssignable }))
}

/** An object that starts empty, or that comes from `new`, is probably there to be changed. */
function isNewContainer(value: AnyNode | undefined): boolean {
  if (value?.type === "ArrayExpression") return value.elements.length === 0
  if (value?.type === "ObjectExpression") return value.properties.length === 0
  return value?.type === "NewExpression"
}

function staticFieldAt(node: AnyNode): readonly StateVariable[] {
  if (node.type !== "PropertyDefinition" || !node.static) return []
  return [{ name: nameOf(node.key), line: lineOf(node.key), isAssignable: false }]
}
