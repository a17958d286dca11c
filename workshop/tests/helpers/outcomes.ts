/** Made-up test results and rules. */
import { defaultTestOptions, type Failure } from "../../test-runner/suite/protocol.ts"

interface PartialResult {
  readonly id: string
  readonly rules: readonly number[]
  readonly failure?: Failure | undefined
}

export function makeResults(...tests: readonly PartialResult[]) {
  return tests.map(({ id, rules, failure }) => ({
    ...defaultTestOptions,
    id,
    rules,
    failure,
    title: id,
    group: "4a A",
  }))
}

export const makeRule = (number: number, { isOptional = false } = {}) => ({
  number,
  name: "",
  text: "",
  finePrint: "",
  group: "",
  lessonStep: 0,
  path: "README.md",
  line: 1,
  isOptional,
  isInRequiredFunction: false,
  isAboutPurity: false,
  isGiven: false,
})
