/** Git repositories that students push to. */
import { writeFiles } from "../../../lib/files.ts"
import { git } from "../../../lib/git.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { logFile } from "./uploads.ts"

/** Commits a text as project 4 on a branch, which is what a push does to a hosted repository. */
export function pushTo(host: string, branch: string, text: string): void {
  const isNew = git(host, ["branch", "--list", branch]) === ""
  git(host, ["switch", "--quiet", ...(isNew ? ["--orphan", branch] : [branch])])

  writeFiles(host, [[logFile, text]])
  git(host, ["add", "--all"])
  git(host, ["commit", "--quiet", "--message", "work", `--author=${branch} <${branch}@example.edu>`])
}

/** Creates a repository whose `main` has this text as project 4. */
export function makeHost(text: string): string {
  const host = makeFolder()
  git(host, ["init", "--quiet"])
  pushTo(host, "main", text)
  return host
}

/** Clones a branch into `folder`, under the given name. */
export function cloneInto(folder: string, name: string, host: string, branch = "main"): void {
  git(folder, ["clone", "--quiet", "--branch", branch, host, name])
}
