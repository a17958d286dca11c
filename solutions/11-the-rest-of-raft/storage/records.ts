// Chapter 1, steps 3 and 4. Frames the contents of the write-ahead log as checksummed records, and reads them back. A
// *torn* record is one that was only partly written when the server crashed.

import { crc32 } from "node:zlib"
import { bytesOf } from "../../../projects/11-the-rest-of-raft/given/text.ts"

/**
 * A record has four fields: the content length, the content checksum, a checksum of those eight bytes (all
 * little-endian, four bytes each), and the content. The second checksum protects the length: if the length is wrong,
 * there is no way to tell where the next record starts, or whether there is one.
 */
const headLength = 12
const contentChecksumOffset = 4
const headChecksumOffset = 8

/** Returns a record whose content is these strings, one after the other. */
export function toRecord(texts: readonly string[]): Uint8Array {
  const bytes = bytesOf(texts, headLength)
  bytes.writeUInt32LE(bytes.length - headLength, 0)
  bytes.writeUInt32LE(crc32(bytes.subarray(headLength)), contentChecksumOffset)
  bytes.writeUInt32LE(crc32(bytes.subarray(0, headChecksumOffset)), headChecksumOffset)
  return bytes
}

interface Records {
  readonly texts: readonly string[]
  /** The total size of the records in bytes. Any bytes beyond this were still being written when the power failed. */
  readonly length: number
}

/**
 * Steps 3 and 4, rules 6 and 7.
 * Returns the contents of a file's complete records.
 * @param name  the file name, for error messages
 * @throws Error if the file is damaged
 */
export function readRecords(bytes: Uint8Array, name: string): Records {
  const file = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  const texts: string[] = []

  let at = 0
  for (;;) {
    const end = recordEnd(file, at)
    if (end !== null && end <= file.length && isWhole(file, at)) {
      texts.push(file.toString("utf8", at + headLength, end))
      at = end
    } else if (at === file.length || isTorn(file, at, end)) {
      return { texts, length: at }
    } else {
      throw new Error(
        `${name} is damaged at byte ${String(at)}: there is no valid record here, but more records follow`,
      )
    }
  }
}

/** The end of the record that starts at `at`; null if its header is missing or damaged. */
function recordEnd(file: Buffer, at: number): number | null {
  if (at + headLength > file.length) return null
  if (crc32(file.subarray(at, at + headChecksumOffset)) !== file.readUInt32LE(at + headChecksumOffset)) return null
  return at + headLength + file.readUInt32LE(at)
}

/** Whether a complete record with correct checksums starts at `at`. */
function isWhole(file: Buffer, at: number): boolean {
  const end = recordEnd(file, at)
  if (end === null || end > file.length) return false
  return crc32(file.subarray(at + headLength, end)) === file.readUInt32LE(at + contentChecksumOffset)
}

/**
 * Step 4, rule 7.
 * Whether the invalid record at `at` can be explained by a crash. Every record is fsynced before the next one is
 * written, so only the last record can be torn. If another record follows, the invalid one was once complete, and the
 * server may have acknowledged it.
 */
function isTorn(file: Buffer, at: number, end: number | null): boolean {
  if (end !== null) return end >= file.length

  // The length is unreadable, so look for a later record at every position.
  for (let next = at + 1; next + headLength <= file.length; next++) {
    if (isWhole(file, next)) return false
  }
  return true
}
