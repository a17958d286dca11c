/**
 * Parses a file into its top-level statements, and finds out which of them need which others. The loader's outlines
 * cannot do this for an export, because they have neither types nor positions.
 */
import ts from "typescript"

export type Statement = Code | NameList | WholeModule

interface StatementText {
  /** The comments and the white space before the statement. */
  readonly before: string
  readonly text: string
}

/** A declaration, or a statement that does something. */
export interface Code extends StatementText {
  readonly kind: "code"
  readonly declares: readonly string[]
  readonly exports: readonly string[]
  /** The top-level names that it mentions. */
  readonly uses: readonly string[]
  /** The specifiers in `import("…")`. */
  readonly imports: readonly string[]
}

/** `import { a } from "…"`, `export { a } from "…"` or `export { a }`. */
export interface NameList extends StatementText {
  readonly kind: "import list" | "export list"
  readonly specifier: string | undefined
  readonly names: readonly ListedName[]
}

/** `name as alias`. Without `as`, the two are equal. */
export interface ListedName {
  readonly name: string
  readonly alias: string
  readonly isType: boolean
}

/** `export * from "…"`, or an import that is not just a list of names, such as `import * as z from "zod"`. */
export interface WholeModule extends StatementText {
  readonly kind: "export all" | "whole module"
  readonly specifier: string
  readonly declares: readonly string[]
}

export interface ParsedFile {
  /** The comments at the top, if they are about the whole file, and the white space after them. */
  readonly header: string
  readonly statements: readonly Statement[]
  /** The comments and the white space after the last statement. */
  readonly footer: string
}

export function parseFile(path: string, text: string): ParsedFile {
  const file = ts.createSourceFile(path, text, ts.ScriptTarget.Latest, true)
  const isTopLevelName = topLevelNamesOf(file)
  const header = headerOf(file)

  let position = header.length
  const statements = file.statements.map((node) => {
    const before = text.slice(position, node.getStart())
    position = ts.getTrailingCommentRanges(text, node.end)?.at(-1)?.end ?? node.end

    const own = { before, text: text.slice(node.getStart(), position) }
    const isLink = ts.isImportDeclaration(node) || ts.isExportDeclaration(node)
    return isLink ? parseLink(node, own) : parseCode(node, own, isTopLevelName)
  })

  return { header, statements, footer: text.slice(position) }
}

function headerOf({ text, statements: [first] }: ts.SourceFile): string {
  const comments = text.slice(0, first?.getStart())
  if (!first || ts.isImportDeclaration(first)) return comments

  const upToLastParagraph = /^([^]*\n\r?\n)?\s*/
  return upToLastParagraph.exec(comments)?.[0] ?? ""
}

function parseLink(node: ts.ImportDeclaration | ts.ExportDeclaration, own: StatementText): NameList | WholeModule {
  const specifier = node.moduleSpecifier?.getText().slice(1, -1)
  const isImport = ts.isImportDeclaration(node)
  const list = isImport ? node.importClause?.namedBindings : node.exportClause
  const hasDefault = isImport && node.importClause?.name !== undefined

  if (list && "elements" in list && !hasDefault) {
    const names = list.elements.map((element) => ({
      name: (element.propertyName ?? element.name).text,
      alias: element.name.text,
      isType: element.isTypeOnly,
    }))
    return { ...own, kind: isImport ? "import list" : "export list", specifier, names }
  }

  const declares = isImport ? descendantsOf(node).filter(ts.isIdentifier) : []
  const kind = isImport || list ? "whole module" : "export all"
  return { ...own, kind, specifier: specifier ?? "", declares: declares.map(({ text }) => text) }
}

