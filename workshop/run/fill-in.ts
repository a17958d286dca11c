import { randomBytes } from "node:crypto"
import { existsSync, readFileSync } from "node:fs"
import { dirname, join, relative, sep } from "node:path"
import type { OnResolveResult, Plugin } from "esbuild"
import { kit, referencesFolder } from "../lib/sealed/kit-info.ts"
import { isShipped, skeletonOf } from "../lib/skeletons.ts"
import { root, stages, type Stage } from "../lib/stages.ts"
import type { FilledIn } from "../suite/protocol.ts"
import {
  declarationsOf,
  exportsOf,
  furtherMissing,
  furtherParts,
  isMissing,
  laterMissing,
  unwrittenAmong,
  type Declaration,
} from "./unwritten.ts"
import type { FillInScope } from "./code-source.ts"

/**
 * Uses the reference solution to fill in functions that the student has not written yet, so that a student who has written
 * only four lines of project 7 can run them in a cluster. Our functions use the student's other files if those files export
 * what is needed.
 */

/** The prefix is random so that no submission can use it to import the reference. */
const prefix = `fill-in-${randomBytes(8).toString("hex")}:`

/** The folder with a stage's reference files. In a kit, these are the unpacked parts. */
function partsOf({ n, name }: Stage): string {
  return kit && !kit.released.includes(n) ? join(root, referencesFolder, name, "parts") : join(root, "solutions", name)
}

/** Completes the student's files and resolves the imports in ours. @param tree  the folder containing the student's `projects/` */
export function fillInPlugin(tree: string, scope: FillInScope): Plugin {
  const ours = new Set<string>()
  const take = (path: string): OnResolveResult => {
    ours.add(path)
    return { path }
  }
  return {
    name: "fill in",
    setup: (builder) => {
      builder.onResolve({ filter: /^(\.|#|fill-in-)/ }, ({ path, importer, kind, resolveDir }) => {
        if (path.startsWith(prefix)) return take(path.slice(prefix.length))
        // `#NN-name` always means the student's project, even in our files or next to a package.json of the student's own.
        if (path.startsWith("#") && resolveDir !== tree)
          return builder.resolve(path, { kind, importer, resolveDir: tree })
        if (path.startsWith("#") || !ours.has(importer)) return undefined
        const given = /^(?:\.\.\/)+(projects\/.*)$/.exec(path)?.[1]
        if (given !== undefined) return { path: join(tree, given) }
        const stage = stages.find((each) => importer.startsWith(partsOf(each)))
        if (!stage) return undefined
        // For imports between reference files: use the student's file if it exports everything needed, otherwise ours.
        const file = join(dirname(importer), path)
        const own = `projects/${stage.name}/${relative(partsOf(stage), file).replaceAll(sep, "/")}`
        const theirs = join(tree, own)
        const names = importsOf(importer, path)
        if (existsSync(theirs) && hasAll(readFileSync(theirs, "utf8"), names)) return { path: theirs }
        // Never substitute our code for the code under test, even if the student has deleted the file.
        const skeleton = scope === stage.n ? skeletonOf(own) : ""
        return isMissing(skeleton) && hasAll(skeleton, names) ? { path: theirs, namespace: "skeleton" } : take(file)
      })
      builder.onLoad({ filter: /.*/, namespace: "skeleton" }, ({ path }) => {
        const contents = skeletonOf(relative(tree, path).replaceAll(sep, "/"))
        return { contents, loader: "ts", resolveDir: dirname(path) }
      })
      builder.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const text = readFileSync(path, "utf8")
        const contents = completed(text, tree, relative(tree, path).replaceAll(sep, "/"), scope)
        return contents === text ? undefined : { contents, loader: "ts" }
      })
    },
  }
}

