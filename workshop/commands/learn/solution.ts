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
  if (!(await confirm(`Look at our solution for project ${n}? A hint may be enough.`, yes))) return false
  const [, ours] = counterparts(stage)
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
  if (!(await confirm(`Compare your project ${n} with ours? This reveals the solution.`, yes))) return false
  const folders = counterparts(stage)
  const ours = ["--diff-filter=d"] // omits files that only the student has, such as the spec
  const { error } = spawnSync("git", ["diff", "--no-index", ...ours, ...folders], { cwd: root, stdio: "inherit" })
  if (error) throw new UsageError(`cannot run git (${error.message}); compare ${folders.join(" with ")} yourself`)
  return true
}

/** The paths to the student's code and our solution, in the same language if possible. */
function counterparts(stage: Stage): readonly [own: string, ours: string] {
  const own = foreignSourceOf(stage) ?? ""
  const ours = own.replace("projects/", "solutions/")
  return own !== "" && existsSync(join(root, ours))
    ? [own, ours]
    : [folder("projects", stage), folder("solutions", stage)]
}

/** In a kit, solutions are readable only once they are released. */
function requireReleased(stage: Stage): void {
  if (!kit || kit.released.includes(stage.n)) return
  const n = String(stage.n)
  const ways = `A hint may be enough: npx workshop hint ${n}. Later projects can use ours: --on ours`
  throw new UsageError(
    `our solution to project ${n} is not released yet (npx workshop update gets new releases). ${ways}`,
  )
}
