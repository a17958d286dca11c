/** Reads from the skeletons what each project must export, and which rules each export implements. */
import { memoize } from "../../lib/memoize.ts"
import { skeletonFiles, skeletonOf } from "../../course/skeletons.ts"
import { readSpec, rulesIn } from "../../course/spec.ts"
import { folder, type Stage } from "../../course/stages.ts"
import { outlineOf } from "./outline-cache.ts"
import { codeOf } from "./outline.ts"

/** An export that a skeleton declares. The reference solution has an export with the same name in the same file. */
export interface DeclaredExport {
  readonly name: string
  /** Relative to the project's folder. */
  readonly file: string
  /**
   * The export's calls to `notImplemented` in the skeleton, each with the name and the rules that it gives. Empty for a
   * constant or an error class.
   */
  readonly stubs: readonly { readonly label: string; readonly rules: readonly number[] }[]
  /**
   * Whether the project can be finished without it: all its rules are _Optional_, or in a chapter that one may choose.
   */
  readonly isOptional: boolean
}

export const exportsDeclaredBy = memoize(async (stage: Stage): Promise<readonly DeclaredExport[]> => {
  const files = skeletonFiles(stage).filter((file) => file.endsWith(".ts") && !file.startsWith("given/"))
  const byFile = await Promise.all(files.map((file) => exportsDeclaredIn(stage, file)))
  return byFile.flat()
})

async function exportsDeclaredIn(stage: Stage, file: string): Promise<readonly DeclaredExport[]> {
  const outline = file === "contract.ts" ? undefined : await outlineOf(skeletonText(stage, file))
  if (!outline) return []

  const optional = optionalRules(stage)
  const declaredExports: DeclaredExport[] = []
  for (const [name, local] of outline.exports) {
    if (!outline.declarations.has(local)) continue // it is exported again from another file

    const stubs = codeOf(outline, name)
      .flatMap(({ stubs }) => stubs)
      .map(({ label = name, where }) => ({ label, rules: rulesIn(where) }))
    const isOptional = stubs.length > 0 && rulesOf({ stubs }).every((rule) => optional.has(rule))
    declaredExports.push({ name, file, stubs, isOptional })
  }
  return declaredExports
}

export const skeletonText = (stage: Stage, file: string): string => skeletonOf(`${folder("projects", stage)}/${file}`)

export const rulesOf = ({ stubs }: Pick<DeclaredExport, "stubs">): readonly number[] =>
  stubs.flatMap(({ rules }) => rules)

export function optionalRules(stage: Stage): ReadonlySet<number> {
  const { rules, hasChapters } = readSpec(stage)
  return new Set(rules.filter(({ isOptional }) => hasChapters || isOptional).map(({ number }) => number))
}
