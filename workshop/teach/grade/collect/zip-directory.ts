/** Reads the directory of a zip file, which is at its end, without reading the files that it lists. */
import { fromRandomAccessReader, RandomAccessReader, type Entry, type LocalFileHeader, type ZipFile } from "yauzl"
import { damaged, failAsDamaged } from "./archive-formats.ts"
import type { FileContents } from "./file-contents.ts"
import { addToTotal, type UnpackTotals } from "./read-limits.ts"

export interface ZipEntry {
  readonly header: Entry
  /** The position of the file's stored bytes in the archive. */
  readonly start: number
}

/** The records that end a directory: see sections 4.3.14 and 4.3.16 of PKWARE's APPNOTE.TXT. */
const endRecord = { signature: "PK\x05\x06", bytes: 22, commentLengthAt: 20, maxCommentBytes: 0xffff }
const zip64EndSignature = "PK\x06\x06"
const signatureBytes = 4

/**
 * No checksum covers the directory, so damage there could rename or hide a file. We therefore require that it ends
 * after the stated number of entries, and that each name is the same as the one in front of the file's bytes.
 */
export function readDirectory(archive: FileContents, unpacked: UnpackTotals): readonly ZipEntry[] {
  const reader = new SynchronousReader(archive)
  const size = sizeWithoutPadding(archive)

  // If it decoded the names, the library would refuse a whole class's download for one name such as `..\Ada\index.ts`.
  const options = { lazyEntries: true, decodeStrings: false }
  const zip = resultOf<ZipFile>((done) => fromRandomAccessReader(reader, size, options, done))
  zip.on("error", failAsDamaged)
  addToTotal(unpacked, zip.entryCount, 0)

  const headers = readHeaders(zip)
  const end = headers.length === 0 ? 0 : reader.position
  if (!isEndOfDirectory(archive, end)) throw new Error(damaged)

  // Entries that share their bytes could expand to any size.
  const storedBytes = headers.reduce((sum, { compressedSize }) => sum + compressedSize, 0)
  if (storedBytes > size) throw new Error(damaged)

  return headers.map((header) => locate(zip, header))
}

function readHeaders(zip: ZipFile): readonly Entry[] {
  const headers: Entry[] = []
  zip.on("entry", (header: Entry) => headers.push(header))

  for (let count = 1; count <= zip.entryCount; count++) {
    zip.readEntry()
    if (headers.length !== count) throw new Error(damaged)
  }
  return headers
}

function isEndOfDirectory(archive: FileContents, position: number): boolean {
  const signature = archive.read(position, position + signatureBytes).toString("latin1")
  return signature === endRecord.signature || signature === zip64EndSignature
}

/** Finds a file's bytes, which must come after the same name as the directory has. */
function locate(zip: ZipFile, header: Entry): ZipEntry {
  const local = resultOf<LocalFileHeader>((done) => zip.readLocalFileHeader(header, done))
  if (!local.fileName.equals(header.fileNameRaw)) throw new Error(damaged)

  return { header, start: local.fileDataStart }
}

/** Some programs fill up the last block, as `tar` does when it writes a zip file to a pipe. */
function sizeWithoutPadding({ size, read }: FileContents): number {
  const start = Math.max(0, size - endRecord.bytes - endRecord.maxCommentBytes)
  const tail = read(start)
  const at = tail.lastIndexOf(endRecord.signature, tail.length - endRecord.bytes)
  if (at < 0 || at + endRecord.bytes > tail.length) throw new Error(damaged)

  return start + at + endRecord.bytes + tail.readUInt16LE(at + endRecord.commentLengthAt)
}

/** With a reader that calls back at once, so does the library. Collecting needs no promises then. */
class SynchronousReader extends RandomAccessReader {
  /** Where the last read ended. */
  position = 0
  readonly #archive: FileContents

  constructor(archive: FileContents) {
    super()
    this.#archive = archive
  }

  override read(buffer: Buffer, offset: number, length: number, start: number, done: (error: Error | null) => void) {
    this.position = start + length
    const copied = this.#archive.read(start, this.position).copy(buffer, offset)
    done(copied === length ? null : new Error("the file ends too early"))
  }
}

/** Returns what a function passes to its callback before it returns. */
function resultOf<T>(call: (done: (error: Error | null, result: T) => void) => void): T {
  const results: T[] = []
  call((error, result) => {
    if (error === null) results.push(result)
  })

  const [result] = results
  if (result === undefined) throw new Error(damaged)
  return result
}
