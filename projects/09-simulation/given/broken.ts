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

export { messageOf } from "../../08-testing/given/attempt.ts"
