/**
 * Decides which files an update replaces. A file that is identical to any version in the course's history has not been
 * changed by the person who has it, so nothing is lost by replacing it. Every other file stays: see ADR 30.
 */
import { existsSync, statSync } from "node:fs"
import { join, parse } from "node:path"
import { git } from "../../lib/git.ts"
import { stages } from "../stages.ts"

/** A file's contents, as git records them. */
export interface FileVersion {
  readonly mode: string
  readonly hash: string
}

/** The hashes of all versions of each file, by path. */
type History = ReadonlyMap<string, ReadonlySet<string>>

export interface UpdatePlan {
  /** By path. `undefined` means that the file is removed. */
  readonly changes: ReadonlyMap<string, FileVersion | undefined>
  /** Files that both the course and this repository have changed, or added. */
  readonly kept: readonly string[]
  /**
   * The same for skeletons. Students are meant to change those, so only the update that brings a new version lists it.
   */
  readonly keptWork: readonly string[]
}

/**
 * @param course  the course's latest commit
 * @param isGenerated  selects the files that are replaced even if they were changed
 */
export function planUpdate(repository: string, course: string, isGenerated: (path: string) => boolean): UpdatePlan {
  const latest = withLanguages(repository, treeOf(repository, course))
  const history = versionsIn(repository, course)
  const committed = treeOf(repository, "HEAD")
  const workingFiles = onDisk(repository, [...history.keys()])
  const copies = [committed, stagedIn(repository), workingFiles]

  // The versions that are no news to this repository: those committed on its own branch, those in the course's first
  // commit, and the skeletons that earlier updates have merged in.
  const committedHere = historyOf(repository, ["--first-parent", "HEAD", "--"])
  const firstRelease = withLanguages(repository, historyOf(repository, ["--max-parents=0", course, "--"]))
  const fetched = withLanguages(
    repository,
    historyOf(repository, ["--full-history", "HEAD", "--", "projects", "workshop/languages"]),
  )

  const changes = new Map<string, FileVersion | undefined>()
  const kept: string[] = []
  const keptWork: string[] = []

  for (const [path, known] of history) {
    const wanted = latest.get(path)
    const localHashes = copies.map((copy) => copy.get(path)?.hash)
    if (localHashes.every((hash) => hash === wanted?.hash)) continue

    const isChanged = localHashes.some((hash) => hash !== undefined && hash !== wanted?.hash && !known.has(hash))
    const isDeleted = !workingFiles.has(path) && committedHere.has(path) && !isNeeded(path)
    if (isGenerated(path) || !(isChanged || isDeleted)) {
      changes.set(path, wanted)
      continue
    }

    // The local file stays. It is listed only if the course has a version that this repository never had.
    if (!wanted || has(firstRelease, path, wanted) || has(committedHere, path, wanted)) continue
    if (!isSkeleton(path)) kept.push(path)
    else if (!has(fetched, path, wanted)) keptWork.push(path)
  }

  return { changes, kept, keptWork }
}

const has = (history: History, path: string, { hash }: FileVersion): boolean => history.get(path)?.has(hash) === true

/**
 * Whether students write in this file. In another language, a project is one file with its name, such as `the_log.py`.
 */
function isSkeleton(path: string): boolean {
  if (/^projects\/\d\d-/.test(path)) return /(\.ts|\/PLAN\.md)$/.test(path) && !isNeeded(path)
  if (!path.startsWith("projects/")) return false

  const fileNames = stages.map(({ name }) => name.slice("NN-".length).replaceAll("-", "_"))
  return fileNames.includes(parse(path).name)
}

/** Whether the suites or the command cannot do without this file. */
const isNeeded = (path: string): boolean =>
  /^(workshop|sealed|solutions|tests)\/|^projects\/[^/]+\/(given\/|contract\.ts$)/.test(path)

/**
 * All versions of the course's files. For skeletons, only commits that record new skeletons count: a student may have
 * pushed their work to the course by mistake, and it must not be taken for an old skeleton.
 */
function versionsIn(repository: string, course: string): History {
  const all = historyOf(repository, [course, "--"])
  const shipped = historyOf(repository, ["--full-diff", "--full-history", course, "--", "workshop/lib/skeletons.txt"])

  const known = new Map(all)
  for (const path of all.keys()) {
    if (isSkeleton(path)) known.set(path, shipped.get(path) ?? new Set())
  }
  return withLanguages(repository, known)
}

/**
 * `start --language` copies files from `workshop/languages/` to a folder in `projects/`. This adds the paths of those
 * copies.
 */
function withLanguages<T>(repository: string, files: ReadonlyMap<string, T>): ReadonlyMap<string, T> {
  const languages = ["python", "go"]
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

function treeOf(repository: string, commit: string): ReadonlyMap<string, FileVersion> {
  const entries = git(repository, ["ls-tree", "-r", "-z", commit]).matchAll(/(\d+) blob (\w+)\t([^\0]+)/g)
  return new Map([...entries].map(([, mode = "", hash = "", path = ""]) => [path, { mode, hash }]))
}

function stagedIn(repository: string): ReadonlyMap<string, Pick<FileVersion, "hash">> {
  const entries = git(repository, ["ls-files", "--stage", "-z"]).matchAll(/\d+ (\w+) \d\t([^\0]+)/g)
  return new Map([...entries].map(([, hash = "", path = ""]) => [path, { hash }]))
}

/** Git converts line endings before it computes a hash. A folder in place of a file counts as a version of its own. */
function onDisk(repository: string, paths: readonly string[]): ReadonlyMap<string, Pick<FileVersion, "hash">> {
  const existing = paths.filter((path) => existsSync(join(repository, path)))
  const files = existing.filter((path) => statSync(join(repository, path)).isFile())
  const hashes = git(repository, ["hash-object", "--stdin-paths"], { input: files.join("\n") }).split("\n")
  const byPath = new Map(files.map((path, i) => [path, hashes[i]]))
  return new Map(existing.map((path) => [path, { hash: byPath.get(path) ?? "a folder" }]))
}

/** @param selection  arguments for `git log` that select commits */
function historyOf(repository: string, selection: readonly string[]): History {
  const format = ["--format=", "--raw", "-z", "--no-abbrev", "--no-renames", "--root", "-m"]
  // An entry reads `:OLD-MODE NEW-MODE OLD-HASH NEW-HASH STATUS\0PATH`. The mode of a regular file starts with 100.
  const entries = git(repository, ["log", ...format, ...selection]).matchAll(/:\d+ 100\d+ \w+ (\w+) \w\0([^\0]+)/g)

  const history = new Map<string, Set<string>>()
  for (const [, hash = "", path = ""] of entries) {
    const hashes = history.get(path) ?? new Set<string>()
    hashes.add(hash)
    history.set(path, hashes)
  }
  return history
}
