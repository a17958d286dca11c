/**
 * Unpacks an archive with a whole class's work. Students choose the names of their files, so some of those cannot be
 * written. That must cost their classmates nothing, and must not go unnoticed either.
 */
import { appendFileSync, existsSync } from "node:fs"
import { join, sep } from "node:path"
import { writeFile } from "#host/files"
import { hasCode, hashOf } from "../../../lib/files.ts"
import { clip } from "../../../lib/text/style.ts"
import { onDisk } from "./file-contents.ts"
import { maxBytes, tooLarge } from "./read-limits.ts"
import type { SubmittedFile } from "./submitted-file.ts"
import { badPathCodes, maxNameBytes, maxShownPath, openArchive, whyPathIsUnusable } from "./unpack.ts"

/** A file that could not be unpacked. */
export interface LeftOut {
  /** The absolute path of the file, or of one of its folders. */
  readonly path: string
  readonly reason: string
}

type NameTest = (name: string) => boolean

/**
 * @param beginsFileName  whether a text is how a platform begins the name of a student's file
 * @throws if the archive itself is damaged or too large
 */
export function unpackInto(folder: string, archive: string, beginsFileName: NameTest): readonly LeftOut[] {
  const leftOut: LeftOut[] = []

  for (const entry of openArchive(onDisk(archive), () => true)) {
    const file = { ...entry, path: pathOf(entry, beginsFileName) }
    const why = unpackFile(folder, file)
    if (why === undefined) continue

    const reason = `${clip(file.path, maxShownPath)} cannot be unpacked (${why})`
    leftOut.push({ path: join(folder, ...startOfPath(file.path)), reason })
  }

  // An empty file takes the place of each, so that a student is found even if this was all that they handed in.
  for (const { path } of leftOut) {
    if (!existsSync(path)) tryToWrite(path, [])
  }

  return leftOut
}

/** A backslash in the name of a student's file must not make a folder, which would hide whose upload it is. */
function pathOf({ path, storedPath = path }: SubmittedFile, beginsFileName: NameTest): string {
  const [start = ""] = storedPath.split("\\")
  const isOneName = !storedPath.includes("/") && beginsFileName(start)
  return isOneName ? storedPath.replaceAll("\\", "_") : path
}

/** Returns the reason for the first file that is missing from these files or folders, if any is. */
export function whatIsLeftOutOf(places: readonly string[], leftOut: readonly LeftOut[]): string | undefined {
  return leftOut.find(({ path }) => places.some((place) => (path + sep).startsWith(place + sep)))?.reason
}

/** @returns why the file is left out, if it is */
function unpackFile(folder: string, { path, size, read, pieces }: SubmittedFile): string | undefined {
  if (read === null) return undefined // a link is never followed, wherever it is

  const unusable = whyPathIsUnusable(path)
  if (unusable !== undefined) return `its path is ${unusable}`
  if (size > maxBytes) return tooLarge

  const segments = path.split("/")
  if (segments.includes("..")) return "its path leads out of its folder"

  const isWritten = tryToWrite(join(folder, ...segments.map(shortenName)), pieces?.() ?? [read()])
  return isWritten ? undefined : "the grading machine does not allow its path"
}

/** @returns false if the file system refuses the path */
function tryToWrite(path: string, pieces: Iterable<Buffer>): boolean {
  try {
    writeFile(path, "")
    for (const piece of pieces) appendFileSync(path, piece)
    return true
  } catch (error) {
    if (!hasCode(error, badPathCodes)) throw error
    return false
  }
}

/** A student's folder is at most in an export's folder, which is in a wrapper. One more segment leads into it. */
const segmentsToStudent = 4

/** Enough of a path to tell whose file it is, in a form that can be written. */
function startOfPath(path: string): readonly string[] {
  const segments = path.replaceAll("\0", "_").split("/", segmentsToStudent)
  return segments.map((name) => (name === ".." ? "__" : shortenName(name)))
}

/** A platform can make a name too long when it puts the student's name before the file's. */
function shortenName(name: string): string {
  const bytes = Buffer.from(name)
  if (bytes.length <= maxNameBytes) return name

  return `${bytes.toString("utf8", 0, 200)}${hashOf(name).slice(0, 8)}${name.slice(-8)}`
}
