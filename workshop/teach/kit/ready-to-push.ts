/**
 * Checks that a kit's repository is in a safe state before `workshop kit` changes it. The instructor will commit and
 * push afterwards, which must not hand out anything else by accident.
 */
import { formatProjects, kitFile, stages, type Stage } from "../../course/stages.ts"
import { CannotUpdate } from "../../course/update/update.ts"
import { git, remoteCommit, tryGit } from "../../lib/git.ts"
import { formatSome } from "../../lib/text/style.ts"
import { referencePaths } from "./releases.ts"

/**
 * Throws if the kit is on a branch that may be a student's, to which the instructor may have switched in order to read
 * it. `main` is allowed. So is a branch that has not been pushed yet, which must be the instructor's own.
 */
export function requireOwnBranch(kit: string): void {
  const branch = tryGit(kit, ["branch", "--show-current"])
  if (branch === undefined || branch === "main") return

  const isOnHost = remoteCommit(kit, branch) !== undefined
  if (isOnHost) {
    throw new CannotUpdate(`${kit} is on the branch ${branch}, which may be a student's. Run git switch main there`)
  }
}

/**
 * Throws if the kit has a released solution that is not committed yet. An instructor who has released the wrong project
 * may release the right one next, and would then commit both. This looks at the files in `solutions/`, and not at
 * `kit.json`, since `git restore` and `git reset --hard` undo `kit.json` but leave new files behind.
 * @param exempt  the projects that are meant to be committed now
 */
export function requireReleasesCommitted(kit: string, exempt: readonly Stage[] = []): void {
  const untracked = tryGit(kit, ["ls-files", "--others", "--exclude-standard", "--", "solutions"]) ?? ""
  const staged = tryGit(kit, ["diff", "--name-only", "--cached", "--diff-filter=A", "--", "solutions"]) ?? ""
  const newFiles = `${untracked}\n${staged}`.split("\n")

  const isPending = (stage: Stage): boolean => referencePaths(stage).some((path) => newFiles.includes(path))
  const pending = stages.filter((stage) => !exempt.includes(stage) && isPending(stage))
  if (pending.length === 0) return

  throw new CannotUpdate(
    `${kit} has a solution to ${formatProjects(pending)}, which is not committed. ` +
      "If you did not mean to release it, or have undone that, run git stash --include-untracked there. " +
      `Otherwise, add solutions/ and ${kitFile} there, and commit`,
  )
}

/**
 * Throws if the kit has uncommitted changes. The instructor may have tried to solve a project there, and students must
 * not get that work.
 */
export function requireNoChanges(kit: string): void {
  const changed = git(kit, ["diff", "--name-only", "HEAD"])
  const staged = git(kit, ["diff", "--name-only", "--cached"])
  const paths = [...new Set(`${changed}\n${staged}`.split("\n"))].filter((path) => path !== "")
  if (paths.length === 0) return

  throw new CannotUpdate(
    `${kit} has uncommitted changes to ${formatSome(paths)}. ` +
      "Run git stash there to set them aside. Commit only what students should get",
  )
}
