/** Formats, compares and classifies the values that a project returns. */
export { format, inspect, isDeepStrictEqual, stripVTControlCharacters, types } from "node:util"

export const haveSameBytes = (a: Uint8Array, b: Uint8Array): boolean => Buffer.compare(a, b) === 0
