/**
 * The types of the invariants that a search checks besides the safety properties. `with-invariants.ts` applies them.
 */
import type { Always, Transition, Property } from "../../../projects/08-testing/contract.ts"

/** A property of one step of one server. */
export interface Invariant extends Always {
  broken(step: Pick<Transition, "before" | "after" | "effects">): string | null
}

/** What a search checks besides project 8's properties. */
export interface Invariants {
  /** The invariants, beginning with the one whose breach is most likely to lead to a safety violation. */
  readonly invariants: readonly Invariant[]
  /**
   * How many steps, from the start of a search, are checked against the invariants. It is limited because checking is
   * slow.
   */
  readonly maxCheckedSteps: number
  readonly moreProperties?: readonly Property[]
}
