/** After `kit` has changed a kit, the instructor commits and pushes. That must hand out nothing else. */
import { parseKit, readKit } from "../../course/sealed/kit-info.ts"
import { formatProjects, kitFile, stagesOf, type Stage } from "../../course/stages.ts"
import { CannotUpdate } from "../../course/update/update.ts"
import { git, tryGit } from "../../lib/git.ts"
import { formatSome } from "../../lib/text/style.ts"

/**
 * An instructor may have switched to a student's branch to read it. A branch that is not on the code host yet is their
 * own, such as one for a pull request.
 */
export function requireOwnBranch(kit: string): void {
  const branch = tryGit(kit, ["branch", "--show-current"])
  if (branch === undefined || branch === "main") return

  const isOnHost = tryGit(kit, ["rev-parse", "--verify", "--quiet", `refs/remotes/origin/${branch}`]) !== undefined
  if (isOnHost) {
    throw new CannotUpdate(`${kit} is on the branch ${branch}, which may be a student's. Run git switch main there`)
  }
}

/**
 * An instructor who has typed the wrong number may release the right one next, and would then commit both.
 * @param wanted  the projects that are being released now
 */
export function requireReleasesCommitted(kit: string, wanted: readonly Stage[] = []): void {
  const inLastCommit = tryGit(kit, ["show", `HEAD:./${kitFile}`])
  if (inLastCommit === undefined) return

  const committed = parseKit(inLastCommit, kitFile).released
  const released = stagesOf(readKit(kit)?.released ?? [])
  const others = released.filter((stage) => !committed.includes(stage.n) && !wanted.includes(stage))
  if (others.length === 0) return

  throw new CannotUpdate(
    `${kit} has our solution to ${formatProjects(others)}, which is not committed. ` +
      "If students should not get it yet, run git stash --include-untracked there. " +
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
