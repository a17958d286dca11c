/**
 * Finds a class's submissions in whatever the instructor has downloaded or collected, and works out whose each one is.
 */
import { isUtf8 } from "node:buffer"
import { copyFileSync, existsSync, mkdtempSync, readFileSync, utimesSync, statSync, symlinkSync } from "node:fs"
import { basename, join, resolve } from "node:path"
import { isFile } from "#host/files"
import { makeTempFolder, removeTempFolder } from "#host/temp-folders"
import { folder as folderOf, stages } from "../../../course/stages.ts"
import { hasCode, writeFiles } from "../../../lib/files.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { oneLine, messageOf } from "../../../lib/text/style.ts"
import { moodleId } from "../../people/person.ts"
import { isArchive, startsLikeArchive } from "./archive-formats.ts"
import { findInBranches } from "./branches.ts"
import { canvasName, importsIn, isAnonymousName, withoutSuffix } from "./canvas-names.ts"
import { unpackInto, whatIsLeftOutOf, type LeftOut } from "./class-archive.ts"
import { withClonesFetched } from "./clones.ts"
import { onDisk } from "./file-contents.ts"
import { listFolder } from "./file-names.ts"
import { exportMetadata, findInExport } from "./gradescope.ts"
import { originOf } from "./git-origin.ts"
import { formatAuthors, type FoundWork, type IsStudent, type Source } from "./source.ts"
import { recognize } from "./recognize.ts"
import { LimitExceeded } from "./read-limits.ts"
import { badPathCodes, openArchive } from "./unpack.ts"
import { listUpload, machineFaults, maxKeptBytes } from "./upload.ts"

interface FindOptions {
  /** A file or a branch that has a student's name is their upload, whatever is in it. */
  readonly isStudent?: IsStudent
  /** Whether to replace the files in each student's clone by what they have pushed. */
  readonly fetchClones?: boolean
}

/**
 * Finds the work in a platform's download, in a folder with a folder or an archive for each student, or in the
 * repository behind a clone, with a branch for each student.
 * @throws UsageError if there is none
 */
export function findSubmissions(path: string, options: FindOptions = {}): Source {
  if (!existsSync(path)) throw new UsageError(`${path}: no such file or folder`)

  const found = findInPath(path, options)
  if (found.work.length === 0) {
    throw new UsageError(`${path}: no submissions found; expected a folder or an archive for each student`)
  }

  const byName = (a: FoundWork, b: FoundWork) =>
    formatAuthors(a).localeCompare(formatAuthors(b), "en", { numeric: true })
  return { ...found, work: found.work.toSorted(byName) }
}

function findInPath(path: string, { isStudent = () => false, fetchClones = true }: FindOptions): Source {
  if (!statSync(path).isDirectory()) {
    if (!isArchive(path)) {
      throw new UsageError(`${path}: expected a folder or an archive with the submissions, or a clone of a repository`)
    }

    const { folder, leftOut } = unpacked(path)
    return findInFolder({ folder: withoutWrapper(folder, isStudent), leftOut }, path, isStudent)
  }

  const origin = isRepository(path) ? originOf(path, path) : undefined
  if (origin === undefined) {
    const inFolder = findInFolder({ folder: path, leftOut: [] }, path, isStudent)
    return fetchClones ? withClonesFetched(inFolder, path, scratchRoot()) : inFolder
  }

  const found = findInBranches(origin, scratchRoot(), isStudent)
  if (found.work.length > 0) return found

  // Do not suggest naming the parent folder. It has other clones, such as the instructor's, which would be taken for
  // submissions.
  throw new UsageError(
    `${path}: no student has pushed a branch to its origin, and main is not graded. If this is one student's work, put it in a new folder, and name that folder`,
  )
}

const isRepository = (path: string): boolean =>
  stages.some((stage) => existsSync(join(path, folderOf("projects", stage))))

let scratch: string | undefined

/** A temporary folder that is removed when this process exits. */
function scratchRoot(): string {
  scratch ??= makeTempFolder("class")
  return scratch
}

/** Removes what has been fetched and unpacked. The work that was found so far can no longer be read. */
export function discardFoundWork(): void {
  if (scratch !== undefined) removeTempFolder(scratch)
  scratch = undefined
}

const scratchFolder = (): string => mkdtempSync(join(scratchRoot(), "some-"))

/** A folder with a class's work. If it was unpacked from an archive, it may lack some files. */
interface ClassFolder {
  readonly folder: string
  readonly leftOut: readonly LeftOut[]
}

function unpacked(file: string): ClassFolder {
  const folder = scratchFolder()
  try {
    return { folder, leftOut: unpackInto(folder, file, (name) => canvasName.test(name)) }
  } catch (error) {
    const advice = error instanceof LimitExceeded ? ". Unpack it yourself, and name the folder" : ""
    throw new UsageError(`${file}: cannot be unpacked: ${messageOf(error)}${advice}`)
  }
}

