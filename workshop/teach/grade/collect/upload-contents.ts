/** Opens the archives in an upload, and looks at each file once, within limits and without trusting its contents. */
import { posix } from "node:path"
import { hasCode } from "../../../lib/files.ts"
import { messageOf } from "../../../lib/text/style.ts"
import { limits } from "../../../test-runner/sandbox/graded-files.ts"
import { isArchive, startsLikeArchive } from "./archive-formats.ts"
import { digestOf, inMemory, onDisk } from "./file-contents.ts"
import { enclosingFolders, withLowerCaseCourseNames } from "./project-folders.ts"
import { recognize } from "./recognize.ts"
import { addToTotal, LimitExceeded } from "./read-limits.ts"
import type { FileTest, SubmittedFile } from "./submitted-file.ts"
import { openArchive, whyPathIsUnusable } from "./unpack.ts"
import {
  isStudentsFile,
  machineFaults,
  maxFiles,
  maxKeptBytes,
  workshopFolders,
  type Unreadable,
  type Upload,
} from "./upload.ts"

interface InspectedFile extends SubmittedFile {
  /** The path of the skeleton's file that this seems to be a version of, judging by its text. */
  readonly resembles?: string | undefined
}

/** An upload in which each archive is replaced by a folder with its files. */
export interface UploadContents extends Upload {
  readonly files: readonly InspectedFile[]
}

/** An archive can contain itself. */
const maxNestedArchives = 3

/** CPU time, so that a busy machine changes nothing. A whole clone takes a few seconds. */
const maxSeconds = 60

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1e6
}

const whatToDo = "hand in only the folder projects/"

const documentName = /^\.|\.(pdf|png|jpe?g|gif|webp|heic|mp4|mov|webm|doc|db|ini|rdb|exe|txt|log|md)$/i

/** A binary file that was handed in by itself may be an archive in a format of which we have never heard. */
const isUnknownBinary = (name: string, bytes: Buffer): boolean =>
  !name.includes("/") && !documentName.test(name) && bytes.includes(0)

/** @throws if the path is one that no real upload has, so that the archive counts as unreadable */
function isWantedFromArchive(path: string): boolean {
  const unusable = whyPathIsUnusable(path)
  if (unusable !== undefined) throw new Error(`a path in it is ${unusable}`)

  return isStudentsFile(path)
}

/** Of any other file, such as a long video, we need only the name and the size. */
const isWorthReading: FileTest = ({ path, size }) => isArchive(path) || size <= maxKeptBytes

export function openUpload(upload: Upload): UploadContents {
  const files: InspectedFile[] = []
  const unreadable: Unreadable[] = [...upload.unreadable]
  const total = { entries: 0, bytes: 0 }
  const deadline = cpuSeconds() + maxSeconds
  const isOutOfTime = (): boolean => cpuSeconds() > deadline
  let filesLeft = maxFiles

  /** @param archives  the paths of the archives that the file is in, each relative to the one before */
  function inspect(file: SubmittedFile, archives: readonly string[]): void {
    const path = file.path === "" ? upload.name : posix.join(...archives, file.path)
    let contents = inMemory(Buffer.alloc(0))

    try {
      if (file.read !== null && isWorthReading({ path, size: file.size })) {
        addToTotal(total, 0, file.size)
        contents = isArchive(path) && file.pathOnDisk ? onDisk(file.pathOnDisk) : inMemory(file.read())
      }

      if (!isArchive(path) && !startsLikeArchive(contents.read())) {
        const bytes = contents.read()
        if (isUnknownBinary(file.path, bytes)) throw new Error("it is not text in UTF-8, a zip file or a tar file")

        const resembles = file.size <= limits.bytesPerFile ? recognize(path, String(bytes)) : undefined
        files.push({ ...file, path, resembles })
        return
      }

      if (archives.length === maxNestedArchives) {
        throw new LimitExceeded(`it is inside too many other archives: at most ${maxNestedArchives} are opened`)
      }
      inspectAll(openArchive(contents, isWantedFromArchive, total, isWorthReading), [...archives, file.path])
    } catch (error) {
      if (hasCode(error, machineFaults)) throw error

      const why = error instanceof LimitExceeded ? `${error.message}; ${whatToDo}` : messageOf(error)
      unreadable.push({ reason: `${path} cannot be read (${why})`, evidence: digestOf(contents) })
    }
  }

  function inspectAll(all: readonly SubmittedFile[], archives: readonly string[]): void {
    const taken = all.slice(0, filesLeft)
    filesLeft -= taken.length

    if (taken.length < all.length) {
      const limit = maxFiles.toLocaleString("en-US")
      unreadable.push({ reason: `there are too many files: the limit is ${limit}; ${whatToDo}`, evidence: "" })
    }

    for (const file of withoutWorkshop(taken)) {
      if (isOutOfTime()) return
      inspect(file, archives)
    }
  }

  inspectAll(upload.files, [])
  if (isOutOfTime()) {
    unreadable.push({
      reason: `it takes too long to read: the limit is ${maxSeconds} seconds; ${whatToDo}`,
      evidence: "",
    })
  }
  return { ...upload, files: withLowerCaseCourseNames(files), unreadable }
}

const workshopCommand = "workshop/bin/workshop.js"

/** In a whole clone, the subfolders of `solutions/` and the like have our code, which is not the student's work. */
function withoutWorkshop(all: readonly SubmittedFile[]): readonly SubmittedFile[] {
  const commands = all.filter(({ path }) => path.endsWith(workshopCommand))
  const clones = commands.map(({ path }) => path.slice(0, -workshopCommand.length))
  const ours = new Set(clones.flatMap((clone) => workshopFolders.map((folder) => `${clone}${folder}/`)))

  return all.filter(({ path }) => !enclosingFolders(posix.dirname(path)).some((folder) => ours.has(folder)))
}
