/** Checks what a property says about one transition: a server's step, and the cluster's state after it. */
import { holds, same } from "#suite"
import type { Transition } from "../../projects/08-testing/contract.ts"
import { formatTransition } from "./format.ts"
import { occursAsWord, violationOf, sometimesProperty } from "./project.ts"

/**
 * Assertions about the student's property of this name. Their `what` describes the transition, for a failure message.
 */
export function verdictsOf(property: string) {
  const scenario = (what: string, transition: Transition): string =>
    `${what}\n${formatTransition(transition)}\n"${property}"`

  return {
    expectHolds: (what: string, transition: Transition): void => {
      const answer = violationOf(property, transition)
      holds(answer === null, scenario(what, transition), "holds", answer ?? "")
    },

    expectBroken: (what: string, transition: Transition): void => {
      holds(violationOf(property, transition) !== null, scenario(what, transition), "broken", "null: it holds")
    },

    /** The property must be broken, and its sentence must contain these words. */
    expectMentions: (words: readonly (string | number)[], transition: Transition): void => {
      const answer = violationOf(property, transition)
      const isRight = answer !== null && words.every((word) => occursAsWord(String(word), answer))
      holds(
        isRight,
        scenario("", transition),
        `a sentence that mentions ${words.join(", ")}`,
        answer ?? "null: it holds",
      )
    },

    expectHappens: (expected: boolean, transition: Transition, what = ""): void => {
      same(sometimesProperty(property).happens(transition), expected, scenario(what, transition))
    },
  }
}
