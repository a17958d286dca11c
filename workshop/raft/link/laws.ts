import type { Always, Moment, Property } from "../../../projects/08-testing/contract.ts"

/** A property of one step of one server. */
export interface Law extends Always {
  broken(step: Pick<Moment, "before" | "after" | "effects">): string | null
}

export interface Laws {
  readonly laws: readonly Law[]
  readonly watchedSteps: number
  readonly moreProperties?: readonly Property[]
}
