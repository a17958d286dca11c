/** The projects as they were shipped. Learners edit `projects/` in place, and may have no git, so we ship a copy: see ADR 3. */
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { brotliCompressSync, brotliDecompressSync } from "node:zlib"
import { sourcesIn } from "./files.ts"
import { folder, root, stages, type Stage } from "./stages.ts"
import { git } from "./git.ts"
import { memoize } from "./memoize.ts"

const shared = "projects/not-implemented.ts"

/** One line for each file: its path, and its text, which is compressed so that a search does not find everything twice. */
const record = "workshop/lib/skeletons.txt"

export type Skeletons = Readonly<Record<string, string>>

/** The compressed texts, by path. */
const recordedIn = memoize((tree: string): ReadonlyMap<string, string> => {
  const lines = readFileSync(join(tree, record), "utf8").matchAll(/^(projects\/.+) (\S+)$/gm)
  return new Map([...lines].map(([, path = "", packed = ""]) => [path, packed]))
})

const pack = (text: string): string => brotliCompressSync(text).toString("base64")
const unpack = memoize((packed: string): string => brotliDecompressSync(Buffer.from(packed, "base64")).toString())

/** The names of a project's original files, relative to its folder. */
export function skeletonFiles(stage: Stage): readonly string[] {
  const own = `${folder("projects", stage)}/`
  return [...recordedIn(root).keys()].filter((path) => path.startsWith(own)).map((path) => path.slice(own.length))
}

/** The original files of one stage, or of all of `projects/`. */
export function readSkeletons(below = "projects"): Skeletons {
  const paths = [shared, ...recordedIn(root).keys()].filter((path) => path.startsWith(below))
  return Object.fromEntries(paths.map((path) => [path, skeletonOf(path)]))
}

/** Returns a file's original text, or an empty string if the file did not exist. */
export function skeletonOf(path: string): string {
  if (path === shared) return readFileSync(join(root, path), "utf8")
  const packed = recordedIn(root).get(path)
  return packed === undefined ? "" : unpack(packed)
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

/** What the record must contain for the projects in a repository. An unchanged file keeps its line, whichever Node compressed it. */
export function currentRecord(tree = root): string {
  const folders = stages.map((stage) => folder("projects", stage))
  const listed = git(tree, ["ls-files", "-z", "--cached", "--others", "--exclude-standard", ...folders]).split("\0")
  const paths = [...new Set(listed)].filter((path) => path !== "" && existsSync(join(tree, path)))
  const lines = paths.toSorted().map((path) => {
    const text = withUnixLines(readFileSync(join(tree, path), "utf8"))
    const before = recordedIn(tree).get(path)
    return `${path} ${before !== undefined && unpack(before) === text ? before : pack(text)}\n`
  })
  return lines.join("")
}

if (process.argv[1] === import.meta.filename) writeFileSync(join(root, record), currentRecord())
