/**
 * Failures for values that are not what the contract describes. Each names the function, what came back and what must
 * come back.
 */
import { types } from "node:util"
import { clip } from "../lib/text/style.ts"
import type { Failure } from "./protocol.ts"
import { anything, describeShape, findMisfit, isData, type Misfit, type Shape } from "./shapes.ts"
import { show } from "./show.ts"

/** Where a value came from: a call, a promise that a call returned, or an export or property. */
export type Origin = "result" | "resolved" | "property"

const verbs: Readonly<Record<Origin, readonly [did: string, must: string]>> = {
  result: ["returned", "return"],
  resolved: ["resolved to", "resolve to"],
  property: ["is", "be"],
}

/**
 * @returns undefined if `value` has the shape. The members of an object with methods, and a promise's result, are not
 *   examined
 */
export function shapeFailure(name: string, origin: Origin, value: unknown, shape: Shape): Failure | undefined {
  const misfit = misfitOf(value, shape)
  if (!misfit) return undefined
  if (types.isPromise(value)) value.catch(() => undefined) // nobody will await it
  const [did, must] = verbs[origin]
  const { path, expected } = misfit
  const got = types.isPromise(misfit.value) ? "a Promise" : clip(show(misfit.value), 80)
  if (path === "") {
    const advice = origin === "property" ? "" : adviceFor(value, shape)
    return { kind: "shape", summary: `\`${name}\` ${did} ${got}, but it must ${must} ${expected}${advice}` }
  }
  const summary = `\`${name}\` ${did} a value in which \`${path}\` is ${got}, but that must be ${expected}`
  return { kind: "shape", summary, got: show(value) }
}

function misfitOf(value: unknown, shape: Shape): Misfit | undefined {
  if (shape === anything) return undefined
  if (isData(shape) && !types.isPromise(value)) return findMisfit(value, shape)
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
    case "object": {
      // `push`, `apply`.
      const builtIn = Array.isArray(value) ? [] : typeof value === "function" ? Function.prototype : {}
      return (
        Object(value) === value && Object.keys(shape.members).some((key) => key in Object(value) && !(key in builtIn))
      )
    }
  }
}

function adviceFor(value: unknown, shape: Shape): string {
  if (!isData(shape) && shape.kind === "promise") return ": declare it `async`"
  if (types.isPromise(value)) return ": it must not be `async`"
  if (value !== undefined) return ""
  return misfitOf(null, shape) ? ": is a `return` missing?" : ", which is not the same as undefined"
}
