/** A three-way merge of TypeScript files that also follows renames. */
import { join } from "node:path"
import { diff3Merge } from "node-diff3"
import { format, resolveConfig } from "prettier"
import { memoize } from "../../lib/memoize.ts"
import { courseRoot } from "../../lib/roots.ts"
import { describeBrokenCode } from "../../teach/verify/broken-code.ts"
import { stubImport } from "../../teach/verify/required-work.ts"
import { applyRenames, findRenames } from "./renames.ts"

/** Three versions of a file. */
export interface Versions {
  readonly before: string
  /** `before` with a planted bug, or another change. */
  readonly changed: string
  readonly after: string
}

type MergeResult = { readonly text: string } | { readonly problem: string }

/** Makes the same change in the new version of a file. */
export async function merge(original: Versions): Promise<MergeResult> {
  const versions = withCurrentStubs(original)
  const { after } = versions
  const { renames, before } = compare(versions.before)(after)
  const changed = applyRenames(versions.before, renames, versions.changed)

  // A longer name may make Prettier break a line. The merge is simplest if all three versions are broken alike.
  const text =
    mergeText({ before, changed, after }, "lines") ??
    mergeText({ before: await prettify(before), changed: await prettify(changed), after }, "words") ??
    mergeText({ before, changed, after }, "words")
  if (text === undefined) return { problem: "it changes code that has been changed" }
  if (text === after) return { problem: "it no longer changes anything" }

  // A lesson step puts stubs into the reference solution, and relies on `verify` to import `notImplemented` there.
  const importsStub = text.includes("not-implemented.ts")
  const problem = describeBrokenCode(importsStub ? text : stubImport + text)
  return problem === undefined ? { text } : { problem: `the merged file ${problem}` }
}

/** Matches a call to `notImplemented` in a skeleton, and captures the name of what is left to write. */
const stubCall = /notImplemented\(\s*("[^"]*"),\s*"[^"]*",?\s*\)/g

/**
 * Copies the rule numbers in the calls to `notImplemented` from the new version into the two older ones. Adding a rule
 * changes those numbers, and an entry of `first-steps.diff` replaces the same call, which would otherwise be a
 * conflict.
 */
function withCurrentStubs({ before, changed, after }: Versions): Versions {
  const current = new Map([...after.matchAll(stubCall)].map(([call, name]) => [name, call]))
  const update = (text: string): string =>
    text.replace(stubCall, (call, name: string) => (after.includes(call) ? call : (current.get(name) ?? call)))

  return { before: update(before), changed: update(changed), after }
}

/** Compares two versions of a file, once for all its changes. */
const compare = memoize((before: string) =>
  memoize((after: string) => {
    const renames = findRenames(before, after)
    return { renames, before: applyRenames(before, renames, before) }
  }),
)

/**
 * The patterns at which a text is split into lines or into words. No character is lost, so the pieces can be joined
 * again.
 */
const pieces = { lines: /(?<=\n)/, words: /(?<=\w)(?=\W)|(?<=\W)(?=\S)/ }

/** Merges lines. With `words`, lines that both sides have changed are then merged word by word. */
function mergeText(versions: Versions, unit: keyof typeof pieces): string | undefined {
  const regions = mergePieces(versions, pieces.lines).flatMap((region) => {
    if (!region.conflict || unit === "lines") return [region]

    const { a, o, b } = region.conflict
    return mergePieces({ changed: a.join(""), before: o.join(""), after: b.join("") }, pieces.words)
  })

  if (regions.some(({ conflict }) => conflict)) return undefined
  return regions.flatMap(({ ok = [] }) => ok).join("")
}

function mergePieces({ before, changed, after }: Versions, boundary: RegExp) {
  return diff3Merge(changed.split(boundary), before.split(boundary), after.split(boundary))
}

/** Formats code. A planted bug may not parse, and is then left as it is. */
async function prettify(text: string): Promise<string> {
  const filepath = join(courseRoot, "solutions/file.ts")
  const config = await resolveConfig(filepath)
  return await format(text, { ...config, filepath }).catch(() => text)
}
