import { spawnSync } from "node:child_process"
import { existsSync } from "node:fs"
import { join } from "node:path"
import { sourcesIn } from "../../lib/files.ts"
import { foreignSourceOf } from "../../course/project-files.ts"
import { kit } from "../../course/sealed/kit-info.ts"
import { folder, type Stage } from "../../course/stages.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { root } from "../../lib/root.ts"
import { confirm, type Consent } from "../../lib/text/ask.ts"
import { bold, cyan, dim } from "../../lib/text/style.ts"
import { namedStage } from "../../run/progress.ts"

export async function solution(n: string, { yes }: Consent): Promise<boolean> {
  const stage = namedStage(n)
  requireReleased(stage)

  const isConfirmed = await confirm(`Look at our solution for project ${n}? A hint may be enough.`, yes)
  if (!isConfirmed) return false

  const { ours } = pathsToCompare(stage)
  const files = ours === folder("solutions", stage) ? sourcesIn(ours) : [ours]
  process.stdout.write(
    [
      bold(`Our solution for project ${n}`),
      ...files.map((file) => `  ${cyan(file)}`),
      dim("Yours may look different: any solution that passes the suite is correct."),
    ].join("\n") + "\n",
  )
  return true
}

export async function diff(n: string, { yes }: Consent): Promise<boolean> {
  const stage = namedStage(n)
  requireReleased(stage)

  const isConfirmed = await confirm(`Compare your project ${n} with ours? This reveals the solution.`, yes)
  if (!isConfirmed) return false

  const { mine, ours } = pathsToCompare(stage)
  const filter = "--diff-filter=d" // omits files that only the student has, such as the spec
  const { error } = spawnSync("git", ["diff", "--no-index", filter, mine, ours], { cwd: root, stdio: "inherit" })
  if (error) throw new UsageError(`cannot run git (${error.message}); compare ${mine} with ${ours} yourself`)
  return true
}

/** The paths to the student's code and our solution, in the same language if possible. */
function pathsToCompare(stage: Stage): { readonly mine: string; readonly ours: string } {
  const mine = foreignSourceOf(stage)
  if (mine) {
    const ours = mine.replace("projects/", "solutions/")
    if (existsSync(join(root, ours))) return { mine, ours }
  }

  return { mine: folder("projects", stage), ours: folder("solutions", stage) }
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
