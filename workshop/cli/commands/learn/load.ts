/** The command `workshop load`, which brings the work from the editor in the browser into a clone. */
import { existsSync, readFileSync, statSync } from "node:fs"
import { basename, join } from "node:path"
import { editorStages, stageOfFile } from "../../../course/editor-projects.ts"
import { isShipped, withUnixLines } from "../../../course/skeletons.ts"
import type { Stage } from "../../../course/stages.ts"
import { readArchive } from "../../../course/work-archive.ts"
import { writeFiles } from "../../../lib/files.ts"
import { workRoot } from "../../../lib/roots.ts"
import { print } from "../../../lib/text/output.ts"
import { count } from "../../../lib/text/style.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { backUp, filesToBackUp } from "./reset.ts"

/** `workshop load`: unpacks an archive, after making a backup of each project in which it replaces work. */
export function load(archive: string): void {
  if (!statSync(archive, { throwIfNoEntry: false })?.isFile()) throw new UsageError(`${archive}: no such file`)
  const entries = readArchive(archive, new Uint8Array(readFileSync(archive)).buffer)

  // An untouched skeleton in the archive is no work, and must not replace any.
  const changes = entries.filter(([path, text]) => !isShipped(path, text) && text !== textInClone(path))
  const replacedWork = changes.map(([path]) => path).filter(hasWork)

  for (const stage of editorStages) {
    const replaced = replacedWork.filter((path) => belongsTo(stage, path))
    if (replaced.length > 0) backUp(stage, filesToBackUp(stage, replaced))
  }
  writeFiles(workRoot, changes)

  if (changes.length === 0) print(`The clone has everything in ${archive} already.`)
  else print([`Loaded ${count(changes.length, "file")}:`, ...changes.map(([path]) => `  ${path}`)].join("\n"))
}

function textInClone(path: string): string | undefined {
  const file = join(workRoot, path)
  return existsSync(file) ? withUnixLines(readFileSync(file, "utf8")) : undefined
}

function hasWork(path: string): boolean {
  const text = textInClone(path)
  return text !== undefined && !isShipped(path, text)
}

/** A file outside `projects/` is a lesson's example, whose name begins with its project's number. */
const belongsTo = (stage: Stage, path: string): boolean =>
  stage.n === (stageOfFile(path)?.n ?? Number.parseInt(basename(path)))
