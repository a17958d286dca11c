/** Made-up test results and rules. */
import { usualOptions, type Failure } from "../../suite/protocol.ts"

interface PartialResult {
  readonly id: string
  readonly rules: readonly number[]
  readonly failure?: Failure | undefined
}

export function makeResults(...tests: readonly PartialResult[]) {
  return tests.map(({ id, rules, failure }) => ({ ...usualOptions, id, rules, failure, title: id, group: "4a A" }))
}

export const makeRule = (number: number, { isOptional = false } = {}) => ({
  number,
  text: "",
  finePrint: "",
  group: "",
  step: 0,
  path: "README.md",
  line: 1,
  isOptional,
  isInRequiredFunction: false,
  isAboutPurity: false,
  isGiven: false,
})
