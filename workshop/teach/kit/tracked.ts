/** A kit has only files that git tracks, so that an instructor's notes and private tests cannot leave by accident. */
import { existsSync } from "node:fs"
import { join } from "node:path"
import { filesIn } from "../../lib/files.ts"
import { git } from "../../lib/git.ts"
import { memoize } from "../../lib/memoize.ts"
import { courseRoot } from "../../lib/roots.ts"

/** A copy of the course without git has nothing that tells its files from the instructor's. */
const trackedIn = memoize((clone: string) =>
  existsSync(join(clone, ".git")) ? new Set(git(clone, ["ls-files", "-z"]).split("\0")) : undefined,
)

export const isTracked = (path: string): boolean => trackedIn(courseRoot)?.has(path) ?? true

export const trackedFilesIn = (folder: string): readonly string[] => filesIn(folder).filter(isTracked)
