import * as z from "zod"

/** How many levels of a state are split into lines. Project 1's values are at the fourth level. */
const depth = 4

type Path = readonly (string | number)[]

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

/**
 * Given. Serializes a state as lines of JSON, each holding a path in the state and the value at that path. This lets a large state be
 * written and read incrementally.
 */
export function* linesOf(value: unknown, path: Path = []): Generator<string, void> {
  const parts = isObject(value) && path.length < depth ? Object.entries(value) : []
  if (parts.length === 0) yield `${JSON.stringify([path, value])}\n`
  for (const [key, item] of parts) yield* linesOf(item, [...path, Array.isArray(value) ? Number(key) : key])
}

/** Returns the number of values in a machine's store. */
export function valuesIn(store: unknown, levels = depth - 1): number {
  if (levels === 0 || !isObject(store)) return 1
  const parts: readonly unknown[] = Object.values(store)
  return levels === 1 ? parts.length : parts.reduce<number>((sum, part) => sum + valuesIn(part, levels - 1), 0)
}

const lineShape = z.tuple([z.array(z.union([z.string(), z.number()])), z.unknown()])

/** Rebuilds a state from its lines as their bytes are read. */
export async function readState(pieces: AsyncIterable<Uint8Array>): Promise<unknown> {
  const whole: { readonly state?: unknown } = {}
  const decoder = new TextDecoder()
  let rest = ""
  for await (const piece of pieces) {
    const lines = (rest + decoder.decode(piece, { stream: true })).split("\n")
    rest = lines.pop() ?? ""
    for (const line of lines) {
      const [path, value] = lineShape.parse(JSON.parse(line))
      put(whole, ["state", ...path], value)
    }
  }
  return whole.state
}

/** Sets the value at `path`, creating objects and arrays along the way. */
function put(into: object, path: Path, value: unknown): void {
  for (const [i, key] of path.entries()) {
    const next = path[i + 1]
    const inner: unknown = Object.getOwnPropertyDescriptor(into, key)?.value
    const here = next === undefined ? value : isObject(inner) ? inner : typeof next === "number" ? [] : {}
    // Use `defineProperty`, because an assignment cannot create a property named `__proto__`.
    if (here !== inner)
      Object.defineProperty(into, key, { value: here, enumerable: true, configurable: true, writable: true })
    if (isObject(here)) into = here
  }
}
