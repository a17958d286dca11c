/**
 * Caches outlines (see `outline.ts`) on disk between commands. A run needs about forty of them, and parsing them again
 * would take as long as a small suite.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { deserialize, serialize } from "node:v8"
import { hashFiles, writeAtomically } from "../../lib/files.ts"
import { memoize } from "../../lib/memoize.ts"
import { root, stateFolder } from "../../lib/root.ts"
import { parseOutline, type Outline } from "./outline.ts"

const file = join(stateFolder, "outlines.bin")

/** The most outlines that the cache keeps. This is about five times the number of files in all projects. */
const maxKept = 500

/**
 * The outlines, with the most recently used last. The key is a hash of the file's text and of `outline.ts`, so that a
 * change to the parser invalidates the cache.
 */
let cache: Map<string, Outline> | undefined
let parserSource: Buffer | undefined
let hasNew = false

/**
 * Returns a file's outline, from the cache if possible.
 * @returns `undefined` if the text does not parse. The bundler reports the syntax error
 */
export const outlineOf = memoize(async (text: string): Promise<Outline | undefined> => {
  cache ??= load()
  parserSource ??= readFileSync(join(root, "workshop/run/compile/outline.ts"))
  const key = hashFiles([[text, parserSource]])

  hasNew ||= !cache.has(key)
  const outline = cache.get(key) ?? (await parseOutline(text))

  // Deleting the key first moves it to the end of the map.
  cache.delete(key)
  if (outline) cache.set(key, outline)
  return outline
})

export function saveOutlines(): void {
  if (!hasNew) return
  hasNew = false

  try {
    const mostRecent = new Map([...(cache ?? [])].slice(-maxKept))
    writeAtomically(file, serialize(mostRecent))
  } catch {
    // the folder is read-only, or another command is writing the file
  }
}

function load(): Map<string, Outline> {
  try {
    return deserialize(readFileSync(file)) as Map<string, Outline>
  } catch {
    return new Map() // missing, or written by a newer Node.js
  }
}
