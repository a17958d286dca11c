/** Provided. Keeps track of which `sometimes` properties have held during a search (rule 23). */
import type { Always, Property } from "../contract.ts"

export interface Coverage {
  /** The properties to check after each action. They update the coverage as they are checked. */
  readonly properties: readonly Property[]
  /** Returns the names of the `sometimes` properties that have not held so far. */
  never(): readonly string[]
}

export function trackCoverage(properties: readonly Property[]): Coverage {
  const awaited = new Set(properties.filter((property) => property.kind === "sometimes"))

  // An invariant is shown every transition, so one that is never broken can do the watching.
  const observer: Always = {
    kind: "always",
    name: "coverage",
    of: "step",
    broken: (transition) => {
      if (awaited.size === 0) return null

      for (const property of awaited) {
        if (property.happens(transition)) awaited.delete(property)
      }
      return null
    },
  }

  return {
    // The observer comes first, so that it also sees a transition that breaks one of the others.
    properties: [observer, ...properties],
    never: () => [...awaited].map(({ name }) => name),
  }
}
