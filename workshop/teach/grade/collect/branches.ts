/** Finds the submissions of a class that shares one git repository, in which each student has a branch. */
import { existsSync, rmSync } from "node:fs"
import { join } from "node:path"
import { UsageError } from "../../../lib/usage-error.ts"
import { parseKit } from "../../../course/sealed/kit-info.ts"
import { kitFile } from "../../../course/stages.ts"
import { hashOf } from "../../../lib/files.ts"
import { git, remoteRef, tryGit } from "../../../lib/git.ts"
import { stateFolder } from "../../../lib/roots.ts"
import { formatList, oneLine } from "../../../lib/text/style.ts"
import { archiveWork, describeNestedRepository, fetchInto, hasProjects, type Origin } from "./git-origin.ts"
import { describeWorkOnMain, type Branch } from "./pushed-to-main.ts"
import type { IsStudent, Source } from "./source.ts"

const courseBranches = ["HEAD", "main", "master"]

/** Our copy of a repository. It is kept, so that its reflog remembers what was on `main` before a force push. */
export const mirrorOf = (address: string): string => join(stateFolder, "mirrors", hashOf(address).slice(0, 16))

/**
 * Fetches a class's shared repository, and returns each branch as one student's work.
 * @param scratch  a folder for archives of the branches
 * @throws UsageError if it cannot be fetched
 */
export function findInBranches(origin: Origin, scratch: string, isStudent: IsStudent): Source {
  const mirror = mirrorOf(origin.address)
  removeIfDamaged(mirror)

  const fetchError = fetchInto(mirror, origin, `+refs/heads/*:${remoteRef("*")}`)
  if (fetchError !== undefined) {
    throw new UsageError(`${origin.address} cannot be fetched, so nothing was collected: ${fetchError}`)
  }

  const refs = git(mirror, ["for-each-ref", "--format=%(objectname) %(refname:lstrip=3)", "refs/remotes/origin"])
  const branches = refs
    .split("\n")
    .map(parseRef)
    .filter(({ name }) => name !== "" && !courseBranches.includes(name))

  const work = branches.flatMap(({ commit, name }) => {
    if (!hasProjects(mirror, commit) && !isStudent(name)) return []

    const found = { authors: [{ student: name, id: null, email: null }], commit, repository: origin.address, name }
    const folder = archiveWork(mirror, commit, scratch)
    if (folder !== undefined) return [{ ...found, folder, incomplete: describeNestedRepository(mirror, commit) }]
    return [{ ...found, folder: join(scratch, commit), incomplete: `git cannot read commit ${commit}` }]
  })

  const others = branches.filter(({ name }) => !work.some((found) => found.name === name))
  const skipped = others.map(({ name }) => oneLine(name))
  const warnings = [...describeWorkOnMain(mirror, work), ...describeAuthors(mirror, work)]
  return { work, skipped, warnings, fetched: [origin.address], released: releasedOnMain(mirror) }
}

/** Checking a mirror can take seconds, so `--watch` does it once. Later damage is found by the next `grade`. */
const checkedMirrors = new Set<string>()

/** Git does not fetch an object again that it believes it has, so damage would count against the students' branches. */
function removeIfDamaged(mirror: string): void {
  if (checkedMirrors.has(mirror) || !existsSync(mirror)) return
  checkedMirrors.add(mirror)

  const isIntact = tryGit(mirror, ["--git-dir=.git", "fsck", "--no-dangling"]) !== undefined
  if (!isIntact) rmSync(mirror, { recursive: true, force: true })
}

/** The numbers of the projects whose reference solutions the kit on `main` has released to the students. */
function releasedOnMain(mirror: string): readonly number[] {
  try {
    return parseKit(git(mirror, ["show", `${remoteRef("main")}:${kitFile}`]), kitFile).released
  } catch {
    return [] // the repository is not a kit, or somebody has damaged the file, which grading can do without
  }
}

/**
 * Returns warnings about branches with several authors, and about authors with several branches. A student can push to
 * a classmate's branch by mistake, and the score would then be for the wrong person's work.
 */
function describeAuthors(mirror: string, branches: readonly Branch[]): readonly string[] {
  const authorsByBranch = new Map<string, readonly string[]>()
  const branchesByAuthor = new Map<string, readonly string[]>()

  for (const { name, commit } of branches) {
    const authors = authorsOfWork(mirror, commit)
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
function authorsOfWork(mirror: string, commit: string): readonly string[] {
  const ownCommits = ["--no-merges", "--ignore-missing", commit, "--not", ...courseBranches.map(remoteRef)]
  const log = tryGit(mirror, ["log", "--format=%an", ...ownCommits, "--", "projects"]) ?? ""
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
