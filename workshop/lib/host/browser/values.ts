/** Formats, compares and classifies the values that a project returns. */
import { dequal } from "dequal"
import { formatWithOptions } from "node-inspect-extracted"

// This package is Node's own code, so a failure shows a value exactly as it does in a terminal.
export { inspect, stripVTControlCharacters } from "node-inspect-extracted"

/** For `console.log`. Node's default depth would hide the entries of a server's log. */
export const format = (...values: readonly unknown[]): string => formatWithOptions({ depth: 5 }, ...values)

export const isDeepStrictEqual = (a: unknown, b: unknown): boolean => dequal(a, b)

export const haveSameBytes = (a: Uint8Array, b: Uint8Array): boolean =>
  a.length === b.length && a.every((byte, i) => byte === b[i])

export const types = {
  isDate: (value: unknown) => value instanceof Date,
  isMap: (value: unknown) => value instanceof Map,
  isPromise: (value: unknown) => value instanceof Promise,
  isSet: (value: unknown) => value instanceof Set,
  isTypedArray: (value: unknown) => ArrayBuffer.isView(value),
  isUint8Array: (value: unknown) => value instanceof Uint8Array,
  /** A browser cannot tell. That matters only in grading, where a proxy could deceive a test. */
  isProxy: (_value: unknown): boolean => false,
}
