/**
 * Maintains a kit's git history. Whenever `workshop kit` generates the kit's files, it commits exactly those files,
 * without any changes that the instructor has made in the kit. The parent is the previous commit of that kind. By
 * comparing with these commits, an update can tell which files the instructor has changed.
 */
import { git, reasonOf } from "../../lib/git.ts"
import type { Files } from "../../lib/files.ts"
import { commitTree, treeFrom } from "../../course/update/update.ts"

const messages = { first: "Initial workshop files", later: "Updated workshop files" }

/** Creates a git repository with one commit. Returns git's error message on failure. */
export function initRepository(out: string, files: Files, repositoryUrl: string | undefined): string | undefined {
  try {
    git(out, ["init", "-b", "main"])
    if (repositoryUrl !== undefined) git(out, ["remote", "add", "--", "origin", repositoryUrl])
    addAll(out, out, files, {})
    git(out, ["commit", "-qm", messages.first])
    return undefined
  } catch (error) {
    return reasonOf(error)
  }
}

/**
 * Records the files in `folder` as the kit's next version, without changing any branch.
 * @returns the commit
 */
export function commitKitFiles(kit: string, folder: string, files: Files): string {
  const byMessage = Object.values(messages).map((text) => `--grep=^${text}$`)
  const last = git(kit, ["log", "-1", "--format=%H", "--topo-order", ...byMessage])

  // If no commit has one of our messages, the instructor made the first commit by hand. That commit is then the parent.
  const first = git(kit, ["rev-list", "--max-parents=0", "HEAD"]).split("\n").at(-1) ?? ""

  const tree = treeFrom(kit, (index) => addAll(kit, folder, files, { index }))
  return commitTree(kit, tree, [last === "" ? first : last], messages.later)
}

/** Stages all files in `folder`. Scripts are marked as executable explicitly, since Windows does not record that. */
function addAll(repository: string, folder: string, files: Files, options: { readonly index?: string }): void {
  const scripts = [...files].filter(([, content]) => isExecutableScript(content)).map(([path]) => path)
  git(repository, ["--work-tree", folder, "add", "--all"], options)
  git(repository, ["--work-tree", folder, "update-index", "--chmod=+x", "--", ...scripts], options)
}

export const isExecutableScript = (content: string | Uint8Array): boolean =>
  typeof content === "string" && content.startsWith("#!")
