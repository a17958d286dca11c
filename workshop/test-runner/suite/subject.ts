/**
 * Wraps the project under test, which is called the subject. A suite calls the student's code only through these
 * wrappers. They freeze the arguments, validate each result against its shape (see `shapes.ts`), and add the function's
 * name to errors.
 */
import { stages } from "../../course/stages.ts"
import { formatCall, now, running, type Call } from "./calls.ts"
import { TestFailure, fail, thrownBy } from "./failure.ts"
import { deepFreeze } from "./values/freeze.ts"
import { loadedExports } from "./load-project.ts"
import { typeMismatchFailure, type Origin } from "./type-mismatches.ts"
import { isPlainData } from "./values/plain-data.ts"
import { settings } from "./settings.ts"
import { anything, isData, objectWith, returns, type FunctionShape, type ObjectShape, type Shape } from "./shapes.ts"
import { recordCall, recordResult, stepSoFar } from "./call-trace.ts"
import { awaiting } from "./waiting.ts"
import { exerciseTestedBy } from "../../course/exercises.ts"
import { failOnSlip } from "./slips.ts"

type Callable = (...args: readonly unknown[]) => unknown
type Constructable = new (...args: readonly unknown[]) => object

/** The shape of every export in a contract's `Project`. */
export type Shapes<P> = { readonly [K in keyof P]-?: Shape }

/**
 * Returns an object with the wrapped exports of the project under test. An export is looked up when a test first uses
 * it, so a missing export fails only the tests that need it.
 * @param how  with `sampled`, only some results of each function are compared with its shape, for speed: see `returns`
 */
export function subject<P extends object>(shapes: Shapes<P>, how?: "sampled"): P {
  const byName: Readonly<Record<string, Shape | undefined>> = shapes
  const wrapped = new Map<string, unknown>()
  let wrappedProject: unknown

  return new Proxy({} as P, {
    get: (_, name) => {
      if (typeof name !== "string") return undefined

      if (wrappedProject !== loadedExports()) {
        wrappedProject = loadedExports()
        wrapped.clear()
      }
      const cached = wrapped.get(name) // cached, since this runs a million times
      if (cached !== undefined) return cached

      const shape = byName[name]
      if (shape === undefined) failOnSlip(`it uses \`${name}\`, which is not in the contract`)
      wrapped.set(name, wrapExport(name, shape, how))
      return wrapped.get(name)
    },
  })
}

/** Treats a function that runs the student's code, such as a `step` composed from their feature, like an export. */
export function wrapAsExport<F extends (...args: never) => unknown>(name: string, fn: F, shape: FunctionShape): F {
  return wrap(name, fn, shape) as F
}

function wrapExport(name: string, shape: Shape, how: "sampled" | undefined): unknown {
  const isSampled = how === "sampled" && !isData(shape) && shape.kind === "function"
  const value = validateProperty(name, findExport(name), isSampled ? returns(shape.result, how) : shape)
  if (!isData(shape)) return value

  // An array is copied, since a subclass of `Array` could have its own `find`.
  return deepFreeze(Array.isArray(value) ? Array.from(value) : value)
}

function findExport(name: string): unknown {
  const loaded = loadedExports()
  if (loaded instanceof TestFailure) throw loaded
  if (loaded[name] !== undefined) return loaded[name]

  const folder = stages[settings().stage - 1]?.name ?? ""
  const { file = "index.ts" } = exerciseTestedBy(running.test) ?? {}
  return fail("missing", `projects/${folder}/${file} does not export \`${name}\``, { functionName: name })
}

/** Validates an export, or a member of `owner`, against its shape, and wraps it. */
function validateProperty(name: string, value: unknown, shape: Shape, owner?: Owner): unknown {
  const failure = typeMismatchFailure(name, "property", value, shape)
  if (failure) throw new TestFailure(failure)
  return wrap(name, value, shape, owner)
}

/**
 * The object that a wrapped method belongs to. The method is called on the original `instance`, and not on its proxy,
 * because private fields require that.
 */
interface Owner {
  readonly instance: object
  readonly rethrowsErrors: boolean
  /**
   * The latest calls of the object's methods, for the message about a promise that never settles. They are kept only if
   * a method returns a promise. Such a promise may wait for a later call, as a queue's `shift` waits for a `push`.
   */
  readonly calls: Call[] | undefined
}

/**
 * Wraps a function, a class or an object with methods. Data and promises are returned unchanged.
 * @param value  must already have been validated against `shape`
 */
