/**
 * Recognizes a student's file by its text, whatever it is called and wherever it is. A file that exports `lastIndex`,
 * `termAt` and so on is a version of project 4's `index.ts`, even if it was handed in as `log.txt`.
 */
import { posix } from "node:path"
import { languages } from "../../../course/project-files.ts"
import { readSkeletons, withUnixLines } from "../../../course/skeletons.ts"
import { stages, type Stage } from "../../../course/stages.ts"
import { memoize } from "../../../lib/memoize.ts"
import { fileIn, skeletonIn } from "../../../test-runner/progress/language.ts"

const exportedDeclaration = /^export (?:async )?(?:function\*?|const|let|class|interface|type) (\w+)/gm
const exportList = /^export \{([^{}]*)\}/gm

/** The keyword stays in the name, so that one language's file is never taken for another's. */
const pythonOrGoFunction = /^(?:def|func) \w+/gm

/** The names that a file offers to others. No parser is used, since the text need not be valid, or even code. */
function namesIn(text: string): ReadonlySet<string> {
  const declared = [...text.matchAll(exportedDeclaration)].map(([, name = ""]) => name)
  const listed = [...text.matchAll(exportList)].flatMap(([, list = ""]) => list.match(/\b\w+(?=\s*(,|$))/g) ?? [])
  return new Set([...declared, ...listed, ...(text.match(pythonOrGoFunction) ?? [])])
}

interface SkeletonFile {
  readonly path: string
  readonly text: string
  readonly names: ReadonlySet<string>
}

/** The files of a project's skeleton, in all its languages. */
export const skeletonFilesOf = memoize((stage: Stage): readonly SkeletonFile[] => {
  const texts = new Map(Object.entries(readSkeletons(`projects/${stage.name}`)))

  for (const language of languages) {
    const path = fileIn(language, stage)
    if (path !== undefined) texts.set(path, skeletonIn(language, stage)[path] ?? "")
  }

  return [...texts].map(([path, text]) => ({ path, text, names: namesIn(path.endsWith(".md") ? "" : text) }))
})

/** Whether a file is still one of the skeleton's, whatever it is called. */
export function isUnchanged(stage: Stage, bytes: Buffer): boolean {
  const text = withUnixLines(String(bytes))
  return skeletonFilesOf(stage).some((file) => withUnixLines(file.text) === text)
}

/** Returns the path of the skeleton's file that a text is a version of, if it has most of that file's names. */
export function recognize(path: string, text: string): string | undefined {
  const all = stages.flatMap(skeletonFilesOf)
  const unchanged = all.filter((file) => file.text === text)
  const candidates = unchanged.length > 0 ? unchanged : withMostNamesIn(text, all)

  // A later project can have a file with the same names as an earlier one. The path then decides.
  const byPath = candidates.find((file) => path.endsWith(file.path.slice("projects/".length)))
  const byName = candidates.find((file) => posix.basename(file.path) === posix.basename(path))
  return (byPath ?? byName ?? candidates[0])?.path
}

/** Returns the files of which `text` has more than half of the names, with the best match first. */
function withMostNamesIn(text: string, files: readonly SkeletonFile[]): readonly SkeletonFile[] {
  const isPageThatQuotesCode = /^```/m.test(text)
  const names = namesIn(isPageThatQuotesCode ? "" : text)
  if (names.size === 0) return []

  const shared = (file: SkeletonFile): number => [...file.names].filter((name) => names.has(name)).length
  return files.filter((file) => shared(file) > file.names.size / 2).toSorted((a, b) => shared(b) - shared(a))
}
