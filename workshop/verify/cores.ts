/**
 * Proves what a spec promises: that the core, or any one chapter, can be finished without anything else, and then stays
 * finished.
 */
import { join } from "node:path"
import { groupOf, splitCore } from "../course/core.ts"
import { sourcesIn, writeFiles } from "../lib/files.ts"
import { stagesOnRoute, type Route } from "../course/routes.ts"
import { solutionFile } from "../course/sealed/solutions.ts"
import { readSkeletons } from "../course/skeletons.ts"
import { readSpec, type Rule } from "../course/spec.ts"
import { folder, stages, type Stage } from "../course/stages.ts"
import { root } from "../lib/root.ts"
import { makeTree } from "../lib/trees.ts"
import type { CheckInfo } from "../suite/protocol.ts"
import type { CodeSource } from "../run/code-source.ts"
import { promisedBy, rulesOf, skeletonText, type Promised } from "../run/compile/promises.ts"
import { withStandIns } from "../run/stand-ins.ts"

export interface Core {
  readonly stage: Stage
  /** A group such as `11c`, if the core is a chapter of one's choice. */
  readonly chapter: string | undefined
}

export function coresOf(stage: Stage): readonly Core[] {
  const { rules, isChoice } = readSpec(stage)
  if (!isChoice) return [{ stage, chapter: undefined }]
  const chapters = new Set(rules.filter(({ isFurther }) => !isFurther).map(({ group }) => group))
  return [...chapters].map((chapter) => ({ stage, chapter }))
}

export function rulesOfCore({ stage, chapter }: Core): readonly Rule[] {
  return readSpec(stage).rules.filter(({ isFurther, group }) => !isFurther && group === (chapter ?? group))
}

/** The checks that the board counts as the core of a student who has chosen this one. */
export function checksOfCore({ stage, chapter = "" }: Core, all: readonly CheckInfo[]): readonly CheckInfo[] {
  const hoped = all.map((check) => ({ ...check, passed: groupOf(check) === chapter }))
  return splitCore(readSpec(stage), hoped).core
}

/**
 * A route changes only which projects are ours, so on all but the first, one check of each group shows as much as all
 * of them.
 */
export function checksOnRoute(core: Core & { readonly route: Route }, all: readonly CheckInfo[]): readonly CheckInfo[] {
  const checks = checksOfCore(core, all)
  if (core.route === "whole") return checks
  return checks.filter((check) => checks.find((first) => groupOf(first) === groupOf(check)) === check)
}

/**
 * The code of a student who has written this core exactly as we did, and has then spoiled everything that they may go
 * on to: the other chapters, every optional part, and the projects that come later on the route. So one run covers
 * every pair of these.
 */
export async function coreAmongBrokenWork(core: Core & { readonly route: Route }): Promise<CodeSource> {
  const route = stagesOnRoute(core.route)
  const later = route.slice(route.indexOf(core.stage) + 1)
  const numbers = rulesOfCore(core).map(({ number }) => number)
  const tree = await makeStudentTree((stage, promised) => {
    if (stage === core.stage && rulesOf(promised).some((rule) => numbers.includes(rule))) return "ours"
    return promised.isOptional || later.includes(stage) ? "broken" : "skeleton"
  })
  return await withStandIns({ tree, reference: [], fillIn: core.stage.n }, core.stage, { route, passing: () => [] })
}

/** Where a student's export comes from. A broken one has no stub left, so it looks finished. */
type Version = "ours" | "skeleton" | "broken"

/** The copy of one of our files in such a tree. */
export const copyOf = (file: string): string => `ours-${file}`

const broken = `const fail = () => { throw new Error("other work, which is half written, was used") }
const broken = new Proxy(function () {}, { get: fail, apply: fail, construct: fail })\n`

/**
 * Creates a tree in which each file re-exports what `choose` says from a copy of ours and from a copy of the skeleton.
 */
export async function makeStudentTree(choose: (stage: Stage, promised: Promised) => Version): Promise<string> {
  const tree = makeTree("student")
  writeFiles(tree, Object.entries(readSkeletons()))
  for (const stage of stages) {
    const stubs = (await promisedBy(stage)).filter(({ stubs }) => stubs.length > 0)
    const versions = stubs.map((each) => ({ ...each, version: choose(stage, each) }))
    const place = join(tree, folder("projects", stage))
    if (versions.some(({ version }) => version === "ours")) {
      const ours = sourcesIn(".", join(root, folder("solutions", stage)))
      writeFiles(
        place,
        ours.map((file) => [file, solutionFile(stage, file) ?? ""] as const),
      ) // with the helpers
    } else if (versions.every(({ version }) => version === "skeleton")) {
      continue
    }
    for (const file of new Set(stubs.map(({ file }) => file))) {
      const named = (wanted: Version): readonly string[] =>
        versions.filter((each) => each.file === file && each.version === wanted).map(({ name }) => name)
      writeFiles(place, mixedFile(stage, file, named))
    }
  }
  return tree
}

function mixedFile(stage: Stage, file: string, named: (version: Version) => readonly string[]): Map<string, string> {
  const skeleton = skeletonText(stage, file)
  if (named("ours").length + named("broken").length === 0) return new Map([[file, skeleton]])
  const lines = [
    `export * from "./${named("ours").length > 0 ? copyOf(file) : `skeleton-${file}`}"\n`,
    ...named("skeleton").map((name) => `export { ${name} } from "./skeleton-${file}"\n`),
    broken,
    ...named("broken").map((name) => `export const ${name} = broken\n`),
  ]
  const mayUseStubs = 'import { notImplemented } from "../not-implemented.ts"\n' // see `steps.ts`
  return new Map([
    [file, lines.join("")],
    [copyOf(file), mayUseStubs + (solutionFile(stage, file) ?? "")],
    [`skeleton-${file}`, skeleton],
  ])
}
