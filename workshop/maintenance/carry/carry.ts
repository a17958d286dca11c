/**
 * `npm run carry [COMMIT [FILE…]]`: after a change of a solution or a skeleton, rewrites the planted bugs, variants and
 * lesson steps so that they make the same changes in the new text. COMMIT is the last commit at which they still
 * applied; by default, HEAD. With files, such as an instructor's `course/bugs/06-consensus.diff`, it rewrites only
 * those.
 */

import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { join, resolve } from "node:path"
import { tryGit } from "../../lib/git.ts"
import { memoize } from "../../lib/memoize.ts"
import { courseRoot } from "../../lib/roots.ts"
import { print } from "../../lib/text/output.ts"
import { count, icon, wrap } from "../../lib/text/style.ts"
import { allChanges, changesInDiff, type DiffChange } from "../../teach/verify/changes.ts"
import { applyEdits, type Edit } from "../../test-runner/suite/mutants.ts"
import { hunksBetween } from "./hunks.ts"
import { merge, type Versions } from "./merge.ts"

type Texts = Pick<Versions, "before" | "after">

export interface CarryResult {
  readonly rewritten: readonly DiffChange[]
  /** The changes that must be merged by hand. They are left as they were. */
  readonly conflicts: readonly { readonly change: DiffChange; readonly problem: string }[]
}

/**
 * Rewrites the `.diff` files below `sourceRoot`.
 * @param earlier  returns the old text of a source file, to which the diffs still apply
 */
export async function carry(
  sourceRoot: string,
  earlier: (path: string) => string,
  changes = allChanges(sourceRoot),
): Promise<CarryResult> {
  const textsOf = memoize((path: string): Texts => {
    const file = join(sourceRoot, path)
    return { before: earlier(path), after: existsSync(file) ? readFileSync(file, "utf8") : "" }
  })

  const accumulated = new Map<string, Texts>()
  const bodies = new Map<DiffChange, readonly string[]>()
  const conflicts: CarryResult["conflicts"][number][] = []

  for (const change of changes) {
    const { body, isAffected, problem } = await carryChange(change, textsOf, accumulated)
    if (problem !== undefined) conflicts.push({ change, problem })
    else if (isAffected) bodies.set(change, body)
  }

  // From the bottom up, so that the line numbers stay valid.
  const bottomUp = [...bodies].toSorted(([a], [b]) => b.line - a.line)
  for (const [change, body] of bottomUp) replaceBody(sourceRoot, change, body)

  return { rewritten: [...bodies.keys()], conflicts }
}

/**
 * Works out the new lines below a change's heading, and whether the old ones need replacing.
 * @param accumulated  the files as the cumulative changes so far have left them. Such a change starts from these, and
 *   updates them
 */
async function carryChange(change: DiffChange, textsOf: (path: string) => Texts, accumulated: Map<string, Texts>) {
  const body: string[] = []
  let isAffected = false
  let problem: string | undefined

  for (const [path, edits] of change.edits) {
    const texts = (change.isCumulative ? accumulated.get(path) : undefined) ?? textsOf(path)
    const result = await carryEdits(texts, edits)
    if ("problem" in result) {
      problem ??= `${path}: ${result.problem}`
      continue
    }

    if (change.isCumulative) accumulated.set(path, result)
    if (result.after !== tryEdits(texts.after, edits)) isAffected = true

    const file = edits[0]?.file ?? "index.ts"
    const contextOnly = edits.filter(({ find, replace }) => find === replace)
    if (tryEdits(result.after, contextOnly) === undefined) {
      problem ??= `${path}: a hunk that has only context lines no longer fits`
    }

    const hunks = [...hunksBetween(texts.after, result.after), ...contextOnly.map(toContextHunk)]
    for (const hunk of hunks) {
      const isNamedInHeading = body.length === 0 && file === change.firstFile
      if (!isNamedInHeading) body.push(`@@ ${file}`)
      body.push(...hunk)
    }
  }

  return { body, isAffected, problem }
}

/**
 * Formats an edit that changes nothing as a hunk. Such a hunk has only context lines, so no comparison of texts would
 * find it again. A variant has one to keep `verify` from combining it with another variant that changes those lines.
 */
function toContextHunk({ find }: Edit): readonly string[] {
  const lines = find.split("\n").slice(0, -1)
  return lines.map((line) => ` ${line}`)
}

/** Returns both versions of a file with the edits made. */
async function carryEdits(
  { before, after }: Texts,
  edits: readonly Edit[],
): Promise<Texts | { readonly problem: string }> {
  const changed = tryEdits(before, edits)
  if (changed === undefined || before === after) {
    // There is nothing to merge, so the edits must fit the new version as they are.
    const edited = tryEdits(after, edits)
    return edited === undefined ? { problem: "it fits neither version" } : { before: edited, after: edited }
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

/**
 * Replaces the hunks of one change in its `.diff` file. Keeps the heading, the comments, and the empty lines that
 * follow.
 */
function replaceBody(sourceRoot: string, { diff, line }: DiffChange, body: readonly string[]): void {
  const lines = readFileSync(resolve(sourceRoot, diff), "utf8").split("\n")
  const nextHeading = lines.findIndex((text, i) => i >= line && /^[a-z0-9]/.test(text))
  const old = lines.slice(line, nextHeading === -1 ? undefined : nextHeading)

  const commentsAndWholeFiles = old.filter((text) => /^(#|<<) /.test(text))
  const emptyLines = old.filter((text) => text === "")
  lines.splice(line, old.length, ...commentsAndWholeFiles, ...body, ...emptyLines)
  writeFileSync(resolve(sourceRoot, diff), lines.join("\n"))
}

async function main([commit = "HEAD", ...diffs]: readonly string[]): Promise<number> {
  if (tryGit(courseRoot, ["rev-parse", "--verify", `${commit}^{commit}`]) === undefined) {
    process.stderr.write(
      "usage: npm run carry [COMMIT [FILE…]]; expected the commit before your change, such as HEAD~1\n",
    )
    return 2
  }

  const missing = diffs.find((diff) => !diff.endsWith(".diff") || !existsSync(diff))
  if (missing !== undefined) {
    process.stderr.write(`${missing}: expected a file of planted bugs, such as course/bugs/06-consensus.diff\n`)
    return 2
  }

  const changes = diffs.length > 0 ? diffs.flatMap((diff) => changesInDiff(courseRoot, diff)) : allChanges()
  const readAtCommit = (path: string): string => (tryGit(courseRoot, ["show", `${commit}:${path}`]) ?? "") + "\n"
  const { rewritten, conflicts } = await carry(courseRoot, readAtCommit, changes)

  print(`${icon.pass} ${count(rewritten.length, "change")} rewritten.`)
  for (const { change, problem } of conflicts) {
    print(`${icon.fail} ` + wrap(`${change.diff}:${change.line}: ${change.id} must be merged by hand: ${problem}`, 2))
  }
  if (conflicts.length > 0) {
    print("If your change is committed already, name the commit before it: npm run carry HEAD~1")
  }

  const projects = [...new Set(rewritten.map(({ stage }) => stage.n))].toSorted((a, b) => a - b)
  if (projects.length > 0) {
    const commands = projects.map((n) => `npx workshop verify ${n}`)
    print(`Read what git diff shows, and run: ${commands.join(", ")}`)
  }

  return conflicts.length === 0 ? 0 : 1
}

if (process.argv[1] === import.meta.filename) process.exitCode = await main(process.argv.slice(2))
