import { existsSync, lstatSync, readFileSync, statSync } from "node:fs"
import { basename, join, posix } from "node:path"
import { stages, type Stage } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"
import { oneLine, messageOf, formatSome } from "../../lib/text/style.ts"
import { isArchive, openArchive, type SubmittedFile, type Unpacked, listFolder } from "./unpack.ts"
import { hasCode, hashFiles } from "../../lib/files.ts"
import { depthOf, isSource, isWanted, limits, whyIgnored } from "../../run/cage/graded-files.ts"
import type { Person } from "./person.ts"
import type { Version } from "./record.ts"

/** One student's work. A pair has two of these, with the same folder. */
export interface Submission extends Person {
  /** The others who submitted it. */
  readonly partners?: readonly Person[]
  /** A folder or archive that contains the student's `projects/`, at any depth. */
  readonly folder: string
  /** In milliseconds since 1970, or `null` if unknown. */
  readonly submitted: number | null
  /** The earlier versions of the projects that the platform knows. */
  readonly versions?: readonly (Version & { readonly stage: number })[]
  /** The commit that `folder` was made from. By default, it is read from the submission's `.git`. */
  readonly commit?: string
}

/** Returns a submission for each of the students who worked together. */
export function submissionsOf(people: readonly Person[], work: Omit<Submission, keyof Person>): readonly Submission[] {
  return people.map((person) => ({ ...person, ...work, partners: people.filter((other) => other !== person) }))
}

/** A class's submissions, and the names of any other files in the folder. */
export interface Class {
  readonly submissions: readonly Submission[]
  readonly left: readonly string[]
  /** What else the instructor should know about them. */
  readonly warnings?: readonly string[]
  /** Whether the class has other students too, as in an autograder. */
  readonly isPartOfClass?: boolean
  /** Why the branches of a clone may be out of date. */
  readonly fetchError?: string | undefined
}

/** A submission's files, keyed by paths that start with `projects/`. */
export type ProjectFiles = ReadonlyMap<string, Buffer>

/** A submission's accepted files. They are read only once, so later changes on disk have no effect. */
export interface SubmittedFiles {
  readonly files: ProjectFiles
  readonly digest: string
  readonly commit: string | null
  /** Which files were ignored and why, for the feedback. */
  readonly remarks: readonly string[]
}

const maxEntries = 50_000
const maxRemarks = 20

/** These errors say nothing about the submission, so its files must not be treated as missing. */
const machineFaults = ["EACCES", "EIO", "EMFILE", "ENFILE", "ENOMEM", "ESTALE"]

const ignored = (path: string, why: string): string => oneLine(`${path} was ignored: ${why}`)

/**
 * Reads the projects' regular files. Links are never followed. Git is not used because it would read the submission's
 * configuration, which can start programs.
 * @param wanted  the projects to grade. If there is only one, a standalone `index.ts` is treated as that project
 */
export function readSubmission(
  { folder, commit }: Pick<Submission, "folder" | "commit">,
  wanted: readonly Stage[],
): SubmittedFiles {
  const remarks: string[] = []
  const all = withOurNames(filesIn(folder, remarks))
  const places = placesOf(all, wanted, remarks)
  const files = new Map<string, Buffer>()
  let total = 0
  // The projects being graded are read first, so that other files cannot use up the quota.
  const isGraded = ({ path }: SubmittedFile): boolean => wanted.some(({ name }) => path.includes(name))
  for (const { path, size, read } of [...all.filter(isGraded), ...all.filter((file) => !isGraded(file))]) {
    const place = places.find(({ from }) => path.startsWith(from))
    if (place === undefined || place.to === null) continue
    const to = place.to + path.slice(place.from.length)
    const why = whyIgnored(to, read && size)
    if (why !== undefined) {
      remarks.push(ignored(to, why))
    } else if (read === null || !isSource(to)) {
      continue
    } else if (files.size >= limits.files || total + size > limits.bytes) {
      remarks.push(ignored(to, "the submission is too large"))
    } else {
      try {
        files.set(to, withoutMaps(read()))
        total += size
      } catch (error) {
        if (hasCode(error, machineFaults)) throw error
        remarks.push(ignored(to, messageOf(error)))
      }
    }
  }
  const [{ from = "" } = {}] = places
  const repository = join(folder, repositoryOf(projectFolder.exec(from)?.[1] ?? from))
  remarks.push(...describeOtherGiven(files))
  if (remarks.length > maxRemarks) remarks.push(`and ${remarks.splice(maxRemarks).length} more`)
  const digest = hashFiles([...files].toSorted(([a], [b]) => (a < b ? -1 : 1)))
  // As Node's errors quote them.
  const withoutPaths = remarks.map((remark) => remark.replaceAll(`'${folder}`, `'${basename(folder)}`))
  return { files, digest, commit: commit ?? commitOf(repository), remarks: withoutPaths }
}

