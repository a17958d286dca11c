import { spawnSync } from "node:child_process"
import { existsSync } from "node:fs"
import { join } from "node:path"
import { sourcesIn } from "../../lib/files.ts"
import { foreignSourceOf, languageOf } from "../../course/project-files.ts"
import { kit } from "../../course/sealed/kit-info.ts"
import { folder, type Stage } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { root } from "../../lib/root.ts"
import { confirm, type Consent } from "../../lib/text/ask.ts"
import { bold, cyan, dim } from "../../lib/text/style.ts"
import { solutionIn } from "../../run/language.ts"
import { namedStage } from "../../run/progress.ts"

export async function solution(n: string, { yes }: Consent): Promise<boolean> {
  const stage = namedStage(n)
  requireReleased(stage)

  const isConfirmed = await confirm(`Look at our solution for project ${n}? A hint may be enough.`, yes)
  if (!isConfirmed) return false

  const foreign = foreignSolution(stage)
  const files = foreign === undefined ? sourcesIn(folder("solutions", stage)) : [foreign]
  const language = languageOf(stage)
  const note = language !== undefined && foreign === undefined ? `, in TypeScript (none in ${language} is here)` : ""
  process.stdout.write(
    [
      bold(`Our solution for project ${n}${note}`),
      ...files.map((file) => `  ${cyan(file)}`),
      dim("Yours may look different: any solution that passes the suite is correct."),
    ].join("\n") + "\n",
  )
  return true
}

export async function diff(n: string, { yes }: Consent): Promise<boolean> {
  const stage = namedStage(n)
  requireReleased(stage)

  const { mine, ours } = pathsToCompare(stage)

  const isConfirmed = await confirm(`Compare your project ${n} with ours? This reveals the solution.`, yes)
  if (!isConfirmed) return false

  const filter = "--diff-filter=d" // omits files that only the student has, such as the spec
  const { error } = spawnSync("git", ["diff", "--no-index", filter, mine, ours], { cwd: root, stdio: "inherit" })
  if (error) throw new UsageError(`cannot run git (${error.message}); compare ${mine} with ${ours} yourself`)
  return true
}

/** Our solution in the student's language, if that is not TypeScript. Release 4.0.0 left these out of kits. */
function foreignSolution(stage: Stage): string | undefined {
  const language = languageOf(stage)
  const path = language === undefined ? undefined : solutionIn(language, stage)
  return path !== undefined && existsSync(join(root, path)) ? path : undefined
}

/**
 * The paths to the student's code and our solution.
 * @throws UsageError if ours is not here in the student's language
 */
function pathsToCompare(stage: Stage): { readonly mine: string; readonly ours: string } {
  const mine = foreignSourceOf(stage)
  if (mine === undefined) return { mine: folder("projects", stage), ours: folder("solutions", stage) }

  const ours = foreignSolution(stage)
  if (ours !== undefined) return { mine, ours }

  const advice = kit ? "\nTo get it in your language, ask your instructor to update the kit" : ""
  throw new UsageError(
    `cannot compare ${mine}: our solution to project ${stage.n} is here only in TypeScript. To read that, run: npx workshop solution ${stage.n}${advice}`,
  )
}

/** In a kit, solutions are readable only once they are released. */
function requireReleased(stage: Stage): void {
  if (!kit || kit.released.includes(stage.n)) return

  const n = String(stage.n)
  const alternatives = `A hint may be enough: npx workshop hint ${n}. Later projects can use ours: --on ours`
  throw new UsageError(
    `our solution to project ${n} is not released yet (npx workshop update gets new releases). ${alternatives}`,
  )
}
