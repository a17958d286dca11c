/** A skeleton says beside each function which rules it is for. This file lists those functions and their rules. */
import { languageOf } from "../../course/project-files.ts"
import { rulesIn } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"
import { skeletonIn } from "../progress/language.ts"
import type { TableKind } from "../student-code/features.ts"
import type { Declaration } from "../student-code/source-file.ts"
import { StudentCode } from "../student-code/student-code.ts"

export interface SkeletonFunction {
  readonly file: string
  /**
   * The name of the top-level declaration that contains the function. For a top-level function, this is its own name.
   */
  readonly owner: string
  /** The function's name, which for a handler is the type of its event. */
  readonly name: string
  /** The name that its stub reports. A test calls it by that name, if it calls it at all. */
  readonly label: string | undefined
  /**
   * Whether the function is among a feature's `guards`, `handlers` or `triggers`. `undefined` for any other function.
   */
  readonly table: TableKind | undefined
  readonly rules: readonly number[]
}

/** The skeleton that the student started from, in the language that they have chosen. */
export function skeletonCode(stage: Stage, sourceRoot: string): StudentCode {
  return new StudentCode(stage, sourceRoot, Object.entries(skeletonIn(languageOf(stage, sourceRoot), stage)))
}

export function skeletonFunctionsOf(stage: Stage, sourceRoot: string): readonly SkeletonFunction[] {
  // Matches a reference to the spec, such as `11, chapter 2, step 1, rules 8 and 9`.
  const citation = new RegExp(`\\b${stage.n}[a-z]?, (?:[^,]+, )*?(rules? [^.]*)`)
  const skeletonFunctions: SkeletonFunction[] = []

  for (const { declarations, notes } of skeletonCode(stage, sourceRoot).files) {
    for (const { text, line, label } of notes) {
      const rules = citation.exec(text)?.[1]
      const declaration = functionAround(line, declarations)
      if (rules === undefined || !declaration) continue

      // A trigger may be declared as a top-level function, with only its name in the feature.
      const { file, owner, name } = declaration
      const isTrigger = declarations.some(({ table, refersTo }) => table === "triggers" && refersTo === name)
      const table = isTrigger ? "triggers" : declaration.table
      skeletonFunctions.push({ file, owner, name, label, table, rules: rulesIn(rules) })
    }
  }

  return skeletonFunctions
}

/** The innermost method that contains a line, or else the top-level declaration that does. */
function functionAround(line: number, declarations: readonly Declaration[]): Declaration | undefined {
  const around = declarations.filter((each) => each.line <= line && line <= each.lastLine)
  return around.findLast(({ scope, isFunction }) => scope === "member" && isFunction) ?? around[0]
}

/** The student's version of a skeleton's function, if it still has the skeleton's name. */
export function findStudentVersion(code: StudentCode, original: SkeletonFunction): Declaration | undefined {
  const owner = code.findTopLevel(original.owner, original.file)
  if (!owner) return undefined
  return original.name === original.owner ? owner : code.findMember(owner, original.name)
}
