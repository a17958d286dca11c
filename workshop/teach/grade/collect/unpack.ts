/** Reads zip and tar archives that students have submitted, within limits on their size. */
import { formatsOf, tarBlockBytes } from "./archive-formats.ts"
import { piecesOf, type FileContents } from "./file-contents.ts"
import { addToTotal, type UnpackTotals } from "./read-limits.ts"
import { readTar } from "./read-tar.ts"
import { readZip } from "./read-zip.ts"
import type { FileTest, SubmittedFile } from "./submitted-file.ts"

/**
 * Returns the files selected by `wanted`. Throws if the archive is damaged or in another format, and so does reading a
 * file that is damaged.
 * @param mayBeRead  a tar file is read only once, so it keeps the contents of these files, and merely lists the rest
 */
export function openArchive(
  archive: FileContents,
  wanted: (path: string) => boolean,
  unpacked: UnpackTotals = { entries: 0, bytes: 0 },
  mayBeRead: FileTest = () => true,
): readonly SubmittedFile[] {
  addToTotal(unpacked, 0, 0) // throws if earlier archives have passed the limit: even listing this one takes time

  const formats = formatsOf(archive.read(0, tarBlockBytes))
  if (formats.includes("zip")) return readZip(archive, wanted, unpacked)

  return readTar(piecesOf(archive), { isCompressed: formats.includes("gzip"), wanted, mayBeRead, unpacked })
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

/**
 * The error codes for a file that cannot be written to disk because of its path. There may be a file where it needs a
 * folder, or the reverse, or this file system may refuse its name.
 */
export const badPathCodes = ["EEXIST", "EISDIR", "ENOTDIR", "ENAMETOOLONG", "EILSEQ", "ERR_INVALID_ARG_VALUE"]