/** Fills in the unwritten functions in a student's file. Line numbers are preserved, so that errors report the right line. */
export function completed(text: string, tree: string, path: string, tested: FillInScope): string {
  const [kind, name = "", ...rest] = path.split("/")
  const stage = stages.find((each) => each.name === name)
  if (kind !== "projects" || !stage || rest[0] === "given") return text
  // Fill in only what the tested project needs: nothing in later projects and, for project 8, nothing from project 5 on.
  if (tested !== "all" && (stage.n > tested || (tested === 8 && stage.n > 4))) return text
  const isTested = tested === stage.n
  if (rest[0] === "index.ts") text = withLaterExports(text, tree, stage, isTested)
  if (!isMissing(text)) return text
  const file = join(partsOf(stage), ...rest)
  if (!existsSync(file)) return text
  const ours = exportsOf(readFileSync(file, "utf8"))
  const filledIn = isTested ? new Set(furtherParts(tree, stage, path).map((each) => each.name)) : ours
  if (tested === 8) ours.delete("appendEntries") // project 8's checks could find bugs by comparing a Raft with it
  const all = declarationsOf(text)
  const open = unwrittenAmong(all)
  const functions = all.filter(({ kind }) => /function|class/.test(kind))
  const isUntouched = functions.length > 0 && functions.every((each) => isMissing(each.text)) && isShipped(path, text)
  const names: string[] = []
  const declarations = all.map((declaration) => {
    const { name } = declaration
    const whole = ours.has(name) && filledIn.has(name) ? complete(declaration, open, isUntouched) : declaration.text
    if (whole !== declaration.text) names.push(`${name} as ours$${name}`)
    return whole
  })
  if (names.length === 0) return text
  const from = (module: string): string => JSON.stringify(prefix + module)
  const tools = `import { instead as instead$, completed as completed$ } from ${from(helper)}`
  return `import { ${names.join(", ")} } from ${from(file)};${tools};${declarations.join("")}`
}

/** Adds exports that the course introduced after the student finished the project. */
function withLaterExports(text: string, tree: string, stage: Stage, isTested: boolean): string {
  const lacking = laterMissing(tree, stage)
  if (lacking.length === 0) return text
  const rest = text.replace(new RegExp(`\\b(?:${lacking.join("|")})\\b,?`, "g"), " ")
  const index = join(partsOf(stage), "index.ts")
  const further = new Set(furtherMissing(tree, stage).map(({ name }) => name))
  const ours = lacking.filter((name) => !isTested || further.has(name))
  if (ours.length === 0 || !existsSync(index)) return rest
  return `${rest.trimEnd()};export { ${ours.join(", ")} } from ${JSON.stringify(prefix + index)}\n`
}

function importsOf(file: string, path: string): readonly string[] {
  const imports = readFileSync(file, "utf8").matchAll(/\b(?:import|export) ?\{([^{}]*)\} ?from ?"([^"]*)"/g)
  const names = [...imports].flatMap(([, list = "", from]) => (from === path ? list.split(",") : []))
  return names.flatMap((each) => (/^\s*(type |$)/.test(each) ? [] : (each.trim().split(" as ")[0] ?? [])))
}

function hasAll(text: string, names: readonly string[]): boolean {
  const exported = exportsOf(text)
  return names.every((name) => exported.has(name))
}

const helper = join(root, "workshop/run/fill-in-calls.ts")

/** @param isUntouched  whether the file is still the skeleton. If so, our constants are used too, since only our code knows their format */
function complete(declaration: Declaration, open: ReadonlySet<Declaration>, isUntouched: boolean): string {
  const { kind, name, text } = declaration
  if (text.length > 5_000) return text // no skeleton is that long, and the regular expressions below would take minutes
  if (kind === "const" && isUntouched && !isMissing(text))
    return text.replace(/ = [^]*/, (value) => ` = ours$${name}${value.replace(/[^\n]/g, "")}`)
  if (!open.has(declaration)) return text // otherwise the student would not be told that our function was filled in
  switch (kind) {
    case "function":
      if (text.includes("=> notImplemented("))
        return text.replace(/^( {2}return )([[{][^]*^ {2}[\]}])/m, `$1completed$(ours$${name}(...arguments), $2)`)
      return text.replace(/\bnotImplemented\(/g, `instead$(ours$${name}, arguments, `)
    case "class":
      return text.replace(/^export class \w+/, `export const ${name} = ours$${name}; class ${name}$`)
    case "const":
      return text.replace(/^([^]*? = )([[{][^]*\n[\]}])/, `$1completed$(ours$${name}, $2)`)
    default:
      return text
  }
}

/** Returns a trailing clause that lists the filled-in functions, or an empty string if there are none. */
export function describeFilledIn(filledIn: readonly FilledIn[]): string {
  const projects = [...new Set(filledIn.map(({ project }) => project))].toSorted((a, b) => a - b)
  const parts = projects.map((project) => {
    const names = [...new Set(filledIn.filter((each) => each.project === project).map(({ name }) => name))]
    const which = names.length > 2 ? `${names.length} functions` : names.join(" and ")
    return `${which.replace(/ \(\$\{.*?\}\)/, "")} in project ${project}`
  })
  return parts.length === 0 ? "" : `; not written yet, so taken from our solution: ${parts.join(", ")}`
}
