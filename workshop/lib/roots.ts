/**
 * The two folders that the tools work with: the course, which they only read, and the student's work. They are the same
 * folder, except in a repository that `workshop init` has made, where the course is a package.
 */
import { courseFolder, join, relative, sep } from "#host/files"
import { workFolderOf } from "./work-folder.js"

/**
 * Has `workshop/`, `tests/`, `solutions/` and `docs/`. If it has a `projects/` of its own, that is not the student's.
 */
export const courseRoot: string = courseFolder

/** Has the student's `projects/`, and everything that a command writes. */
export const workRoot: string = workFolderOf(courseFolder)

export const isOwnRepository: boolean = workRoot !== courseRoot

/** The folder for caches, temporary files and results. Git ignores it, and it never has a student's work. */
export const stateFolder: string = join(workRoot, ".workshop")

/** The root in which a path such as `projects/04-the-log` or `tests/04-the-log` begins. */
export const rootOf = (path: string): string => (/^projects([/\\]|$)/.test(path) ? workRoot : courseRoot)

/** Finds a path as the lessons write it, so that the caller does not have to choose a root. */
export const absolutePath = (path: string): string => join(rootOf(path), path)

const relativeTo = (root: string, path: string): string => relative(root, path).replaceAll("\\", "/")

/** The opposite of `absolutePath`. The result has forward slashes on every system. */
export function pathFromRoot(path: string): string {
  const isInCourse = (path + sep).startsWith(courseRoot + sep)
  return relativeTo(isInCourse ? courseRoot : workRoot, path)
}

/** A path such as `solutions/04-the-log/index.ts`, written so that the student can open it from their folder. */
export const shownPath = (path: string): string => relativeTo(workRoot, absolutePath(path))
