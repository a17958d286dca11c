/** Finds the functions of a file that a student would know by name. */
import type { AnyNode, Program } from "acorn"
import { childrenOf, descendantsOf, nameOf, isFunction } from "../../lib/syntax-tree.ts"
import { tableEntriesIn } from "./features.ts"
import { lastLineOf, lineOf, withoutTypes } from "./parse.ts"

export interface NamedFunction {
  readonly name: string
  /** The line of its name. */
  readonly line: number
  /** Where it begins and ends, as offsets in the file's text. */
  readonly start: number
  readonly end: number
  /** Whether it is declared at the top of the file, and not in an object, a class or another function. */
  readonly isTopLevel: boolean
  /** The names in its code, including those of methods. It may call the functions that have these names. */
  readonly mentions: ReadonlySet<string>
  /**
   * If a feature lists it as a guard, handler or trigger, its name in `because`, such as `election.becomeLeader`. If
   * the feature's name is computed, this is only the end: `.becomeLeader`.
   */
  readonly part: string | undefined
}

/**
 * Lists the named functions, each before those inside it. Callbacks and local one-liners are left out, because a reader
 * takes them for a piece of the function around them.
 */
export function namedFunctionsIn(program: Program): readonly NamedFunction[] {
  const listed = listedParts(program)
  const functions: NamedFunction[] = []

  const visit = (node: AnyNode, isNested: boolean): void => {
    const { name, definition } = declarationAt(node) ?? {}
    const isMember = "key" in node
    const isOneLiner = lineOf(node) === lastLineOf(node)

    if (name && definition && isFunction(definition) && (isMember || !isNested || !isOneLiner)) {
      functions.push({
        name: nameOf(name),
        line: lineOf(name),
        start: definition.start,
        end: definition.end,
        isTopLevel: !isMember && !isNested,
        mentions: new Set(descendantsOf(definition.body).map(mentionedBy)),
        part: listed.get(isMember ? definition : nameOf(name)),
      })
    }

    for (const child of childrenOf(node)) visit(child, isNested || isFunction(node))
  }

  visit(program, false)
  return functions
}

const mentionedBy = (node: AnyNode): string => {
  if (node.type === "MemberExpression") return nameOf(node.property)
  return node.type === "Identifier" ? node.name : ""
}

interface Naming {
  readonly name: AnyNode
  /** `undefined` for a variable or a field that gets its value later. */
  readonly definition: AnyNode | undefined
}

/** If a node gives something a name, returns both. */
export function declarationAt(node: AnyNode): Naming | undefined {
  const naming = (name: AnyNode, value?: AnyNode | null): Naming => ({
    name,
    definition: value ? withoutTypes(value) : undefined,
  })

  switch (node.type) {
    case "FunctionDeclaration":
    case "ClassDeclaration":
      return node.id ? naming(node.id, node) : undefined
    case "VariableDeclarator":
      return naming(node.id, node.init)
    case "Property":
    case "MethodDefinition":
    case "PropertyDefinition":
      return node.computed && node.key.type !== "Literal" ? undefined : naming(node.key, node.value)
    default:
      return undefined
  }
}

/**
 * Returns the names in `because` of the file's guards, handlers and triggers. The key is the function's definition or,
 * if the feature only refers to the function, its name.
 */
function listedParts(program: Program): ReadonlyMap<AnyNode | string, string> {
  const parts = new Map<AnyNode | string, string>()

  for (const { part, property } of tableEntriesIn(program)) {
    const value = withoutTypes(property.value)
    parts.set(value.type === "Identifier" ? value.name : value, part)
  }

  return parts
}
