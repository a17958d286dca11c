/** Groups violations by kind, so that `search --keep-going` can ignore the kinds that it has already reported. */

import type { Project as Testing, Property, Raft, Violation } from "../../../projects/08-testing/contract.ts"
import { figure3Descriptions } from "../invariants/safety-properties.ts"
import { failureInvariants } from "../program/invariants.ts"
import type { TestingWithInvariants } from "../invariants/with-invariants.ts"
import { locationIn } from "../wrappers/wrap-raft.ts"

/** Project 8's name for an exception in `step`. */
const stepThrows = "step throws"

const isFailure = (property: string): boolean =>
  property === stepThrows || Object.values(failureInvariants).includes(property)

/** The kinds of violation, worst first. */
const ranks = { figure3: 0, otherSafetyViolation: 1, serverStops: 2, brokenInvariant: 3 }

/**
 * Returns a number for sorting violations, in which the worst is the lowest. Invariants come last, in the order of
 * their list.
 */
export function rankOf({ property }: Violation, { invariants }: TestingWithInvariants): number {
  if (figure3Descriptions.has(property)) return ranks.figure3

  const invariantIndex = invariants.findIndex(({ name }) => name === property)
  if (invariantIndex !== -1) return ranks.brokenInvariant + invariantIndex
  return isFailure(property) ? ranks.serverStops : ranks.otherSafetyViolation
}

/**
 * Returns a violation's kind. Violations of the same kind are reported as one finding. The kind is the property's name,
 * and for an exception, hang or exit also where it occurs.
 */
export function kindOf({ property, what }: Violation): string {
  if (!isFailure(property)) return property

  const withoutNumbers = what.replace(/\d+/g, "")
  return `${property}: ${locationIn(what) ?? withoutNumbers}`
}

interface Focus<R extends Raft> {
  readonly raft: R
  readonly properties: readonly Property[]
  /** Tools that replay, shrink and explain with these properties. */
  readonly testing: Testing
}

/**
 * Wraps the Raft, the properties and the tools so that they ignore violations of the kinds that are not wanted. If a
 * step throws an unwanted exception, its event is dropped. The five properties of Figure 3 are never ignored, since
 * anything may follow once one of them is violated.
 */
export function focusOn<R extends Raft>(
  isWanted: (kind: string) => boolean,
  tools: TestingWithInvariants,
  raft: R,
): Focus<R> {
  const properties = [...tools.properties, ...tools.invariants].map((property): Property => {
    if (property.kind !== "always" || figure3Descriptions.has(property.name)) return property
    return {
      ...property,
      broken: (transition) => {
        const what = property.broken(transition)
        return what !== null && isWanted(kindOf({ property: property.name, what })) ? what : null
      },
    }
  })

  const step: Raft["step"] = (state, event) => {
    try {
      return raft.step(state, event)
    } catch (error) {
      const what = error instanceof Error ? `${error.name}: ${error.message}` : String(error)
      if (isWanted(kindOf({ property: stepThrows, what }))) throw error
      return { state, effects: [], because: [] }
    }
  }

  const testing: Testing = {
    ...tools,
    replay: (subject, schedule) => tools.replay(subject, schedule, properties),
    shrink: (subject, schedule) => tools.shrink(subject, schedule, properties),
    explain: (subject, schedule) => tools.explain(subject, schedule, properties),
  }
  return { raft: { ...raft, step }, properties, testing }
}