const entriesIn = (folder: string): ReturnType<typeof listFolder> =>
  listFolder(Buffer.from(resolve(folder))).filter(([name]) => !name.startsWith(".") && name !== "__MACOSX")

/** The name of the only entry in a folder, unless a platform has named it as one student's upload. */
function loneNameIn(folder: string): string | undefined {
  const [name, ...others] = entriesIn(folder).map(([each]) => each)
  return name === undefined || others.length > 0 || parseName(name).id !== null ? undefined : name
}

/** An archive of the folder `week-3` has that folder at its top, which must not be taken for a student. */
function withoutWrapper(folder: string, isStudent: IsStudent): string {
  const name = loneNameIn(folder)
  if (name === undefined || isStudent(name)) return folder

  const inner = join(folder, name)
  const isWork = isRepository(inner) || existsSync(join(inner, "index.ts"))
  return statSync(inner).isDirectory() && !isWork && entriesIn(inner).length > 1 ? inner : folder
}

/** @param source  what the instructor named, which may be the archive that `path` was unpacked from */
function findInFolder({ folder: path, leftOut }: ClassFolder, source: string, isStudent: IsStudent): Source {
  const isProjectsFolder = stages.some(({ name }) => existsSync(join(path, name, "index.ts")))
  if (isRepository(path) || isProjectsFolder) {
    throw new UsageError(
      `${source}: this is a single submission; name a folder that has only submissions, one for each student`,
    )
  }

  const names = entriesIn(path).map(([name]) => name)
  if (names.length > 0 && names.every(isAnonymousName)) {
    throw new UsageError(
      `${source}: this download from Canvas has anonymous grading, so it does not say whose the work is. Turn that off, and download it again`,
    )
  }

  const inner = wholeClassIn(path, source, isStudent)
  if (inner !== undefined && isFile(inner)) return findInFolder(unpacked(inner), source, isStudent)

  const exportFolder = isExport(path) ? path : inner
  if (exportFolder === undefined) return groupByStudent(entriesIn(path), isStudent, leftOut)

  const exported = findInExport(exportFolder)
  const work = exported.work.map((found) => ({
    ...found,
    incomplete: whatIsLeftOutOf([found.folder], leftOut) ?? found.incomplete,
  }))
  return { ...exported, work }
}

const isExport = (folder: string): boolean => existsSync(join(folder, exportMetadata))

/** The name that Gradescope gives to the folder in an export. */
const exportName = /^assignment_\d+_export$/

/**
 * Finds a platform's download or export that is the only entry in a folder.
 * @throws UsageError if it could also be one student's upload. They would choose the names and times that are in it
 */
function wholeClassIn(folder: string, source: string, isStudent: IsStudent): string | undefined {
  const name = loneNameIn(folder)
  if (name === undefined) return undefined

  const path = join(folder, name)
  if (!isDownload(path) && !isExport(path)) return undefined

  const mayBeUpload = isFile(path) ? isStudent(withoutExtension(name)) : !exportName.test(name)
  if (!mayBeUpload) return path

  throw new UsageError(
    `${source}: ${oneLine(name)} looks like a whole class's download, but could be one student's upload. If it is the class's, give its own path as the source`,
  )
}

/** The names that Moodle gives to submissions, which are the same with or without folders. */
const moodleName = /^(?<student>.+?)_(?<id>\d+)_assignsubmission_(?:file|onlinetext)_?(?<file>.*)$/s

/** The dot in an email address does not begin an extension, unless what follows is a well-known one. */
function withoutExtension(name: string): string {
  const isAddress = /@[\w.-]+$/.test(name) && !isArchive(name) && !isCode(name)
  return isAddress ? name : name.replace(/(\.(tar|gz|zip|ts))*\.\w+$/i, "")
}

const isCode = (name: string): boolean => /\.(ts|py|go)$/i.test(name)

/**
 * Parses the name of a file or folder into the student's name, their id, and the name that the student gave the file.
 * There is an id only if Moodle or Canvas made the name.
 */
function parseName(
  name: string,
  { isFolder = false, mayBeFromCanvas = true } = {},
): { readonly student: string; readonly id: string | null; readonly file: string } {
  // Canvas comes first, because the end of its name is the student's choice, and could look like Moodle's.
  const canvas = isFolder || !mayBeFromCanvas ? undefined : canvasName.exec(name)?.groups
  const moodle = canvas ? undefined : moodleName.exec(name)?.groups
  const plainName = isFolder && !isArchive(name) ? name : withoutExtension(name)
  const { student = plainName, id, file = name } = canvas ?? moodle ?? {}
  if (id === undefined) return { student, id: null, file }
  return { student, id: moodle ? moodleId(id) : id, file }
}

