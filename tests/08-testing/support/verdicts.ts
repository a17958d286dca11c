/** Checks what a property says about one transition: a server's step, and the cluster's state after it. */
import { assertTrue, assertEqual } from "#suite"
import type { Transition } from "../../../projects/08-testing/contract.ts"
import { formatTransition } from "./format.ts"
import { occursAsWord, violationOf, sometimesProperty } from "./project.ts"

/**
 * Returns assertions about the student's property of this name. `label` describes the transition in a failure message.
 */
export function verdictsOf(property: string) {
  const scenario = (label: string, transition: Transition): string =>
    `${label}\n${formatTransition(transition)}\n"${property}"`

  return {
    assertHolds: (label: string, transition: Transition): void => {
      const sentence = violationOf(property, transition)
      assertTrue(sentence === null, { scenario: scenario(label, transition), expected: "holds", got: sentence ?? "" })
    },

    assertBroken: (label: string, transition: Transition): void => {
      assertTrue(violationOf(property, transition) !== null, {
        scenario: scenario(label, transition),
        expected: "broken",
        got: "null: it holds",
      })
    },

    /** The property must be broken, and its sentence must contain these words. */
    assertMentions: (words: readonly (string | number)[], transition: Transition): void => {
      const sentence = violationOf(property, transition)
      const isRight = sentence !== null && words.every((word) => occursAsWord(String(word), sentence))
      assertTrue(isRight, {
        scenario: scenario("", transition),
        expected: `a sentence that mentions ${words.join(", ")}`,
        got: sentence ?? "null: it holds",
      })
    },

    assertHappens: (expected: boolean, transition: Transition, label = ""): void => {
      assertEqual(sometimesProperty(property).happens(transition), expected, scenario(label, transition))
    },
  }
}
