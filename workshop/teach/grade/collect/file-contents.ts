/** The bytes of a file that may be too large to read at once. */
import { closeSync, openSync, readSync, statSync, type PathLike } from "node:fs"
import { sha256 } from "#host/files"

export interface FileContents {
  readonly size: number
  /** Reads a range, or as much of it as there is. The default is the whole file. */
  readonly read: (start?: number, end?: number) => Buffer
}

export function onDisk(path: PathLike): FileContents {
  const { size } = statSync(path)

  function read(start = 0, end = size): Buffer {
    if (start >= size) return Buffer.alloc(0)

    const bytes = Buffer.allocUnsafe(Math.min(end, size) - start)
    const descriptor = openSync(path, "r")
    try {
      return bytes.subarray(0, readSync(descriptor, bytes, { position: start }))
    } finally {
      closeSync(descriptor)
    }
  }

  return { size, read }
}

export function inMemory(bytes: Buffer): FileContents {
  return { size: bytes.length, read: (start, end) => bytes.subarray(start, end) }
}

/** Deflate expands by a factor of up to 1,032, so one such piece gives at most 68 MB. */
const pieceBytes = 2 ** 16

export function* piecesOf({ size, read }: FileContents, start = 0, end = size): Generator<Buffer> {
  for (let from = start; from < end; from += pieceBytes) yield read(from, Math.min(from + pieceBytes, end))
}

/** Gives the same result as `hashOf(contents.read())`, piece by piece. */
export function digestOf(contents: FileContents): string {
  function* parts(): Generator<string | Buffer> {
    yield `\0${contents.size}\0`
    yield* piecesOf(contents)
  }

  return sha256(parts())
}
