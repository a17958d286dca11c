/**
 * Finds the files and packages that a file of the workshop imports. It searches the text, because bundling every suite
 * would take seconds. A test compares the result with what the bundler reads.
 */
import { posix } from "node:path"
import * as z from "zod"
import { isFile, join, readText } from "#host/files"
import { isWrittenByStudents, skeletonOf } from "../../../course/skeletons.ts"
import { memoize } from "../../../lib/memoize.ts"
import { courseRoot } from "../../../lib/roots.ts"

/** A file's text, or "" if there is none. The instructor's own work in `projects/` is replaced by its skeleton. */
export const shippedText = memoize((path: string): string => {
  const isOwnWork = path.startsWith("projects/") && isWrittenByStudents(path)
  if (!isOwnWork && !isFile(join(courseRoot, path))) return ""

  const text = isOwnWork ? skeletonOf(path) : readText(join(courseRoot, path))
  return text.replaceAll("\r\n", "\n")
})

const importTarget = z.union([z.string(), z.object({ default: z.string() }).transform((target) => target.default)])
const manifestSchema = z.object({
  type: z.string(),
  sideEffects: z.array(z.string()),
  imports: z.record(z.string(), importTarget),
})

/** The fields of `package.json` that the bundler reads. */
export const bundlerSettings = () => manifestSchema.parse(JSON.parse(shippedText("package.json")))

const typeImport = /^(import|export) type (\{[^}]*\}|\* as \w+|\w+) from .*/gm
const importedName = /(?<=\b(?:from |import |import\()["'])[^"'\s]+(?=["'])/g

/** The runner gives some of its own files to the bundler by their paths. */
const pathInWorkshop = /(?<=")workshop\/[\w/-]+\.[jt]s(?=")/g

interface Imports {
  /** Relative to the root. */
  readonly files: readonly string[]
  readonly packages: readonly string[]
}

/** What a file imports directly. Types are left out, since they do not run. */
export const importsOf = memoize((path: string): Imports => {
  const code = /\.[jt]sx?$/.test(path) ? shippedText(path).replace(typeImport, "") : ""
  const files: string[] = [...(code.match(pathInWorkshop) ?? [])]
  const packages: string[] = []

  for (const name of code.match(importedName) ?? []) {
    if (name.startsWith(".")) files.push(posix.join(posix.dirname(path), name))
    else if (name.startsWith("#")) files.push(resolveAlias(name))
    else packages.push(name.split("/", name.startsWith("@") ? 2 : 1).join("/"))
  }

  return { files: files.filter((file) => shippedText(file) !== ""), packages }
})

/** Resolves a name such as `#suite`. A project's name leads to its reference solution. */
const resolveAlias = memoize((name: string): string => {
  if (/^#\d/.test(name)) return `solutions/${name.slice(1)}/index.ts`

  const { imports } = bundlerSettings()
  const target = imports[name] ?? imports[`${posix.dirname(name)}/*`]?.replace("*", posix.basename(name))
  return posix.normalize(target ?? name)
})

const lockedPackage = z.object({
  version: z.string().default(""),
  dependencies: z.record(z.string(), z.string()).default({}),
})
const lockfileSchema = z.object({ packages: z.record(z.string(), lockedPackage) })
const parseLockfile = memoize((text: string) => lockfileSchema.parse(JSON.parse(text)).packages)

/** The locked versions of these packages and of all that they depend on, by folder. Node's own modules have none. */
export function lockedVersions(names: readonly string[]): ReadonlyMap<string, string> {
  const locked = parseLockfile(shippedText("package-lock.json"))
  const versions = new Map<string, string>()

  function add(name: string, from: string): void {
    const folder = posix.join(from, "node_modules", name)
    const found = locked[folder]
    if (!found && from !== ".") add(name, posix.dirname(from)) // as Node does
    if (!found || versions.has(folder)) return

    versions.set(folder, found.version)
    for (const dependency of Object.keys(found.dependencies)) add(dependency, folder)
  }

  for (const name of new Set(names)) add(name, ".")
  return versions
}
