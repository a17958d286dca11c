/** The command `workshop solution`, which says where a reference solution is, after asking for confirmation. */
import { typeScriptFilesIn } from "../../../lib/files.ts"
import { languageOf } from "../../../course/project-files.ts"
import { hasReference, kit } from "../../../course/sealed/kit-info.ts"
import { folder, type Stage } from "../../../course/stages.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { confirm, type Consent } from "../../../lib/text/ask.ts"
import { bold, cyan, dim } from "../../../lib/text/style.ts"
import { solutionIn } from "../../../test-runner/progress/language.ts"
import { namedStage } from "../../../test-runner/progress/progress.ts"
import { formatReview } from "../../report/completion.ts"
import { shownPath } from "../../../lib/roots.ts"

export async function solution(n: string, { yes }: Consent): Promise<boolean> {
  const stage = namedStage(n)
  requireReleased(stage)

  const isConfirmed = await confirm(`Look at the reference solution for project ${n}? A hint may be enough.`, yes)
  if (!isConfirmed) return false

  const nonTypeScriptSource = nonTypeScriptSolution(stage)
  const files =
    nonTypeScriptSource === undefined ? typeScriptFilesIn(folder("solutions", stage)) : [nonTypeScriptSource]
  process.stdout.write(
    [
      bold(`The reference solution for project ${n}`),
      ...files.map((file) => `  ${cyan(shownPath(file))}`),
      dim("Yours may look different: any solution that passes the suite is correct."),
      ...formatReview(stage),
    ].join("\n") + "\n",
  )
  return true
}

/** The reference solution in the student's language, if that is not TypeScript. */
function nonTypeScriptSolution(stage: Stage): string | undefined {
  const language = languageOf(stage)
  return language === undefined ? undefined : solutionIn(language, stage)
}

/** Throws if the solution cannot be read. In a kit, solutions are readable only once they are released. */
export function requireReleased(stage: Stage): void {
  if (!kit || kit.released.includes(stage.n)) return

  const n = String(stage.n)
  const buildOnIt = hasReference(stage) ? ". Later projects can build on it: --on reference" : ""
  const alternatives = `A hint may be enough: npx workshop hint ${n}${buildOnIt}`
  throw new UsageError(
    `the reference solution to project ${n} is not released yet (npx workshop update gets new releases). ${alternatives}`,
  )
}
