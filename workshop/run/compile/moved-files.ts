/**
 * Release 6 has moved the optional skeletons into a folder `optional/`. `update` never moves a file that a student has
 * edited, so their version of one may still be in the project's folder, and their other files may import it from there.
 */
import { exists, join, readText, relative, sep } from "#host/files"
import { isShipped, skeletonOf } from "../../course/skeletons.ts"

/** Captures the project's folder and the file's name. */
const inEitherPlace = /^(projects\/[^/]+)\/(?:optional\/)?([^/]+\.ts)$/

/**
 * Returns the file that a student's path stands for. That is the path itself, unless it is the old or the new place of
 * an optional skeleton and the student's version is in the other.
 * @param path  absolute
 */
export function followMove(sourceRoot: string, path: string): string {
  const [, project, name] = inEitherPlace.exec(relative(sourceRoot, path).replaceAll(sep, "/")) ?? []
  if (project === undefined || name === undefined) return path

  const skeletonPath = `${project}/optional/${name}`
  if (skeletonOf(skeletonPath) === "") return path

  const oldPath = join(sourceRoot, project, name)
  const newPath = join(sourceRoot, skeletonPath)
  if (!exists(oldPath)) return newPath
  if (path === oldPath) return oldPath

  const isWrittenInNewPlace = exists(newPath) && !isShipped(skeletonPath, readText(newPath))
  if (isWrittenInNewPlace) return newPath

  // A helper of the student's own may happen to have the same name.
  const exported = exportedNames(readText(oldPath))
  const isVersionOfSkeleton = exportedNames(skeletonOf(skeletonPath)).some((each) => exported.includes(each))
  return isVersionOfSkeleton ? oldPath : newPath
}

/** The names after `export function`, `export class` and the like, and those in `export { … }`. */
function exportedNames(text: string): readonly string[] {
  const exports = text.matchAll(/^\s*export\s+(?:(?:async\s+)?(?:function|class|const|let)\s+(\w+)|\{([^}]*)\})/gm)
  return [...exports].flatMap(([, declared, listed]) => (declared ?? listed)?.match(/\w+/g) ?? [])
}
