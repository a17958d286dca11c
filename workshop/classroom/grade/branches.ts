import { existsSync } from "node:fs"
import { join } from "node:path"
import { UsageError } from "../../lib/usage-error.ts"
import type { Class } from "./read-submission.ts"
import { git, reasonOf } from "../../lib/git.ts"
import { messageOf } from "../../lib/text/style.ts"

const ignored = ["HEAD", "main", "master"]

/**
 * Fetches a class's shared repository. Returns each branch as one student's submission, along with the names of
 * branches that have no `projects/`.
 * @param clone  a clone of the repository. Its files and local branches are not modified
 * @param scratch  a folder for archives of the branches. Each commit is archived only once
 */
export function submissionsInBranches(clone: string, scratch: string): Class {
  const run = (...args: readonly string[]): string => {
    try {
      return git(clone, args)
    } catch (error) {
      throw new UsageError(`${clone}: ${messageOf(error).trim()}`)
    }
  }
  const refs = "refs/remotes/origin"
  const fetchError = run("remote").split("\n").includes("origin") ? fetchInto(clone) : undefined
  const lines = run("for-each-ref", "--format=%(objectname) %(refname:lstrip=3)", refs).split("\n")
  const branches = lines.flatMap((line) => {
    const [commit = "", name = ""] = line.split(" ")
    return name === "" || ignored.includes(name) ? [] : [{ commit, name }]
  })
  const begun = branches.filter(({ commit }) => run("ls-tree", "--name-only", commit, "projects") !== "")
  const submissions = begun.map(({ commit, name }) => {
    const folder = join(scratch, `${commit}.tar`)
    if (!existsSync(folder)) run("archive", "--format=tar", `--output=${folder}`, commit, "projects")
    return { student: name, id: name, email: null, folder, submitted: null, commit }
  })
  if (submissions.length === 0 && fetchError !== undefined) throw new UsageError(`${clone}: ${fetchError}`)
  return { submissions, left: branches.filter((each) => !begun.includes(each)).map(({ name }) => name), fetchError }
}

/**
 * Returns git's message if it fails. Grading goes on, since a container may have neither a network nor write access.
 */
function fetchInto(clone: string): string | undefined {
  try {
    git(clone, ["fetch", "--quiet", "--prune", "origin"])
    return undefined
  } catch (error) {
    return reasonOf(error)
  }
}
