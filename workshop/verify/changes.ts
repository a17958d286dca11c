/** Every change that a `.diff` file under `tests/` describes: planted bugs, variants, steps and learners' mistakes. */

import { existsSync, readFileSync } from "node:fs"
import { join, posix } from "node:path"
import { filesIn } from "../lib/files.ts"
import { skeletonOf } from "../course/skeletons.ts"
import { folder, parseStage, type Stage } from "../course/stages.ts"
import { root } from "../lib/root.ts"
import { messageOf } from "../lib/text/style.ts"
import { applyEdits, parseMutants, type Edit } from "../suite/mutants.ts"

export interface Change {
  readonly id: string
  readonly stage: Stage
  /** The file that describes it, and the line of its heading. */
  readonly diff: string
  readonly line: number
  /** By the path of the file that they change. Edits that replace a whole file are left out. */
  readonly edits: ReadonlyMap<string, readonly Edit[]>
  /** The file that its heading names, if the lines below the heading are an edit of that file. */
  readonly firstFile: string | undefined
  /** Whether it applies to what the earlier ones of this kind have left, and not to the files themselves. */
  readonly isCumulative: boolean
}

/** These change the skeletons. All others change our solutions, or a given file. */
const onSkeletons = /(first-steps|smallest-core)\.diff$/

export function allChanges(tree = root): readonly Change[] {
  return filesIn("tests", tree)
    .filter((diff) => diff.endsWith(".diff"))
    .flatMap((diff) => {
      const isCumulative = diff === "tests/steps.diff" // it takes away the last step first
      const parsed = parseMutants(readFileSync(join(tree, diff), "utf8"), diff, () => ({ find: "", replace: "" }))
      return (isCumulative ? parsed.toReversed() : parsed).map(({ id, edit, line = 0 }): Change => {
        const stage = parseStage(/^tests\/(\d+)/.exec(diff)?.[1] ?? String(parseInt(id, 10)))
        const edits = new Map<string, readonly Edit[]>()
        for (const each of edit.filter(({ find }) => find !== "")) {
          const { file = "index.ts" } = each
          const kind = onSkeletons.test(diff) || file.startsWith("given/") ? "projects" : "solutions"
          const path = posix.join(folder(kind, stage), file)
          edits.set(path, [...(edits.get(path) ?? []), each])
        }
        return {
          id,
          stage,
          diff,
          line,
          edits,
          firstFile: edit[0]?.find === "" ? undefined : edit[0]?.file,
          isCumulative,
        }
      })
    })
}

/** Returns a line for each change that no longer fits the file that it was written for. */
export function staleChanges(stages: readonly Stage[]): readonly string[] {
  const left = new Map<string, string>()
  const changes = allChanges().filter(({ stage }) => stages.includes(stage))
  return changes.flatMap(({ edits, isCumulative }) =>
    [...edits].flatMap(([path, some]) => {
      try {
        const text = applyEdits((isCumulative ? left.get(path) : undefined) ?? textOf(path), some, path)
        if (isCumulative) left.set(path, text)
        return []
      } catch (error) {
        return [messageOf(error)]
      }
    }),
  )
}

/** A learner's work in `projects/` is not what the changes were written for. */
function textOf(path: string): string {
  if (path.startsWith("projects/") && !path.includes("/given/")) return skeletonOf(path)
  return existsSync(join(root, path)) ? readFileSync(join(root, path), "utf8") : ""
}
