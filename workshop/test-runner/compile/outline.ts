/** Parses one file into an outline: what it imports, declares and exports. */
import type { AnyNode, ImportDeclaration, Program } from "acorn"
import { transform } from "#host/compilers"
import { childrenOf, nameOf } from "../../lib/syntax-tree.ts"

export interface Outline {
  /** The local name behind each exported name. */
  readonly exports: ReadonlyMap<string, string>
  /** The paths in `export * from "path"`. */
  readonly stars: readonly string[]
  /**
   * The imports, by local name. Two kinds of expression count as local names too: `all.member` after `import * as all`,
   * and `import("path")`.
   */
  readonly imports: ReadonlyMap<string, Import>
  /** The paths in `import "path"`. */
  readonly bare: ReadonlySet<string>
  /**
   * The top-level functions, classes and variables, by local name. Code that belongs to several of them has a made-up
   * name, which each of them uses.
   */
  readonly declarations: ReadonlyMap<string, Declaration>
}

interface Import {
  readonly path: string
  /** `*` for the whole module. */
  readonly name: string
}

export interface Declaration {
  /** The local names that its code mentions. */
  readonly uses: Set<string>
  readonly stubs: Stub[]
  /** Its size in nodes of the syntax tree, which comments, types and layout do not change. */
  size: number
}

/** The arguments of a call to `notImplemented` in a skeleton. */
interface Stub {
  readonly label: string | undefined
  /** Such as `5, step 2, rules 1 to 4 and 7`. */
  readonly where: string
}

/** @returns `undefined` if the text does not parse */
export async function parseOutline(text: string): Promise<Outline | undefined> {
  const { LimitedParser } = await import("../../lib/limited-parser.ts")
  try {
    // This removes types and unused imports, turns all exports into one list, and renames locals that hide a top-level
    // name.
    const code = await transform(text, { loader: "ts", format: "esm", target: "node20", tsconfigRaw: {} })
    return outline(LimitedParser.parse(code, { ecmaVersion: "latest", sourceType: "module" }))
  } catch {
    return undefined
  }
}

/** The names that a file imports from `path`. */
export function namesFrom(file: Outline | undefined, path: string): readonly string[] {
  const imports = [...(file?.imports.values() ?? [])]
  return imports.filter((imported) => imported.path === path).map(({ name }) => name)
}

/** The declaration behind an export, and those in the same file that it uses. */
export function codeOf(file: Outline | undefined, exported: string): readonly Declaration[] {
  // The loop also visits the names that it adds.
  const used = new Set([file?.exports.get(exported) ?? ""])
  for (const name of used) {
    for (const next of file?.declarations.get(name)?.uses ?? []) used.add(next)
  }
  return [...used].flatMap((name) => file?.declarations.get(name) ?? [])
}

/** The top-level variables of a bundle that start as an object or an array. */
export async function constantsIn(javaScript: string): Promise<readonly string[]> {
  const { parse } = await import("acorn")
  const { body } = parse(javaScript, { ecmaVersion: "latest" })
  return body
    .flatMap((statement) => (statement.type === "VariableDeclaration" ? statement.declarations : []))
    .filter(({ init }) => init?.type === "ObjectExpression" || init?.type === "ArrayExpression")
    .flatMap(declaredBy)
}

function outline({ body }: Program): Outline {
  const exports = new Map<string, string>()
  const stars: string[] = []
  const imports = new Map<string, Import>()
  const bare = new Set<string>()
  const code: AnyNode[] = []

  for (const statement of body) {
    if (statement.type === "ImportDeclaration") {
      const path = nameOf(statement.source)
      if (statement.specifiers.length === 0) bare.add(path)
      for (const specifier of statement.specifiers) {
        imports.set(specifier.local.name, { path, name: importedName(specifier) })
      }
    } else if (statement.type === "ExportNamedDeclaration") {
      for (const { exported, local } of statement.specifiers) exports.set(nameOf(exported), nameOf(local))
    } else if (statement.type === "ExportAllDeclaration") {
      stars.push(nameOf(statement.source))
    } else if (statement.type === "VariableDeclaration") {
      code.push(...statement.declarations)
    } else {
      code.push(statement)
    }
  }

  return { exports, stars, imports, bare, declarations: declarationsIn(code, imports) }
}

function importedName(specifier: ImportDeclaration["specifiers"][number]): string {
  if (specifier.type === "ImportSpecifier") return nameOf(specifier.imported)
  return specifier.type === "ImportDefaultSpecifier" ? "default" : "*"
}

/** Outlines the top-level code. Like `scan`, this may add to `imports`. */
function declarationsIn(code: readonly AnyNode[], imports: Map<string, Import>): Outline["declarations"] {
  const declarations = new Map<string, Declaration>()
  for (const name of code.flatMap(declaredBy)) declarations.set(name, { uses: new Set(), stubs: [], size: 0 })

  for (const [i, node] of code.entries()) {
    const found = scan(node, imports)
    // A statement such as `table.put = …` may change anything that it mentions.
    const declared = declaredBy(node)
    const names = declared.length > 0 ? declared : [...found.uses]
    const owners = names.flatMap((name) => declarations.get(name) ?? [])

    // A copy for each of several owners would make the outline grow with the square of the file's size.
    const [owner, ...others] = owners
    if (owner && others.length === 0) {
      for (const used of found.uses) owner.uses.add(used)
      owner.stubs.push(...found.stubs)
      owner.size += found.size
    } else {
      declarations.set(`statement ${i}`, found)
      for (const { uses } of owners) uses.add(`statement ${i}`)
    }
  }

  return declarations
}

function declaredBy(node: AnyNode): readonly string[] {
  const isDeclaration = ["VariableDeclarator", "FunctionDeclaration", "ClassDeclaration"].includes(node.type)
  return isDeclaration && "id" in node && node.id ? [...scan(node.id, new Map()).uses] : []
}

/**
 * Finds the names and stubs in a piece of code. If the code uses a member of a namespace import, or calls `import()`,
 * that is added to `imports`.
 */
function scan(top: AnyNode, imports: Map<string, Import>): Declaration {
  const found: Declaration = { uses: new Set(), stubs: [], size: 0 }

  const useImport = (local: string, imported: Import): void => {
    imports.set(local, imported)
    found.uses.add(local)
  }

  const visit = (node: AnyNode): void => {
    found.size++

    if (node.type === "MemberExpression" && node.object.type === "Identifier" && !node.computed) {
      const module = imports.get(node.object.name)
      const name = nameOf(node.property)
      if (module?.name === "*") {
        useImport(`${node.object.name}.${name}`, { path: module.path, name })
        return
      }
    }

    if (node.type === "Identifier") found.uses.add(node.name)
    if (node.type === "ImportExpression" && node.source.type === "Literal") {
      useImport(`import(${nameOf(node.source)})`, { path: nameOf(node.source), name: "*" })
    }
    if (node.type === "CallExpression" && nameOf(node.callee) === "notImplemented") {
      const [label, where = ""] = node.arguments.map((arg) => (arg.type === "Literal" ? nameOf(arg) : undefined))
      found.stubs.push({ label, where })
    }

    childrenOf(node).forEach(visit)
  }

  visit(top)
  return found
}
