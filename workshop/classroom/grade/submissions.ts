import { createHash } from "node:crypto"
import { existsSync, lstatSync, readdirSync, readFileSync, statSync, type Dirent } from "node:fs"
import { basename, join, posix } from "node:path"
import { stages, type Stage } from "../../lib/stages.ts"
import { formatList, oneLine } from "../../lib/text/style.ts"
import { isArchive, openArchive, type SubmittedFile, type Unpacked } from "./unpack.ts"

export interface Submission {
  readonly student: string
  /** A folder or archive that contains the student's `projects/`, at any depth. */
  readonly folder: string
  /** In milliseconds since 1970, or `null` if unknown. */
  readonly submitted: number | null
  /** The commit that `folder` was made from. By default, it is read from the submission's `.git`. */
  readonly commit?: string
}

/** The accepted files of a submission. They are read once: later changes on disk have no effect. */
export interface SubmittedFiles {
  /** By path, starting with `projects/`. */
  readonly files: ReadonlyMap<string, Buffer>
  readonly digest: string
  readonly commit: string | null
  /** Which files were ignored and why, for the feedback. */
  readonly remarks: readonly string[]
}

const most = { files: 2_000, source: 250_000, bytes: 20 * 2 ** 20, depth: 16, entries: 50_000 }

/** A folder made by `start --language`. */
const otherLanguage = /^projects\/[a-z]+\//

/**
 * Reads the regular files of projects. Links are never followed. Git is not used: it would read the submission's configuration, which
 * can start programs.
 * @param wanted  the projects to grade. If there is only one, a single `index.ts` is assigned to it
 */
export function readSubmission({ folder, commit }: Submission, wanted: readonly Stage[]): SubmittedFiles {
  const remarks: string[] = []
  const all = filesIn(folder, remarks)
  const places = placesOf(all, wanted, remarks)
  const files = new Map<string, Buffer>()
  let total = 0
  for (const { path, size, read } of all) {
    const place = places.find(({ from }) => path.startsWith(from))
    if (place === undefined || place.to === null) continue
    const to = place.to + path.slice(place.from.length)
    if (posix.normalize(to) !== to || /[^\p{L}\p{M}\p{N}_./ @()+,~-]/u.test(to))
      remarks.push(`${oneLine(to)} was ignored: its path may contain only letters, digits, spaces and _./@()+,~-`)
    else if (read === null) remarks.push(`${oneLine(to)} was ignored: it is a link or a special file`)
    else if (!/\.(m?ts|m?js|json)$/.test(path) && !otherLanguage.test(to)) continue
    else if (size > most.source || files.size >= most.files || total + size > most.bytes)
      remarks.push(`${oneLine(to)} was ignored: ${size > most.source ? "it" : "the submission"} is too large`)
    else {
      try {
        files.set(to, withoutMaps(read()))
        total += size
      } catch (error) {
        remarks.push(`${oneLine(to)} was ignored: ${error instanceof Error ? oneLine(error.message) : ""}`)
      }
    }
  }
  const hash = createHash("sha256")
  for (const [path, bytes] of files) hash.update(`${path}\0${bytes.length}\0`).update(bytes)
  const [{ from = "" } = {}] = places
  const repository = join(folder, (projectFolder.exec(from)?.[1] ?? from).replace(/(^|\/)projects\/$/, "$1"))
  return { files, digest: hash.digest("hex"), commit: commit ?? commitOf(repository), remarks }
}

/** Removes the word `sourceMappingURL`, since the bundler would open any file that such a comment points to. */
const withoutMaps = (bytes: Buffer): Buffer =>
  Buffer.from(bytes.toString("latin1").replaceAll("sourceMappingURL", "source map"), "latin1")

/** All files in a folder and in its archives, sorted by name. */
function filesIn(folder: string, remarks: string[]): readonly SubmittedFile[] {
  const found: SubmittedFile[] = []
  const total: Unpacked = { entries: 0, bytes: 0 }
  const visit = (inside: string, depth: number): void => {
    const entries = entriesIn(join(folder, inside), inside, remarks)
    for (const entry of entries.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
      const path = inside === "" ? entry.name : `${inside}/${entry.name}`
      if (isToolFile(path) || found.length >= most.entries) continue
      const there = join(folder, path)
      if (entry.isDirectory()) {
        if (depth < most.depth) visit(path, depth + 1)
      } else if (!entry.isFile()) found.push({ path, size: 0, time: 0, read: null })
      else if (isArchive(path)) for (const file of unpacked(there, path, remarks, total)) found.push(file)
      else {
        const { size, mtimeMs: time } = lstatSync(there)
        found.push({ path, size, time, read: () => readFileSync(there) })
      }
    }
  }
  if (statSync(folder).isFile()) return unpacked(folder, "", remarks, total)
  visit("", 0)
  return found
}

