/** Finds the projects among a submission's files. Students upload them at any depth, and sometimes more than once. */
import { stages, type Stage } from "../../../course/stages.ts"
import { depthOf } from "../../../test-runner/sandbox/graded-files.ts"
import type { SubmittedFile } from "./submitted-file.ts"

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

/**
 * Converts `projects`, the projects' names and `index.ts` to lower case in each path. A path such as
 * `Projects/04-The-Log/Index.ts` works on a student's disk if that ignores case, so it must work in grading too.
 */
export function withLowerCaseCourseNames<File extends SubmittedFile>(all: readonly File[]): readonly File[] {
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
 * @param preferred  the parent whose copies to pick, as far as it has them
 */
export function mapProjectFolders(
  all: readonly SubmittedFile[],
  wanted: readonly Stage[],
  preferred: string | undefined,
): readonly PathMapping[] {
  const mappings: PathMapping[] = []
  const chosenParents = new Set<string>()

  for (const [project, parents] of findCopies(all)) {
    const sorted = sortByPreference(parents)
    const best = sorted.find((parent) => parent === preferred) ?? sorted[0] ?? ""
    const others = sorted.filter((parent) => parent !== best)

    chosenParents.add(best)
    mappings.push({ from: `${best}${project}/`, to: `projects/${project}/` })
    for (const parent of others.filter(isFolder)) mappings.push({ from: `${parent}${project}/`, to: null })
  }
  if (mappings.length === 0) return mapLoneIndex(all, wanted)

  // Files next to the projects, which several projects may share.
  for (const parent of chosenParents) {
    if (rankOf(parent) === ranks.projects) mappings.push({ from: parent, to: "projects/" })
  }

  return mappings
}

/**
 * Returns a function that applies the first of the mappings that fits a path. It returns `undefined` if the file is
 * ignored. An upload can have as many mappings as files, so the function does not try them one by one.
 */
export function createPathMapper(mappings: readonly PathMapping[]): (path: string) => string | undefined {
  const positions = new Map(mappings.map(({ from }, i) => [from, i] as const).toReversed())

  return (path) => {
    const fitting = enclosingFolders(path).flatMap((folder) => positions.get(folder) ?? [])
    const first = mappings[Math.min(...fitting)]
    return first && first.to !== null ? first.to + path.slice(first.from.length) : undefined
  }
}

/** The parents of a project's copies that are equally likely to be the student's work, beginning with the default. */
export function copiesOf(all: readonly SubmittedFile[], { name }: Stage): readonly string[] {
  const copies = findCopies(all.filter(({ path }) => path.includes(name))).get(name)
  const [best, ...others] = copies ? sortByPreference(copies) : []
  if (best === undefined) return []

  // A copy inside the student's own repository is a backup, or somebody else's.
  const isPeer = (parent: string): boolean => rankOf(parent) === rankOf(best) && !parent.startsWith(repositoryOf(best))
  return [best, ...others.filter(isPeer)]
}

/** Whether a parent is one in which the workshop has its own code. */
export const isForOurCode = (parent: string): boolean => rankOf(parent) === ranks.solutionsOrTests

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
export function enclosingFolders(path: string): readonly string[] {
  const boundaries = [...path.matchAll(/^|\//g)]
  return boundaries.map((match) => path.slice(0, match.index + match[0].length))
}

/** If only one project is being graded, treats a standalone `index.ts` as that project. */
function mapLoneIndex(all: readonly SubmittedFile[], wanted: readonly Stage[]): readonly PathMapping[] {
  const lone = all.map(({ path }) => path).filter((path) => /(^|\/)index\.ts$/.test(path))
  const [index] = lone.toSorted((a, b) => depthOf(a) - depthOf(b))
  const [only, ...more] = wanted
  if (index === undefined || !only || more.length > 0) return []

  return [{ from: index.slice(0, -"index.ts".length), to: `projects/${only.name}/` }]
}
