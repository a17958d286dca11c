/**
 * Decides which files an update replaces. A file that is identical to one of the course's own versions has not been
 * changed by the person who has it, so nothing is lost by replacing it. Every other file stays: see
 * docs/contributing/design.md#skeletons.
 */
import { existsSync, lstatSync, statSync } from "node:fs"
import { join, parse, posix } from "node:path"
import { git } from "../../lib/git.ts"
import { languages } from "../project-files.ts"
import { stages } from "../stages.ts"
import { isNeeded, readCourseFiles, type CourseFiles } from "./course-files.ts"
import { has, versionsIn, treeOf, type FileVersion, type FileVersions } from "./git-files.ts"
import { lockfile, manifest, packagesToInstall } from "./packages.ts"

export interface UpdatePlan {
  /** The new version of each file to replace, by path. `undefined` means that the file is removed. */
  readonly changes: ReadonlyMap<string, FileVersion | undefined>
  /** The files that are not updated, because both the course and this repository have changed or added them. */
  readonly kept: readonly string[]
  /**
   * Like `kept`, but for the files that students write in. Students are meant to change those, so a file is listed only
   * once, by the update that brings its new skeleton.
   */
  readonly keptWork: readonly string[]
  /** If package.json is kept: the course's packages that it lacks, such as `dequal@2.0.3`. */
  readonly missingPackages: readonly string[]
  /** Files whose changes on the course's `main` are not the course's own, and are not taken. */
  readonly modifiedOnMain: readonly string[]
}

/**
 * Compares each file of the course with this repository's versions in the last commit, in the index and on disk.
 * @param course  the course's latest commit
 * @param isGenerated  selects the files that are replaced even if they were changed
 */
export function planUpdate(repository: string, course: string, isGenerated: (path: string) => boolean): UpdatePlan {
  const courseFiles = readCourseFiles(repository, course)
  const latest = withLanguages(repository, courseFiles.latest)
  const history = withLanguages(repository, courseFiles.history)

  // The versions that this repository has already seen: those committed on its own branch, and those in the course's
  // first commit.
  const committedHere = versionsIn(repository, ["--first-parent", "HEAD", "--"])
  const firstRelease = withLanguages(repository, versionsIn(repository, ["--max-parents=0", course, "--"]))

  const stateOf = compareWithCourse(repository, { latest, history }, committedHere)

  function hasLatest(versions: FileVersions, path: string): boolean {
    const wanted = latest.get(path)
    return wanted !== undefined && has(versions, path, wanted)
  }

  function isNew(path: string): boolean {
    return latest.has(path) && !hasLatest(firstRelease, path) && !hasLatest(committedHere, path)
  }

  function mayReplace(path: string): boolean {
    const isOutdated = stateOf(path) === "outdated"
    if (path === lockfile) return takesLockfile(stateOf(manifest), isOutdated || isNew(path))
    return isOutdated || isGenerated(path)
  }

  const different = [...history.keys()].filter((path) => stateOf(path) !== "up to date")
  const replaceable = different.filter(mayReplace)
  const removed = replaceable.filter((path) => !latest.has(path))
  const blocked = replaceable.filter((path) => isBelowOtherFile(repository, path, removed))
  const replaced = replaceable.filter((path) => !blocked.includes(path))
  const changes = new Map(replaced.map((path) => [path, latest.get(path)]))

  // A file that stays is listed only if the course has a version that this repository never had.
  const own = different.filter((path) => !mayReplace(path) && path !== lockfile && isNew(path))
  const kept = [...own.filter((path) => !isSkeleton(path)), ...blocked.filter((path) => latest.has(path))]
  const ownWork = own.filter(isSkeleton)
  const merged = ownWork.length > 0 ? skeletonsMergedInto(repository) : new Map<string, ReadonlySet<string>>()
  const keptWork = ownWork.filter((path) => !hasLatest(merged, path))

  const missingPackages = kept.includes(manifest) ? packagesToInstall(repository, course) : []
  return { changes, kept, keptWork, missingPackages, modifiedOnMain: courseFiles.modifiedOnMain }
}

/** The versions of the skeletons that earlier updates have merged in. */
function skeletonsMergedInto(repository: string): FileVersions {
  const selection = ["--full-history", "HEAD", "--", "projects", "workshop/languages"]
  return withLanguages(repository, versionsIn(repository, selection))
}

