/**
 * Finds a file's features, which are the objects that project 3's `compose` takes, and the functions that they list.
 */
import type { AnyNode, Program, Property } from "acorn"
import { descendantsOf, nameOf } from "../../lib/syntax-tree.ts"
import { topLevelNodes, withoutTypes } from "./parse.ts"

/** The three objects in which a feature lists its functions. */
const tableKinds = ["guards", "handlers", "triggers"] as const

export interface TableEntry {
  /**
   * The function's name in `because`, such as `election.becomeLeader`. If the feature's name is computed, this is only
   * the end: `.becomeLeader`.
   */
  readonly part: string
  readonly property: Property
}

export function tableEntriesIn(program: Program): readonly TableEntry[] {
  const entries: TableEntry[] = []

  for (const feature of descendantsOf(program).filter((node) => node.type === "ObjectExpression")) {
    const fields = new Map(propertiesOf(feature).map((property) => [nameOf(property.key), property]))
    const nameField = fields.get("name")
    if (!nameField) continue

    const name = valueOf(nameField, program)
    const prefix = name.type === "Identifier" ? "" : nameOf(name)

    for (const kind of tableKinds) {
      const field = fields.get(kind)
      if (!field) continue

      for (const property of propertiesOf(valueOf(field, program))) {
        entries.push({ part: `${prefix}.${nameOf(property.key)}`, property })
      }
    }
  }

  return entries
}

function propertiesOf(node: AnyNode): readonly Property[] {
  return node.type === "ObjectExpression" ? node.properties.filter((property) => property.type === "Property") : []
}

/** Returns a property's value. If that is the name of a top-level variable, returns the variable's value. */
function valueOf(property: Property, program: Program): AnyNode {
  const value = withoutTypes(property.value)
  if (value.type !== "Identifier") return value

  const variables = topLevelNodes(program).filter((node) => node.type === "VariableDeclarator")
  return withoutTypes(variables.find(({ id }) => nameOf(id) === value.name)?.init ?? value)
}
