import type { Always, Transition, Property } from "../../../projects/08-testing/contract.ts"

/** A property of one step of one server. */
export interface Law extends Always {
  broken(step: Pick<Transition, "before" | "after" | "effects">): string | null
}

/** What a search checks besides project 8's properties. */
export interface Laws {
  /** The most dangerous comes first. */
  readonly laws: readonly Law[]
  /** How many steps are checked against the laws, which is slow. */
  readonly watchedSteps: number
  readonly moreProperties?: readonly Property[]
}
