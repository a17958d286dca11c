import { isUtf8 } from "node:buffer"
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
} from "node:fs"
import { dirname, join, resolve } from "node:path"
import { folder as folderOf, stages, UsageError } from "../../lib/stages.ts"
import { oneLine, messageOf } from "../../lib/text/style.ts"
import { makeTree } from "../../lib/trees.ts"
import { time } from "./marks.ts"
import type { Class, Submission } from "./read-submission.ts"
import { submissionsInBranches } from "./branches.ts"
import { isArchive, unpackInto, withoutExtension, listFolder } from "./unpack.ts"

/** Finds the submissions in a folder, an archive, a list (see `readList`), or a clone of a repository with a branch for each student. */
export function findSubmissions(path: string): Class {
  if (!existsSync(path)) throw new UsageError(`${path}: no such file or folder`)
  const folder = statSync(path).isDirectory() ? path : isArchive(path) ? unpacked(path) : undefined
  const found = folder === undefined ? { submissions: readList(path), left: [] } : findInFolder(folder)
  if (found.submissions.length === 0)
    throw new UsageError(`${path}: no submissions found; expected a folder or an archive for each student`)
  const names = found.submissions.map(({ student }) => student)
  const twice = names.find((name, i) => names.indexOf(name) !== i)
  if (twice !== undefined) throw new UsageError(`${path}: ${twice} appears twice`)
  const byName = (a: Submission, b: Submission) => a.student.localeCompare(b.student, "en", { numeric: true })
  return { ...found, submissions: found.submissions.toSorted(byName) }
}

let scratch: string | undefined

/** A temporary folder that is removed when this process exits. */
const scratchRoot = (): string => (scratch ??= makeTree("class"))
const scratchFolder = (): string => mkdtempSync(join(scratchRoot(), "some-"))

function unpacked(file: string): string {
  const folder = scratchFolder()
  try {
    unpackInto(folder, file)
  } catch (error) {
    throw new UsageError(`${file}: cannot be unpacked: ${messageOf(error)}`)
  }
  return folder
}

function findInFolder(path: string): Class {
  const isRepository = stages.some((stage) => existsSync(join(path, folderOf("projects", stage))))
  if (isRepository && existsSync(join(path, ".git"))) {
    const found = submissionsInBranches(path, scratchRoot())
    if (found.submissions.length > 0) return found
  }
  if (isRepository)
    throw new UsageError(`${path}: this is a single submission; use its parent folder, ${resolve(path, "..")}`)
  const entries = listFolder(Buffer.from(resolve(path))).filter(
    ([name]) => !name.startsWith(".") && name !== "__MACOSX",
  )
  const only = entries.length === 1 ? entries : [] // if there are several entries, a metadata file inside one of them belongs to a student
  const top = [path, ...only.map(([name]) => join(path, name))].find((each) => existsSync(join(each, metadata)))
  return top === undefined ? groupByStudent(entries) : findInExport(top)
}

/** The file name patterns that learning platforms use for submissions. */
const namings = [
  /^(?<student>.+?)_(?<id>\d+)_assignsubmission_(?:file|onlinetext)_?(?<file>.*)$/, // Moodle, with or without folders
  /^(?<student>[^_]+)(?:_late)?_(?<id>\d+)_\d+_(?<file>.+\.\w+)$/i, // Canvas
]

