/** Writes the record of the skeletons, which `course/skeletons.ts` reads. */
import { isUtf8 } from "node:buffer"
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { join, relative, resolve } from "node:path"
import { brotliCompressSync } from "node:zlib"
import { recordedIn, recordPath, unpack } from "../../course/skeletons.ts"
import { courseRoot } from "../../lib/roots.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { findUnrecorded, textsIn } from "./unrecorded.ts"

const pack = (text: string): string => brotliCompressSync(text).toString("base64")

/**
 * The up-to-date text of `skeletons.txt`. An unchanged file keeps its line, since another version of Node might
 * compress it differently.
 * @param only  the files to take from `projects/`; the others stay as they were recorded. Default: all
 */
export function currentRecord(sourceRoot = courseRoot, only?: readonly string[]): string {
  const before = recordedIn(sourceRoot)
  const now = textsIn(sourceRoot)
  const paths = [...new Set([...before.keys(), ...now.keys()])].toSorted()

  const lines: string[] = []
  for (const path of paths) {
    const packed = before.get(path)
    const text = now.get(path)
    const isExcluded = only !== undefined && !only.includes(path)
    const isKept = isExcluded || (packed !== undefined && unpack(packed) === text)

    if (isKept && packed !== undefined) lines.push(`${path} ${packed}\n`)
    if (!isKept && text !== undefined) lines.push(`${path} ${pack(text)}\n`)
  }
  return lines.join("")
}

/** The text of `skeletons.txt` with each file adapted, for a kit whose `projects/` differs from ours. */
export function adaptedRecord(adapt: (path: string, text: string) => string): string {
  const lines = [...recordedIn(courseRoot)].map(([path, packed]) => {
    const text = adapt(path, unpack(packed))
    return `${path} ${text === unpack(packed) ? packed : pack(text)}\n`
  })
  return lines.join("")
}

/**
 * `npm run skeletons [FILE …]`: records these files, or else all changes that do not look like a solution.
 * @returns what to print
 */
export function recordSkeletons(sourceRoot: string, named: readonly string[]): string {
  const { corrections, work } = findUnrecorded(sourceRoot)
  const paths =
    named.length === 0
      ? corrections
      : named.map((path) => relative(sourceRoot, resolve(sourceRoot, path)).replaceAll("\\", "/"))

  const unknown = paths.find((path) => !recordedIn(sourceRoot).has(path) && ![...corrections, ...work].includes(path))
  if (unknown !== undefined) throw new UsageError(`${unknown}: expected a file such as projects/04-the-log/README.md`)
  const binary = paths.find(
    (path) => existsSync(join(sourceRoot, path)) && !isUtf8(readFileSync(join(sourceRoot, path))),
  )
  if (binary !== undefined) {
    throw new UsageError(`${binary}: expected text in UTF-8; pictures belong in docs/assets/pictures/`)
  }

  writeFileSync(join(sourceRoot, recordPath), currentRecord(sourceRoot, paths))

  const left = work.filter((path) => !paths.includes(path))
  return [
    ...paths.map((path) => `recorded ${path}\n`),
    ...left.map(
      (path) => `left out ${path}, which looks like a solution. If it is none, run: npm run skeletons ${path}\n`,
    ),
  ].join("")
}
