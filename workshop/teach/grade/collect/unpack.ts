/** Reads zip and tar archives that students have submitted, within limits on their size. */
import { isUtf8 } from "node:buffer"
import { readdirSync } from "node:fs"
import AdmZip from "adm-zip"
import { list } from "tar"
import { hasCode, writeFiles } from "../../../lib/files.ts"

export interface SubmittedFile {
  readonly path: string
  readonly size: number
  /** The modification time, in milliseconds since 1970. */
  readonly time: number
  /** `null` for links and special files. */
  readonly read: (() => Buffer) | null
}

/** Running totals for a submission's archives. */
export interface UnpackTotals {
  entries: number
  bytes: number
}

const maxEntries = 200_000
const maxBytes = 2 ** 30

/**
 * Adds to the running totals, and throws if they exceed the limits. The total size is limited, since even small
 * archives can expand enormously and all files from tar archives are held in memory.
 */
function addToTotal(unpacked: UnpackTotals, entries: number, bytes: number): void {
  unpacked.entries += entries
  unpacked.bytes += bytes
  if (unpacked.entries > maxEntries || unpacked.bytes > maxBytes) throw new Error("it is too large")
}

const extension = /\.(zip|tar|tgz|tar\.gz)$/i

export const isArchive = (name: string): boolean => extension.test(name)
export const withoutExtension = (name: string): string => name.replace(extension, "")

/**
 * Returns the files selected by `wanted`. Throws on an invalid archive. The libraries ensure that no file exceeds its
 * declared size.
 */
export function openArchive(
  file: string,
  wanted: (path: string) => boolean,
  unpacked: UnpackTotals = { entries: 0, bytes: 0 },
): readonly SubmittedFile[] {
  addToTotal(unpacked, 0, 0) // throws if earlier archives have passed the limit: even listing this one takes time
  const files = /\.zip$/i.test(file) ? listZip(file, unpacked) : listTar(file, wanted, unpacked)
  return files.filter(({ path }) => wanted(path))
}

/** Unix programs store a file's type in the top four bits of its zip attributes: see `S_IFLNK` in stat(2). */
const symbolicLinkType = 0o12

function listZip(file: string, unpacked: UnpackTotals): readonly SubmittedFile[] {
  const decoder = { efs: true, encode: (text: string) => Buffer.from(text), decode: decodeName }
  const zip = new AdmZip(file, { decoder })
  addToTotal(unpacked, zip.getEntryCount(), 0)

  const entries = zip.getEntries().filter(({ isDirectory }) => !isDirectory)
  return entries.map((entry) => {
    const { attr, size, time } = entry.header
    const isLink = attr >>> 28 === symbolicLinkType
    const path = entry.entryName.replaceAll("\\", "/") // some Windows programs write backslashes
    return { path, size, time: time.getTime(), read: isLink ? null : () => entry.getData() }
  })
}

/** The letters starting at 0x80 in code pages 437 and 850. */
const letters = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑ"

/**
 * Decodes a file name. Windows archives use the machine's code page, but do not say which. A wrong guess still keeps
 * names distinct.
 */
function decodeName(bytes: Uint8Array): string {
  if (isUtf8(bytes)) return new TextDecoder().decode(bytes)

  const isDosCodePage = bytes.every((byte) => byte < 0x80 + letters.length)
  const text = new TextDecoder("windows-1252").decode(bytes)
  return isDosCodePage ? [...bytes].map((byte, i) => letters[byte - 0x80] ?? text[i]).join("") : text
}

/** Returns the decoded name and the path of each entry. Paths are bytes, since they may not be valid UTF-8. */
export function listFolder(folder: Buffer): readonly (readonly [name: string, path: Buffer])[] {
  const names = readdirSync(folder, "buffer").toSorted(Buffer.compare)
  return names.map((name) => [decodeName(name), Buffer.concat([folder, Buffer.from("/"), name])])
}

function listTar(file: string, wanted: (path: string) => boolean, unpacked: UnpackTotals): readonly SubmittedFile[] {
  const found: SubmittedFile[] = []

  list({
    file,
    sync: true,
    strict: true,
    onReadEntry: (entry) => {
      const { path, size, type, mtime } = entry
      addToTotal(unpacked, 1, size)
      if (type === "Directory" || !wanted(path)) return

      const pieces: Buffer[] = []
      const isOrdinary = type === "File" || type === "OldFile"
      if (isOrdinary) entry.on("data", (piece) => pieces.push(piece))
      found.push({ path, size, time: mtime?.getTime() ?? 0, read: isOrdinary ? () => Buffer.concat(pieces) : null })
    },
  })

  return found
}

/**
 * The error codes for a file that cannot be written to disk because of its path. There may be a file where it needs a
 * folder, or the reverse, or this file system may refuse its name.
 */
export const badPathCodes = ["EEXIST", "EISDIR", "ENOTDIR", "ENAMETOOLONG", "EILSEQ", "ERR_INVALID_ARG_VALUE"]

/**
 * Unpacks a class's archive into a folder. Students choose the names of their files, so a file is left out if its path
 * could lead into a classmate's folder, or cannot be written.
 */
export function unpackInto(folder: string, file: string): void {
  const goesOnlyDown = (path: string): boolean => !path.split("/").includes("..")

  for (const { path, read } of openArchive(file, goesOnlyDown)) {
    try {
      if (read !== null) writeFiles(folder, [[path, read()]])
    } catch (error) {
      if (!hasCode(error, badPathCodes)) throw error
    }
  }
}
