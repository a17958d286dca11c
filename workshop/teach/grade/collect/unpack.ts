/** Reads zip and tar archives that students have submitted, within limits on their size. */
import { isUtf8 } from "node:buffer"
import { readdirSync } from "node:fs"
import AdmZip from "adm-zip"
import iconv from "iconv-lite"
import { damaged, formatsOf } from "./archive-formats.ts"
import { firstPieceOf, type FileContents } from "./file-contents.ts"
import { addToTotal, LimitExceeded, type UnpackTotals } from "./read-limits.ts"
import { readTar } from "./read-tar.ts"
import type { SubmittedFile } from "./submitted-file.ts"

/** A zip file is read into memory, since its directory is at its end. Node reads no larger file at once. */
const maxZipBytes = 2 ** 31 - 1

/**
 * Returns the files selected by `wanted`. Throws if the archive is damaged or in another format, and so does reading a
 * file that is damaged.
 */
export function openArchive(
  archive: FileContents,
  wanted: (path: string) => boolean,
  unpacked: UnpackTotals = { entries: 0, bytes: 0 },
): readonly SubmittedFile[] {
  addToTotal(unpacked, 0, 0) // throws if earlier archives have passed the limit: even listing this one takes time

  const formats = formatsOf(firstPieceOf(archive))
  if (!formats.includes("zip")) {
    return readTar(archive.pieces(), { isCompressed: formats.includes("gzip"), wanted, unpacked })
  }

  if (archive.size > maxZipBytes) throw new LimitExceeded("it is too large: the limit for a zip file is 2 GiB")
  return listZip(archive.read(), unpacked).filter(({ path }) => wanted(path))
}

/** The libraries' own messages, such as "No END header found", would mean nothing to a student. */
function unlessDamaged<T>(read: () => T): T {
  try {
    return read()
  } catch (error) {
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

/**
 * The error codes for a file that cannot be written to disk because of its path. There may be a file where it needs a
 * folder, or the reverse, or this file system may refuse its name.
 */
export const badPathCodes = ["EEXIST", "EISDIR", "ENOTDIR", "ENAMETOOLONG", "EILSEQ", "ERR_INVALID_ARG_VALUE"]
