import type { Always, Transition, Property } from "../../../projects/08-testing/contract.ts"

/** A property of one step of one server. */
export interface Invariant extends Always {
  broken(step: Pick<Transition, "before" | "after" | "effects">): string | null
}

/** What a search checks besides project 8's properties. */
export interface Invariants {
  /** The one that is most likely to lead to a safety violation comes first. */
  readonly invariants: readonly Invariant[]
  /** How many steps are checked against the invariants, which is slow. */
  readonly watchedSteps: number
  readonly moreProperties?: readonly Property[]
}
