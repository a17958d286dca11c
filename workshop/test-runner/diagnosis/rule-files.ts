/** A skeleton says beside each function which rules it is for. That tells us in which file a rule is implemented. */
import { languageOf } from "../../course/project-files.ts"
import { groupOf } from "../../course/required.ts"
import { readSpec, rulesIn, type Rule } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"
import { prefer } from "../../lib/prefer.ts"
import { skeletonIn } from "../progress/language.ts"
import { StudentCode } from "../student-code/student-code.ts"
import type { TestInfo } from "../suite/protocol.ts"

/** The skeleton that the student started from, in the language that they have chosen. */
export function skeletonCode(stage: Stage, sourceRoot: string): StudentCode {
  return new StudentCode(stage, sourceRoot, Object.entries(skeletonIn(languageOf(stage, sourceRoot), stage)))
}

/** A test may also cite rules of other groups, but it is about those of its own. */
export function rulesCitedBy(stage: Stage, test: Pick<TestInfo, "id" | "rules">): readonly Rule[] {
  const cited = readSpec(stage).rules.filter(({ number }) => test.rules.includes(number))
  return prefer(cited, ({ group }) => group === groupOf(test))
}

/**
 * The paths of the files in which the student implements these rules, in the order of the rules. There are none for a
 * step that only puts the earlier ones together.
 */
export function filesImplementing(stage: Stage, rules: readonly Rule[], sourceRoot: string): readonly string[] {
  const files = citationsByFile(stage, sourceRoot)
  const filesCiting = ({ number }: Rule): readonly string[] =>
    files.filter(({ cited }) => cited.includes(number)).map(({ path }) => path)

  const citing = rules.flatMap(filesCiting)
  if (citing.length > 0) return [...new Set(citing)]

  // A rule that no skeleton cites adds to the code that its group has so far.
  const [first] = rules
  const earlier = readSpec(stage).rules.filter(
    ({ group, lessonStep }) => group === first?.group && lessonStep <= first.lessonStep,
  )
  return earlier.flatMap(filesCiting).slice(-1)
}

/** The rules that the skeleton of this file leaves to the student, in the order of the spec. */
export function rulesImplementedIn(stage: Stage, file: string, sourceRoot: string): readonly Rule[] {
  const cited = citationsByFile(stage, sourceRoot).find(({ path }) => path === file)?.cited ?? []
  return readSpec(stage).rules.filter(({ number, isGiven }) => cited.includes(number) && !isGiven)
}

interface Citations {
  readonly path: string
  /** The numbers of the rules that the file's skeleton cites. */
  readonly cited: readonly number[]
}

function citationsByFile(stage: Stage, sourceRoot: string): readonly Citations[] {
  // Matches a reference to the spec, such as `11, chapter 2, step 1, rules 8 and 9`.
  const citation = new RegExp(`\\b${stage.n}[a-z]?, (?:[^,]+, )*?(rules? [^.]*)`)
  return skeletonCode(stage, sourceRoot).files.map(({ path, notes }) => ({
    path,
    cited: notes.flatMap(({ text }) => rulesIn(citation.exec(text)?.[1] ?? "")),
  }))
}
