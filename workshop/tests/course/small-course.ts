/** A course with only a few small files, on which an update takes a fraction of a second. */
import { existsSync, readFileSync } from "node:fs"
import { join } from "node:path"
import { brotliCompressSync } from "node:zlib"
import type { Kit } from "../../course/sealed/kit-info.ts"
import { recordPath } from "../../course/skeletons.ts"
import type { UpdatePlan } from "../../course/update/plan.ts"
import { applyUpdate } from "../../course/update/update.ts"
import { writeFiles } from "../../lib/files.ts"
import { git } from "../../lib/git.ts"
import { formatJson } from "../../lib/text/style.ts"
import { makeFolder } from "../helpers/folder.ts"

export type Texts = Readonly<Record<string, string>>

export const log = "projects/04-the-log/index.ts"
export const pythonSkeleton = "workshop/languages/python/the_log.py"

export const skeletons: Texts = {
  [log]: "// to write\n",
  "projects/03-planning/PLAN.md": "# Questions\n",
  "projects/04-the-log/contract.ts": "// types\n",
  "projects/04-the-log/given/print.ts": "// given\n",
  "projects/05-log-replication/index.ts": "// to write next\n",
  "projects/07-leader-election/index.ts": "// to write last\n",
}

export const recordOf = (files: Texts): string =>
  Object.entries(files)
    .map(([path, text]) => `${path} ${brotliCompressSync(text).toString("base64")}\n`)
    .join("")

function formatKitFile(sources: string): string {
  const kit: Kit = { about: "", version: "", from: null, edition: "", sources, suites: false, sealed: [], released: [] }
  return formatJson(kit)
}

export const course: Texts = {
  ...skeletons,
  [recordPath]: recordOf(skeletons),
  [pythonSkeleton]: "# to write\n",
  "projects/not-implemented.ts": "// shared by all projects\n",
  "docs/examples/echo.ts": "// an example\n",
  "kit.json": formatKitFile("the first"),
}

export const write = (repository: string, files: Texts): void => writeFiles(repository, Object.entries(files))

export function commit(repository: string, files: Texts): void {
  write(repository, files)
  git(repository, ["add", "--all"])
  git(repository, ["commit", "--quiet", "--allow-empty", "--message", "work"])
}

/** Commits a second version of the skeletons, as `kit --update` would. */
export function publish(host: string, corrected: Texts): void {
  commit(host, { ...corrected, [recordPath]: recordOf(corrected), "kit.json": formatKitFile("the second") })
}

/**
 * Creates a course's repository, and a function that clones it. `host` stands for the shared repository, so a commit in
 * it is a push to `main`.
 */
export function startClass() {
  const host = makeFolder()
  git(host, ["init", "--quiet", "--initial-branch", "main"])
  commit(host, course)

  function clone(): string {
    const folder = makeFolder()
    git(folder, ["clone", "--quiet", "--config", "core.autocrlf=false", host, "."])
    return folder
  }

  return { host, clone }
}

export function update(student: string): UpdatePlan {
  git(student, ["fetch", "--quiet"])
  return applyUpdate(student, git(student, ["rev-parse", "origin/main"]))
}

export function read(repository: string, path: string): string | undefined {
  return existsSync(join(repository, path)) ? readFileSync(join(repository, path), "utf8") : undefined
}
