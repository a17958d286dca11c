/**
 * An upload is whatever one student has handed in, as it came: a folder or a file. This module lists it and makes the
 * copy that a course keeps. It opens no archive, so that the copy cannot depend on what we understand.
 */
import { accessSync, constants, lstatSync, readFileSync, statSync } from "node:fs"
import { basename, join, posix } from "node:path"
import { isStudentTest } from "../../../course/project-files.ts"
import { filesIn, hasCode, hashFiles } from "../../../lib/files.ts"
import { memoize } from "../../../lib/memoize.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { formatSome, messageOf, oneLine } from "../../../lib/text/style.ts"
import { isWanted } from "../../../test-runner/sandbox/graded-files.ts"
import { listFolder } from "./file-names.ts"
import type { SubmittedFile } from "./submitted-file.ts"

/** Something in an upload that we cannot read or place. It could hide work that deserves points. */
export interface Unreadable {
  readonly reason: string
  /** The contents that it is about, or their digest. While they are the same, so is the question to the instructor. */
  readonly evidence: string | Buffer
}

export interface Upload {
  /** The name of the folder or file. */
  readonly name: string
  /** If the upload is a single file, its path is empty. */
  readonly files: readonly SubmittedFile[]
  readonly unreadable: readonly Unreadable[]
  /** Whether it is a folder with nothing in it, apart from hidden files. */
  readonly isEmpty: boolean
}

export const maxFiles = 50_000

/** GitHub warns about larger files, and a course folder is often a repository. */
export const maxKeptBytes = 50 * 2 ** 20

/** These error codes say nothing about the upload, so they stop the collection. */
export const machineFaults = ["EDQUOT", "EIO", "EMFILE", "ENFILE", "ENOMEM", "ENOSPC", "ESTALE"]

/** The folders that a kit or a clone of the workshop has beside `projects/`. */
export const workshopFolders = ["docs", "sealed", "solutions", "tests", "workshop"]

/** Leaves out what tools have made, such as `node_modules`. A student's own tests are not graded, but they are work. */
export const isStudentsFile = (path: string): boolean => isWanted(isStudentTest(path) ? posix.dirname(path) : path)

/** Lists an upload's files, sorted by name. Links in it are never followed. */
export function listUpload(place: string): Upload {
  const name = basename(place)
  const files: SubmittedFile[] = []
  const unreadable: Unreadable[] = []
  let isEmpty = true

  function visit(path: string, pathOnDisk: Buffer): void {
    if (/^[^.]/.test(path) || path === ".git") isEmpty = false
    if (!isStudentsFile(path) || files.length > maxFiles) return

    try {
      const stat = path === "" ? statSync(pathOnDisk) : lstatSync(pathOnDisk)
      if (stat.isDirectory()) {
        for (const [child, entry] of listFolder(pathOnDisk)) visit(posix.join(path, child), entry)
        return
      }

      // On a shared machine, it is the student who sets a file's permissions.
      if (stat.isFile()) accessSync(pathOnDisk, constants.R_OK)

      const contents = stat.isFile() ? { read: () => readFileSync(pathOnDisk), pathOnDisk } : { read: null }
      files.push({ path, size: stat.size, time: stat.mtimeMs, ...contents })
    } catch (error) {
      if (hasCode(error, machineFaults)) throw error

      // The student reads this, so it must not have a path on the instructor's machine.
      const why = messageOf(error).replaceAll(place, name)
      unreadable.push({ reason: `${path || name} cannot be read (${why})`, evidence: "" })
    }
  }

  visit("", Buffer.from(place))
  return { name, files, unreadable, isEmpty: isEmpty && !files.some(({ path }) => path === "") }
}

export interface UploadCopy {
  /** A digest of the files. */
  readonly id: string
  /** Reads the files again, since a whole class's would not fit in memory. */
  readonly read: () => ReadonlyMap<string, Buffer>
  /** Says which files are too large to keep, if any. */
  readonly remarks: readonly string[]
}

/** Selects what to keep of an upload. The smallest files come first, so that a video cannot displace the code. */
export function copyOf({ name, files }: Upload): UploadCopy {
  const kept = new Map<string, () => Buffer>()
  const tooLarge: string[] = []
  let totalBytes = 0

  for (const file of files.toSorted((a, b) => a.size - b.size)) {
    if (file.read === null || isUnchangedWorkshopFile(file)) continue

    totalBytes += file.size
    if (totalBytes <= maxKeptBytes) kept.set(file.path || name, file.read)
    else tooLarge.push(oneLine(file.path || name))
  }

  const read = () => new Map([...kept].map(([path, readFile]) => [path, readFile()]))
  const remark = `the course keeps at most ${maxKeptBytes / 2 ** 20} MiB of an upload, so it has no copy of ${formatSome(tooLarge)}`
  return { id: hashFiles(read()).slice(0, 16), read, remarks: tooLarge.length > 0 ? [remark] : [] }
}

const workshopFilesIn = memoize((folder: string) => new Set(workshopFolders.includes(folder) ? filesIn(folder) : []))

/** A folder is often a whole clone, and a course needs no copy of the workshop for each student and week. */
function isUnchangedWorkshopFile({ path, size, read }: SubmittedFile): boolean {
  const [top = ""] = path.split("/")
  if (read === null || !workshopFilesIn(top).has(path)) return false

  const original = readFileSync(join(courseRoot, path))
  return original.length === size && original.equals(read())
}