/** A file is `outdated` if it is an earlier version from the course, and `own` if somebody changed or deleted it. */
type FileState = "up to date" | "outdated" | "own"

/** @param committedHere  the versions that were committed on the repository's own branch */
function compareWithCourse(
  repository: string,
  { latest, history }: Pick<CourseFiles, "latest" | "history">,
  committedHere: FileVersions,
): (path: string) => FileState {
  const workingFiles = onDisk(repository, [...history.keys()])
  const copies = [treeOf(repository, "HEAD"), stagedIn(repository), workingFiles]

  return (path) => {
    const otherHashes = copies.map((copy) => copy.get(path)?.hash).filter((hash) => hash !== latest.get(path)?.hash)
    if (otherHashes.length === 0) return "up to date"

    const isChanged = otherHashes.some((hash) => hash !== undefined && history.get(path)?.().has(hash) !== true)
    const isDeleted = !workingFiles.has(path) && committedHere.has(path) && !isNeeded(path)
    return isChanged || isDeleted ? "own" : "outdated"
  }
}

/**
 * The lockfile must fit package.json, so it stays or goes with that file. A change to the lockfile alone does not count
 * as work, since each version of npm writes it a little differently.
 */
function takesLockfile(manifestState: FileState, hasCourseChangedIt: boolean): boolean {
  return manifestState === "outdated" || (manifestState === "up to date" && hasCourseChangedIt)
}

/**
 * Whether a file or a link that stays has the name of one of a path's folders, as a student's `notes` has for the
 * course's `notes/week-1.md`. Git would replace it without asking.
 */
function isBelowOtherFile(repository: string, path: string, removed: readonly string[]): boolean {
  let above = ""
  for (const name of path.split("/").slice(0, -1)) {
    above = posix.join(above, name)

    const entry = lstatSync(join(repository, above), { throwIfNoEntry: false })
    if (entry === undefined) return false
    if (!entry.isDirectory()) return !removed.includes(above)
  }
  return false
}

/**
 * Whether students write in this file. In another language, a project is one file with its name, such as `the_log.py`.
 */
function isSkeleton(path: string): boolean {
  if (/^projects\/\d\d-/.test(path)) return /(\.ts|\/PLAN\.md)$/.test(path) && !isNeeded(path)
  if (!path.startsWith("projects/")) return false

  const fileNames = stages.map(({ name }) => name.slice("NN-".length).replaceAll("-", "_"))
  return fileNames.includes(parse(path).name)
}

/**
 * `start --language` copies files from `workshop/languages/` to a folder in `projects/`. This adds the paths of those
 * copies.
 */
function withLanguages<T>(repository: string, files: ReadonlyMap<string, T>): ReadonlyMap<string, T> {
  const used = languages.filter((language) => existsSync(join(repository, "projects", language)))
  const withCopies = new Map(files)

  for (const [path, value] of files) {
    const [workshop, folder, ...rest] = path.split("/")
    if (workshop !== "workshop" || folder !== "languages") continue

    const isShared = !languages.includes(rest[0] ?? "")
    for (const language of used) {
      if (isShared) withCopies.set(["projects", language, ...rest].join("/"), value)
      else if (rest[0] === language) withCopies.set(["projects", ...rest].join("/"), value)
    }
  }

  return withCopies
}

function stagedIn(repository: string): ReadonlyMap<string, Pick<FileVersion, "hash">> {
  const entries = git(repository, ["ls-files", "--stage", "-z"]).matchAll(/\d+ (\w+) \d\t([^\0]+)/g)
  return new Map([...entries].map(([, hash = "", path = ""]) => [path, { hash }]))
}

/**
 * Hashes the files in the working tree, as git would. Git converts line endings before it computes a hash. A folder in
 * place of a file counts as a version of its own.
 */
function onDisk(repository: string, paths: readonly string[]): ReadonlyMap<string, Pick<FileVersion, "hash">> {
  const existing = paths.filter((path) => existsSync(join(repository, path)))
  const files = existing.filter((path) => statSync(join(repository, path)).isFile())
  const hashes = git(repository, ["hash-object", "--stdin-paths"], { input: files.join("\n") }).split("\n")
  const byPath = new Map(files.map((path, i) => [path, hashes[i]]))
  return new Map(existing.map((path) => [path, { hash: byPath.get(path) ?? "a folder" }]))
}