function parseCode(node: ts.Statement, own: StatementText, isTopLevelName: (name: ts.Identifier) => boolean): Code {
  const descendants = descendantsOf(node)
  const names = descendants.filter(ts.isIdentifier).filter(isTopLevelName)
  const declares = names.filter((name) => isDeclaredBy(node, name)).map(({ text }) => text)
  const uses = names.filter((name) => !isMemberName(name)).map(({ text }) => text)

  let exports: readonly string[] = []
  if (/^export\s+default\b/.test(own.text)) exports = ["default"]
  else if (/^export\b/.test(own.text)) exports = declares

  const imports = descendants.filter(ts.isStringLiteralLike).filter(isImportArgument)
  return { ...own, kind: "code", declares, exports, uses, imports: imports.map(({ text }) => text) }
}

function descendantsOf(top: ts.Node): readonly ts.Node[] {
  // The loop also visits the nodes that it adds.
  const nodes = [top]
  for (const node of nodes) node.forEachChild((child) => void nodes.push(child))
  return nodes
}

/** Returns a function that says whether a name is declared at the file's top level, and not hidden by a local one. */
function topLevelNamesOf(file: ts.SourceFile): (name: ts.Identifier) => boolean {
  const options = { noResolve: true, noLib: true, types: [], allowJs: true }
  const host = { ...ts.createCompilerHost(options), getSourceFile: () => file }
  const checker = ts.createProgram([file.fileName], options, host).getTypeChecker()
  const anyMeaning = ts.SymbolFlags.Value | ts.SymbolFlags.Type | ts.SymbolFlags.Alias

  return (name) => {
    const atTopLevel = checker.resolveName(name.text, file, anyMeaning, true)
    return atTopLevel !== undefined && atTopLevel === checker.resolveName(name.text, name, anyMeaning, true)
  }
}

const isNameOfParent = (name: ts.Identifier): boolean => "name" in name.parent && name.parent.name === name

function isDeclaredBy(statement: ts.Statement, name: ts.Identifier): boolean {
  const { parent } = name
  return (
    isNameOfParent(name) && (parent === statement || ts.isVariableDeclaration(parent) || ts.isBindingElement(parent))
  )
}

/** Such as the `b` in `a.b` or in `{ b: 1 }`, which has nothing to do with a variable `b`. */
const isMemberName = (name: ts.Identifier): boolean =>
  isNameOfParent(name) && !ts.isShorthandPropertyAssignment(name.parent)

function isImportArgument({ parent }: ts.Node): boolean {
  if (ts.isLiteralTypeNode(parent)) return ts.isImportTypeNode(parent.parent)
  return ts.isCallExpression(parent) && parent.expression.kind === ts.SyntaxKind.ImportKeyword
}

/** Returns the given top-level names, and all that their declarations use, directly or indirectly. */
export function namesNeededBy(names: readonly string[], code: readonly Code[]): ReadonlySet<string> {
  // The loop also visits the names that it adds.
  const needed = new Set(names)
  for (const name of needed) {
    const declarations = code.filter(({ declares }) => declares.includes(name))
    for (const used of declarations.flatMap(({ uses }) => uses)) needed.add(used)
  }
  return needed
}

const maxColumns = 120

/** @param keywords  such as `export` or `import type` */
export function formatNameList(keywords: string, names: readonly ListedName[], specifier: string | undefined): string {
  const items = names.map(({ name, alias, isType }) => {
    const item = name === alias ? name : `${name} as ${alias}`
    return isType ? `type ${item}` : item
  })
  const from = specifier === undefined ? "" : ` from "${specifier}"`

  const oneLine = `${keywords} { ${items.join(", ")} }${from}`
  return oneLine.length <= maxColumns ? oneLine : `${keywords} {\n  ${items.join(",\n  ")},\n}${from}`
}

/** Returns a statement's text, changed so that it still declares `names`, but no longer exports them. */
export function withoutExports({ text, declares, exports }: Code, names: readonly string[]): string {
  const keywords = /^export\s+(default\s+)?/
  const isAnonymous = declares.length === 0
  const declaration = text.replace(keywords, isAnonymous ? "const unfinished = " : "")

  const others = exports.filter((name) => !names.includes(name))
  return others.length === 0 ? declaration : `${declaration}\nexport { ${others.join(", ")} }`
}
