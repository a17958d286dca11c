/** Walks the syntax trees that acorn produces. */
import type { AnyNode } from "acorn"

/** The nodes directly below a node, except the names of properties. */
export function childrenOf(node: AnyNode): readonly AnyNode[] {
  const isNamed = "computed" in node && !node.computed
  const children: AnyNode[] = []

  for (const key in node) {
    const value: unknown = Reflect.get(node, key)
    const isPropertyName = isNamed && (key === "key" || key === "property")
    if (Array.isArray(value)) {
      for (const child of value.filter(isNode)) children.push(child)
    } else if (isNode(value) && !isPropertyName) {
      children.push(value)
    }
  }

  return children
}

/** All nodes below a node, each before its children. */
export function descendantsOf(node: AnyNode): readonly AnyNode[] {
  const descendants: AnyNode[] = []

  const visit = (child: AnyNode): void => {
    descendants.push(child)
    childrenOf(child).forEach(visit)
  }

  childrenOf(node).forEach(visit)
  return descendants
}

export const isFunction = (node: AnyNode) =>
  node.type === "FunctionDeclaration" || node.type === "FunctionExpression" || node.type === "ArrowFunctionExpression"

export const isLoop = (node: AnyNode) =>
  node.type === "ForStatement" ||
  node.type === "ForInStatement" ||
  node.type === "ForOfStatement" ||
  node.type === "WhileStatement" ||
  node.type === "DoWhileStatement"

const isNode = (value: unknown): value is AnyNode => typeof value === "object" && value !== null && "type" in value

/** The text of an identifier or a literal, and an empty string for any other node. */
export function nameOf(node: AnyNode): string {
  if (node.type === "Identifier") return node.name
  if (node.type === "PrivateIdentifier") return `#${node.name}`
  if (node.type === "TemplateLiteral" && node.expressions.length === 0) return node.quasis[0]?.value.cooked ?? ""
  return node.type === "Literal" ? String(node.value) : ""
}
