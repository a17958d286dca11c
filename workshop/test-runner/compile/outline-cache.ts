/**
 * Caches outlines (see `outline.ts`) on disk between commands. A run needs about forty of them, and parsing them again
 * would take as long as a small suite.
 */
import { readCache, writeCache } from "#host/compilers"
import { exists, join, readText } from "#host/files"
import { hashFiles } from "../../lib/files.ts"
import { memoize } from "../../lib/memoize.ts"
import { courseRoot } from "../../lib/roots.ts"
import { parseOutline, type Outline } from "./outline.ts"

const cacheName = "outlines"

/** The most outlines that the cache keeps. This is about five times the number of files in all projects. */
const maxKept = 500

/**
 * The outlines, with the most recently used last. The key is a hash of the file's text and of `outline.ts`, so that a
 * change to the parser invalidates the cache.
 */
let cache: Map<string, Outline> | undefined
let parserSource: string | undefined
let hasNew = false

/**
 * Returns a file's outline, from the cache if possible.
 * @returns `undefined` if the text does not parse. The bundler reports the syntax error
 */
export const outlineOf = memoize(async (text: string): Promise<Outline | undefined> => {
  cache ??= load()
  parserSource ??= readParserSource()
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

  writeCache(cacheName, new Map([...(cache ?? [])].slice(-maxKept)))
}

const load = (): Map<string, Outline> => (readCache(cacheName) ?? new Map()) as Map<string, Outline>

/** The text of `outline.ts`. The editor in the browser has no such file, and needs none, since it keeps no cache. */
function readParserSource(): string {
  const path = join(courseRoot, "workshop/test-runner/compile/outline.ts")
  return exists(path) ? readText(path) : ""
}
