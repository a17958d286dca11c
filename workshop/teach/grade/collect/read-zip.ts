/** Reads only those parts of a zip file that are needed, so that the files that we skip take no memory. */
import { crc32 } from "node:zlib"
import { InflateRaw } from "minizlib"
import { damaged } from "./archive-formats.ts"
import { decompress } from "./decompress.ts"
import { piecesOf, type FileContents } from "./file-contents.ts"
import { decodeName } from "./file-names.ts"
import type { UnpackTotals } from "./read-limits.ts"
import type { SubmittedFile } from "./submitted-file.ts"
import { readDirectory, type ZipEntry } from "./zip-directory.ts"

/** Unix programs store a file's type in the top four bits of its zip attributes: see `S_IFLNK` in stat(2). */
const symbolicLinkType = 0o12

export function readZip(
  archive: FileContents,
  wanted: (path: string) => boolean,
  unpacked: UnpackTotals,
): readonly SubmittedFile[] {
  return readDirectory(archive, unpacked).flatMap((entry) => {
    const { header } = entry
    const storedPath = decodeName(header.fileNameRaw, "cp850") // as Windows writes it in western countries
    const path = storedPath.replaceAll("\\", "/") // some Windows programs write backslashes
    if (path.endsWith("/") || !wanted(path)) return []

    const time = header.getLastModDate({ forceDosFormat: true }).getTime()
    const file = { path, storedPath, size: header.uncompressedSize, time }
    if (header.externalFileAttributes >>> 28 === symbolicLinkType) return { ...file, read: null }

    const pieces = () => unpackEntry(archive, entry)
    return { ...file, pieces, read: () => Buffer.concat([...pieces()]) }
  })
}

function* unpackEntry(archive: FileContents, { header, start }: ZipEntry): Generator<Buffer> {
  if (header.isEncrypted()) throw new Error("it needs a password")
  if (!header.canDecodeFileData()) throw new Error("it is not compressed with Deflate, the usual method for zip files")

  const stored = piecesOf(archive, start, start + header.compressedSize)
  const isDeflated = header.isCompressed() && header.compressedSize > 0
  let size = 0
  let checksum = 0

  for (const piece of isDeflated ? decompress(new InflateRaw({}), stored) : stored) {
    size += piece.length
    if (size > header.uncompressedSize) throw new Error(damaged) // our limits rely on the stated size

    checksum = crc32(piece, checksum)
    yield piece
  }

  if (size !== header.uncompressedSize || checksum !== header.crc32) throw new Error(damaged)
}