function entriesIn(folder: string, name: string, remarks: string[]): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
  } catch (error) {
    remarks.push(`${oneLine(name)} was ignored: ${error instanceof Error ? oneLine(error.message) : ""}`)
    return []
  }
}

/** Whether a tool created the file, not the student. */
const isToolFile = (path: string): boolean =>
  /(^|\/)(node_modules|\.git|\.workshop|__MACOSX|\.DS_Store|\._[^/]*)(\/|$)/.test(path)

function unpacked(file: string, name: string, remarks: string[], total: Unpacked): readonly SubmittedFile[] {
  try {
    const all = openArchive(file, (path) => !isToolFile(path) && !path.split("/").includes(".."), total)
    return all.map((each) => ({ ...each, path: name === "" ? each.path : `${name}/${each.path}` }))
  } catch (error) {
    const why = error instanceof Error ? oneLine(error.message) : ""
    remarks.push(`${oneLine(basename(file))} was ignored: it cannot be unpacked (${why})`)
    return []
  }
}

/** A path prefix and its replacement, or `null` if these files are ignored. */
interface Place {
  readonly from: string
  readonly to: string | null
}

const projectFolder = new RegExp(`^(.*?)(${stages.map(({ name }) => name).join("|")})(?:/|$)`)

/** Finds the projects: `work/projects/04-the-log/`, `04-the-log/` or a single `index.ts`. If there are several copies, one is chosen. */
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
    const [best, ...others] = [...places].toSorted(
      ([a, changedA], [b, changedB]) => rank(a) - rank(b) || depthOf(a) - depthOf(b) || changedB - changedA,
    )
    for (const [other] of others.filter(([place]) => rank(place) === rank(best?.[0] ?? "")))
      remarks.push(`${oneLine(other + project)} was ignored: there is also ${oneLine((best?.[0] ?? "") + project)}`)
    if (rank(best?.[0] ?? "") === 2)
      remarks.push(`${oneLine((best?.[0] ?? "") + project)} was used: there is no other ${project}`)
    const left = others.map(([place]) => ({ from: `${place}${project}/`, to: null }))
    return [{ from: `${best?.[0] ?? ""}${project}/`, to: `projects/${project}/` }, ...left]
  })
  if (chosen.length === 0) return loneIndex(all, wanted, remarks)
  // Files next to the projects, which several projects may share.
  const beside = new Set(chosen.flatMap(({ from, to }) => (to === null ? [] : [projectFolder.exec(from)?.[1] ?? ""])))
  return [...chosen, ...[...beside].filter((place) => rank(place) === 0).map((from) => ({ from, to: "projects/" }))]
}

const depthOf = (path: string): number => path.split("/").length

/** If only one project is being graded, a single `index.ts` is assigned to it. */
function loneIndex(all: readonly SubmittedFile[], wanted: readonly Stage[], remarks: string[]): readonly Place[] {
  const lone = all.map(({ path }) => path).filter((path) => /(^|\/)index\.ts$/.test(path))
  const [index] = lone.toSorted((a, b) => depthOf(a) - depthOf(b))
  const [only, ...more] = wanted
  if (index !== undefined && only && more.length === 0)
    return [{ from: index.slice(0, -"index.ts".length), to: `projects/${only.name}/` }]
  const there = all.slice(0, 5).map(({ path }) => oneLine(path))
  const what =
    there.length === 0
      ? "the submission is empty"
      : `the submission contains ${formatList(there)}${all.length > 5 ? " and more" : ""}`
  const hint = index === undefined ? "" : `; \`--stages N\` with one project accepts a single index.ts`
  remarks.push(`no project folder such as \`04-the-log/\`: ${what}${hint}`)
  return []
}

/** The commit that is checked out, according to the submission's own files, which may be forged. */
function commitOf(folder: string): string | null {
  // In a worktree, `.git` is a file that says where git's own files are: see gitrepository-layout(5).
  const worktree = /^gitdir: (\/.+\/\.git\/worktrees\/[^/]+)$/.exec(readLine(join(folder, ".git")))?.[1]
  const git = worktree ?? join(folder, ".git")
  const head = readLine(join(git, "HEAD"))
  const ref = /^ref: (refs\/(?!.*\.\.)[\w./-]+)$/.exec(head)?.[1]
  const commit = ref === undefined ? head : readLine(join(git, ref))
  return /^[0-9a-f]{40,64}$/.test(commit) ? commit : null
}

/** The text of a small file; empty if it does not exist. */
function readLine(file: string): string {
  const found = existsSync(file) ? lstatSync(file) : undefined
  return found?.isFile() === true && found.size < 1_000 ? readFileSync(file, "utf8").trim() : ""
}
