/** Every change that a `.diff` file under `tests/` describes: planted bugs, variants, steps and learners' mistakes. */

import { existsSync, readFileSync } from "node:fs"
import { join, resolve } from "node:path"
import { filesIn } from "../lib/files.ts"
import { skeletonOf } from "../course/skeletons.ts"
import { folder, parseStage, type Stage } from "../course/stages.ts"
import { root } from "../lib/root.ts"
import { messageOf } from "../lib/text/style.ts"
import { editsIn } from "../run/code-source.ts"
import { applyEdits, parseMutants, type Edit } from "../suite/mutants.ts"

export interface DiffChange {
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

/** The diffs that change the skeletons. All others change our solutions, or a given file. */
const onSkeletons = /(first-steps|smallest-core)\.diff$/

export function allChanges(tree = root): readonly DiffChange[] {
  return filesIn("tests", tree)
    .filter((diff) => diff.endsWith(".diff"))
    .flatMap((diff) => changesInDiff(tree, diff))
}

/** The changes in one `.diff` file, whose path is absolute or starts at `tree`. */
export function changesInDiff(tree: string, diff: string): readonly DiffChange[] {
  const ignoreWholeFile = () => ({ find: "", replace: "" })
  const parsed = parseMutants(readFileSync(resolve(tree, diff), "utf8"), diff, ignoreWholeFile)

  const isCumulative = diff === "tests/steps.diff"
  const inOrder = isCumulative ? parsed.toReversed() : parsed // steps are taken away from the last to the first

  // The path is `tests/04-…/`, or an instructor's `bugs/04-….diff`. Otherwise each id begins with a project's number.
  const projectInPath = /^tests\/(\d+)/.exec(diff) ?? /bugs[/\\](\d+)[\w-]*\.diff$/.exec(diff)

  return inOrder.map(({ id, edit, line = 0 }) => {
    const stage = parseStage(projectInPath?.[1] ?? String(parseInt(id, 10)))
    const firstFile = edit[0]?.find === "" ? undefined : edit[0]?.file
    return { id, stage, diff, line, edits: editsByPath(diff, stage, edit), firstFile, isCumulative }
  })
}

function editsByPath(diff: string, stage: Stage, all: readonly Edit[]): DiffChange["edits"] {
  const folderOf = (file: string): string => {
    const kind = onSkeletons.test(diff) || file.startsWith("given/") ? "projects" : "solutions"
    return folder(kind, stage)
  }

  const partial = all.filter(({ find }) => find !== "")
  return new Map(Object.entries(editsIn(folderOf, partial)))
}

/** Returns a line for each change that no longer fits the file that it was written for. */
export function staleChanges(stages: readonly Stage[]): readonly string[] {
  const changes = allChanges().filter(({ stage }) => stages.includes(stage))
  /** By path: the text after the cumulative changes so far. */
  const accumulated = new Map<string, string>()
  const problems: string[] = []

  for (const { edits, isCumulative } of changes) {
    for (const [path, fileEdits] of edits) {
      try {
        const edited = isCumulative ? accumulated.get(path) : undefined
        const text = applyEdits(edited ?? textOf(path), fileEdits, path)
        if (isCumulative) accumulated.set(path, text)
      } catch (error) {
        problems.push(messageOf(error))
      }
    }
  }

  return problems
}

/** The text that a change was written for. In `projects/`, that is the skeleton, and not a learner's work. */
function textOf(path: string): string {
  if (path.startsWith("projects/") && !path.includes("/given/")) return skeletonOf(path)
  return existsSync(join(root, path)) ? readFileSync(join(root, path), "utf8") : ""
}
