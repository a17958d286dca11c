import { readFileSync } from "node:fs"
import { join } from "node:path"
import { sourcesIn } from "../lib/files.ts"
import { skeletonOf } from "../lib/skeletons.ts"
import { readSpec } from "../lib/spec.ts"
import { folder, type Stage } from "../lib/stages.ts"
import type { FilledIn } from "../suite/protocol.ts"

/** Finds the functions that the student has not written yet, by their calls to `notImplemented`. */

/** A top-level declaration, up to the next line that is not indented. */
export interface Declaration {
  readonly kind: string
  /** Empty if it is not exported. */
  readonly name: string
  readonly text: string
}

export function declarationsOf(text: string): readonly Declaration[] {
  return text.split(/^(?=[^\s})\]])/m).map((part) => {
    const [, kind = "", name = ""] = /^export (?:async )?(function|const|class) (\w+)/.exec(part) ?? []
    return { kind, name, text: part }
  })
}

export function exportsOf(text: string): Set<string> {
  const lists = [...text.matchAll(/\bexport ?\{([^{}]*)\}/g)].flatMap(([, names = ""]) => names.split(","))
  const listed = lists.map((each) => each.trim().split(" as ").at(-1) ?? "")
  return new Set([...listed, ...declarationsOf(text).map(({ name }) => name)])
}

export const isMissing = (text: string): boolean => /\bnotImplemented\(/.test(text)

/**
 * The declarations in a file that are unwritten or only partly written. This includes lists that may refer to unwritten,
 * unexported functions in the same file.
 */
export function unwrittenAmong(all: readonly Declaration[]): ReadonlySet<Declaration> {
  const hasHelpers = all.some(({ name, text }) => name === "" && isMissing(text))
  return new Set(all.filter(({ kind, text }) => isMissing(text) || (kind === "const" && hasHelpers)))
}

/** The calls to `notImplemented` in `text`, including those that `fill-in.ts` has replaced. */
export function missingIn(text: string): readonly FilledIn[] {
  const calls = /\b(?:notImplemented|instead)\$?\d*\((?:[^()"`]*, )?["`]([^"`]+)["`], "(\d+), rules? ([^"]*)"/g
  return [...text.matchAll(calls)].map(([, name = "", project, rules = ""]) => ({
    name,
    project: Number(project),
    rules: numbersIn(rules),
  }))
}

/** `1 to 4`, `10, 11 and 13`, `40 to 44 and 50`. */
function numbersIn(text: string): readonly number[] {
  return [...text.matchAll(/\b(\d{1,2})(?: to (\d{1,2}))?\b/g)].flatMap(([, from, to = from]) =>
    Array.from({ length: Number(to) - Number(from) + 1 }, (_, i) => Number(from) + i),
  )
}

/**
 * The declarations in a file that cover only optional rules. If the core is any one chapter, this includes every declaration once
 * the student has started a chapter. The result is based on the skeleton, so that students cannot get more of our code by
 * editing their files.
 */
export function furtherParts(tree: string, stage: Stage, path: string): readonly Declaration[] {
  const { rules: all, isChoice } = readSpec(stage)
  const mayChoose = isChoice && isStartedIn(tree, stage)
  const rules = new Set(all.flatMap(({ number, isFurther }) => ((isChoice ? mayChoose : isFurther) ? [number] : [])))
  return rules.size === 0 ? [] : declarationsOf(skeletonOf(path)).filter(({ text }) => coversOnly(text, rules))
}

/** Whether `text` has unwritten functions and all of them cover only the given rules. */
export function coversOnly(text: string, rules: ReadonlySet<number>): boolean {
  const missing = missingIn(text)
  return missing.length > 0 && missing.every((each) => each.rules.every((rule) => rules.has(rule)))
}

function isStartedIn(tree: string, stage: Stage): boolean {
  return sourcesIn(folder("projects", stage), tree).some((path) => {
    const lacking = missingIn(readFileSync(join(tree, path), "utf8")).length
    return lacking < missingIn(skeletonOf(path)).length
  })
}

/** Exports that were added to project 10 later. Projects completed before that change lack them but still count as done. */
const later = ["handleAll", "ServerEngine", "startWith"]

/** Returns the exports in `later` that a project lacks. */
export function laterMissing(tree: string, stage: Stage): readonly string[] {
  if (stage.n !== 10) return []
  const files = sourcesIn(folder("projects", stage), tree).filter((path) => !path.includes("/given/"))
  const texts = files.map((path) => [path, readFileSync(join(tree, path), "utf8")] as const)
  const index = texts.find(([path]) => path.endsWith("/index.ts"))?.[1] ?? ""
  const others = texts.flatMap(([, text]) => (text === index ? [] : [...exportsOf(text)]))
  const own = declarationsOf(index).map(({ name }) => name)
  return later.filter((name) => !own.includes(name) && !(others.includes(name) && exportsOf(index).has(name)))
}

/** The optional parts of a stage that have not been written yet. */
export function furtherMissing(tree: string, stage: Stage): readonly FilledIn[] {
  const lacking = laterMissing(tree, stage)
  return sourcesIn(folder("projects", stage), tree).flatMap((path) => {
    const text = readFileSync(join(tree, path), "utf8")
    if (!isMissing(skeletonOf(path)) || (!isMissing(text) && lacking.length === 0)) return []
    const unwritten = [...unwrittenAmong(declarationsOf(text))].map(({ name }) => name)
    const open = [...unwritten, ...lacking]
    // Take the rules from the skeleton, since the student's text could list other rules.
    return furtherParts(tree, stage, path).flatMap(({ name, text }) => (open.includes(name) ? missingIn(text) : []))
  })
}
