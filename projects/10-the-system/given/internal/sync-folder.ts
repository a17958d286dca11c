import { closeSync, fsyncSync, mkdirSync, openSync } from "node:fs"
import { dirname, resolve } from "node:path"

/**
 * Given. Puts a folder's list of names on disk. Syncing a file saves only its contents: after a power failure, a new
 * file may be gone unless its folder was synced too.
 */
export function syncFolder(path: string): void {
  if (process.platform === "win32") return // Windows cannot sync a folder

  const handle = openSync(path, "r")
  try {
    fsyncSync(handle)
  } finally {
    closeSync(handle)
  }
}

/** Given. Creates a folder and any missing folders above it, so that they survive a power failure. */
export function makeFolder(path: string): void {
  const whole = resolve(path)
  const outermostNew = mkdirSync(whole, { recursive: true })
  if (outermostNew === undefined) return

  // Each new folder's name is stored in its parent, so sync the parents, from the innermost outwards.
  for (let made = whole; made.length >= outermostNew.length; made = dirname(made)) syncFolder(dirname(made))
}

/**
 * Given. Node names the file only if opening it fails. This adds it to errors from reading, writing and syncing too.
 */
export function withPathInErrors<T>(path: string, work: () => T): T {
  try {
    return work()
  } catch (error) {
    if (error instanceof Error && "syscall" in error && !("path" in error)) error.message += ` '${path}'`
    throw error
  }
}
