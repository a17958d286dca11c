/** Reads from git which versions of its files a repository has, and has had. */
import { git } from "../../lib/git.ts"

/** A file's contents, as git records them. */
export interface FileVersion {
  readonly mode: string
  readonly hash: string
}

/** The hashes of all versions of each file, by path. */
export type FileVersions = ReadonlyMap<string, ReadonlySet<string>>

export const has = (history: FileVersions, path: string, { hash }: FileVersion): boolean =>
  history.get(path)?.has(hash) === true

export function treeOf(repository: string, commit: string): ReadonlyMap<string, FileVersion> {
  const entries = git(repository, ["ls-tree", "-r", "-z", commit]).matchAll(/(\d+) blob (\w+)\t([^\0]+)/g)
  return new Map([...entries].map(([, mode = "", hash = "", path = ""]) => [path, { mode, hash }]))
}

/**
 * Returns the hash of every version that the selected commits gave to each file.
 * @param selection  arguments for `git log` that select commits
 */
export function versionsIn(repository: string, selection: readonly string[]): FileVersions {
  const format = ["--format=", "--raw", "-z", "--no-abbrev", "--no-renames", "--root", "-m"]
  // An entry reads `:OLD-MODE NEW-MODE OLD-HASH NEW-HASH STATUS\0PATH`. The mode of a regular file starts with 100.
  const entries = git(repository, ["log", ...format, ...selection]).matchAll(/:\d+ 100\d+ \w+ (\w+) \w\0([^\0]+)/g)

  return toFileVersions([...entries].map(([, hash = "", path = ""]) => ({ path, hash })))
}

function toFileVersions(versions: readonly { readonly path: string; readonly hash: string }[]): FileVersions {
  const history = new Map<string, Set<string>>()
  for (const { path, hash } of versions) {
    const hashes = history.get(path) ?? new Set<string>()
    hashes.add(hash)
    history.set(path, hashes)
  }
  return history
}
