import type { Violation } from "../../08-testing/contract.ts"

/** Provided. Thrown on a violation to end the simulation. */
export class Broken extends Error {
  override readonly name = "Broken"
  readonly violation: Violation

  constructor(property: string, what: string) {
    super(`${property}: ${what}`)
    this.violation = { property, what }
  }
}

/** Provided. Formats an error's name and message for display. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? `${error.name}: ${error.message}` : String(error)
}
