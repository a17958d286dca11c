/** Runs git as a child process. */
import { execFileSync } from "node:child_process"

const maxOutputBytes = 256 * 2 ** 20

interface GitOptions {
  /** A file to use as the index, so that the user's index is not modified. */
  readonly index?: string
  readonly input?: string
  /** If set, git is stopped after this time, and fails where it would ask for a password. */
  readonly timeoutMs?: number
  /** Whether git runs apart from the terminal, which otherwise sends Ctrl-C to git as well as to this process. */
  readonly isDetached?: boolean
}

/** On Windows, a hidden process has a console of its own. Elsewhere, a detached one has its own session. */
const detachment = (): object => (process.platform === "win32" ? { windowsHide: true } : { detached: true })

/**
 * Runs git in a folder and returns its output. If this process was started by a git hook, the hook's repository is
 * ignored.
 * @throws Error whose message ends with git's error message
 */
export function git(cwd: string, args: readonly string[], options: GitOptions = {}): string {
  const { index, input, timeoutMs, isDetached = false } = options
  const env = { ...process.env, GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: index }
  return execFileSync("git", args, {
    cwd,
    env: timeoutMs === undefined ? env : { ...env, GIT_TERMINAL_PROMPT: "0" },
    input,
    timeout: timeoutMs,
    encoding: "utf8",
    stdio: "pipe",
    maxBuffer: maxOutputBytes,
    ...(isDetached && detachment()),
  }).trim()
}

/** Like `git`, but returns `undefined` if it fails. */
export function tryGit(cwd: string, args: readonly string[]): string | undefined {
  try {
    return git(cwd, args)
  } catch {
    return undefined
  }
}

/** The full name under which a clone keeps a branch of its `origin`. */
export const remoteRef = (branch: string): string => `refs/remotes/origin/${branch}`

/** The commit at which a branch of `origin` was last fetched, or `undefined` if it never was. */
export function remoteCommit(clone: string, branch: string): string | undefined {
  return tryGit(clone, ["rev-parse", "--verify", "--quiet", remoteRef(branch)])
}

/** The reason that git gave for an error, in one line. */
export function reasonOf(error: unknown): string {
  const text = error instanceof Error ? error.message : String(error)
  const fatalError = /^(?:fatal|error): (.*)/m.exec(text)?.[1]
  const lastLine = text.trim().split("\n").at(-1) ?? ""
  return fatalError ?? lastLine
}
