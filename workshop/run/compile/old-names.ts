/**
 * Refuses a student's file that still uses a name from release 5. JavaScript reads a missing field as `undefined`, so
 * such code would otherwise run, and go wrong far from the cause.
 */
import type { PartialMessage } from "esbuild"
import { checkTypes } from "#host/compilers"
import { exists, join, readText } from "#host/files"
import { stampOf } from "../../course/project-files.ts"
import { describeRename, renamedImports, renamedInProjects, renamedSkeleton } from "../../course/renamed.ts"
import { isShipped } from "../../course/skeletons.ts"
import { folder, type Stage } from "../../course/stages.ts"
import type { CodeSource } from "../code-source.ts"
import type { TypeProblem } from "../type-problems.ts"
import type { ProjectFile } from "./imports.ts"

/** An old name, and the first line of a file that has it. */
interface Use {
  readonly before: string
  readonly now: string
  readonly line: number
}

/**
 * Looks for names from release 5 in one file.
 * @returns the error for the bundler, or `undefined` if the file has no old name
 */
export async function findOldNames(
  source: CodeSource,
  { stage, file }: ProjectFile,
  text: string,
): Promise<PartialMessage | undefined> {
  const path = `${folder("projects", stage)}/${file}`
  const oldSkeleton = stage === renamedSkeleton.stage && file === "index.ts" && findOldSkeleton(source.sourceRoot)
  if (oldSkeleton) return oldSkeleton

  const names = renamedInProjects.get(stage)
  if (names === undefined || file.startsWith("given/") || isShipped(path, text)) return undefined

  const possibleUses = usesIn(text, { ...names, ...renamedImports })
  if (possibleUses.length === 0) return undefined

  // A student may well call a variable of their own `order`. Only the type checker can tell that from our old field.
  const problems = await typeProblemsOf(stage, source)
  const uses = possibleUses.flatMap((use) => confirm(use, path, problems) ?? [])
  const [first] = uses
  if (!first) return undefined

  const renames = uses.map(({ before, now }) => describeRename(before, now))
  return { text: renames.join("; "), location: { file: path, line: first.line } }
}

/** The old names that occur outside comments. */
function usesIn(text: string, names: Readonly<Record<string, string>>): readonly Use[] {
  const lines = text.split("\n").map((line) => line.replace(/\/\/.*|^\s*\/?\*.*/, ""))

  return Object.entries(names).flatMap(([before, now]) => {
    const word = new RegExp(`(?<!given/)\\b${before}\\b`)
    const index = lines.findIndex((line) => word.test(line))
    return index === -1 ? [] : [{ before, now, line: index + 1 }]
  })
}

/** Returns the use if a type error says that the old name is unknown or that the new one is missing. */
function confirm(use: Use, path: string, problems: readonly TypeProblem[]): Use | undefined {
  const mentions = ({ message }: TypeProblem, name: string): boolean => new RegExp(`['"/]${name}['"]`).test(message)

  const unknown = problems.find((problem) => problem.file === path && mentions(problem, use.before))
  if (unknown) return { ...use, line: unknown.line }

  // A missing export is reported in the file that imports it.
  const nearby = problems.filter(({ file }) => file === path || file.endsWith("/index.ts"))
  return nearby.some((problem) => mentions(problem, use.now)) ? use : undefined
}

/** The latest result for each project, since one command may bundle a project several times. */
const latest = new Map<Stage, { readonly version: string; readonly problems: Promise<readonly TypeProblem[]> }>()

function typeProblemsOf(stage: Stage, source: CodeSource): Promise<readonly TypeProblem[]> {
  const version = `${source.sourceRoot}\n${stampOf(source.sourceRoot, stage)}`
  const known = latest.get(stage)
  if (known?.version === version) return known.problems

  const problems = checkTypes(stage, source)
  latest.set(stage, { version, problems })
  return problems
}

function findOldSkeleton(sourceRoot: string): PartialMessage | undefined {
  const { stage, before, now } = renamedSkeleton
  const file = `${folder("projects", stage)}/${before.file}`
  if (!exists(join(sourceRoot, file))) return undefined

  const declaration = new RegExp(`^export const ${before.exportName}\\b`)
  const lines = readText(join(sourceRoot, file)).split("\n")
  const index = lines.findIndex((line) => declaration.test(line))
  if (index === -1) return undefined

  const advice = `Move this file over that one, adjust its imports, and export \`${now.exportName}\` from it`
  return { text: `${describeRename(before.file, now.file)}. ${advice}`, location: { file, line: index + 1 } }
}
