/** Provided: a folder in memory that can lose power. */
import type { Folder } from "../../../../../../projects/10-the-system/contract.ts"

interface File {
  /** What a program reads, which comes from the operating system's cache. */
  readonly cached: Buffer
  /** What the file held at its last fsync. */
  readonly synced: Buffer
}

const emptyFile: File = { cached: Buffer.alloc(0), synced: Buffer.alloc(0) }

/** Only the files' contents need an fsync here. Their names are on the disk at once. */
export class MemoryDisk {
  readonly #files = new Map<string, File>()

  /** @param onChange  called after each call that changes something, with a description such as "fsynced n1.journal" */
  open(onChange: (what: string) => void): Folder {
    const files = this.#files
    const fileAt = (name: string): File => files.get(name) ?? emptyFile

    const put = (name: string, cached: Buffer, what: string): void => {
      files.set(name, { ...fileAt(name), cached })
      onChange(what)
    }

    return {
      list: () => [...files.keys()],
      read: (name) => Buffer.from(this.#existing(name).cached),
      write: (name, bytes) => put(name, Buffer.from(bytes), `written ${name}`),
      append: (name, bytes) => put(name, Buffer.concat([fileAt(name).cached, bytes]), `appended to ${name}`),
      truncate: (name, length) => put(name, fileAt(name).cached.subarray(0, length), `truncated ${name}`),
      fsync: (name) => {
        const { cached } = fileAt(name)
        files.set(name, { cached, synced: cached })
        onChange(`fsynced ${name}`)
      },
      rename: (from, to) => {
        const file = this.#existing(from)
        files.delete(from)
        files.set(to, file)
        onChange(`renamed ${from} to ${to}`)
      },
      remove: (name) => {
        files.delete(name)
        onChange(`removed ${name}`)
      },
      fsyncFolder: () => undefined,
      close: () => undefined,
    }
  }

  /** Returns the disk that a server would find if the power failed now. This one stays as it is. */
  afterPowerFailure(): MemoryDisk {
    const disk = new MemoryDisk()
    for (const [name, file] of this.#files) {
      const bytes = survivingBytes(file)
      disk.#files.set(name, { cached: bytes, synced: bytes })
    }
    return disk
  }

  #existing(name: string): File {
    const file = this.#files.get(name)
    if (!file) throw new Error(`${name} does not exist`)
    return file
  }
}

/** What was fsynced survives. So does the first half of what has been appended since, which makes a torn write. */
function survivingBytes({ cached, synced }: File): Buffer {
  const hasOnlyGrown = cached.subarray(0, synced.length).equals(synced)
  if (!hasOnlyGrown) return synced

  const appended = cached.length - synced.length
  return cached.subarray(0, synced.length + Math.floor(appended / 2))
}
