/** Finds the projects among a submission's files. Students upload them at any depth, and sometimes more than once. */
import { posix } from "node:path"
import { languages } from "../../../course/project-files.ts"
import { stages, type Stage } from "../../../course/stages.ts"
import { formatSome, oneLine } from "../../../lib/text/style.ts"
import { depthOf } from "../../../test-runner/sandbox/graded-files.ts"
import type { SubmittedFile } from "./unpack.ts"

/** A path prefix and its replacement, or `null` if these files are ignored. */
export interface PathMapping {
  readonly from: string
  readonly to: string | null
}

const projectNames = stages.map(({ name }) => name).join("|")

/** Captures what precedes a project's name in a path (its "parent", such as `work/projects/`), and the name. */
const projectFolder = new RegExp(`^(.*?)(${projectNames})(?:/|$)`)

/** How likely a parent (see `projectFolder`) is to hold the student's own work. The lowest rank wins. */
const ranks = { projects: 0, other: 1, solutionsOrTests: 2 }

export const describeIgnored = (path: string, why: string): string => oneLine(`${path} was ignored: ${why}`)

/**
 * Converts `projects`, the projects' names and `index.ts` to lower case in each path. A path such as
 * `Projects/04-The-Log/Index.ts` works on a student's disk if that ignores case, so it must work in grading too.
 */
export function withLowerCaseCourseNames(all: readonly SubmittedFile[]): readonly SubmittedFile[] {
  const courseNames = new RegExp(`(?<=^|/)(projects|(${projectNames})(/index\\.ts)?)(?=/|$)`, "gi")
  const taken = new Set(all.map(({ path }) => path))

  return all.map((file) => {
    const path = file.path.replace(courseNames, (name) => name.toLowerCase())
    return taken.has(path) ? file : { ...file, path }
  })
}

/**
 * Finds the projects: `work/projects/04-the-log/`, `04-the-log/` or a standalone `index.ts`. If there are duplicates,
 * it picks one.
 */
export function mapProjectFolders(
  all: readonly SubmittedFile[],
  wanted: readonly Stage[],
  remarks: string[],
): readonly PathMapping[] {
  const mappings: PathMapping[] = []
  const chosenParents = new Set<string>()

  for (const [project, parents] of findCopies(all)) {
    const [best = "", ...others] = sortByPreference(parents)
    remarks.push(...describeChoice(project, best, others))

    chosenParents.add(best)
    mappings.push({ from: `${best}${project}/`, to: `projects/${project}/` })
    for (const parent of others.filter(isFolder)) mappings.push({ from: `${parent}${project}/`, to: null })
  }
  if (mappings.length === 0) return mapLoneIndex(all, wanted, remarks)
  remarks.push(...describeLooseFiles(all))

  // Files next to the projects, which several projects may share.
  for (const parent of chosenParents) {
    if (rankOf(parent) === ranks.projects) mappings.push({ from: parent, to: "projects/" })
  }

  return mappings
}

/** The root of the student's repository within the submission, judging by the first project. */
export function repositoryRoot(mappings: readonly PathMapping[]): string {
  const from = mappings[0]?.from ?? ""
  const parent = projectFolder.exec(from)?.[1] ?? from
  return repositoryOf(parent)
}

const repositoryOf = (parent: string): string => parent.replace(/(^|\/)projects\/$/, "$1")

/**
 * Whether a parent is a whole folder. It can also be just the start of a folder's name, such as `my-` in
 * `my-04-the-log/`.
 */
const isFolder = (parent: string): boolean => parent === "" || parent.endsWith("/")

function rankOf(parent: string): number {
  if (/(^|\/)projects\/$/.test(parent)) return ranks.projects
  return /(^|\/)(solutions|tests)\/$/.test(parent) ? ranks.solutionsOrTests : ranks.other
}

/** The parents of one project's copies, each with the time at which its copy was last modified. */
type Copies = Map<string, number>