/**
 * A project is graded with its own `given/`, as in `workshop test`. That may lack a correction that the suite expects.
 */
function describeOtherGiven(files: ProjectFiles): readonly string[] {
  const textOf = (bytes: Buffer): string => String(withoutMaps(bytes)).replaceAll("\r\n", "\n")
  const other = [...files].filter(([path, bytes]) => {
    const ours = join(root, path)
    const isGiven = path.includes("/given/") && existsSync(ours) && statSync(ours).isFile()
    return isGiven && textOf(readFileSync(ours)) !== textOf(bytes)
  })
  if (other.length === 0) return []
  const names = formatSome(other.map(([path]) => path))
  return [
    `your ${names} was used, but the course has another version; unless you changed it, run \`npx workshop update\``,
  ]
}

/** Changes the word `sourceMappingURL`, since the bundler would open any file that such a comment points to. */
const withoutMaps = (bytes: Buffer): Buffer =>
  Buffer.from(bytes.toString("latin1").replaceAll("sourceMappingURL", "source_map"), "latin1")

/** All files in a folder and in its archives, sorted by name. */
function filesIn(folder: string, remarks: string[]): readonly SubmittedFile[] {
  const found: SubmittedFile[] = []
  const total: Unpacked = { entries: 0, bytes: 0 }
  const visit = (path: string, there: Buffer): void => {
    if (!isWanted(path) || found.length >= maxEntries) return
    try {
      const stat = path === "" ? statSync(there) : lstatSync(there)
      if (stat.isDirectory()) {
        for (const [name, entry] of listFolder(there)) visit(posix.join(path, name), entry)
      } else if (!stat.isFile()) {
        found.push({ path, size: 0, time: 0, read: null })
      } else if (path === "" || isArchive(path)) {
        for (const file of openArchive(String(there), isWanted, total)) {
          found.push({ ...file, path: posix.join(path, file.path) })
        }
      } else {
        found.push({ path, size: stat.size, time: stat.mtimeMs, read: () => readFileSync(there) })
      }
    } catch (error) {
      if (hasCode(error, machineFaults)) throw error
      const why = isArchive(String(there)) ? `it cannot be unpacked (${messageOf(error)})` : messageOf(error)
      remarks.push(ignored(path || basename(folder), why))
    }
  }
  visit("", Buffer.from(folder))
  return found
}

/** On a disk that ignores case, `Projects/04-The-Log/Index.ts` is a project too. */
function withOurNames(all: readonly SubmittedFile[]): readonly SubmittedFile[] {
  const ours = new RegExp(`(?<=^|/)(projects|(${projectNames})(/index\\.ts)?)(?=/|$)`, "gi")
  const taken = new Set(all.map(({ path }) => path))
  return all.map((file) => {
    const path = file.path.replace(ours, (name) => name.toLowerCase())
    return taken.has(path) ? file : { ...file, path }
  })
}

/** A path prefix and its replacement, or `null` if these files are ignored. */
interface Place {
  readonly from: string
  readonly to: string | null
}

const projectNames = stages.map(({ name }) => name).join("|")
const projectFolder = new RegExp(`^(.*?)(${projectNames})(?:/|$)`)

/**
 * Finds the projects: `work/projects/04-the-log/`, `04-the-log/` or a standalone `index.ts`. If there are duplicates,
 * it picks one.
 */
