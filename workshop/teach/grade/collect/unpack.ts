/** Reads zip and tar archives that students have submitted, within limits on their size. */
import { isUtf8 } from "node:buffer"
import { readdirSync } from "node:fs"
import { gunzipSync } from "node:zlib"
import AdmZip from "adm-zip"
import iconv from "iconv-lite"
import { Parser } from "tar"
import { hasCode } from "../../../lib/files.ts"

export interface SubmittedFile {
  readonly path: string
  /** The path as a zip file has it, in which a backslash may or may not separate folders. */
  readonly storedPath?: string
  readonly size: number
  /** The modification time, in milliseconds since 1970. */
  readonly time: number
  /** `null` for links and special files. */
  readonly read: (() => Buffer) | null
}

/** Running totals for a submission's archives. */
interface UnpackTotals {
  entries: number
  bytes: number
}

const maxEntries = 200_000
export const maxBytes = 2 ** 30

/**
 * Adds to the running totals, and throws if they exceed the limits. The total size is limited, since even small
 * archives can expand enormously and all files from tar archives are held in memory.
 */
export function addToTotal(unpacked: UnpackTotals, entries: number, bytes: number): void {
  unpacked.entries += entries
  unpacked.bytes += bytes
  if (unpacked.entries > maxEntries || unpacked.bytes > maxBytes) throw new Error(tooLarge)
}

/** Whether a name is that of an archive, even in a format that we cannot read. */
export const isArchive = (name: string): boolean => /\.(zip|tar|tgz|gz|7z|rar|xz|bz2|zst)$/i.test(name)

/** How each format begins. A name says less: Canvas turns a second `a.tar.gz` into `a.tar-1.gz`, for example. */
const signatures = {
  zip: /^PK(\x03\x04|\x05\x06)/,
  gzip: /^\x1f\x8b/,
  tar: /^.{256}\0ustar/s,
  unsupported: /^(7z\xbc\xaf|Rar!\x1a|\xfd7zXZ|BZh\d1AY|\x28\xb5\x2f\xfd)/,
}

const tarBlockBytes = 512

const startOf = (bytes: Buffer): string => bytes.toString("latin1", 0, tarBlockBytes)

export const startsLikeArchive = (bytes: Buffer): boolean =>
  Object.values(signatures).some((signature) => signature.test(startOf(bytes)))

/**
 * Returns the files selected by `wanted`. Throws if the archive is damaged or in another format, and so does reading a
 * file that is damaged.
 */
export function openArchive(
  bytes: Buffer,
  wanted: (path: string) => boolean,
  unpacked: UnpackTotals = { entries: 0, bytes: 0 },
): readonly SubmittedFile[] {
  addToTotal(unpacked, 0, 0) // throws if earlier archives have passed the limit: even listing this one takes time
  if (signatures.zip.test(startOf(bytes))) return listZip(bytes, unpacked).filter(({ path }) => wanted(path))

  const tar = signatures.gzip.test(startOf(bytes)) ? gunzip(bytes, unpacked) : bytes
  if (!isPlainTar(tar)) throw new Error("it is neither a zip file nor a tar file")
  return listTar(tar, wanted, unpacked)
}

/** The library would decompress a file that begins like a compressed one, and our limit would not apply. */
function isPlainTar(bytes: Buffer): boolean {
  const formats = Object.values(signatures).filter((signature) => signature.test(startOf(bytes)))
  return formats.length === 1 && formats[0] === signatures.tar
}

export const tooLarge = "it is too large"
const damaged = "it is damaged or incomplete"

/** The libraries' own messages, such as "No END header found", would mean nothing to a student. */
function unlessDamaged<T>(read: () => T): T {
  try {
    return read()
  } catch (error) {
    throw new Error(damaged, { cause: error })
  }
}

/**
 * zlib does not say how much it had decompressed when it found damage, so we assume the worst ratio that deflate has:
 * https://zlib.net/zlib_tech.html. There is a cap, so that one damaged file leaves room for the rest of the upload.
 */
const bytesChargedFor = (damagedFile: Buffer): number => Math.min(1032 * damagedFile.length, maxBytes / 4)

function gunzip(bytes: Buffer, unpacked: UnpackTotals): Buffer {
  try {
    const plain = gunzipSync(bytes, { maxOutputLength: maxBytes })
    unpacked.bytes += plain.length
    return plain
  } catch (error) {
    if (hasCode(error, ["ERR_BUFFER_TOO_LARGE"])) addToTotal(unpacked, 0, Infinity)

    unpacked.bytes += bytesChargedFor(bytes)
    throw new Error(damaged, { cause: error })
  }
}

/** Unix programs store a file's type in the top four bits of its zip attributes: see `S_IFLNK` in stat(2). */
const symbolicLinkType = 0o12

/**
 * Hides the paths from the library, which refuses an archive if two of them lead to the same file. With a name such as
 * `..\Ada\index.ts`, one student could otherwise make the whole class's download unreadable.
 */
