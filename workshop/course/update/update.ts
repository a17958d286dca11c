/** Brings a repository up to date with the course, in one commit, whatever branch it is on and whatever its history. */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { git, reasonOf, tryGit } from "../../lib/git.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { planUpdate, type UpdatePlan } from "./plan.ts"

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

  // For `git update-index`, mode 0 removes a path. The dummy hash must be as long as a real one.
  const removal = { mode: "0", hash: "0".repeat(courseCommit.length) }
  const input = [...plan.changes].map(([path, { mode, hash } = removal]) => `${mode} ${hash}\t${path}\0`).join("")
  const stageChanges = (options: { readonly index?: string }): void => {
    git(repository, ["update-index", "-z", "--index-info"], { ...options, input })
  }

  // Build the commit in a temporary index, so that it includes nothing that the student has staged.
  const tree = treeFrom(repository, (index) => {
    git(repository, ["read-tree", "HEAD"], { index })
    stageChanges({ index })
  })
  const commit = commitFor(repository, tree, courseCommit)

  // If this is interrupted, every file is still a version from the course, so the next update finishes the job.
  stageChanges({}) // now in the real index
  const written: string[] = []
  for (const [path, version] of plan.changes) {
    if (version) written.push(`${path}\0`)
    else rmSync(join(repository, path), { force: true })
  }
  git(repository, ["checkout-index", "--force", "--index", "-z", "--stdin"], { input: written.join("") })

  git(repository, ["update-ref", "-m", "workshop update", "HEAD", commit])
  return plan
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