function placesOf(all: readonly SubmittedFile[], wanted: readonly Stage[], remarks: string[]): readonly Place[] {
  /** For each project, the folders that contain it, with their modification times. */
  const found = new Map<string, Map<string, number>>()
  for (const { path, time } of all) {
    const [, place = "", project] = projectFolder.exec(path) ?? []
    if (project === undefined) continue
    const places = found.get(project) ?? new Map<string, number>()
    found.set(project, places.set(place, Math.max(time, places.get(place) ?? 0)))
  }
  const rank = (place: string): number =>
    /(^|\/)projects\/$/.test(place) ? 0 : /(^|\/)(solutions|tests)\/$/.test(place) ? 2 : 1
  const chosen = [...found].flatMap(([project, places]): readonly Place[] => {
    // The newest copy is graded, unless it is a backup inside another copy.
    const copies = new Set([...places.keys()].map(repositoryOf))
    const nesting = (place: string) =>
      [...place.matchAll(/^|\//g)].filter(({ 0: slash, index }) => copies.has(place.slice(0, index) + slash)).length
    const [best = "", ...others] = [...places]
      .toSorted(([a, timeA], [b, timeB]) => rank(a) - rank(b) || nesting(a) - nesting(b) || timeB - timeA)
      .map(([place]) => place)
    for (const other of others.filter((place) => rank(place) === rank(best))) {
      remarks.push(ignored(other + project, `${best}${project} was used instead`))
    }
    if (rank(best) === 2) remarks.push(`${oneLine(best + project)} was used because it is the only copy of ${project}`)
    const left = others
      .filter((place) => /(^|\/)$/.test(place))
      .map((place) => ({ from: `${place}${project}/`, to: null }))
    return [{ from: `${best}${project}/`, to: `projects/${project}/` }, ...left]
  })
  if (chosen.length === 0) return loneIndex(all, wanted, remarks)
  // Files next to the projects, which several projects may share.
  const beside = new Set(chosen.flatMap(({ from, to }) => (to === null ? [] : [projectFolder.exec(from)?.[1] ?? ""])))
  return [...chosen, ...[...beside].filter((place) => rank(place) === 0).map((from) => ({ from, to: "projects/" }))]
}

const repositoryOf = (place: string): string => place.replace(/(^|\/)projects\/$/, "$1")

/** If only one project is being graded, treats a standalone `index.ts` as that project. */
function loneIndex(all: readonly SubmittedFile[], wanted: readonly Stage[], remarks: string[]): readonly Place[] {
  const lone = all.map(({ path }) => path).filter((path) => /(^|\/)index\.ts$/.test(path))
  const [index] = lone.toSorted((a, b) => depthOf(a) - depthOf(b))
  const [only, ...more] = wanted
  if (index !== undefined && only && more.length === 0) {
    return [{ from: index.slice(0, -"index.ts".length), to: `projects/${only.name}/` }]
  }
  const what = all.length === 0 ? "is empty" : `contains ${formatSome(all.map(({ path }) => oneLine(path)))}`
  const hint = index === undefined ? "" : `; \`--stages N\` accepts a standalone index.ts if N is a single project`
  remarks.push(`no project folder such as \`04-the-log/\`: the submission ${what}${hint}`)
  return []
}

/** The checked-out commit, according to the submission's own files, which may be forged. */
function commitOf(folder: string): string | null {
  // In a worktree, `.git` is a file that points to the git directory: see gitrepository-layout(5).
  const worktree = /^gitdir: (\/.+\/\.git\/worktrees\/[^/]+)$/.exec(readLine(join(folder, ".git")))?.[1]
  const git = worktree ?? join(folder, ".git")
  const head = readLine(join(git, "HEAD"))
  const ref = /^ref: (refs\/(?!.*\.\.)[\w./-]+)$/.exec(head)?.[1]
  const commit = ref === undefined ? head : readLine(join(git, ref))
  return /^[0-9a-f]{40,64}$/.test(commit) ? commit : null
}

/** Reads a small file. Returns an empty string if it does not exist. */
function readLine(file: string): string {
  const found = existsSync(file) ? lstatSync(file) : undefined
  return found?.isFile() === true && found.size < 1_000 ? readFileSync(file, "utf8").trim() : ""
}
