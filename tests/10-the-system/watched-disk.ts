import fs from "node:fs"
import { syncBuiltinESMExports } from "node:module"
import { resolve } from "node:path"
import type { After } from "#suite"

const { openSync, writeSync, writevSync, fsyncSync, fdatasyncSync, writeFileSync, appendFileSync } = fs
const real = { openSync, writeSync, writevSync, fsyncSync, fdatasyncSync, writeFileSync, appendFileSync }

/** The disk used by the servers in this process. It counts syncs and can be made to fail for selected files. */
export class WatchedDisk {
  /** The number of syncs so far, regardless of which function caused them. */
  syncs = 0
  /** The files and folders that were synced. */
  readonly synced = new Set<string>()
  /** Whether writing to the given file fails. */
  failing: (path: string) => boolean = () => false
  readonly #paths = new Map<unknown, string>()
  /** Files opened in a mode that syncs every write. */
  readonly #direct = new Set<unknown>()

  static watch(after: After): WatchedDisk {
    const disk = new WatchedDisk()
    after(() => {
      install(real)
    })
    const synced = (): boolean => true
    const direct = (file: unknown): boolean => disk.#direct.has(file)
    const flushed = (_file: unknown, _data: unknown, options: unknown): boolean =>
      typeof options === "object" && options !== null && "flush" in options && options.flush === true
    install({
      openSync: (path: fs.PathLike, flags: fs.OpenMode = "r", mode?: fs.Mode) => {
        const fd = openSync(path, flags, mode)
        disk.#opened(fd, path, flags)
        return fd
      },
      fsyncSync: disk.#wrap(fsyncSync, synced),
      fdatasyncSync: disk.#wrap(fdatasyncSync, synced),
      writeSync: disk.#wrap(writeSync, direct),
      writevSync: disk.#wrap(writevSync, direct),
      writeFileSync: disk.#wrap(writeFileSync, flushed),
      appendFileSync: disk.#wrap(appendFileSync, flushed),
    })
    return disk
  }

  #opened(fd: number, path: fs.PathLike, flags: fs.OpenMode): void {
    const { O_SYNC, O_DSYNC } = fs.constants
    this.#paths.set(fd, String(path))
    if (typeof flags === "number" ? (flags & (O_SYNC | O_DSYNC)) !== 0 : flags.includes("s")) this.#direct.add(fd)
    else this.#direct.delete(fd)
  }

  /** @param isSynced  whether a call with the given arguments syncs the file */
  #wrap(call: (...args: never[]) => unknown, isSynced: (...args: readonly unknown[]) => boolean) {
    return (...args: readonly unknown[]): unknown => {
      const path = this.#paths.get(args[0]) ?? String(args[0])
      if (this.failing(path)) throw Object.assign(new Error(`ENOSPC: no space left, ${path}`), { code: "ENOSPC" })
      const result: unknown = Reflect.apply(call, undefined, args)
      if (!isSynced(...args)) return result
      this.syncs++
      this.synced.add(resolve(path))
      return result
    }
  }
}

/** Replaces `node:fs` functions, even for modules that have imported them by name. */
function install(functions: Readonly<Record<keyof typeof real, unknown>>): void {
  Object.assign(fs, functions)
  syncBuiltinESMExports()
}
