import { execFileSync } from "node:child_process"

/**
 * Runs git in a folder and returns its output. If this command was called from a git hook, the hook's repository is ignored.
 * @param index  a file to use as the index, so that the user's index is not modified
 * @throws Error whose message ends with git's error message
 */
export function git(cwd: string, args: readonly string[], index?: string): string {
  const env = { ...process.env, GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: index }
  return execFileSync("git", args, { cwd, env, encoding: "utf8", stdio: "pipe" }).trim()
}
