/**
 * Works out which files on the course's `main` branch really come from the course. A class may share that repository,
 * and a student may push their work to `main` by mistake. Such work must not reach their classmates through `update`,
 * nor be taken for an old skeleton later.
 */
import { createHash } from "node:crypto"
import { git, tryGit } from "../../lib/git.ts"
import { memoize } from "../../lib/memoize.ts"
import { isPlan, parseRecord, recordPath } from "../skeletons.ts"
import { kitFile } from "../stages.ts"
import { has, versionsIn, treeOf, type FileVersion } from "./git-files.ts"

export interface CourseFiles {
  /** What a student who has changed nothing should have, by path. */
  readonly latest: ReadonlyMap<string, FileVersion>
  /**
   * Lists every version that the course has shipped, for each file. A file that matches one of these has none of a
   * student's work, so nothing is lost by replacing it. Finding them all takes seconds, and few files need it.
   */
  readonly history: ReadonlyMap<string, () => ReadonlySet<string>>
  /** The files in which `main` differs from `latest`. */
  readonly modifiedOnMain: readonly string[]
}

/** Whether the suites or the `workshop` CLI cannot do without this file. */
export const isNeeded = (path: string): boolean =>
  /^(workshop|sealed|solutions|tests)\/|^projects\/[^/]+\/(given\/|contract\.ts$)/.test(path)

/**
 * Whether a file is a document, which an instructor may edit directly in the kit. `PLAN.md` does not count, because
 * students write in it.
 */
const isDocument = (path: string): boolean => path.endsWith(".md") && !isPlan(path)

/** Whether the record of skeletons (`skeletons.txt`) says what is in this file, and whether it exists at all. */
const comesFromRecord = (path: string): boolean => /^projects\/[^/]+\//.test(path) && !isDocument(path)

/**
 * Whether only the commits in `Releases` may change this file. That is so for the record of skeletons, the skeletons in
 * other languages, and the files that all projects share.
 */
function comesFromRelease(path: string): boolean {
  const isShared = /^projects\/[^/]+$/.test(path) && !isDocument(path)
  return isShared || path === recordPath || path.startsWith("workshop/languages/")
}

/**
 * Reads the course's files from git's history.
 * @param course  the latest commit on the course's `main`
 */
export function readCourseFiles(repository: string, course: string): CourseFiles {
  const releases = releasesOf(repository, course)
  const onMain = treeOf(repository, course)
  const latest = latestFiles(repository, releases.newest, onMain)

  const pushed = versionsIn(repository, [course, "--"])
  const released = releases.isEveryCommit ? pushed : versionsIn(repository, [...releases.selection, "--"])
  const recorded = recordedVersions(repository, releases)

  function versionsOf(path: string): ReadonlySet<string> | undefined {
    if (comesFromRecord(path)) return recorded(path)
    if (comesFromRelease(path) && path !== recordPath) return released.get(path)
    if (isNeeded(path)) return pushed.get(path)

    // If `main` has since removed the file or restored its released version, the versions in between may be a student's
    // work that was reverted. They do not count as the course's, so that the student keeps them.
    const wanted = latest.get(path)
    const isCode = /\.([cm]?[jt]sx?|py|go)$/.test(path)
    const mayBeReverted = wanted === undefined || (isCode && has(released, path, wanted))
    return mayBeReverted ? released.get(path) : pushed.get(path)
  }

  const paths = [...new Set([...pushed.keys(), ...latest.keys()])]
  const history = new Map(paths.map((path) => [path, () => versionsOf(path) ?? new Set<string>()]))
  const modifiedOnMain = paths.filter((path) => onMain.get(path)?.hash !== latest.get(path)?.hash).toSorted()
  return { latest, history, modifiedOnMain }
}

/** The commits in which the course itself published its files. Only their record of skeletons is trusted. */
interface Releases {
  readonly newest: string
  /** Arguments for `git log` that select all of them. */
  readonly selection: readonly string[]
  readonly isEveryCommit: boolean
}

/**
 * Finds the `Releases`. In a kit, these are the commits that `workshop kit` made, since a student may have committed a
 * changed record too. Only that command changes `sources` in `kit.json`. The full repository has no such marker, so
 * every commit counts.
 */
function releasesOf(repository: string, course: string): Releases {
  const options = ["--format=%H", "--no-patch", "--root", "--no-merges", "--full-history", "--date-order"]
  const output = git(repository, ["log", ...options, "-Gsources", course, "--", kitFile])
  const commits = output.split("\n").filter((commit) => commit !== "")

  const [newest] = commits
  if (newest === undefined) return { newest: course, selection: [course], isEveryCommit: true }
  return { newest, selection: ["--no-walk", ...commits], isEveryCommit: false }
}

function latestFiles(
  repository: string,
  release: string,
  onMain: ReadonlyMap<string, FileVersion>,
): ReadonlyMap<string, FileVersion> {
  const latest = new Map([...onMain].filter(([path]) => !comesFromRecord(path) && !comesFromRelease(path)))

  const inRelease = treeOf(repository, release)
  for (const [path, version] of inRelease) {
    if (comesFromRelease(path)) latest.set(path, version)
  }

  const record = tryGit(repository, ["cat-file", "blob", `${release}:${recordPath}`]) ?? ""
  for (const { path, text } of parseRecord(record).filter((file) => comesFromRecord(file.path))) {
    const version = inRelease.get(path)
    const isAsRecorded = version?.hash === blobHashOf(text, release)
    latest.set(path, isAsRecorded ? version : store(repository, text))
  }

  return latest
}

/** Adds a text to git's objects, so that it can be checked out. */
function store(repository: string, text: string): FileVersion {
  return { mode: "100644", hash: git(repository, ["hash-object", "-w", "--stdin"], { input: text }) }
}

/**
 * Returns a function that lists every version of a skeleton that the record has ever had. Reading only the added lines
 * is much quicker than reading each record.
 */
function recordedVersions(repository: string, { newest, selection }: Releases): (path: string) => ReadonlySet<string> {
  const format = ["--format=", "--patch", "--unified=0", "--text", "--no-color", "--root", "-m", "--full-history"]
  let lines: readonly string[] | undefined

  return memoize((path) => {
    lines ??= git(repository, ["log", ...format, ...selection, "--", recordPath]).split("\n")

    const start = `+${path} `
    const added = lines.filter((line) => line.startsWith(start)).map((line) => line.slice(1))
    const files = parseRecord(added.join("\n")).filter((file) => file.path === path)
    return new Set(files.map(({ text }) => blobHashOf(text, newest)))
  })
}

const sha1Digits = 40

/**
 * The name that git gives to a file with this text.
 * @param commit  any commit of the repository. Its length shows which hash function git uses there
 */
function blobHashOf(text: string, commit: string): string {
  const hash = createHash(commit.length === sha1Digits ? "sha1" : "sha256")
  return hash.update(`blob ${Buffer.byteLength(text)}\0${text}`).digest("hex")
}
