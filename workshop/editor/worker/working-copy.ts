/** Keeps the worker's files like those of a clone: the course as it is shipped, with the student's changes on top. */
import { readSkeletons } from "../../course/skeletons.ts"
import { memory } from "../../lib/host/browser/files.ts"
import { workRoot } from "../../lib/roots.ts"
import type { Texts } from "../protocol.ts"

function write(texts: Texts): void {
  for (const [path, text] of Object.entries(texts)) memory.set(`${workRoot}/${path}`, text)
}

write(readSkeletons())
const shipped = new Map(memory)

/** Replaces all files, which also drops the bundles that earlier tasks have left behind. */
export function checkOut(changed: Texts): void {
  memory.clear()
  for (const [path, text] of shipped) memory.set(path, text)
  write(changed)
}

/** Matches what a command saves for later ones: the results of the tests, and counterexamples. */
const savedPath = /^\.workshop\/(memory\.json$|scenes\/)/

/** The saved files that are new or different since `checkOut` was called with these. */
export function savedSince(checkedOut: Texts): Texts {
  const files = [...memory].map(([path, text]) => [path.slice(workRoot.length + 1), text] as const)
  return Object.fromEntries(files.filter(([path, text]) => savedPath.test(path) && text !== checkedOut[path]))
}

/** A text that changes whenever the student's code does. */
export function studentCode(): string {
  const changed = [...memory].filter(
    ([path, text]) => path.startsWith(`${workRoot}/projects/`) && text !== shipped.get(path),
  )
  return JSON.stringify(changed)
}
