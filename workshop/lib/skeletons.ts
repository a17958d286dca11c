import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { filesIn, notWritableCodes, hasCode, sourcesIn } from "./files.ts"
import { folder, root, scratch, stages, type Stage } from "./stages.ts"
import { git } from "./git.ts"
import { memoize } from "./memoize.ts"

const shared = "projects/not-implemented.ts"

/** Git's hashes of the original projects. `npm run skeletons` writes this list, and a test compares it with `projects/`. */
const list = join(root, "workshop/lib/skeletons.txt")

export type Skeletons = Readonly<Record<string, string>>

/** A folder with the original project. Without git, this is a copy made the first time a command runs. */
const shippedFolder = memoize((stage: Stage): string => {
  const own = folder("projects", stage)
  const hash = new RegExp(`^(\\w+) ${own}$`, "m").exec(readFileSync(list, "utf8"))?.[1] ?? ""
  const copy = join(scratch, "skeletons", `${stage.name}-${hash}`)
  if (existsSync(copy)) return copy
  const fresh = `${copy}-${process.pid}` // another command may be making this copy too
  try {
    mkdirSync(fresh, { recursive: true })
    try {
      git(root, ["read-tree", hash], { index: `${fresh}.index` })
      git(root, ["checkout-index", "--all", `--prefix=${fresh}/`], { index: `${fresh}.index` })
    } catch {
      cpSync(join(root, own), fresh, { recursive: true })
    }
    if (!existsSync(copy)) renameSync(fresh, copy)
    for (const left of [fresh, `${fresh}.index`]) rmSync(left, { recursive: true, force: true })
    return copy
  } catch (error) {
    if (!hasCode(error, notWritableCodes)) throw error
    return join(root, own) // this folder is read-only
  }
})

/** Backs up the skeletons. Call this before the student edits anything, since without git there is no other copy. */
export function keepSkeletons(): void {
  stages.forEach(shippedFolder)
}

/** The names of a project's original files, relative to its folder. */
export const skeletonFiles = (stage: Stage): readonly string[] => filesIn(".", shippedFolder(stage))

/** The original files of one stage, or of all of `projects/`. */
export function readSkeletons(below = "projects"): Skeletons {
  const paths = stages.flatMap((stage) => skeletonFiles(stage).map((file) => `${folder("projects", stage)}/${file}`))
  return Object.fromEntries(
    [shared, ...paths].filter((path) => path.startsWith(below)).map((path) => [path, skeletonOf(path)]),
  )
}

/** Returns a file's original text, or an empty string if the file did not exist. */
export function skeletonOf(path: string): string {
  if (path === shared) return readFileSync(join(root, path), "utf8")
  const stage = stages.find((each) => path.startsWith(`${folder("projects", each)}/`))
  const copy = stage && join(shippedFolder(stage), path.slice(folder("projects", stage).length))
  return copy !== undefined && existsSync(copy) ? readFileSync(copy, "utf8") : ""
}

export const isShipped = (path: string, text: string): boolean =>
  withUnixLines(skeletonOf(path)) === withUnixLines(text)

/** On Windows, git may convert line endings. */
const withUnixLines = (text: string): string => text.replaceAll("\r\n", "\n")

export function changedFiles(stage: Stage, tree = root): readonly string[] {
  return sourcesIn(folder("projects", stage), tree).filter(
    (path) => !isShipped(path, readFileSync(join(tree, path), "utf8")),
  )
}

export function currentList(): string {
  const index = join(scratch, "skeletons.index")
  mkdirSync(scratch, { recursive: true })
  git(root, ["read-tree", "--empty"], { index })
  git(root, ["add", "projects"], { index })
  const paths = stages.map((stage) => folder("projects", stage))
  const lines = paths.map((path) => `${git(root, ["write-tree", `--prefix=${path}/`], { index })} ${path}\n`)
  rmSync(index)
  return lines.join("")
}

if (process.argv[1] === import.meta.filename) writeFileSync(list, currentList())
