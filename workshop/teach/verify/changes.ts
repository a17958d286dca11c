/**
 * Reads every change that a `.diff` file under `tests/` describes: planted bugs, variants, lesson steps, experiments
 * and students' mistakes.
 */

import { readFileSync } from "node:fs"
import { posix, resolve } from "node:path"
import { filesIn } from "../../lib/files.ts"
import { folder, parseStage, type Stage } from "../../course/stages.ts"
import { courseRoot } from "../../lib/roots.ts"
import { editsIn } from "../../test-runner/compile/code-source.ts"
import { parseMutants, type Edit, type ReplaceWholeFile } from "../../test-runner/suite/mutants.ts"

export interface DiffChange {
  readonly id: string
  readonly stage: Stage
  /** The file that describes it, and the line of its heading. */
  readonly diff: string
  readonly line: number
  /** The change's edits, by the path of the file that they apply to. Edits that replace a whole file are left out. */
  readonly edits: ReadonlyMap<string, readonly Edit[]>
  /** For each file that it replaces with `<<`, the path of the file that takes its place. */
  readonly wholeFiles: ReadonlyMap<string, string>
  /** The file that its heading names, if the lines below the heading are an edit of that file. */
  readonly firstFile: string | undefined
  /**
   * Whether the change applies on top of the cumulative changes before it, and not to the original files. That is so in
   * `tests/verification/lesson-steps.diff` and `tests/verification/experiments.diff`.
   */
  readonly isCumulative: boolean
}

/** The half-written code of a student who follows the pages of projects 4 to 7, one experiment after another. */
export const experimentsDiff = "tests/verification/experiments.diff"

/** The diffs that change the skeletons. All others change the reference solutions, or a provided file. */
const onSkeletons = /(first-steps|experiments|smallest-solution)\.diff$/

/** In an edit, this stands for the whole text of a file, so that the file need not be read. */
const wholeFile = "<whole file>"

const hasLinesToFind = ({ find }: Edit): boolean => find !== "" && find !== wholeFile

export function allChanges(sourceRoot = courseRoot): readonly DiffChange[] {
  return filesIn("tests", sourceRoot)
    .filter((diff) => diff.endsWith(".diff"))
    .flatMap((diff) => changesInDiff(sourceRoot, diff))
}

/** The changes in one `.diff` file, whose path is absolute or starts at `sourceRoot`. */
export function changesInDiff(sourceRoot: string, diff: string): readonly DiffChange[] {
  const replaceWholeFile: ReplaceWholeFile = (_, beside) => ({
    find: wholeFile,
    replace: posix.join(posix.dirname(diff), beside),
  })
  const parsed = parseMutants(readFileSync(resolve(sourceRoot, diff), "utf8"), diff, replaceWholeFile)

  const takesStepsAway = diff === "tests/verification/lesson-steps.diff"
  const isCumulative = takesStepsAway || diff === experimentsDiff
  const inOrder = takesStepsAway ? parsed.toReversed() : parsed // from the last step to the first

  // The path is `tests/04-…/`, or an instructor's `bugs/04-….diff`. Otherwise each id begins with a project's number.
  const projectInPath = /^tests\/(\d+)/.exec(diff) ?? /bugs[/\\](\d+)[\w-]*\.diff$/.exec(diff)

  return inOrder.map(({ id, edits, line = 0 }) => {
    const stage = parseStage(projectInPath?.[1] ?? String(parseInt(id, 10)))
    const [first] = edits
    const firstFile = first && hasLinesToFind(first) ? first.file : undefined
    return { id, stage, diff, line, ...editsByPath(diff, stage, edits), firstFile, isCumulative }
  })
}

/** The path of a file that a change names, such as `commitment.ts`. */
export const pathOf = (change: Pick<DiffChange, "diff" | "stage">, file: string): string =>
  posix.join(folderOf(change, file), file)

function folderOf({ diff, stage }: Pick<DiffChange, "diff" | "stage">, file: string): string {
  const kind = onSkeletons.test(diff) || file.startsWith("given/") ? "projects" : "solutions"
  return folder(kind, stage)
}

/** Groups a change's edits by the paths of their files. */
function editsByPath(diff: string, stage: Stage, all: readonly Edit[]): Pick<DiffChange, "edits" | "wholeFiles"> {
  const wholeFiles = new Map<string, string>()
  for (const { file = "index.ts", find, replace } of all) {
    if (find === wholeFile) wholeFiles.set(pathOf({ diff, stage }, file), replace)
  }

  const edits = editsIn((file) => folderOf({ diff, stage }, file), all.filter(hasLinesToFind))
  return { edits: new Map(Object.entries(edits)), wholeFiles }
}
