import {
  close,
  closeSync,
  fdatasyncSync,
  fstatSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  writeSync,
} from "node:fs"
import { join } from "node:path"
import type { Folder } from "../contract.ts"
import { makeFolder, withPathInErrors, fsyncFolder } from "./internal/fsync-folder.ts"
import { isLock } from "./lock.ts"

export interface Listeners {
  /**
   * Called after each fsync. A long write is split into parts, each followed by an fsync, so other work can run between
   * the parts.
   */
  readonly onFsync?: (() => void) | undefined
  /** Called when `truncate` removes bytes from the end of a file. */
  readonly onDrop?: (name: string, bytes: number) => void
}

/**
 * Provided. Opens a folder on a real disk, and creates it if it is missing. The calls are synchronous, which is faster
 * than using promises.
 */
export function openFolder(path: string, { onFsync, onDrop }: Listeners = {}): Folder {
  try {
    makeFolder(path)
  } catch (cause) {
    throw new Error(`cannot create the folder ${path}: ${String(cause)}`, { cause })
  }

  const open = new Map<string, number>()
  const handleOf = (name: string): number => {
    const handle = open.get(name) ?? openSync(join(path, name), "a+")
    open.set(name, handle)
    return handle
  }

  const closeFile = (name: string): void => {
    const handle = open.get(name)
    if (handle !== undefined) closeSync(handle)
    open.delete(name)
  }

  const append = (name: string, bytes: Uint8Array): void => {
    const handle = handleOf(name)
    withPathInErrors(join(path, name), () => {
      let written = 0
      while (written < bytes.length) written += writeSync(handle, bytes, written)
    })
  }

  const truncate = (name: string, length: number): void => {
    handleOf(name) // creates the file
    truncateSync(join(path, name), length) // Windows cannot truncate through a handle that appends
  }

  return {
    list: () =>
      readdirSync(path, { withFileTypes: true })
        .filter((entry) => !entry.isDirectory() && !isLock(entry.name))
        .map(({ name }) => name),
    read: (name) => withPathInErrors(join(path, name), () => readFileSync(join(path, name))),
    write: (name, bytes) => {
      truncate(name, 0)
      append(name, bytes)
    },
    append,
    truncate: (name, length) => {
      const { size } = fstatSync(handleOf(name))
      truncate(name, length)
      if (size > length) onDrop?.(name, size - length)
    },
    rename: (from, to) => {
      closeFile(from)
      const replaced = open.get(to)
      // Windows cannot rename over an open file.
      if (process.platform === "win32") closeFile(to)

      open.delete(to)
      renameSync(join(path, from), join(path, to))
      // The old file is removed when it is closed. That is slow for a large file, so it is done on another thread.
      if (replaced !== undefined && process.platform !== "win32") close(replaced)
    },
    remove: (name) => {
      closeFile(name)
      rmSync(join(path, name), { force: true })
    },
    fsync: (name) => {
      withPathInErrors(join(path, name), () => {
        fdatasyncSync(handleOf(name))
      })
      onFsync?.()
    },
    fsyncFolder: () => {
      fsyncFolder(path)
    },
    close: () => {
      for (const name of [...open.keys()]) closeFile(name)
    },
  }
}
