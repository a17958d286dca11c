/**
 * Reads what is checked out in a clone that keeps its references in git's binary format, "reftable". Git must not run
 * in the clone (see `git-origin.ts`), so it reads a copy of the tables in a repository of our own.
 */
import { copyFileSync, lstatSync, mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { tryGit } from "../../../lib/git.ts"
import type { ObjectFormat } from "./git-origin.ts"
import { readGitFile } from "./read-submission.ts"

interface Head {
  /** As in `refs/heads/main`. `undefined` if no branch is checked out. */
  readonly ref: string | undefined
  readonly commit: string | undefined
}

const tablesFolder = ".git/reftable"
const tableName = /^0x[\da-f]+-0x[\da-f]+-[\da-f]+\.(ref|log)$/

/** @returns `undefined` if the clone has no tables that git can read */
export function headInReftable(clone: string, objectFormat: ObjectFormat, scratch: string): Head | undefined {
  const names = readGitFile(clone, `${tablesFolder}/tables.list`).split("\n")
  const isTable = (name: string): boolean =>
    tableName.test(name) && lstatSync(join(clone, tablesFolder, name), { throwIfNoEntry: false })?.isFile() === true
  if (!names.every(isTable)) return undefined

  const copy = mkdtempSync(join(scratch, "reftable-"))
  try {
    const init = ["init", "--quiet", "--ref-format=reftable", `--object-format=${objectFormat}`]
    if (tryGit(copy, init) === undefined) return undefined

    for (const name of names) copyFileSync(join(clone, tablesFolder, name), join(copy, tablesFolder, name))
    writeFileSync(join(copy, tablesFolder, "tables.list"), `${names.join("\n")}\n`)

    return { ref: tryGit(copy, ["symbolic-ref", "HEAD"]), commit: tryGit(copy, ["rev-parse", "--verify", "HEAD"]) }
  } finally {
    rmSync(copy, { recursive: true, force: true })
  }
}
