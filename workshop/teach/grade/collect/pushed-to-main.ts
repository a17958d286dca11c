/** Finds work that was pushed to a class's `main`. Whoever cloned or pulled after that has it too. */
import { isForwarder } from "../../../course/project-files.ts"
import { isWrittenByStudents } from "../../../course/skeletons.ts"
import { readCourseFiles } from "../../../course/update/course-files.ts"
import { versionsIn, treeOf } from "../../../course/update/git-files.ts"
import { git, remoteCommit, remoteRef, tryGit } from "../../../lib/git.ts"
import { formatList, oneLine } from "../../../lib/text/style.ts"
import { isWanted } from "../../../test-runner/sandbox/graded-files.ts"

export interface Branch {
  readonly name: string
  readonly commit: string
}

/** One wrong push can put a whole project on `main`. */
const maxWarnings = 5

/** Returns a warning for each file of somebody's work that is on `main`, or that was there and is in a branch. */
export function describeWorkOnMain(clone: string, branches: readonly Branch[]): readonly string[] {
  const main = remoteCommit(clone, "main")
  if (main === undefined) return []

  // Also look at the commits that `main` was at in earlier fetches. The reflog has them even if they were removed by a
  // force push.
  const earlier = tryGit(clone, ["rev-list", "--walk-reflogs", remoteRef("main")])?.match(/\w+/g) ?? []
  const commits = [...new Set([main, ...earlier])]

  const onMain = hashesIn(clone, main)
  const students = branches.map(({ name, commit }) => ({ name, hashes: hashesIn(clone, commit) }))

  const warnings: string[] = []
  for (const { path, hash } of workIn(clone, main, commits)) {
    const owners = students.filter(({ hashes }) => hashes.has(hash)).map(({ name }) => name)
    if (owners.length === 0 && !onMain.has(hash)) continue

    const text = git(clone, ["cat-file", "blob", hash])
    if (text === "" || isForwarder(text)) continue // every student has such a file, so it is nobody's work

    const authors = git(clone, ["log", "--format=%an in commit %h", `--find-object=${hash}`, ...commits, "--"])
    const author = authors.split("\n").at(-1) ?? ""
    const pushed = oneLine(`${path} was pushed to main${author === "" ? "" : ` (by ${author})`}`)

    if (owners.length === 0) warnings.push(`${pushed}, which is not graded. If it is a student's, it needs a branch`)
    else warnings.push(`${pushed}, and the same file is in the work of ${formatList(owners)}. Ask who wrote it`)
  }

  if (warnings.length <= maxWarnings) return warnings
  return [...warnings.slice(0, maxWarnings), `${warnings.length - maxWarnings} more files of work were pushed to main`]
}

function hashesIn(clone: string, commit: string): ReadonlySet<string> {
  try {
    return new Set([...treeOf(clone, commit).values()].map(({ hash }) => hash))
  } catch {
    return new Set() // a branch that git cannot list must not stop the collection of the others
  }
}

/**
 * Finds students' work in the history of `commits`. It returns the path and hash of each version of a file that
 * students write in, unless the course itself has shipped that version.
 */
function workIn(clone: string, main: string, commits: readonly string[]) {
  // Only the hashes are compared, since `start --language` copies the course's files to other paths.
  const { history } = readCourseFiles(clone, main)
  const shipped = [...history].filter(([path]) => /^(projects|workshop\/languages)\//.test(path))
  const shippedHashes = new Set(shipped.flatMap(([, versions]) => [...versions()]))

  const pushed = versionsIn(clone, ["--full-history", ...commits, "--", "projects"])
  const written = [...pushed].filter(([path]) => /^projects\/[^/]+\//.test(path) && isWrittenByStudents(path))
  const versions = written.flatMap(([path, hashes]) => [...hashes].map((hash) => ({ path, hash })))
  return versions.filter(({ path, hash }) => !shippedHashes.has(hash) && isWanted(path))
}
