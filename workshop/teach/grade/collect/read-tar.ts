/** Reads a tar file piece by piece, so that the files that we skip, such as `node_modules`, take no memory. */
import { Gunzip } from "minizlib"
import { Parser, type ReadEntry } from "tar"
import { damaged, failAsDamaged, formatsOf, tarBlockBytes } from "./archive-formats.ts"
import { decompress } from "./decompress.ts"
import { addToTotal, type UnpackTotals } from "./read-limits.ts"
import type { FileTest, SubmittedFile } from "./submitted-file.ts"

interface TarOptions {
  readonly isCompressed: boolean
  readonly wanted: (path: string) => boolean
  readonly mayBeRead: FileTest
  readonly unpacked: UnpackTotals
}

export function readTar(
  stored: Iterable<Buffer>,
  { isCompressed, wanted, mayBeRead, unpacked }: TarOptions,
): readonly SubmittedFile[] {
  const found: SubmittedFile[] = []

  const parser = new Parser({
    strict: true,
    onReadEntry: (entry) => {
      const { path, size, type, mtime } = entry
      addToTotal(unpacked, 1, isCompressed ? 0 : size) // `gunzip` counts the bytes

      if (type === "Directory" || !wanted(path)) {
        entry.resume()
        return
      }

      const read = mayBeRead(entry) ? keepContents(entry) : dropContents(entry)
      const isOrdinary = type === "File" || type === "OldFile"
      found.push({ path, size, time: mtime?.getTime() ?? 0, read: isOrdinary ? read : null })
    },
  })
  parser.on("error", failAsDamaged)

  let lastBlock: Buffer | undefined
  for (const piece of isCompressed ? gunzip(stored, unpacked) : stored) {
    // The library would decompress a file that also begins like a compressed one, and our limit would not apply.
    if (!lastBlock && formatsOf(piece).join() !== "tar") throw new Error(notAnArchive)

    parser.write(piece)
    lastBlock = Buffer.concat([lastBlock ?? Buffer.alloc(0), piece.subarray(-tarBlockBytes)]).subarray(-tarBlockBytes)
  }
  if (!lastBlock) throw new Error(notAnArchive)
  parser.end()

  // A file that was cut off between two entries is valid, except that it lacks the empty block at the end.
  if (lastBlock.some((byte) => byte !== 0)) throw new Error(damaged)
  return found
}

/** Each piece is copied, since it would otherwise keep the skipped files around it in memory. */
function keepContents(entry: ReadEntry): () => Buffer {
  const pieces: Buffer[] = []
  entry.on("data", (piece) => pieces.push(Buffer.from(piece)))
  return () => Buffer.concat(pieces)
}

function dropContents(entry: ReadEntry): () => Buffer {
  entry.resume()
  return () => {
    throw new Error("its contents were not kept")
  }
}

const notAnArchive = "it is neither a zip file nor a tar file"

function gunzip(stored: Iterable<Buffer>, unpacked: UnpackTotals): Iterable<Buffer> {
  const stream = new Gunzip({})
  stream.on("data", (piece) => addToTotal(unpacked, 0, piece.length))
  return decompress(stream, stored)
}