/** Whether a file is a platform's archive of a whole class, and not one student's. */
function isDownload(file: string): boolean {
  if (!/\.zip$/i.test(file) || parseName(basename(file)).id !== null) return false

  try {
    const paths = openArchive(onDisk(file), () => true).map(({ path }) => path.split("/"))
    const isOfStudent = ([top = ""]: readonly string[]): boolean => parseName(top).id !== null
    const isFromGradescope = paths.some(([, name]) => name === exportMetadata)
    return isFromGradescope || (paths.length > 0 && paths.every(isOfStudent))
  } catch {
    return false // it is then read as a submission, which reports what is wrong with it
  }
}

/** One of the files or folders that a student has in the source. */
interface Item {
  readonly name: string
  /** The name that the student gave it. */
  readonly file: string
  readonly path: string
  readonly isFolder: boolean
}

function groupByStudent(
  entries: ReturnType<typeof listFolder>,
  isStudent: IsStudent,
  leftOut: readonly LeftOut[],
): Source {
  const people = new Map<string, { student: string; id: string | null; items: readonly Item[] }>()
  const skipped: string[] = []

  // Among other names, one such as `project_4_2027_final.zip` has Canvas's form only by chance.
  const mayBeFromCanvas = entries.filter(([name]) => canvasName.test(name)).length >= entries.length / 2

  for (const [name, rawPath] of entries) {
    const path = isUtf8(rawPath) ? String(rawPath) : linkTo(rawPath)
    const stat = existsSync(path) ? statSync(path) : undefined // follows links: the instructor made this folder
    const isFolder = stat?.isDirectory() === true
    const { student, id, file } = parseName(name, { isFolder, mayBeFromCanvas })

    const isNamedLikeWork = id !== null || isArchive(name) || isCode(name) || isStudent(student)
    const isWork = isFolder || (stat?.isFile() === true && (isNamedLikeWork || hasWork(path)) && !isDownload(path))
    if (!isWork) {
      skipped.push(oneLine(name))
      continue
    }

    const key = `${student}\0${id ?? ""}`
    people.set(key, { student, id, items: [...(people.get(key)?.items ?? []), { name, file, path, isFolder }] })
  }

  const work = [...people.values()].map(({ student, id, items }): FoundWork => {
    const authors = [{ student: oneLine(student), id, email: null }]
    const doubt = items.some(({ name }) => isMarkedLate(name)) ? "marked late" : undefined
    const isFromCanvas = id !== null && items.every(({ name }) => canvasName.test(name))
    const isNotMarkedLate = (isFromCanvas && doubt === undefined) || undefined
    const { folder, incomplete } = placeOf(items)
    const paths = items.map(({ path }) => path)
    return { authors, folder, doubt, isNotMarkedLate, incomplete: whatIsLeftOutOf(paths, leftOut) ?? incomplete }
  })
  return { work, skipped, fetched: [], warnings: [] }
}

/** The instructor's own spreadsheets and documents are zip files too. */
const officeDocument = /\.(xlsx|docx|pptx|od[stp]|numbers|pages)$/i

function hasWork(file: string): boolean {
  if (officeDocument.test(file) || statSync(file).size > maxKeptBytes) return false

  try {
    const bytes = readFileSync(file)
    return startsLikeArchive(bytes) || recognize(file, String(bytes)) !== undefined
  } catch {
    return true // it is then read as a submission, which reports what is wrong with it
  }
}

/** Brings a student's items together in a temporary folder, since the instructor's folders must not change. */
function placeOf(items: readonly Item[]): Pick<FoundWork, "folder" | "incomplete"> {
  const [first, ...others] = items
  if (first?.isFolder && others.length === 0) return { folder: first.path }

  const folder = scratchFolder()
  try {
    const imports = importsIn(items.filter(({ file, isFolder }) => !isFolder && isCode(file)).map(({ path }) => path))

    for (const { name, file, path, isFolder } of items) {
      // The whole name is the last resort, since no other item has it.
      const names = [withoutSuffix(file, imports), file]
      const copy = join(folder, names.find((each) => !existsSync(join(folder, each))) ?? name)

      if (isFolder) copyFolder(path, copy)
      else copyFileSync(path, copy)
    }
    return { folder }
  } catch (error) {
    if (hasCode(error, machineFaults)) throw error

    const isBadPath = hasCode(error, badPathCodes)
    return {
      folder,
      incomplete: `a file ${isBadPath ? "has a name that the grading machine does not allow" : "cannot be read"}`,
    }
  }
}

/** Unlike `cpSync`, this copes with special files and with names in any encoding. */
function copyFolder(from: string, to: string): void {
  const { files, unreadable } = listUpload(from)

  for (const { path, time, read } of files) {
    if (read === null) continue
    writeFiles(to, [[path, read()]])
    utimesSync(join(to, path), new Date(time), new Date(time))
  }

  if (unreadable.length > 0) throw new Error("the copy lacks a file")
}

/** Canvas says in a file's name that it was late, but not how late. */
const isMarkedLate = (name: string): boolean => canvasName.exec(name)?.groups?.late !== undefined

/** Returns a path to the same file that is valid UTF-8. */
function linkTo(path: Buffer): string {
  const link = join(scratchFolder(), "link")
  symlinkSync(path, link)
  return link
}
