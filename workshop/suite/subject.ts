import { types } from "node:util"
import type * as z from "zod"
import { stages } from "../lib/stages.ts"
import { running, type Call } from "./calls.ts"
import { CheckFailure, fail, thrownBy } from "./failure.ts"
import { deepFreeze } from "./freeze.ts"
import { exported } from "./load-project.ts"
import { settings } from "./settings.ts"
import { show } from "./show.ts"
import { awaiting } from "./waiting.ts"

type Kind = "function" | "class" | "value"
type Callable = (...args: readonly unknown[]) => unknown
type Constructable = new (...args: readonly unknown[]) => object

/** The required exports. `returns` has schemas for results. */
interface Shape<P> {
  readonly exports: { readonly [K in keyof P]-?: Kind }
  readonly returns?: { readonly [K in keyof P]?: z.ZodType }
}

/** The project under test, wrapped: arguments are frozen and results checked. A missing export fails only the checks that need it. */
export function subject<P extends object>(shape: Shape<P>): P {
  const returns: Readonly<Record<string, z.ZodType | undefined>> = shape.returns ?? {}
  const kinds: Readonly<Record<string, Kind | undefined>> = shape.exports
  let wrapped = new Map<string, unknown>()
  let from: unknown
  return new Proxy({} as P, {
    get: (_, name) => {
      if (typeof name !== "string") return undefined
      if (from !== exported()) [from, wrapped] = [exported(), new Map()]
      const known = wrapped.get(name) // cached, since this runs a million times
      if (known !== undefined) return known
      const kind = kinds[name]
      if (kind === undefined) throw new Error(`the suite asked for ${name}, which is not in the contract`)
      const made = wrap(name, kind, find(name, kind), returns[name])
      wrapped.set(name, made)
      return made
    },
  })
}

function find(name: string, kind: Kind): unknown {
  const loaded = exported()
  if (loaded instanceof CheckFailure) throw loaded
  const value = loaded[name]
  const file = `projects/${stages[settings().stage - 1]?.name ?? ""}/index.ts`
  if (value === undefined) return fail("missing", `${file} does not export \`${name}\``)
  const isFunction = typeof value === "function"
  if (kind === "value" ? isFunction : !isFunction) {
    return fail("missing", `${file} exports \`${name}\`, but not as a ${kind}: it is ${describeKind(value)}`)
  }
  return value
}

function describeKind(value: unknown): string {
  return value === null ? "null" : typeof value === "object" ? "an object" : `a ${typeof value}`
}

function wrap(name: string, kind: Kind, value: unknown, returns: z.ZodType | undefined): unknown {
  if (kind === "function") return (...args: readonly unknown[]) => call(name, value as Callable, args, returns)
  if (kind === "class") {
    return new Proxy(value as Constructable, {
      construct: (target, args: readonly unknown[]) =>
        wrapInstance(name, call(`new ${name}`, () => new target(...args), args, undefined) as object),
    })
  }
  return deepFreeze(Array.isArray(value) ? Array.from(value) : value) // a subclass of `Array` could have its own `find`
}

/** Wraps an instance's methods. They run on the original object, since private fields require that. */
export function wrapInstance<T extends object>(name: string, instance: T): T {
  // If the target were a frozen instance, the proxy could not return wrapped methods.
  return new Proxy({} as T, {
    get: (_, key) => {
      const value: unknown = Reflect.get(instance, key, instance)
      if (typeof value !== "function") return value
      const method = value as Callable
      return (...args: readonly unknown[]) =>
        call(`${name}.${String(key)}`, () => Reflect.apply(method, instance, args), args, undefined)
    },
  })
}

function call(name: string, fn: Callable, args: readonly unknown[], returns: z.ZodType | undefined): unknown {
  const outer = running.calls
  const made: Call = { name, args }
  running.calls = [...outer, made]
  for (const arg of args) deepFreeze(arg)
  let answer: unknown
  try {
    answer = fn(...args)
  } catch (thrown) {
    throw thrownBy(made, thrown)
  } finally {
    running.calls = outer // not reached after a timeout, so that the message can mention the call
  }
  if (answer instanceof Promise) {
    if (returns) {
      const summary = `\`${name}\` returned a Promise: it must not be async`
      throw new CheckFailure({ kind: "shape", summary }, undefined, made)
    }
    return settle(made, answer)
  }
  if (returns) checkShape(made, answer, returns)
  return answer
}

function settle(call: Call, promise: Promise<unknown>): Promise<unknown> {
  return awaiting(call, promise).catch((thrown: unknown) => {
    throw thrownBy(call, thrown)
  })
}

/** Frozen objects that were already checked. A state shares most of its parts with the previous one. */
const plain = new WeakSet()

/** Whether a value is plain data. Getters are rejected because they could return whatever the suite expects. */
function isPlain(value: unknown, depth = 0): boolean {
  if (typeof value !== "object" || value === null || plain.has(value)) return true
  if (types.isProxy(value) || depth > 1_000) return false
  if (types.isTypedArray(value)) return true
  const type: unknown = Object.getPrototypeOf(value)
  if (Array.isArray(value) ? type !== Array.prototype : hasGetters(type)) return false
  for (const key of Reflect.ownKeys(value)) {
    const found = Object.getOwnPropertyDescriptor(value, key)
    if (!found || !("value" in found) || (!found.enumerable && key !== "length")) return false
    if (Array.isArray(value) && key !== "length" && !/^\d+$/.test(String(key))) return false
    if (!isPlain(found.value, depth + 1)) return false
  }
  if (Object.isFrozen(value)) plain.add(value)
  return true
}

const ordinary: readonly unknown[] = [Object.prototype, Map.prototype, Set.prototype, null]

/** Whether a student's class, or one that it extends, has getters. */
function hasGetters(type: unknown): boolean {
  if (ordinary.includes(type) || typeof type !== "object" || type === null) return false
  const properties = Object.values(Object.getOwnPropertyDescriptors(type))
  return properties.some(({ get }) => get) || hasGetters(Object.getPrototypeOf(type))
}

function checkShape(call: Call, answer: unknown, returns: z.ZodType): void {
  const result = returns.safeParse(answer)
  if (result.success) {
    if (returns.def.type === "any" || isPlain(answer)) return // "any" is an object with methods, such as a clock
    const summary = `\`${call.name}\` must return plain data, without getters or hidden properties`
    throw new CheckFailure({ kind: "shape", summary }, undefined, call)
  }
  const issue = result.error.issues[0]
  const path = issue?.path.map(String).join(".") ?? ""
  const complaint = `${path === "" ? "" : `at \`${path}\`: `}${issue?.message ?? "wrong"}`
  const summary = `\`${call.name}\` returned the wrong shape, ${complaint}`
  const failure = { expected: "the shape in contract.ts", got: show(answer) }
  throw new CheckFailure({ kind: "shape", summary, ...failure }, undefined, call)
}
