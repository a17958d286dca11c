/** After `kit` has changed a kit, the instructor commits and pushes. That must hand out nothing else. */
import { formatProjects, kitFile, stages, type Stage } from "../../course/stages.ts"
import { CannotUpdate } from "../../course/update/update.ts"
import { git, remoteCommit, tryGit } from "../../lib/git.ts"
import { formatSome } from "../../lib/text/style.ts"
import { referencePaths } from "./contents.ts"

/**
 * An instructor may have switched to a student's branch to read it. A branch that is not on the code host yet is their
 * own, such as one for a pull request.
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
 * An instructor who has typed the wrong number may release the right one next, and would then commit both. The files
 * decide, and not `kit.json`, since `git restore` and `git reset --hard` undo only that file.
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

/** An instructor may have tried a project in the kit. */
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
