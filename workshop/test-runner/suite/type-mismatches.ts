/**
 * Creates the failure for a value that does not have the type that the contract describes. The message names the
 * function, the value that it returned, and what it must return.
 */
import { types } from "#host/values"
import { clip } from "../../lib/text/style.ts"
import type { Failure } from "./protocol.ts"
import { anything, describeShape, findTypeMismatch, isData, type TypeMismatch, type Shape } from "./shapes.ts"
import { show, showOutline } from "./values/show.ts"

/** Where a value came from: a call, a promise that a call returned, or an export or property. */
export type Origin = "result" | "resolved" | "property"

const verbs: Readonly<Record<Origin, { readonly did: string; readonly must: string }>> = {
  result: { did: "returned", must: "return" },
  resolved: { did: "resolved to", must: "resolve to" },
  property: { did: "is", must: "be" },
}

/**
 * Validates a value against a shape. The members of an object with methods, and a promise's result, are not validated
 * here.
 * @returns the failure, or `undefined` if `value` has the shape
 */
export function typeMismatchFailure(name: string, origin: Origin, value: unknown, shape: Shape): Failure | undefined {
  const mismatch = typeMismatchOf(value, shape)
  if (!mismatch) return undefined
  if (types.isPromise(value)) value.catch(() => undefined) // nobody will await it

  const { did, must } = verbs[origin]
  const { path, expected, parent } = mismatch
  const got = types.isPromise(mismatch.value) ? "a Promise" : clip(show(mismatch.value), 80)
  if (!parent) {
    const advice = origin === "property" ? "" : adviceFor(value, shape)
    return {
      kind: "type-mismatch",
      summary: `\`${name}\` ${did} ${got}, but it must ${must} ${expected}${advice}`,
      functionName: name,
    }
  }

  const summary = `\`${name}\` ${did} a value in which \`${path}\` is ${got}, but that must be ${expected}`
  const around = parent.path === "" ? showOutline(parent.value) : `${parent.path}: ${showOutline(parent.value)}`
  return { kind: "type-mismatch", summary, got: around, functionName: name }
}

function typeMismatchOf(value: unknown, shape: Shape): TypeMismatch | undefined {
  if (shape === anything) return undefined
  if (isData(shape) && !types.isPromise(value)) return findTypeMismatch(value, shape)
  return fits(value, shape) ? undefined : { path: "", value, expected: describeShape(shape) }
}

function fits(value: unknown, shape: Shape): boolean {
  if (isData(shape)) return false
  switch (shape.kind) {
    case "function":
    case "class":
      return typeof value === "function"
    case "promise":
      return types.isPromise(value)
    case "object":
      return Object.keys(shape.members).some((key) => hasMember(value, key))
  }
}

/** Whether a value has a member. Built-in ones, such as an array's `push` or a function's `apply`, do not count. */
function hasMember(value: unknown, key: string): boolean {
  if (typeof value === "function") return key in value && !(key in Function.prototype)
  if (typeof value !== "object" || value === null) return false

  const builtIn = Array.isArray(value) ? Array.prototype : Object.prototype
  return key in value && !(key in builtIn)
}

function adviceFor(value: unknown, shape: Shape): string {
  if (!isData(shape) && shape.kind === "promise") return ": declare it `async`"
  if (types.isPromise(value)) return ": it must not be `async`"
  if (value !== undefined) return ""

  const allowsNull = typeMismatchOf(null, shape) === undefined
  return allowsNull
    ? ", which is not the same as undefined"
    : ". A function that ends without a `return` returns undefined"
}
