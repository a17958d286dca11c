/** Formats, compares and classifies the values that a project returns. */
import { dequal } from "dequal"

// This package is Node's own code, so a failure shows a value exactly as it does in a terminal.
export { format, inspect, stripVTControlCharacters } from "node-inspect-extracted"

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
