import { closeSync, fsyncSync, mkdirSync, openSync } from "node:fs"
import { dirname, resolve } from "node:path"

/**
 * Provided. Puts a folder's list of names on disk. Fsyncing a file saves only its contents: after a power failure, a
 * new file may be gone unless its folder was fsynced too.
 */
export function fsyncFolder(path: string): void {
  if (process.platform === "win32") return // Windows cannot fsync a folder

  const handle = openSync(path, "r")
  try {
    fsyncSync(handle)
  } finally {
    closeSync(handle)
  }
}

/** Provided. Creates a folder and any missing folders above it, so that they survive a power failure. */
export function makeFolder(path: string): void {
  const whole = resolve(path)
  const outermostNew = mkdirSync(whole, { recursive: true })
  if (outermostNew === undefined) return

  // Each new folder's name is stored in its parent, so fsync the parents, from the innermost outwards.
  for (let made = whole; made.length >= outermostNew.length; made = dirname(made)) fsyncFolder(dirname(made))
}

/**
 * Provided. Runs `work`, and adds `path` to the message of any file system error that lacks it. Node names the file if
 * opening it fails, but not if reading, writing or fsyncing does.
 */
export function withPathInErrors<T>(path: string, work: () => T): T {
  try {
    return work()
  } catch (error) {
    if (error instanceof Error && "syscall" in error && !("path" in error)) error.message += ` '${path}'`
    throw error
  }
}