const opaqueNames = {
  efs: true,
  encode: (name: string) => Buffer.from(name, "hex"),
  decode: (bytes: Uint8Array) => Buffer.from(bytes).toString("hex"),
}

function listZip(bytes: Buffer, unpacked: UnpackTotals): readonly SubmittedFile[] {
  const zip = unlessDamaged(() => new AdmZip(bytes, { decoder: opaqueNames }))
  addToTotal(unpacked, zip.getEntryCount(), 0)

  const entries = unlessDamaged(() => zip.getEntries())
  if (!hasIntactDirectory(bytes, entries)) throw new Error(damaged)

  const files = entries.filter(({ isDirectory }) => !isDirectory)
  return files.map((entry) => {
    const { attr, size, time } = entry.header
    const isLink = attr >>> 28 === symbolicLinkType
    const storedPath = decodeName(entry.rawEntryName, "cp850") // as Windows writes it in western countries
    const path = storedPath.replaceAll("\\", "/") // some Windows programs write backslashes
    return { path, storedPath, size, time: time.getTime(), read: isLink ? null : () => readEntry(entry) }
  })
}

/** An archive can have paths of any size. These limits are far above a real upload's, and fit in our own zip files. */
const maxPath = { segments: 100, bytes: 4096 }

/** What file systems allow for one name in a path. */
export const maxNameBytes = 255

/** How much of a path a message shows. */
export const maxShownPath = 120

/** Says why we do not handle a path from an archive, or returns `undefined` if we do. */
export function whyPathIsUnusable(path: string): "too deep" | "too long" | undefined {
  if (path.split("/").length > maxPath.segments) return "too deep"
  return Buffer.byteLength(path) > maxPath.bytes ? "too long" : undefined
}

function readEntry(entry: AdmZip.IZipEntry): Buffer {
  if (entry.header.encrypted) throw new Error("it needs a password")

  const bytes = unlessDamaged(() => entry.getData())
  if (bytes.length !== entry.header.size) throw new Error(damaged)
  return bytes
}

/** Offsets in a zip file's records: see section 4.3.7 of PKWARE's APPNOTE.TXT. */
const zipOffsets = { nameLength: 26, name: 30 }

/**
 * No checksum covers a zip file's directory, so damage there can rename or hide a file. But the format has the number
 * of entries and each name twice, so they can be compared. The library compares the numbers.
 */
function hasIntactDirectory(bytes: Buffer, entries: readonly AdmZip.IZipEntry[]): boolean {
  const numberAt = (offset: number): number => unlessDamaged(() => bytes.readUInt16LE(offset))

  return entries.every(({ header: { offset }, rawEntryName }) => {
    const name = bytes.subarray(offset + zipOffsets.name).subarray(0, numberAt(offset + zipOffsets.nameLength))
    return name.equals(rawEntryName)
  })
}

/**
 * Decodes a file name. One that is not UTF-8 does not say its code page, and is too short to tell. With the wrong one,
 * names still stay distinct.
 */
function decodeName(bytes: Buffer, codePage: "cp850" | "latin1"): string {
  return iconv.decode(bytes, isUtf8(bytes) ? "utf8" : codePage)
}

/** Returns the decoded name and the path of each entry. Paths are bytes, since they may not be valid UTF-8. */
export function listFolder(folder: Buffer): readonly (readonly [name: string, path: Buffer])[] {
  const names = readdirSync(folder, "buffer").toSorted(Buffer.compare)
  return names.map((name) => [decodeName(name, "latin1"), Buffer.concat([folder, Buffer.from("/"), name])])
}

function listTar(bytes: Buffer, wanted: (path: string) => boolean, unpacked: UnpackTotals): readonly SubmittedFile[] {
  const found: SubmittedFile[] = []

  const parser = new Parser({
    strict: true,
    onReadEntry: (entry) => {
      const { path, size, type, mtime } = entry
      addToTotal(unpacked, 1, size)

      const pieces: Buffer[] = []
      entry.on("data", (piece) => pieces.push(piece))
      if (type === "Directory" || !wanted(path)) return

      const isOrdinary = type === "File" || type === "OldFile"
      found.push({ path, size, time: mtime?.getTime() ?? 0, read: isOrdinary ? () => Buffer.concat(pieces) : null })
    },
  })
  parser.end(bytes)

  // A file that was cut off between two entries is valid, except that it lacks the empty block at the end.
  const isComplete = bytes.subarray(-tarBlockBytes).every((byte) => byte === 0)
  if (!isComplete) throw new Error(damaged)
  return found
}

/**
 * The error codes for a file that cannot be written to disk because of its path. There may be a file where it needs a
 * folder, or the reverse, or this file system may refuse its name.
 */
export const badPathCodes = ["EEXIST", "EISDIR", "ENOTDIR", "ENAMETOOLONG", "EILSEQ", "ERR_INVALID_ARG_VALUE"]
