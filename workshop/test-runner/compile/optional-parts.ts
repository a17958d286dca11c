/** Finds a project's optional parts, from the stubs in its skeleton. */
import { memoize } from "../../lib/memoize.ts"
import { readSpec } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"
import { optionalRules, exportsDeclaredBy, rulesOf } from "./declared-exports.ts"
import { isExerciseFile } from "../../course/exercises.ts"

/** The optional exports of one file. */
export interface OptionalPart {
  /** Relative to the project's folder. */
  readonly file: string
  /**
   * The part's rules. A test that cites one of them is a test of this part. An optional rule that no stub lists,
   * and that is not for a required function, concerns all parts together, so every part has it.
   */
  readonly rules: readonly number[]
  /** The group of tests that its first rule is in. In project 11, this is its chapter. */
  readonly group: string
  /** Whether the file has nothing that the required tests need. */
  readonly isWholeFile: boolean
}

export const optionalPartsOf = memoize(async (stage: Stage): Promise<readonly OptionalPart[]> => {
  const declaredExports = (await exportsDeclaredBy(stage)).filter(({ stubs }) => stubs.length > 0)
  const inRequiredFunctions = readSpec(stage).rules.filter((rule) => rule.isInRequiredFunction)
  const listed = new Set([...declaredExports.flatMap(rulesOf), ...inRequiredFunctions.map(({ number }) => number)])
  const aboutAll = [...optionalRules(stage)].filter((rule) => !listed.has(rule))

  const optional = declaredExports.filter(({ isOptional, file }) => isOptional && !isExerciseFile(stage, file))
  const files = [...new Set(optional.map(({ file }) => file))]

  return files.map((file) => {
    const rules = optional.filter((exported) => exported.file === file).flatMap(rulesOf)
    return {
      file,
      rules: [...rules, ...aboutAll],
      group: readSpec(stage).rules.find(({ number }) => rules.includes(number))?.group ?? "",
      isWholeFile: declaredExports.every((exported) => exported.file !== file || exported.isOptional),
    }
  })
})
