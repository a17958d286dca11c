/** Finds the functions of a file that a student would know by name. */
import type { AnyNode, ObjectExpression, Program } from "acorn"
import { childrenOf, descendantsOf, nameOf, isFunction } from "../../lib/syntax-tree.ts"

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
    const isOneLiner = node.loc?.start.line === node.loc?.end.line

    if (name && definition && isFunction(definition) && (isMember || !isNested || !isOneLiner)) {
      functions.push({
        name: nameOf(name),
        line: name.loc?.start.line ?? 1,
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

/** If a node gives something a name, returns both. */
function declarationAt(node: AnyNode) {
  if (node.type === "FunctionDeclaration") return { name: node.id, definition: node }
  if (node.type === "VariableDeclarator") return { name: node.id, definition: node.init }

  const isMember = node.type === "Property" || node.type === "MethodDefinition" || node.type === "PropertyDefinition"
  return isMember && !node.computed ? { name: node.key, definition: node.value } : undefined
}

const tables = ["guards", "handlers", "triggers"]

/**
 * Finds the guards, handlers and triggers of the file's features, and returns their names in `because`. The key is the
 * function's definition or, if the feature only refers to the function, its name.
 */
function listedParts(program: Program): ReadonlyMap<AnyNode | string, string> {
  const parts = new Map<AnyNode | string, string>()

  for (const feature of descendantsOf(program).filter((node) => node.type === "ObjectExpression")) {
    const fields = fieldsOf(feature)
    const featureName = fields.get("name")
    if (!featureName) continue

    const prefix = featureName.type === "Literal" ? nameOf(featureName) : ""
    for (const table of tables.map((name) => fields.get(name))) {
      if (table?.type !== "ObjectExpression") continue
      for (const [key, value] of fieldsOf(table)) {
        parts.set(value.type === "Identifier" ? value.name : value, `${prefix}.${key}`)
      }
    }
  }

  return parts
}

function fieldsOf({ properties }: ObjectExpression): ReadonlyMap<string, AnyNode> {
  const fields = properties.filter((property) => property.type === "Property")
  return new Map(fields.map(({ key, value }) => [nameOf(key), value]))
}
