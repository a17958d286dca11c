/** A skeleton says beside each function which rules it is for. This file lists those functions and their rules. */
import { languageOf } from "../../course/project-files.ts"
import { rulesIn } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"
import { skeletonIn } from "../progress/language.ts"
import { declaredIn, linesIn, type StudentCode, type Line } from "../student-code/student-code.ts"

export interface SkeletonFunction {
  readonly file: string
  /**
   * The name of the top-level declaration that contains the function. For a top-level function, this is its own name.
   */
  readonly owner: string
  /**
   * The function's name, which for a handler is the type of its event. `undefined` if the student has to add the
   * function and choose its name.
   */
  readonly name: string | undefined
  /** The name that its stub reports. A test calls it by that name, if it calls it at all. */
  readonly label: string | undefined
  /**
   * Whether the function is among a feature's `guards`, `handlers` or `triggers`. `undefined` for any other function.
   */
  readonly table: Line["table"]
  readonly rules: readonly number[]
}

export function skeletonFunctionsOf(stage: Stage, sourceRoot: string): readonly SkeletonFunction[] {
  const skeleton = linesIn(stage, Object.entries(skeletonIn(languageOf(stage, sourceRoot), stage)), sourceRoot)
  // Matches a reference to the spec, such as `11, chapter 2, step 1, rules 8 and 9`, in a stub or in a comment that
  // `//` begins.
  const citation = new RegExp(`^\\s*(?![\\s*#]|/\\*).*?\\b${stage.n}[a-z]?, (?:[^,"]+, )*?(rules? [^".]*)`)

  const skeletonFunctions: SkeletonFunction[] = []
  let name: string | undefined
  let previous: Line | undefined
  for (const line of skeleton) {
    const { file, owner, table, text } = line
    const startsTable = table !== undefined && table !== previous?.table
    name = startsTable ? undefined : (declaredIn(line) ?? name)
    previous = line

    const rules = citation.exec(text)?.[1]
    if (rules === undefined) continue

    const label = /notImplemented\("([^"]*)"/.exec(text)?.[1]
    skeletonFunctions.push({
      file,
      owner,
      name,
      label,
      table: table ?? tableListing(skeleton, owner),
      rules: rulesIn(rules),
    })
  }
  return skeletonFunctions
}

/**
 * Returns "triggers" if a feature lists this name among its triggers. A trigger may be declared as a top-level
 * function, with only its name in the feature.
 */
function tableListing(skeleton: readonly Line[], name: string): Line["table"] {
  const listing = skeleton.find(({ table, text }) => table === "triggers" && text.split(/\W+/).includes(name))
  return listing?.table
}

/** The student's version of a skeleton's function, if it still has the skeleton's name. */
export function findStudentVersion(code: StudentCode, { file, owner, name }: SkeletonFunction): Line | undefined {
  const declaration = code.findTopLevel(owner, file)
  if (!declaration || name === undefined) return undefined
  return name === owner ? declaration : code.findMember(declaration, name)?.line
}
