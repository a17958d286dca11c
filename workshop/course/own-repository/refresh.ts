/**
 * Copies the installed course's files into a student's own repository. npm has deleted the previous course by then, so
 * a record keeps the hash of each file as it was last shipped. A file that differs from that has the student's changes.
 */
import { rmSync } from "node:fs"
import * as z from "zod"
import { exists, isFile, join, readText, sha256, writeAtomically } from "#host/files"
import { hasCode, notWritableCodes } from "../../lib/files.ts"
import { workRoot } from "../../lib/roots.ts"
import { formatJson } from "../../lib/text/style.ts"
import { UsageError } from "../../lib/usage-error.ts"
import { withUnixLines } from "../skeletons.ts"
import { documentFiles, isOfOtherLanguage, trackedFiles, type Texts } from "./contents.ts"
import { courseInstalledIn, lockedCourse } from "./installed.ts"

/** Each record is beside its files, so that git tracks or ignores both. */
const trackedRecord = "workshop/shipped.json"
const documentRecord = "docs/.shipped.json"

const recordSchema = z.object({
  format: z.literal(1),
  /** The id of the course that the files come from. */
  course: z.string(),
  hashes: z.record(z.string(), z.string()),
})

function readRecord(repository: string, path: string): z.infer<typeof recordSchema> | undefined {
  if (!exists(join(repository, path))) return undefined

  try {
    return recordSchema.parse(JSON.parse(readText(join(repository, path))))
  } catch {
    throw new UsageError(`${path} is damaged, or comes from a newer course. Run npm ci, or else delete that file`)
  }
}

const hashOfText = (text: string): string => sha256([withUnixLines(text)]).slice(0, 16)

export interface Refreshed {
  /** The files that were added, replaced or removed. */
  readonly updated: readonly string[]
  /** The files that both the course and the student have changed. */
  readonly kept: readonly string[]
}

function refresh(repository: string, recordPath: string, latest: Texts): Refreshed {
  const before = readRecord(repository, recordPath)?.hashes ?? {}
  const after = Object.fromEntries([...latest].map(([path, text]) => [path, hashOfText(text)]))

  const updated: string[] = []
  const kept: string[] = []

  // The record is as easy to edit as any other file, so it cannot send us out of the repository.
  for (const path of Object.keys({ ...before, ...after }).filter((each) => !each.includes(".."))) {
    if (before[path] === after[path] || isOfOtherLanguage(repository, path)) continue

    const file = join(repository, path)
    const onDisk = isFile(file) ? hashOfText(readText(file)) : undefined
    const text = latest.get(path)
    if (onDisk === after[path]) continue

    const isUnchanged = !exists(file) || (onDisk !== undefined && onDisk === before[path])
    if (isUnchanged) {
      if (text === undefined) rmSync(file)
      else writeAtomically(file, text)
      updated.push(path)
    } else if (text !== undefined) {
      kept.push(path)
    }
  }

  // The record comes last, so that the next command repeats a refresh that was interrupted.
  const record = { format: 1, course: courseInstalledIn(repository)?.id, hashes: after }
  writeAtomically(join(repository, recordPath), formatJson(record))
  return { updated, kept }
}

export function refreshAll(repository: string): Refreshed {
  const tracked = refresh(repository, trackedRecord, trackedFiles())
  const documents = refresh(repository, documentRecord, documentFiles())
  return { updated: tracked.updated, kept: [...tracked.kept, ...documents.kept] }
}

const isCurrent = (recordPath: string): boolean =>
  readRecord(workRoot, recordPath)?.course === courseInstalledIn(workRoot)?.id

/** Whether the tracked files come from the course that is installed. */
export const filesFitPackage = (): boolean => isCurrent(trackedRecord)

/** Throws unless the installed course is the one that the lockfile names, which `git pull` may have changed. */
export function requireLockedCourse(): void {
  if (!exists(join(workRoot, "projects"))) {
    throw new UsageError("first make a repository of your own, with init and the name of a new folder")
  }

  const locked = lockedCourse(workRoot)
  if (locked !== undefined && locked.id !== courseInstalledIn(workRoot)?.id) {
    throw new UsageError("package-lock.json names another version of the course than is installed. Run: npm ci")
  }
}

/** Runs before each command. It also writes `docs/`, which a new clone of the repository lacks. */
export function requireFittingFiles(): void {
  requireLockedCourse()
  if (!filesFitPackage()) {
    throw new UsageError(
      "your files come from another version of the course than is installed. Run: npx workshop update",
    )
  }

  try {
    if (!isCurrent(documentRecord)) refresh(workRoot, documentRecord, documentFiles())
  } catch (error) {
    if (!hasCode(error, notWritableCodes)) throw error // most commands work in a read-only folder
  }
}
