/**
 * Freezes the built-in objects that a project shares with the suite, so that the project cannot change a test's
 * result.
 */
import process from "node:process"
import { TestFailure } from "../suite/failure.ts"

/**
 * Freezes the globals with these keys, the modules, and everything that can be reached from them.
 * @param spared  the name of a property that is left as it is on prototypes, such as `constructor`
 */
export function freezeShared(globals: readonly PropertyKey[], modules: readonly unknown[], spared?: string): void {
  const seen = new Set<unknown>([globalThis, process, Object.getPrototypeOf(process)])
  for (const name of globals) harden(Reflect.get(globalThis, name), seen, spared)
  for (const value of [...unnamedPrototypes(), TestFailure, ...modules]) harden(value, seen, spared)

  // Also make the global names read-only, since a call to `Object.keys` looks up `Object` first.
  for (const name of globals) {
    const descriptor = Object.getOwnPropertyDescriptor(globalThis, name)
    if (descriptor?.configurable !== true) continue

    const { get, value, enumerable = false } = descriptor
    const fixed = get ? { get } : { value: value as unknown, writable: false }
    Object.defineProperty(globalThis, name, { ...fixed, enumerable, configurable: false })
  }
}

const noop = (): void => undefined

/** Prototypes that have no global name. */
function unnamedPrototypes(): readonly unknown[] {
  const timers = [setTimeout(noop, 0), setImmediate(noop)]
  const iterators = [[].values(), new Map().entries(), new Set().entries(), ""[Symbol.iterator](), "".matchAll(/a/g)]
  // eslint-disable-next-line @typescript-eslint/no-empty-function -- only their prototypes matter
  const functions = [function* () {}, async function* () {}, async () => {}]
  return [...timers, ...iterators, ...functions].map((value) => Object.getPrototypeOf(value) as unknown)
}

/** Makes an object and everything reachable from it immutable. */
function harden(value: unknown, seen: Set<unknown>, spared: string | undefined): void {
  if ((typeof value !== "object" && typeof value !== "function") || value === null) return
  if (seen.has(value) || ArrayBuffer.isView(value)) return
  seen.add(value)

  const properties = Reflect.ownKeys(value).map((key) => [key, Object.getOwnPropertyDescriptor(value, key)] as const)
  for (const [, descriptor] of properties) {
    for (const part of [descriptor?.value, descriptor?.get, descriptor?.set]) harden(part, seen, spared)
  }

  // Most objects are simply frozen, but two kinds of prototype are not. If ordinary code overrides a prototype's
  // properties, they become accessors that allow that: see `overridable`. The prototypes of typed arrays get read-only
  // properties, because V8 disables its fast paths if they are frozen. For the same reason, `Array.prototype` gets no
  // accessors.
  const isInherited = needsOverrides(value)
  if (!isInherited && !typedArrayPrototypes.includes(value)) {
    Object.freeze(value)
  } else {
    const readOnly = { writable: false, configurable: false }
    for (const [key, descriptor] of properties) {
      if (descriptor?.writable === true && descriptor.configurable === true && key !== spared) {
        Object.defineProperty(value, key, isInherited ? overridable(value, key, descriptor) : readOnly)
      }
    }
    Object.preventExtensions(value)
  }

  harden(Object.getPrototypeOf(value), seen, spared)
}

const typedArrayPrototypes: readonly unknown[] = [Object.getPrototypeOf(Uint8Array.prototype), Uint8Array.prototype]

/** Whether ordinary code overrides properties inherited from `value`, as when it sets an error's `name`. */
function needsOverrides(value: object): boolean {
  const type: unknown = Object.hasOwn(value, "constructor") ? value.constructor : undefined
  if (typeof type !== "function" || typedArrayPrototypes.includes(value)) return false

  const isOftenExtended = /^(Object|Function|\w*Error)$/.test(type.name)
  return isOftenExtended || Reflect.get(globalThis, type.name) !== type // or it is a module's class, such as Socket
}

/** Describes a property that is read-only on `owner`, but can still be overridden on objects that inherit it. */
function overridable(owner: object, key: string | symbol, original: PropertyDescriptor): PropertyDescriptor {
  const fixed: unknown = original.value
  return {
    get: () => fixed,
    set(this: object, override: unknown) {
      if (this === owner) throw new TypeError(`${String(key)} is shared and cannot be replaced during grading`)
      Object.defineProperty(this, key, { value: override, writable: true, enumerable: true, configurable: true })
    },
    configurable: false,
  }
}
