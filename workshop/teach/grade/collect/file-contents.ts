/** The bytes of a file that may be too large to read at once. */
import { closeSync, openSync, readFileSync, readSync, statSync, type PathLike } from "node:fs"

export interface FileContents {
  readonly size: number
  readonly read: () => Buffer
  /** Reads from the start each time. No piece is empty. */
  readonly pieces: () => Iterable<Buffer>
}

/** Deflate expands by a factor of up to 1,032, so one such piece gives at most 68 MB. */
const pieceBytes = 2 ** 16

export function onDisk(path: PathLike): FileContents {
  function* pieces(): Generator<Buffer> {
    const descriptor = openSync(path, "r")
    try {
      for (;;) {
        const piece = Buffer.allocUnsafe(pieceBytes)
        const length = readSync(descriptor, piece)
        if (length === 0) return
        yield piece.subarray(0, length)
      }
    } finally {
      closeSync(descriptor)
    }
  }

  return { size: statSync(path).size, read: () => readFileSync(path), pieces }
}

export function inMemory(bytes: Buffer): FileContents {
  function* pieces(): Generator<Buffer> {
    for (let start = 0; start < bytes.length; start += pieceBytes) yield bytes.subarray(start, start + pieceBytes)
  }

  return { size: bytes.length, read: () => bytes, pieces }
}

export function firstPieceOf(contents: FileContents): Buffer {
  const [first = Buffer.alloc(0)] = contents.pieces()
  return first
}
