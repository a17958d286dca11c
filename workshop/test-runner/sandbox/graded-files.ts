/** Which of a student's files `grade` reads. `test` refuses a project that needs any other. */
import { lstatSync, readdirSync } from "node:fs"
import { join, posix } from "node:path"
import { capstone } from "../../course/capstone.ts"
import { isStudentTest } from "../../course/project-files.ts"

export const limits = {
  files: 2_000,
  /** The size of one source file, in bytes. */
  bytesPerFile: 250_000,
  /** The size of all source files together. */
  totalBytes: 20 * 2 ** 20,
  /** The number of segments in a path. */
  depth: 17,
}

const forbiddenCharacter = /[^\p{L}\p{M}\p{N}_./ @()+,~-]/u

/**
 * Files created by tools rather than by the student, and paths that lead out of a folder. One of those is Yarn's
 * `__virtual__/NAME/2`, which the bundler reads as `../..`.
 */
const unwanted =
  /(^|\/)(node_modules|\.?venv|__pycache__|\.git|\.workshop|\.backups|__MACOSX|__virtual__|\.DS_Store|\._[^/]*|\.\.)(\/|$)/

/** In an upload, a student's repository may be in a subfolder. */
const isInCapstone = (path: string): boolean => `/${path}/`.includes(`/${capstone.folder}/`)

export const depthOf = (path: string): number => path.split("/").length
export const isWanted = (path: string): boolean =>
  !unwanted.test(path) && !isStudentTest(path) && !isInCapstone(path) && depthOf(path) <= limits.depth

/** Whether a file counts as source: the bundler can import it, or it is in a folder made by `start --language`. */
export const isSource = (path: string): boolean => /\.([cm]?[jt]s|[jt]sx|json|txt)$|^projects\/[a-z]+\//.test(path)

/**
 * Returns why `grade` ignores a file, or `undefined` if its path and size are acceptable.
 * @param path  starts with `projects/`
 * @param size  `null` for a link or a special file
 */
export function whyPathOrSizeIsRejected(path: string, size: number | null): string | undefined {
  if (posix.normalize(path) !== path || forbiddenCharacter.test(path)) {
    return "its path may contain only letters, digits, spaces and _./@()+,~-"
  }
  if (size === null) return "it is a link or a special file; use a copy"
  return isSource(path) && size > limits.bytesPerFile
    ? `it is too large; the limit is ${limits.bytesPerFile / 1000} kB`
    : undefined
}

/** Returns the reason why `grade` would not read this file of `sourceRoot`, or `undefined` if it would read it. */
export function whyFileIsNotGraded(sourceRoot: string, path: string): string | undefined {
  if (isStudentTest(path)) return "it is a test; move the code that your project needs to another file"
  if (isInCapstone(path)) return "it belongs to the capstone; copy the code that your project needs into that project"
  if (!isWanted(path)) return "its path is too deep, or has a name that tools use, such as node_modules; move it"
  if (!isSource(path)) return "its name must end in .ts, .js, .json or .txt"

  const size = passesThroughLink(sourceRoot, path) ? null : lstatSync(join(sourceRoot, path)).size
  return whyPathOrSizeIsRejected(path, size)
}

/** Whether a file, or one of its folders below `projects/`, is a symbolic link. */
function passesThroughLink(sourceRoot: string, path: string): boolean {
  if (path === "projects") return false
  return lstatSync(join(sourceRoot, path)).isSymbolicLink() || passesThroughLink(sourceRoot, posix.dirname(path))
}

/** The sources in a folder of `sourceRoot`, including links. */
export function sourcesBelow(sourceRoot: string, folder: string): readonly string[] {
  return readdirSync(join(sourceRoot, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`
    if (!isWanted(path)) return []
    if (entry.isDirectory()) return sourcesBelow(sourceRoot, path)
    return isSource(path) ? [path] : []
  })
}

/** Whether `grade` would stop before it has read all sources. */
export function isTooLarge(sourceRoot: string): boolean {
  const sizes = sourcesBelow(sourceRoot, "projects")
    .map((path) => lstatSync(join(sourceRoot, path), { throwIfNoEntry: false })?.size ?? 0)
    .filter((size) => size <= limits.bytesPerFile)
  const totalSize = sizes.reduce((sum, size) => sum + size, 0)
  return sizes.length > limits.files || totalSize > limits.totalBytes
}
