import { join } from "node:path"
import { diff3Merge } from "node-diff3"
import { format, resolveConfig } from "prettier"
import { memoize } from "../../lib/memoize.ts"
import { root } from "../../lib/root.ts"
import { applyRenames, findRenames, inspect } from "./renames.ts"

/** Three versions of a file. */
export interface Versions {
  readonly before: string
  /** `before` with a planted bug, or another change. */
  readonly changed: string
  readonly after: string
}

export type Merged = { readonly text: string } | { readonly problem: string }

/** Makes the same change in the new version of a file. */
export async function merge(versions: Versions): Promise<Merged> {
  const { after } = versions
  const { renames, before, known } = compare(versions.before)(after)
  const changed = applyRenames(versions.before, renames, versions.changed)
  // A longer name may make Prettier break a line. The merge is simplest if all three versions are broken alike.
  const text =
    mergeText({ before, changed, after }, "lines") ??
    mergeText({ before: await prettify(before), changed: await prettify(changed), after }, "words") ??
    mergeText({ before, changed, after }, "words")
  if (text === undefined) return { problem: "it changes code that has been changed" }
  if (text === after) return { problem: "it no longer changes anything" }
  const is = inspect(text)
  const unknown = [...is.unknown].filter((name) => !known.has(name))
  if (is.parses && unknown.length === 0) return { text }
  const was = inspect(versions.changed)
  if (was.parses && !is.parses) return { problem: "the merged file has a syntax error" }
  const lost = unknown.find((name) => !was.unknown.has(name))
  return lost === undefined ? { text } : { problem: `it uses \`${lost}\`, which is gone` }
}

/** What is the same for all changes of one file. `known` has the globals that the new version uses. */
const compare = memoize((before: string) =>
  memoize((after: string) => {
    const renames = findRenames(before, after)
    return { renames, before: applyRenames(before, renames, before), known: inspect(after).unknown }
  }),
)

const pieces = { lines: /(?<=\n)/, words: /(?<=\w)(?=\W)|(?<=\W)(?=\S)/ }

/** Merges lines. With `words`, lines that both sides have changed are then merged word by word. */
function mergeText({ before, changed, after }: Versions, unit: keyof typeof pieces): string | undefined {
  const mergeBy = (pattern: RegExp, ...texts: readonly string[]) => {
    const [a = [], o = [], b = []] = texts.map((text) => text.split(pattern))
    return diff3Merge(a, o, b)
  }
  const regions = mergeBy(pieces.lines, changed, before, after).flatMap((region) => {
    if (!region.conflict || unit === "lines") return [region]
    const { a, o, b } = region.conflict
    return mergeBy(pieces.words, a.join(""), o.join(""), b.join(""))
  })
  return regions.some(({ conflict }) => conflict) ? undefined : regions.flatMap(({ ok = [] }) => ok).join("")
}

/** A learner's mistake may not parse, and is then left as it is. */
async function prettify(text: string): Promise<string> {
  const filepath = join(root, "solutions/file.ts")
  return await format(text, { ...(await resolveConfig(filepath)), filepath }).catch(() => text)
}
