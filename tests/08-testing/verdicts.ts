/** Checks what a property says about one moment: a server's step, and the cluster's state after it. */
import { holds, same } from "#suite"
import type { Moment } from "../../projects/08-testing/contract.ts"
import { formatMoment } from "./format.ts"
import { occursAsWord, violationOf, sometimesProperty } from "./project.ts"

/** Assertions about the student's property of this name. Their `what` describes the moment, for a failure message. */
export function verdictsOf(property: string) {
  const scenario = (what: string, moment: Moment): string => `${what}\n${formatMoment(moment)}\n"${property}"`

  return {
    expectHolds: (what: string, moment: Moment): void => {
      const answer = violationOf(property, moment)
      holds(answer === null, scenario(what, moment), "holds", answer ?? "")
    },

    expectBroken: (what: string, moment: Moment): void => {
      holds(violationOf(property, moment) !== null, scenario(what, moment), "broken", "null: it holds")
    },

    /** The property must be broken, and its sentence must contain these words. */
    expectMentions: (words: readonly (string | number)[], moment: Moment): void => {
      const answer = violationOf(property, moment)
      const isRight = answer !== null && words.every((word) => occursAsWord(String(word), answer))
      holds(isRight, scenario("", moment), `a sentence that mentions ${words.join(", ")}`, answer ?? "null: it holds")
    },

    expectHappens: (expected: boolean, moment: Moment, what = ""): void => {
      same(sometimesProperty(property).happens(moment), expected, scenario(what, moment))
    },
  }
}