function findCopies(all: readonly SubmittedFile[]): ReadonlyMap<string, Copies> {
  const byProject = new Map<string, Copies>()

  for (const { path, time } of all) {
    const [, parent = "", project] = projectFolder.exec(path) ?? []
    if (project === undefined) continue

    const copies: Copies = byProject.get(project) ?? new Map()
    copies.set(parent, Math.max(time, copies.get(parent) ?? 0))
    byProject.set(project, copies)
  }

  return byProject
}

/**
 * Returns the parents of a project's copies, with the copy to grade first. They are sorted by rank. Within a rank, the
 * newest copy comes first, unless it is a backup inside another copy.
 */
function sortByPreference(copies: Copies): readonly string[] {
  const repositories = new Set([...copies.keys()].map(repositoryOf))
  const nesting = (parent: string) => enclosingFolders(parent).filter((folder) => repositories.has(folder)).length

  return [...copies]
    .toSorted(([a, timeA], [b, timeB]) => rankOf(a) - rankOf(b) || nesting(a) - nesting(b) || timeB - timeA)
    .map(([parent]) => parent)
}

/** For `a/b/`, returns the empty path, `a/` and `a/b/`. */
function enclosingFolders(path: string): readonly string[] {
  const boundaries = [...path.matchAll(/^|\//g)]
  return boundaries.map((match) => path.slice(0, match.index + match[0].length))
}

function describeChoice(project: string, best: string, others: readonly string[]): readonly string[] {
  // A whole repository also has each project in `solutions/` and `tests/`, which is not worth a remark.
  const rivals = others.filter((parent) => rankOf(parent) === rankOf(best) || rankOf(parent) === ranks.other)
  const remarks = rivals.map((parent) => describeIgnored(parent + project, `${best}${project} was used instead`))

  if (rankOf(best) === ranks.solutionsOrTests) {
    remarks.push(`${oneLine(best + project)} was used because it is the only copy of ${project}`)
  }
  return remarks
}

const languageFolder = new RegExp(`(^|/)projects/(${languages.join("|")})/`)

/** The other folders of a repository that was handed in whole. */
const courseFolder = /(^|\/)(workshop|docs|tests|solutions|sealed)\//

/**
 * Returns a remark about source files that are outside the projects' folders, but have the same name as a file inside.
 * Such a file may be a correction that was uploaded beside the old archive, or be in a copy such as `04-the-log-v2/`.
 */
function describeLooseFiles(all: readonly SubmittedFile[]): readonly string[] {
  const code = all.map(({ path }) => path).filter((path) => /\.(ts|py|go)$/.test(path))
  const isInProject = (path: string): boolean => projectFolder.test(path) || languageFolder.test(path)
  const names = new Set(code.filter(isInProject).map((path) => posix.basename(path)))

  const outside = code.filter((path) => !isInProject(path) && !courseFolder.test(path))
  const loose = outside.filter((path) => names.has(posix.basename(path)))
  if (loose.length === 0) return []

  const list = formatSome(loose.map((path) => oneLine(path)))
  return [`outside the projects' folders, ${list} cannot replace a file in them; move any correction there`]
}

/** If only one project is being graded, treats a standalone `index.ts` as that project. */
function mapLoneIndex(
  all: readonly SubmittedFile[],
  wanted: readonly Stage[],
  remarks: string[],
): readonly PathMapping[] {
  const lone = all.map(({ path }) => path).filter((path) => /(^|\/)index\.ts$/.test(path))
  const [index] = lone.toSorted((a, b) => depthOf(a) - depthOf(b))
  const [only, ...more] = wanted
  if (index !== undefined && only && more.length === 0) {
    return [{ from: index.slice(0, -"index.ts".length), to: `projects/${only.name}/` }]
  }

  const problem = all.length === 0 ? "is empty" : `contains ${formatSome(all.map(({ path }) => oneLine(path)))}`
  const hint = index === undefined ? "" : "; a standalone index.ts is accepted only when a single project is collected"
  remarks.push(`no project folder such as \`04-the-log/\`: the submission ${problem}${hint}`)
  return []
}
