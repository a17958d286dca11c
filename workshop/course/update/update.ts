/** Brings a repository up to date with the course, in one commit, whatever branch it is on and whatever its history. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { withoutInterrupts } from "../../lib/clean-up.ts"
import { git, reasonOf, tryGit } from "../../lib/git.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { planUpdate, type UpdatePlan } from "./plan.ts"

/** The key in git's configuration that stores the course's URL, once the student has typed it. */
export const addressSetting = "workshop.course"

/**
 * Thrown if the state of the git repository prevents an update. The exit code is 1, because the command was used
 * correctly.
 */
export class CannotUpdate extends UsageError {
  override readonly exitCode = 1
}

/** Throws unless the folder is the top of a repository that can take a new commit. */
export function requireReadyToCommit(repository: string): void {
  // In a subfolder of a repository, the output begins with that folder's path.
  const head = tryGit(repository, ["rev-parse", "--show-prefix", "--verify", "--quiet", "HEAD"])
  if (head === undefined || head.includes("/")) {
    throw new CannotUpdate(`${repository} is not a git repository with a commit. Updates need one, made by git clone`)
  }

  const isMerging = ["MERGE_HEAD", "CHERRY_PICK_HEAD"].some((name) =>
    tryGit(repository, ["rev-parse", "--verify", "--quiet", name]),
  )
  if (isMerging || git(repository, ["ls-files", "--unmerged"]) !== "") {
    throw new CannotUpdate("git is in the middle of a merge. Finish it first: git status says how")
  }
}

/**
 * Replaces the files that have not been changed here, and commits only those. Other changes stay as they are, committed
 * or not.
 * @param courseCommit  the course's latest commit. It becomes a parent of the new commit, so that every clone has the
 *   original skeletons
 * @param isGenerated  selects the files that are replaced even if they were changed
 */
export function applyUpdate(
  repository: string,
  courseCommit: string,
  isGenerated: (path: string) => boolean = () => false,
): UpdatePlan {
  const plan = planUpdate(repository, courseCommit, isGenerated)
  if (plan.changes.size === 0) return plan

  // Build the commit in a temporary index, so that it includes nothing that the student has staged.
  const tree = treeFrom(repository, (index) => {
    git(repository, ["read-tree", "HEAD"], { index })
    git(repository, stageEntries, { index, input: indexEntriesFor(plan, courseCommit) })
  })
  const commit = commitFor(repository, tree, courseCommit)

  // With half of its files updated, the command might not start, and then it could not finish the update either.
  withoutInterrupts(() => {
    checkOut(repository, plan, commit)
  })
  return plan
}

const stageEntries = ["update-index", "-z", "--index-info"]

/** The input for `stageEntries`. Mode 0 removes a path, with a dummy hash that must be as long as a real one. */
function indexEntriesFor({ changes }: UpdatePlan, anyHash: string): string {
  const removal = { mode: "0", hash: "0".repeat(anyHash.length) }
  return [...changes].map(([path, { mode, hash } = removal]) => `${mode} ${hash}\t${path}\0`).join("")
}

/** Makes the planned changes in the index and on disk, and moves `HEAD` to the commit that has them. */
function checkOut(repository: string, plan: UpdatePlan, commit: string): void {
  const runGit = (args: readonly string[], input = ""): string => git(repository, args, { input, isDetached: true })

  runGit(stageEntries, indexEntriesFor(plan, commit))

  const written: string[] = []
  for (const [path, version] of plan.changes) {
    if (version) written.push(`${path}\0`)
    else rmSync(join(repository, path), { force: true })
  }
  runGit(["checkout-index", "--force", "--index", "-z", "--stdin"], written.join(""))

  runGit(["update-ref", "-m", "workshop update", "HEAD", commit])
}

/** Returns the tree that `fill` puts into an empty index. */
export function treeFrom(repository: string, fill: (index: string) => void): string {
  const folder = mkdtempSync(join(tmpdir(), "workshop-index-"))
  try {
    const index = join(folder, "index")
    fill(index)
    return git(repository, ["write-tree"], { index })
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/**
 * Returns the commit that `HEAD` moves to. For a student without commits of their own, that is the course's commit
 * itself, as in a fast-forward. Otherwise, it is a new commit with this tree.
 */
function commitFor(repository: string, tree: string, courseCommit: string): string {
  const isAncestor = (a: string, b: string) => tryGit(repository, ["merge-base", "--is-ancestor", a, b]) !== undefined
  if (isAncestor("HEAD", courseCommit) && tree === git(repository, ["rev-parse", `${courseCommit}^{tree}`])) {
    return courseCommit
  }

  const parents = isAncestor(courseCommit, "HEAD") ? ["HEAD"] : ["HEAD", courseCommit]
  return commitTree(repository, tree, parents, "Update from the course")
}

export function commitTree(repository: string, tree: string, parents: readonly string[], message: string): string {
  try {
    return git(repository, ["commit-tree", tree, ...parents.flatMap((parent) => ["-p", parent]), "-m", message])
  } catch (error) {
    throw new CannotUpdate(`git cannot commit (${reasonOf(error)}). Check git config user.name and user.email`)
  }
}
