/**
 * The author of a test or a stub may cite rules and functions in a message, as a shorthand for two fields of a
 * `Failure`. This is the only code that reads that shorthand.
 *
 *     no change (rules 15 and 16)      at the end of `expected` or of the comparison's description, sets `rules`
 *     `lastIndex` is not written yet   the first quoted name in `summary` sets `functionName`
 */
import { rulesIn } from "../../course/spec.ts"
import { maxRules, type Failure } from "./protocol.ts"

/**
 * Fills in a failure's `rules` and `functionName` from the citations in its text, unless these fields are already set.
 * Rules of other projects than `stage` are ignored.
 */
export function withCitations(failure: Failure, stage: number): Failure {
  const { summary, expected = "", scenario = "", compared = scenario } = failure
  const cited: { functionName?: string; rules?: readonly number[] } = {}

  const [, quotedName] = summary.split("`")
  if (quotedName !== undefined) cited.functionName = quotedName

  // The length is limited because a submission may have written the text.
  const rulesAtEnd = new RegExp(`\\((?:project ${stage}, )?(rules? \\d[^()]{0,200})\\)$`)
  const rules = rulesAtEnd.exec(expected)?.[1] ?? rulesAtEnd.exec(compared)?.[1]
  if (rules !== undefined) cited.rules = rulesIn(rules).slice(0, maxRules)

  return { ...cited, ...failure }
}
