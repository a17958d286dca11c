/**
 * Finds the identifiers that were renamed between two versions of a file, and renames them in a planted bug too. A
 * merge alone cannot follow a rename: a planted bug may use the old name in a line of its own. It would then throw a
 * ReferenceError, and be "caught" for the wrong reason. So the compiler repeats each rename in the bug's version of the
 * file.
 */

import { diffIndices } from "node-diff3"
import ts from "typescript"

/** The new names of a file's declarations, by their index in the list of all its declarations. */
type Renames = ReadonlyMap<number, string>

/** Compares the names that two versions declare. In each difference, `added` replaces `removed` from `start` on. */
function diffNames(from: string, to: string) {
  return diffIndices(namesIn(from), namesIn(to)).map(({ buffer1: [start], buffer1Content, buffer2Content }) => ({
    start,
    removed: buffer1Content,
    added: buffer2Content,
  }))
}

export function findRenames(before: string, after: string): Renames {
  const renames = new Map<number, string>()

  for (const { start, removed, added } of diffNames(before, after)) {
    if (removed.length !== added.length) continue
    for (const [i, name] of added.entries()) renames.set(start + i, name)
  }

  return renames
}

/** Applies the renames of `original` to a changed version of it, wherever that still has the declaration. */
export function applyRenames(original: string, renames: Renames, changed: string): string {
  const differences = diffNames(original, changed)
  let text = changed

  for (const [index, name] of renames) {
    const earlier = differences.filter(({ start }) => start <= index)
    const isRemoved = earlier.some(({ start, removed }) => index < start + removed.length)
    if (isRemoved) continue

    const shift = earlier.reduce((sum, { removed, added }) => sum + added.length - removed.length, 0)
    const declaration = declarationsIn(text)[index + shift]
    if (declaration) text = rename(text, declaration.getStart(), name)
  }

  return text
}

const fileName = "file.ts"

function rename(text: string, position: number, name: string): string {
  const options = { providePrefixAndSuffixTextForRename: true } // `{ term }` becomes `{ term: name }`
  const locations = serviceFor(text).findRenameLocations(fileName, position, false, false, options) ?? []
  const lastFirst = locations.toSorted((a, b) => b.textSpan.start - a.textSpan.start)

  let renamed = text
  for (const { textSpan, prefixText = "", suffixText = "" } of lastFirst) {
    const { start, length } = textSpan
    renamed = renamed.slice(0, start) + prefixText + name + suffixText + renamed.slice(start + length)
  }
  return renamed
}

/** Creates a language service for a single file, which is enough to tell which declaration a name belongs to. */
function serviceFor(text: string): ts.LanguageService {
  return ts.createLanguageService({
    getCompilationSettings: () => ({ noLib: true, noResolve: true, types: [], target: ts.ScriptTarget.Latest }),
    getScriptFileNames: () => [fileName],
    getScriptVersion: () => "1",
    getScriptSnapshot: (name) => (name === fileName ? ts.ScriptSnapshot.fromString(text) : undefined),
    getCurrentDirectory: () => "/",
    getDefaultLibFileName: () => "",
    readFile: () => undefined,
    fileExists: (name) => name === fileName,
  })
}

const namesIn = (text: string): readonly string[] => declarationsIn(text).map((name) => name.text)

/** The names of a file's variables, parameters, functions, classes, types, imports and private members, in order. */
function declarationsIn(text: string): readonly (ts.Identifier | ts.PrivateIdentifier)[] {
  const names: (ts.Identifier | ts.PrivateIdentifier)[] = []

  const visit = (node: ts.Node): void => {
    const name = nameDeclaredBy(node)
    if (name) names.push(name)
    ts.forEachChild(node, visit)
  }

  visit(ts.createSourceFile(fileName, text, ts.ScriptTarget.Latest, true))
  return names
}

function nameDeclaredBy(node: ts.Node): ts.MemberName | undefined {
  if (ts.isClassElement(node)) return node.name && ts.isPrivateIdentifier(node.name) ? node.name : undefined

  const declares =
    ts.isVariableDeclaration(node) ||
    ts.isParameter(node) ||
    ts.isBindingElement(node) ||
    ts.isFunctionDeclaration(node) ||
    ts.isClassDeclaration(node) ||
    ts.isInterfaceDeclaration(node) ||
    ts.isTypeAliasDeclaration(node) ||
    ts.isImportSpecifier(node)
  return declares && node.name && ts.isMemberName(node.name) ? node.name : undefined
}