function wrap(name: string, value: unknown, shape: Shape, owner?: Owner): unknown {
  if (isData(shape) || shape.kind === "promise") return value
  if (shape.kind === "object") return wrapObject(value as object, shape)
  if (shape.kind === "function") return wrapFunction(name, value as Callable, shape, owner)

  const instance = returns(objectWith(name, shape.members))
  return new Proxy(value as Constructable, {
    construct: (target, args: readonly unknown[]) => {
      const create = wrapFunction(`new ${name}`, () => new target(...args), instance)
      return create(...args) as object
    },
  })
}

function wrapObject(instance: object, { name, members, rethrowsErrors }: ObjectShape): object {
  const isAsync = (shape: Shape): boolean =>
    !isData(shape) && shape.kind === "function" && !isData(shape.result) && shape.result.kind === "promise"
  const owner = { instance, rethrowsErrors, calls: Object.values(members).some(isAsync) ? [] : undefined }
  const methods = new Map<string | symbol, unknown>()

  // The proxy's target is an empty object, and not `instance`. A proxy of a frozen object must return the original
  // methods, so it could not return wrapped ones.
  return new Proxy(
    {},
    {
      has: (_, key) => key in instance,
      get: (_, key) => {
        if (methods.has(key)) return methods.get(key)

        const label = typeof key === "string" ? `${name}.${key}` : `${name}[${key.description ?? ""}]`
        // Reading a member counts as a call, since it may be a getter.
        const value = trackCall({ name: label, args: [] }, () => Reflect.get(instance, key, instance))

        const declaredShape = Object.hasOwn(members, key) ? members[key] : undefined
        const defaultShape = typeof value === "function" ? returns(anything) : anything
        const wrapped = validateProperty(label, value, declaredShape ?? defaultShape, owner)
        if (typeof value === "function") methods.set(key, wrapped)
        return wrapped
      },
    },
  )
}

/** Runs the student's code, with `call` on the list of active calls. */
function trackCall(call: Call, body: () => unknown): unknown {
  const outer = running.calls
  if (outer.length === 0) {
    running.since = now()
    running.callCount++
  }
  running.calls = [...outer, call]

  try {
    return body()
  } catch (thrown) {
    recordResult(stepSoFar(thrown))
    throw thrownBy(call, thrown)
  } finally {
    // When V8 interrupts an infinite loop, it skips even `finally`. The call then stays on the list, so that the
    // timeout's message can name it.
    running.calls = outer
  }
}

const maxCallsKept = 8

function wrapFunction(name: string, fn: Callable, { result, isSampled }: FunctionShape, owner?: Owner): Callable {
  /** The test in which a result of this function was last validated. */
  let lastValidatedIn: object | undefined

  return (...args) => {
    const call: Call = { name, args, recentCalls: owner?.calls, rethrowsErrors: owner?.rethrowsErrors }
    if (owner?.calls) {
      owner.calls.push(call)
      if (owner.calls.length > maxCallsKept) owner.calls.shift()
    }

    for (const arg of args) deepFreeze(arg)
    recordCall(name, args)
    const returnValue = trackCall(call, () => {
      const returned = Reflect.apply(fn, owner?.instance, args)
      recordResult(returned)
      return returned
    })

    const isSkipped = isSampled && lastValidatedIn === running.test
    running.unvalidated = isSkipped ? { call, returnValue, shape: result } : undefined
    if (isSkipped) return returnValue

    const validated = validateResult(call, "result", returnValue, result, !isSampled)
    lastValidatedIn = running.test
    return validated
  }
}

/** Validates and wraps what a call has returned, or what its promise has resolved to. */
function validateResult(call: Call, origin: Origin, returnValue: unknown, shape: Shape, mustBePlain: boolean): unknown {
  const failure = typeMismatchFailure(call.name, origin, returnValue, shape)
  if (failure) throw new TestFailure(failure, undefined, call)

  if (isData(shape)) {
    if (!mustBePlain || shape === anything || isPlainData(returnValue)) return returnValue
    const summary = `\`${call.name}\` must return plain data, without getters or hidden properties`
    throw new TestFailure({ kind: "type-mismatch", summary, functionName: call.name }, undefined, call)
  }

  if (shape.kind !== "promise") {
    const name = shape.kind === "function" ? `${formatCall(call)}(…)` : ""
    return wrap(name, returnValue, shape)
  }

  return awaiting(call, returnValue as Promise<unknown>).then(
    (value) => validateResult(call, "resolved", value, shape.result, false),
    (thrown: unknown) => {
      throw thrownBy(call, thrown)
    },
  )
}
