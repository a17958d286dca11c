/**
 * `npm run carry [COMMIT]`: after a change of a solution or a skeleton, rewrites the planted bugs, variants and steps
 * so that they make the same changes in the new text. COMMIT is the one that they were written for; by default, the
 * last.
 */

import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { tryGit } from "../../lib/git.ts"
import { memoize } from "../../lib/memoize.ts"
import { root } from "../../lib/root.ts"
import { print } from "../../lib/text/output.ts"
import { count, mark, wrap } from "../../lib/text/style.ts"
import { allChanges, type DiffChange } from "../../verify/changes.ts"
import { applyEdits, type Edit } from "../../suite/mutants.ts"
import { hunksBetween } from "./hunks.ts"
import { merge, type Versions } from "./merge.ts"

type Texts = Pick<Versions, "before" | "after">

export interface Carried {
  readonly rewritten: readonly DiffChange[]
  /** The changes that need a person. They are left as they were. */
  readonly stuck: readonly { readonly change: DiffChange; readonly problem: string }[]
}

/**
 * Rewrites the `.diff` files in a tree.
 * @param earlier  returns the text of a file for which they were written
 */
export async function carry(tree: string, earlier: (path: string) => string): Promise<Carried> {
  const textsOf = memoize((path: string): Texts => {
    return { before: earlier(path), after: existsSync(join(tree, path)) ? readFileSync(join(tree, path), "utf8") : "" }
  })
  const left = new Map<string, Texts>()
  const bodies = new Map<DiffChange, readonly string[]>()
  const stuck: Carried["stuck"][number][] = []
  for (const change of allChanges(tree)) {
    const hunks: (readonly [file: string, lines: readonly string[]])[] = []
    let isAffected = false
    let problem: string | undefined = undefined
    for (const [path, edits] of change.edits) {
      const texts = (change.isCumulative ? left.get(path) : undefined) ?? textsOf(path)
      const result = await carryEdits(texts, edits)
      if ("problem" in result) {
        problem ??= `${path}: ${result.problem}`
      } else {
        if (change.isCumulative) left.set(path, result)
        isAffected ||= result.after !== tryEdits(texts.after, edits)
        for (const lines of hunksBetween(texts.after, result.after)) hunks.push([edits[0]?.file ?? "index.ts", lines])
      }
    }
    if (problem !== undefined) {
      stuck.push({ change, problem })
    } else if (isAffected) {
      bodies.set(
        change,
        hunks.flatMap(([file, lines], i) => (i === 0 && file === change.firstFile ? lines : [`@@ ${file}`, ...lines])),
      )
    }
  }
  // From the bottom up, so that the line numbers stay valid.
  for (const [change, body] of [...bodies].toSorted(([a], [b]) => b.line - a.line)) replaceBody(tree, change, body)
  return { rewritten: [...bodies.keys()], stuck }
}

/** Returns both versions of a file with the edits made. */
async function carryEdits(
  { before, after }: Texts,
  edits: readonly Edit[],
): Promise<Texts | { readonly problem: string }> {
  const changed = tryEdits(before, edits)
  const asItIs = tryEdits(after, edits)
  if (changed === undefined || before === after) {
    // It is up to date.
    return asItIs === undefined ? { problem: "it fits neither version" } : { before: asItIs, after: asItIs }
  }
  const merged = await merge({ before, changed, after })
  return "text" in merged ? { before: changed, after: merged.text } : merged
}

function tryEdits(text: string, edits: readonly Edit[]): string | undefined {
  try {
    return applyEdits(text, edits, "")
  } catch {
    return undefined
  }
}

/** Keeps the heading, the comments, and the empty lines that follow. */
function replaceBody(tree: string, { diff, line }: DiffChange, body: readonly string[]): void {
  const lines = readFileSync(join(tree, diff), "utf8").split("\n")
  const next = lines.findIndex((text, i) => i >= line && /^[a-z0-9]/.test(text))
  const old = lines.slice(line, next === -1 ? undefined : next)
  const kept = (pattern: RegExp): readonly string[] => old.filter((text) => pattern.test(text))
  lines.splice(line, old.length, ...kept(/^(#|<<) /), ...body, ...kept(/^$/))
  writeFileSync(join(tree, diff), lines.join("\n"))
}

async function main([commit = "HEAD", ...more]: readonly string[]): Promise<number> {
  if (more.length > 0 || tryGit(root, ["rev-parse", "--verify", `${commit}^{commit}`]) === undefined) {
    process.stderr.write("usage: npm run carry [COMMIT]; expected the commit before your change, such as HEAD~1\n")
    return 2
  }
  const { rewritten, stuck } = await carry(root, (path) => `${tryGit(root, ["show", `${commit}:${path}`]) ?? ""}\n`)
  const projects = [...new Set(rewritten.map(({ stage }) => stage.n))].toSorted((a, b) => a - b)
  print(`${mark.pass} ${count(rewritten.length, "change")} rewritten.`)
  for (const { change, problem } of stuck) {
    print(`${mark.fail} ${wrap(`${change.diff}:${change.line}: ${change.id} needs a person: ${problem}`, 2)}`)
  }
  if (stuck.length > 0) print("If your change is committed already, name the commit before it: npm run carry HEAD~1")
  if (projects.length > 0) {
    print(`Read what git diff shows, and run: ${projects.map((n) => `npx workshop verify ${n}`).join(", ")}`)
  }
  return stuck.length === 0 ? 0 : 1
}

if (process.argv[1] === import.meta.filename) process.exitCode = await main(process.argv.slice(2))
