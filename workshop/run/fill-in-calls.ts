/**
 * Runs inside a bundle of a student's projects and calls the reference functions in place of unwritten ones. `fill-in.ts` inserts
 * these calls. The names of unwritten functions are passed as arguments so that `missingIn` can find them in the bundle.
 */

/** Replaces `notImplemented` in an exported function: calls the reference function with the same arguments. */
export function instead(ours: unknown, given: ArrayLike<unknown>, _what: string, _where: string): unknown {
  return typeof ours === "function" ? (Reflect.apply(ours, undefined, given) as unknown) : undefined
}

/**
 * Fills in the missing functions of an object or a list, such as a feature, from the reference. Returns the reference
 * object if all functions are missing, or if one of them has no counterpart there.
 */
export function completed<T>(ours: T, theirs: T): T {
  const count = { written: 0, missing: 0, unfit: 0 }
  const fill = (own: unknown, from: unknown): unknown => {
    if (typeof own === "function") {
      const isWritten = !/\bnotImplemented\d*\(/.test(own.toString())
      count[isWritten ? "written" : "missing"]++
      if (!isWritten && typeof from !== "function") count.unfit++
      return isWritten ? own : from
    }
    if (Array.isArray(own))
      return own.map((each: unknown) => fill(each, Array.isArray(from) ? findByName(from, each) : undefined))
    if (typeof own !== "object" || own === null) return own
    return Object.fromEntries(Object.entries(own).map(([key, part]) => [key, fill(part, field(from, key))]))
  }
  const whole = fill(theirs, ours) as T
  if (count.missing === 0) return theirs
  return count.written === 0 || count.unfit > 0 ? ours : whole
}

function findByName(list: readonly unknown[], wanted: unknown): unknown {
  return list.find((each) => field(each, "name") === field(wanted, "name"))
}

function field(of: unknown, key: string): unknown {
  return typeof of === "object" && of !== null ? Reflect.get(of, key) : undefined
}
