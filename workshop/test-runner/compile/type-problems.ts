/** Describes a type error, and decides whether to show it beside a failed test. */
import { isSameLocation } from "../../lib/location.ts"
import type { Failure } from "../suite/protocol.ts"

export interface TypeProblem {
  readonly file: string
  readonly line: number
  /** Such as `TS2304`. */
  readonly code: string
  readonly message: string
}

/**
 * TypeScript's error codes for a name, a property or a string that is misspelled, or a missing `return`. Unlike most
 * type errors, these are also wrong when the code runs.
 */
const runtimeErrorCodes = [
  "TS2355",
  "TS2366",
  "TS2304",
  "TS2552",
  "TS2551",
  "TS2353",
  "TS2561",
  "TS2367",
  "TS2678",
  "TS2820",
]

/** TypeScript's error codes for a value of the wrong type, or a property that does not exist. */
const typeMismatchCodes = ["TS2322", "TS2739", "TS2740", "TS2741", "TS2339"]

/** Whether a type error is in the line that threw, or is of a kind that changes what the code does. */
export function isRelevantTo({ file, line, code }: TypeProblem, { kind, location, thrownAt }: Failure): boolean {
  if (kind === "not-written") return false
  const isWhereItThrew = [location, thrownAt].some((location) => isSameLocation({ file, line }, location))
  return (
    isWhereItThrew || runtimeErrorCodes.includes(code) || (kind === "type-mismatch" && typeMismatchCodes.includes(code))
  )
}
