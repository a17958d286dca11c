/** The ways in which a scenario of the checklist can end. */

import type { Violation } from "../../../../projects/08-testing/contract.ts"

export type Outcome =
  | { readonly kind: "passed" }
  /** The Raft could not be steered into the scenario's situation, which says nothing about whether it is correct. */
  | { readonly kind: "not reached"; readonly why: string }
  /** A safety property or an invariant is violated. */
  | { readonly kind: "unsafe"; readonly violation: Violation }
  | NotLive

/** Something that every Raft must do has not happened. `expected` and `got` are sentences. */
export interface NotLive {
  readonly kind: "not live"
  readonly expected: string
  readonly got: string
}

export const isFailure = ({ kind }: Outcome): boolean => kind === "unsafe" || kind === "not live"

/** Ends a scenario before its last line. */
export class ScenarioEnded extends Error {
  readonly outcome: Outcome

  constructor(outcome: Outcome) {
    super(outcome.kind)
    this.outcome = outcome
  }
}

/** @param why  a clause, such as "n2 was not elected" */
export function giveUp(why: string): never {
  throw new ScenarioEnded({ kind: "not reached", why })
}

export function fail(expected: string, got: string): never {
  throw new ScenarioEnded({ kind: "not live", expected, got })
}