/** Groups the submissions in a folder by student. Loose files are copied into a folder for each student. */
function groupByStudent(entries: ReturnType<typeof listFolder>): Class {
  const people = new Map<string, { student: string; id: string; folder: string }>()
  const left: string[] = []
  const scratch = scratchFolder()
  for (const [name, path] of entries) {
    const there = isUtf8(path) ? String(path) : linkTo(path)
    const stat = existsSync(there) ? statSync(there) : undefined // follows links, since the instructor made this folder
    const found = namings.map((naming) => naming.exec(name)?.groups).find((groups) => groups !== undefined)
    const { student = withoutExtension(name), id = "", file = name } = found ?? {}
    const key = `${student}\0${id}`
    const known = people.get(key)?.folder
    const folder = known?.startsWith(scratch) === true ? known : join(scratch, String(people.size))
    if (stat?.isDirectory() === true) {
      if (!/_onlinetext_?$/.test(name)) people.set(key, { student, id, folder: there })
    } else if (stat?.isFile() === true && (found !== undefined || isArchive(name))) {
      people.set(key, { student, id, folder })
      mkdirSync(folder, { recursive: true })
      if (known !== undefined && known !== folder) cpSync(known, join(folder, "folder"), { recursive: true }) // `ada/` and `ada.zip`
      copyFileSync(there, join(folder, file.replace(/^(\w+)-\d+\.ts$/, "$1.ts"))) // Canvas adds a number to resubmitted files
    } else left.push(oneLine(name))
  }
  const all = [...people.values()]
  const isAlone = (name: string) => all.filter(({ student }) => student === name).length === 1
  const submissions = all.map(({ student, id, folder }) => {
    return { student: oneLine(isAlone(student) ? student : `${student} ${id}`), folder, submitted: null }
  })
  return { submissions, left }
}

/** Returns a path to the same file that is valid UTF-8. */
function linkTo(path: Buffer): string {
  const link = join(scratchFolder(), "link")
  symlinkSync(path, link)
  return link
}

/** The file in a Gradescope export that lists the student and time for each submission. */
const metadata = "submission_metadata.yml"

function findInExport(path: string): Class {
  const parts = readFileSync(join(path, metadata), "utf8").split(/^(?=\S.*:\s*$)/m)
  const submissions = parts.flatMap((part) => {
    const name = /^(submission_\d+):/.exec(part)?.[1]
    if (name === undefined || !existsSync(join(path, name))) return []
    const all = (key: string) =>
      [...part.matchAll(new RegExp(`^ +(?:- )?:${key}: (.+)$`, "gm"))].map(([, value]) => value)
    const people = all("name").map((each = "") => oneLine(each.replace(/^(["'])(.*)\1$/, "$2")))
    const when = Date.parse(/^ {2}:created_at: (.+)$/m.exec(part)?.[1]?.replace(/(\.\d{3})\d*/, "$1") ?? "")
    const student = people.length === 0 ? name : people.join(" and ").replaceAll("/", "-")
    return [{ student, folder: join(path, name), submitted: Number.isNaN(when) ? null : when }]
  })
  const known = new Set([metadata, ...submissions.map(({ folder }) => folder.slice(path.length + 1))])
  return { submissions, left: readdirSync(path).filter((name) => !known.has(name) && !name.startsWith(".")) }
}

/** Reads a tab-separated list. Each line has a student's name, a folder or archive, and optionally the submission time. */
function readList(path: string): readonly Submission[] {
  const lines = readFileSync(path, "utf8").split("\n")
  return lines.flatMap((line, i) => {
    if (line.trim() === "" || line.startsWith("#")) return []
    const [student = "", folder = "", when = ""] = line.split("\t").map((part) => part.trim())
    const place = `${path}:${i + 1}`
    if (folder === "") throw new UsageError(`${place}: expected a name, a tab, and a folder`)
    if (!/^[^/\\]+$/.test(student) || student.startsWith("."))
      throw new UsageError(
        `${place}: "${oneLine(student)}" cannot be used as a student's name: it must be a valid folder name`,
      )
    const where = resolve(dirname(path), folder) // relative to the list
    if (!existsSync(where)) throw new UsageError(`${place}: no such folder: ${where}`)
    if (when !== "" && !time.safeParse(when).success)
      throw new UsageError(`${place}: invalid time "${when}"; expected a time such as 2026-12-03T18:00:00Z`)
    return [{ student: oneLine(student), folder: where, submitted: when === "" ? null : Date.parse(when) }]
  })
}
