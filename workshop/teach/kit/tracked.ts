/** A kit has only files that git tracks, so that an instructor's notes and private tests cannot leave by accident. */
import { existsSync } from "node:fs"
import { join } from "node:path"
import { filesIn } from "../../lib/files.ts"
import { git, reasonOf } from "../../lib/git.ts"
import { memoize } from "../../lib/memoize.ts"
import { courseRoot } from "../../lib/roots.ts"
import { UsageError } from "../../lib/usage-error.ts"

/** A copy of the course without git has nothing that tells its files from the instructor's. */
const trackedIn = memoize((clone: string) => {
  if (!existsSync(join(clone, ".git"))) return undefined

  try {
    return new Set(git(clone, ["ls-files", "-z"]).split("\0"))
  } catch (error) {
    throw new UsageError(`a kit has only the files that git tracks, but git cannot list them: ${reasonOf(error)}`)
  }
})

export const isTracked = (path: string): boolean => trackedIn(courseRoot)?.has(path) ?? true

export const trackedFilesIn = (folder: string): readonly string[] => filesIn(folder).filter(isTracked)
