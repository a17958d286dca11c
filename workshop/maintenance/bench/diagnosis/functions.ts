/**
 * Decides whether the line that `workshop test` points to would lead a student to a planted bug. `workshop test` finds
 * that line with acorn. This file uses TypeScript's own parser, so that the two cannot make the same mistake.
 */
import ts from "typescript"

/** A project's source files, by path. */
export type Sources = ReadonlyMap<string, string>

/** A line of a file, counted from 1. */
export interface Line {
  readonly file: string
  readonly line: number
}

/** A declaration at the top of a file, or a function that is a member of an object or a class. */
interface Declaration {
  readonly name: string
  readonly file: string
  readonly firstLine: number
  readonly lastLine: number
  /**
   * Whether it is a handler, a guard, a trigger or an exported function. A feature or a class is too large to count.
   */
  readonly isEntry: boolean
  /** The names that its code mentions. */
  readonly uses: ReadonlySet<string>
}

/** Whether `named` is in an edited function, or in a handler, trigger or exported function that calls one. */
export function leadsTo(sources: Sources, named: Line, edited: readonly Line[]): boolean {
  const declarations = allDeclarations(sources)
  const start = innermostAt(named, declarations)
  const targets = edited.map((line) => innermostAt(line, declarations))
  if (!start) return false
  if (targets.includes(start)) return true
  if (!start.isEntry) return false

  // The loop also visits the declarations that it adds.
  const reached = new Set([start])
  for (const { uses } of reached) {
    for (const declaration of declarations) if (uses.has(declaration.name)) reached.add(declaration)
  }
  return targets.some((target) => target !== undefined && reached.has(target))
}

/** Whether one of the lines that are shown is in an edited function itself. */
export function showsEditedFunction(sources: Sources, shown: readonly Line[], edited: readonly Line[]): boolean {
  const declarations = allDeclarations(sources)
  const targets = edited.flatMap((line) => innermostAt(line, declarations) ?? [])
  return shown.flatMap((line) => innermostAt(line, declarations) ?? []).some((each) => targets.includes(each))
}

/** A declaration is listed before those inside it, so the last one is the innermost. */
const innermostAt = ({ file, line }: Line, declarations: readonly Declaration[]): Declaration | undefined =>
  declarations.findLast((each) => each.file === file && each.firstLine <= line && line <= each.lastLine)

const allDeclarations = (sources: Sources): readonly Declaration[] =>
  [...sources].flatMap(([file, text]) => declarationsIn(file, text))

function declarationsIn(file: string, text: string): readonly Declaration[] {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true)
  const lineAt = (position: number): number => source.getLineAndCharacterOfPosition(position).line + 1
  const partNames = namesOfParts(source)

  return descendantsOf(source).flatMap((node) => {
    if (!isTopLevel(node) && !isMethod(node)) return []

    const name = ts.getNameOfDeclaration(node)?.getText() ?? "constructor"
    const uses = new Set(descendantsOf(node).flatMap(mentionedBy))
    const isExported = (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Export) !== 0
    const isCalledFromOutside = isExported || isMethod(node) || partNames.has(name)
    const isEntry = isFunction(node) && isCalledFromOutside && !descendantsOf(node).some(isTableOfParts)
    return { name, file, firstLine: lineAt(node.getStart()), lastLine: lineAt(node.end), isEntry, uses }
  })
}

/** The nodes below `top`, each before its children. */
function descendantsOf(top: ts.Node): readonly ts.Node[] {
  const nodes: ts.Node[] = []
  const visit = (node: ts.Node): void => {
    nodes.push(node)
    node.forEachChild(visit)
  }
  top.forEachChild(visit)
  return nodes
}

function mentionedBy(node: ts.Node): readonly string[] {
  if (!ts.isIdentifier(node) && !ts.isPrivateIdentifier(node)) return []

  const isKeyOfData = ts.isPropertyAssignment(node.parent) && node.parent.name === node && !isFunction(node.parent)
  return isKeyOfData ? [] : [node.text]
}

function isTopLevel(node: ts.Node): node is ts.Declaration {
  if (ts.isVariableDeclaration(node)) return ts.isSourceFile(node.parent.parent.parent)
  return (ts.isFunctionDeclaration(node) || ts.isClassDeclaration(node)) && ts.isSourceFile(node.parent)
}

function isMethod(node: ts.Node): node is ts.Declaration {
  return (ts.isClassElement(node) || ts.isObjectLiteralElement(node)) && isFunction(node)
}

function isFunction(node: ts.Node): boolean {
  const hasValue = ts.isVariableDeclaration(node) || ts.isPropertyAssignment(node) || ts.isPropertyDeclaration(node)
  return ts.isFunctionLike(hasValue ? node.initializer : node)
}

/** A feature's `guards`, `handlers` or `triggers`. */
function isTableOfParts(node: ts.Node): node is ts.PropertyAssignment {
  return ts.isPropertyAssignment(node) && ["guards", "handlers", "triggers"].includes(node.name.getText())
}

/** The functions that a feature lists by name, as in `triggers: { applyCommitted }`. */
function namesOfParts(source: ts.SourceFile): ReadonlySet<string> {
  const tables = descendantsOf(source).filter(isTableOfParts)
  const parts = tables.flatMap(({ initializer }) =>
    ts.isObjectLiteralExpression(initializer) ? initializer.properties : [],
  )
  return new Set(parts.map((part) => (ts.isPropertyAssignment(part) ? part.initializer : part).getText()))
}
