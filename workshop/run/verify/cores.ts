/** Proves what a spec promises: that the core, or any one chapter, can be finished without writing anything else. */
import { join } from "node:path"
import { splitCore } from "../../lib/core.ts"
import { sourcesIn, writeFiles } from "../../lib/files.ts"
import { solutionFile } from "../../lib/sealed/solutions.ts"
import { readSkeletons } from "../../lib/skeletons.ts"
import { readSpec } from "../../lib/spec.ts"
import { folder, root, type Stage } from "../../lib/stages.ts"
import { makeTree } from "../../lib/trees.ts"
import type { CheckInfo } from "../../suite/protocol.ts"
import { promisedBy, rulesOf, skeletonText, type Promised } from "../compile/promises.ts"

export interface Core {
  readonly stage: Stage
  /** A group such as `11c`, if the core is a chapter of one's choice. */
  readonly chapter: string | undefined
}

export function coresOf(stage: Stage): readonly Core[] {
  const { rules, isChoice } = readSpec(stage)
  if (!isChoice) return [{ stage, chapter: undefined }]
  const chapters = new Set(rules.filter(({ isFurther }) => !isFurther).map(({ group }) => group))
  return [...chapters].map((chapter) => ({ stage, chapter }))
}

/** The checks that the board counts as the core of a student who has chosen this one. */
export function checksOfCore({ stage, chapter = "" }: Core, all: readonly CheckInfo[]): readonly CheckInfo[] {
  const hoped = all.map((check) => ({ ...check, passed: check.id.startsWith(`${chapter}.`) }))
  return splitCore(readSpec(stage), hoped).core
}

/**
 * Creates the tree of a student who has written this core exactly as we did, and nothing else. A file may have both core and
 * optional exports, so each file re-exports them from a copy of ours and from a copy of the skeleton.
 */
export async function makeCoreTree(core: Core): Promise<string> {
  const { stage } = core
  const promised = await promisedBy(stage)
  const files = new Map(
    sourcesIn(".", join(root, folder("solutions", stage))).map((file) => [file, solutionFile(stage, file) ?? ""]),
  )
  for (const [file, ours] of [...files]) {
    const own = promised.filter((each) => each.file === file)
    const written = own.filter((each) => isIn(core, each))
    const left = written.length === 0 ? own : own.filter((each) => each.stubs.length > 0 && !written.includes(each))
    if (left.length === 0) continue
    files.set(`ours-${file}`, ours).set(`skeleton-${file}`, skeletonText(stage, file))
    const names = left.map(({ name }) => name).join(", ")
    files.set(file, `export * from "./ours-${file}"\nexport { ${names} } from "./skeleton-${file}"\n`)
  }
  const tree = makeTree("core")
  writeFiles(tree, Object.entries(readSkeletons()))
  writeFiles(join(tree, folder("projects", stage)), files)
  return tree
}

/** Whether a student has to write an export for this core. */
function isIn({ stage, chapter }: Core, promised: Promised): boolean {
  if (chapter === undefined) return promised.stubs.length > 0 && !promised.isOptional
  const rules = rulesOf(promised)
  return readSpec(stage).rules.some(
    ({ number, group, isFurther }) => group === chapter && !isFurther && rules.includes(number),
  )
}
