/** Finds the submissions of a class that shares one git repository, in which each student has a branch. */
import { existsSync } from "node:fs"
import { join } from "node:path"
import { UsageError } from "../../../lib/usage-error.ts"
import type { ClassSubmissions } from "./read-submission.ts"
import { parseKit } from "../../../course/sealed/kit-info.ts"
import { kitFile } from "../../../course/stages.ts"
import { git, reasonOf, remoteRef } from "../../../lib/git.ts"
import { formatList, messageOf, oneLine } from "../../../lib/text/style.ts"
import { describeWorkOnMain, type Branch } from "./pushed-to-main.ts"

const courseBranches = ["HEAD", "main", "master"]

/**
 * Fetches a class's shared repository. Returns each branch as one student's submission, along with the names of
 * branches that have no `projects/`.
 * @param clone  a clone of the repository. Its files and local branches are not modified
 * @param scratch  a folder for archives of the branches. Each commit is archived only once
 */
export function submissionsInBranches(clone: string, scratch: string): ClassSubmissions {
  const runGit = (...args: readonly string[]): string => {
    try {
      return git(clone, args)
    } catch (error) {
      throw new UsageError(`${clone}: ${messageOf(error).trim()}`)
    }
  }

  const hasOrigin = runGit("remote").split("\n").includes("origin")
  const fetchError = hasOrigin ? fetchInto(clone) : undefined

  const refs = runGit("for-each-ref", "--format=%(objectname) %(refname:lstrip=3)", "refs/remotes/origin").split("\n")
  const branches = refs.map(parseRef).filter(({ name }) => name !== "" && !courseBranches.includes(name))
  const withProjects = branches.filter(({ commit }) => runGit("ls-tree", "--name-only", commit, "projects") !== "")

  const submissions = withProjects.map(({ commit, name }) => {
    const folder = join(scratch, `${commit}.tar`)
    if (!existsSync(folder)) runGit("archive", "--format=tar", `--output=${folder}`, commit, "projects")
    return { student: name, id: name, email: null, folder, submitted: null, commit }
  })
  if (submissions.length === 0 && fetchError !== undefined) throw new UsageError(`${clone}: ${fetchError}`)

  const skipped = branches.filter((branch) => !withProjects.includes(branch)).map(({ name }) => name)
  const warnings = [...describeWorkOnMain(clone, withProjects), ...describeAuthors(clone, withProjects)]
  return { submissions, skipped, fetchError, warnings, released: releasedOnMain(clone) }
}

/** The numbers of the projects whose reference solutions the kit on `main` has released to the students. */
function releasedOnMain(clone: string): readonly number[] {
  try {
    return parseKit(git(clone, ["show", `${remoteRef("main")}:${kitFile}`]), kitFile).released
  } catch {
    return [] // the repository is not a kit, or somebody has damaged the file, which grading can do without
  }
}

/**
 * Returns warnings about branches with several authors, and about authors with several branches. A student can push to
 * a classmate's branch by mistake, and the score would then be for the wrong person's work.
 */
function describeAuthors(clone: string, branches: readonly Branch[]): readonly string[] {
  const authorsByBranch = new Map<string, readonly string[]>()
  const branchesByAuthor = new Map<string, readonly string[]>()

  for (const { name, commit } of branches) {
    const authors = authorsOfWork(clone, commit)
    authorsByBranch.set(name, authors)
    for (const author of authors) branchesByAuthor.set(author, [...(branchesByAuthor.get(author) ?? []), name])
  }

  return [
    ...describeSeveral("these branches have work by several authors", authorsByBranch),
    ...describeSeveral("these authors have work on several branches", branchesByAuthor),
  ]
}

/**
 * The authors of a branch's commits in `projects/`. Commits that are also on `main` do not count, nor do the merges
 * that `workshop update` makes.
 */
function authorsOfWork(clone: string, commit: string): readonly string[] {
  const ownCommits = ["--no-merges", "--ignore-missing", commit, "--not", ...courseBranches.map(remoteRef)]
  const log = git(clone, ["log", "--format=%an", ...ownCommits, "--", "projects"])
  return [...new Set(log.split("\n"))].filter((author) => author !== "")
}

/** Returns one warning that names all lists with more than one item, or none if there are no such lists. */
function describeSeveral(problem: string, lists: ReadonlyMap<string, readonly string[]>): readonly string[] {
  const withSeveral = [...lists].filter(([, items]) => items.length > 1)
  if (withSeveral.length === 0) return []

  const described = withSeveral.map(([name, items]) => oneLine(`${name} (${items.join(", ")})`))
  return [`${problem}, so check that each score is for the student's own: ${formatList(described)}`]
}

function parseRef(line: string): Branch {
  const [commit = "", name = ""] = line.split(" ")
  return { commit, name }
}

/**
 * Fetches all branches. Returns git's message if that fails. Grading then goes on, since a container may have neither a
 * network nor write access.
 */
function fetchInto(clone: string): string | undefined {
  try {
    // The branches are named, since a clone made with `--depth` or `--single-branch` would fetch only `main`.
    git(clone, ["fetch", "--quiet", "--prune", "origin", `+refs/heads/*:${remoteRef("*")}`])
    return undefined
  } catch (error) {
    return reasonOf(error)
  }
}
