/**
 * Finds the planted bugs, variants and lesson steps that cannot be used, and says what is wrong with each. No test is
 * run.
 */

import { existsSync, readFileSync } from "node:fs"
import { join, posix } from "node:path"
import { skeletonOf } from "../../course/skeletons.ts"
import { folder } from "../../course/stages.ts"
import { typeScriptFilesIn } from "../../lib/files.ts"
import { courseRoot } from "../../lib/roots.ts"
import { applyEdits, countMatches, type Edit } from "../../test-runner/suite/mutants.ts"
import { describeBrokenCode } from "./broken-code.ts"
import { pathOf, type DiffChange } from "./changes.ts"
import { stubImport } from "./required-work.ts"

/** Returns a line for each change that does not fit its file, or leaves a syntax error or an undefined name in it. */
export function problemsIn(changes: readonly DiffChange[]): readonly string[] {
  /** The files' texts, by path, with the cumulative changes so far applied. */
  const accumulated = new Map<string, string>()
  const problems: string[] = []

  for (const change of changes) {
    const texts = change.isCumulative ? accumulated : new Map<string, string>()
    for (const [path, replacement] of change.wholeFiles) texts.set(path, textOf(replacement))

    const problem = applyChange(change, texts) ?? findBrokenCode(change, texts)
    if (problem !== undefined) problems.push(problem)
  }

  return problems
}

/**
 * Makes a change's edits in `texts`, which has the files that differ from those on disk.
 * @returns the problem with the first edit that does not fit
 */
function applyChange(change: DiffChange, texts: Map<string, string>): string | undefined {
  for (const [path, edits] of change.edits) {
    for (const edit of edits) {
      const text = texts.get(path) ?? textOf(path)
      if (countMatches(text, edit.find) !== 1) {
        return `${edit.origin ?? change.id} does not fit ${path}: ${explainMismatch(change, edit, text)}`
      }
      texts.set(path, applyEdits(text, [edit], path))
    }
  }
  return undefined
}

function findBrokenCode(change: DiffChange, texts: ReadonlyMap<string, string>): string | undefined {
  const { diff, line, id, edits, wholeFiles, isCumulative: isStep } = change
  const imports = isStep ? stubImport : ""

  for (const path of new Set([...wholeFiles.keys(), ...edits.keys()])) {
    const problem = describeBrokenCode(imports + (texts.get(path) ?? ""))
    if (problem !== undefined) return `${diff}:${line}: ${id} breaks ${path}, which then ${problem}`
  }
  return undefined
}

function explainMismatch(change: DiffChange, edit: Edit, text: string): string {
  const matches = countMatches(text, edit.find)
  if (matches > 1) {
    return `its lines occur ${matches} times there. Add a line from above or below them, with a space in front`
  }

  const files = filesOfProject(change)
  const others = files.filter((file) => file !== edit.file && textOf(pathOf(change, file)).includes(edit.find))
  const [other] = others
  if (other !== undefined) {
    const isBelowHeading = edit.origin === `${change.diff}:${change.line}: ${change.id}`
    const advice = isBelowHeading
      ? `Name the file in the heading, by writing "${other}:" before the description`
      : `Name the file in this line, as in "@@ ${other}"`
    return `its lines are in ${others.join(" and ")}. ${advice}`
  }

  if (text === "") return `there is no such file. Expected one of ${files.join(", ")}`
  return explainMissingLines(edit.find, text)
}

const carryAdvice = "If you have changed that file, run npm run carry"

function explainMissingLines(find: string, text: string): string {
  const missing = find.split("\n").find((line) => !text.includes(`${line}\n`))
  if (missing === undefined) {
    return `the file has each of its lines, but not one after the other with that indentation. ${carryAdvice}`
  }

  if (text.includes(`${missing.trim()}\n`)) {
    return `the file indents the line "${missing.trim()}" differently. ${carryAdvice}`
  }
  return `the file does not have the line "${missing.trim()}". ${carryAdvice}`
}

/** The files that a change could name, by their paths inside the project's folder. */
function filesOfProject(change: DiffChange): readonly string[] {
  const ownFolder = posix.dirname(pathOf(change, "index.ts"))
  const projectFolder = folder("projects", change.stage)

  const own = typeScriptFilesIn(ownFolder).map((path) => posix.relative(ownFolder, path))
  const given = typeScriptFilesIn(`${projectFolder}/given`).map((path) => posix.relative(projectFolder, path))
  return [...new Set([...own, ...given])]
}

/**
 * Returns the text that a change to this file applies to. In `projects/`, that is the skeleton, and not a student's
 * work.
 */
function textOf(path: string): string {
  if (path.startsWith("projects/") && !path.includes("/given/")) return skeletonOf(path)
  return existsSync(join(courseRoot, path)) ? readFileSync(join(courseRoot, path), "utf8") : ""
}
