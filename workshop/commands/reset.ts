import { cpSync, existsSync, readFileSync, rmSync } from "node:fs"
import { join, relative } from "node:path"
import { writeFiles, filesIn, languageOf, ownFileOf } from "../lib/files.ts"
import { removeResult } from "../run/saved-results.ts"
import type { Skeletons } from "../lib/skeletons.ts"
import { folder, parseStage, root, scratch, type Stage } from "../lib/stages.ts"
import { cyan } from "../lib/text/style.ts"
import { confirm, type Consent } from "../lib/text/ask.ts"
import { skeletonIn } from "./language.ts"

/** `workshop reset`: restores a project's skeleton. The student's files are backed up to a timestamped folder. */
export async function reset(n: string, { yes }: Consent): Promise<boolean> {
  const stage = parseStage(n)
  const place = ownFileOf(stage) ?? folder("projects", stage)
  const question = `Restore the project ${n} skeleton? A copy of your ${place} will be kept.`
  if (!(await confirm(question, yes))) return false
  putSkeleton(stage, skeletonIn(languageOf(stage), stage))
  process.stdout.write(`${place} has been reset to the skeleton.\n`)
  return true
}

/** Replaces a project with a skeleton and prints where the student's files were backed up. */
export function putSkeleton(stage: Stage, skeletons: Skeletons): void {
  const path = folder("projects", stage)
  const shipped = skeletonIn(languageOf(stage), stage)
  const isTheirs = (file: string): boolean => readFileSync(join(root, file), "utf8") !== shipped[file]
  const others = Object.keys(skeletons).filter((file) => !file.startsWith(`${path}/`) && existsSync(join(root, file)))
  const here = (file: string): string => relative(process.cwd(), file)
  for (const place of [path, ...others]) {
    if (!(place === path ? filesIn(path) : [place]).some(isTheirs)) continue
    const copy = keep(place)
    const [from, to] =
      place === path ? [`-r ${here(copy)}/.`, `${here(join(root, place))}/`] : [here(copy), here(join(root, place))]
    process.stdout.write(`Your work is saved in ${cyan(copy)}\nTo get it back: ${cyan(`cp ${from} ${to}`)}\n`)
  }
  rmSync(join(root, path), { recursive: true, force: true })
  writeFiles(root, Object.entries(skeletons))
  removeResult(stage)
}

function keep(path: string): string {
  const stamp = new Date().toISOString().replace("T", "_").replace(/[:.]/g, "-").slice(0, -1)
  const target = join(scratch, "kept", `${path.replaceAll("/", "-")}-${stamp}`)
  cpSync(join(root, path), target, { recursive: true })
  return target
}
