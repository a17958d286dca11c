/** Follows names through a student's files, to find where each export is declared and whether it is finished. */
import { dirname, isFile, join, namesIn, readText, relative, sep } from "#host/files"
import { memoize } from "../../lib/memoize.ts"
import { folder, stages, type Stage } from "../../course/stages.ts"
import { applyEdits } from "../suite/mutants.ts"
import type { Edits } from "./code-source.ts"
import { possibleFilesFor } from "./possible-files.ts"
import { outlineOf } from "./outline-cache.ts"
import { codeOf, type Outline } from "./outline.ts"
import { exportsDeclaredBy, skeletonText, type DeclaredExport } from "./declared-exports.ts"

/** An export of a file. */
export interface ExportLocation {
  /** Absolute. */
  readonly path: string
  readonly name: string
}

/**
 * An export that the skeleton declares, and how far the student has got with it. It is unfinished while it can reach a
 * call to `notImplemented`.
 */
export type StudentExport = DeclaredExport & {
  /** Whether its code is no longer the skeleton's, whatever has happened elsewhere in its file. */
  readonly isBegun: boolean
} & ({ readonly state: "missing" } | { readonly state: "unfinished" | "finished"; readonly at: ExportLocation })

/** The files below one `projects/` folder. Each is read once, so use a new object after a change. */
export class StudentFiles {
  readonly #sourceRoot: string
  readonly #edits: Edits

  constructor(sourceRoot: string, edits: Edits = {}) {
    this.#edits = edits
    this.#sourceRoot = sourceRoot
  }

  /** Whether a path is below `projects/`. */
  has(path: string): boolean {
    return path.startsWith(join(this.#sourceRoot, "projects") + sep)
  }

  pathOf(stage: Stage, file: string): string {
    const path = join(this.#sourceRoot, folder("projects", stage), file)
    return isFile(path) ? path : this.#inAnyCase(path)
  }

  /** Returns a file's text with the edits applied, or an empty string if there is no such file. */
  readonly text = memoize((path: string): string => {
    const edits = this.#edits[relative(this.#sourceRoot, path).replaceAll(sep, "/")] ?? []
    return isFile(path) ? applyEdits(readText(path), edits, path) : ""
  })

  outline(path: string): Promise<Outline | undefined> {
    return outlineOf(this.text(path))
  }

  /** The file that a relative import leads to. `undefined` if it is not below `projects/`. */
  find(importer: string, imported: string): string | undefined {
    const path = join(dirname(importer), imported)
    if (!imported.startsWith(".") || !this.has(path)) return undefined

    const possibleFiles = possibleFilesFor(path).filter((each) => this.has(each))
    return possibleFiles.find(isFile) ?? possibleFiles.map((each) => this.#inAnyCase(each)).find(isFile)
  }

  /**
   * Spells a path as it is on disk. On macOS and Windows, `./util.ts` finds `Util.ts`, and git does not notice if only
   * the case of a name changes. An import that works on a student's machine must also work on the grader's Linux.
   */
  #inAnyCase(path: string): string {
    const top = join(this.#sourceRoot, "projects")

    let onDisk = top
    for (const name of path.slice(top.length + 1).split(sep)) {
      const spellings = this.#spellingsIn(onDisk)
      const spelled = spellings.get(name) ?? spellings.get(foldCase(name))
      if (spelled === undefined) return path

      onDisk = join(onDisk, spelled)
    }
    return onDisk
  }

  /** The names in a folder, by themselves and by their folded forms. A name that is spelled exactly wins. */
  readonly #spellingsIn = memoize((path: string): ReadonlyMap<string, string> => {
    const names = namesIn(path)
    const folded = names.toReversed().map((name) => [foldCase(name), name] as const)
    return new Map([...folded, ...names.map((name) => [name, name] as const)])
  })

  /** Like `find`, but only for the modules that have an outline. */
  resolve(importer: string, imported: string): string | undefined {
    const found = this.find(importer, imported)
    return [".ts", ".mts", ".js", ".mjs"].some((extension) => found?.endsWith(extension)) ? found : undefined
  }

  /** These files, and all that they import by relative paths, directly or indirectly. */
  async withImports(paths: readonly string[]): Promise<readonly string[]> {
    // The loop also visits the files that it adds.
    const found = new Set(paths)
    for (const path of found) {
      const outline = await this.outline(path)
      if (!outline) continue

      const named = [...outline.imports.values()].map((imported) => imported.path)
      for (const imported of [...named, ...outline.stars, ...outline.bare]) {
        const target = this.find(path, imported)
        if (target !== undefined) found.add(target)
      }
    }

    return [...found]
  }

  /** The state of each export that a project's skeleton declares. */
  readonly studentExports = memoize(async (stage: Stage): Promise<readonly StudentExport[]> => {
    const declaredExports = await exportsDeclaredBy(stage)
    const locations = await Promise.all(declaredExports.map((exported) => this.#locateDeclared(stage, exported)))
    // The exports that the student has to write. Each is judged on its own, even if it imports an unfinished one.
    const separate = locations.filter(
      (at, i): at is ExportLocation => at !== undefined && declaredExports[i]?.stubs.length !== 0,
    )

    const all = declaredExports.map(async (exported, i): Promise<StudentExport> => {
      const at = locations[i]
      if (!at) return { ...exported, state: "missing", isBegun: false }

      const hasStub = await this.#reachesStub(at, separate)
      if (!hasStub) return { ...exported, at, state: "finished", isBegun: true }

      const skeleton = await outlineOf(skeletonText(stage, exported.file))
      const current = await this.outline(at.path)
      const isBegun = sizeSignature(current, at.name) !== sizeSignature(skeleton, exported.name)
      return { ...exported, at, state: "unfinished", isBegun }
    })
    return await Promise.all(all)
  })

  /**
   * Finds the file that declares one of the skeleton's exports. A student may move the export to any file, as long as
   * its original file or `index.ts` still exports it.
   */
  async #locateDeclared(stage: Stage, { name, file }: DeclaredExport): Promise<ExportLocation | undefined> {
    const inFirstFile = await this.locate({ path: this.pathOf(stage, file), name })
    return inFirstFile ?? (await this.locate({ path: this.pathOf(stage, "index.ts"), name }))
  }

  /** Follows re-exports to the file that declares an export. `undefined` if there is no such export. */
  async locate(location: ExportLocation, seen = new Set<string>()): Promise<ExportLocation | undefined> {
    const { path, name } = location
    if (!markSeen(seen, location)) return undefined

    const outline = await this.outline(path)
    if (!outline) return location

    const local = outline.exports.get(name)
    if (local !== undefined) {
      const imported = outline.imports.get(local)
      if (!imported || imported.name === "*") return location

      const from = this.resolve(path, imported.path)
      return from === undefined ? location : await this.locate({ path: from, name: imported.name }, seen)
    }

    for (const from of this.#starTargets(path, outline)) {
      const found = await this.locate({ path: from, name }, seen)
      if (found) return found
    }
    return undefined
  }

  /**
   * Whether an export mentions `notImplemented`, itself or through other code of the student's.
   * @param separate  exports that are judged on their own. An import of one is not followed, since it can lead to the
   *   reference solution
   */
  async #reachesStub(start: ExportLocation, separate: readonly ExportLocation[]): Promise<boolean> {
    const seen = new Set<string>()
    const locals: ExportLocation[] = []
    const add = (local: ExportLocation): void => {
      if (markSeen(seen, local)) locals.push(local)
    }
    const addExport = async ({ path, name }: ExportLocation): Promise<void> => {
      const outline = await this.outline(path)
      add({ path, name: outline?.exports.get(name) ?? "" })
    }

    // A breadth-first search: `locals` grows during the loop.
    await addExport(start)
    for (const { path, name } of locals) {
      if (path === join(this.#sourceRoot, "projects", "not-implemented.ts") && name === "notImplemented") return true

      const outline = await this.outline(path)
      for (const used of outline?.declarations.get(name)?.uses ?? []) add({ path, name: used })

      const imported = outline?.imports.get(name)
      const from = imported && this.resolve(path, imported.path)
      if (!imported || from === undefined || this.#leadsToOtherProject(path, from)) continue

      const importedNames = imported.name === "*" ? await this.#exportsOf(from) : [imported.name]
      for (const importedName of importedNames) {
        const at = await this.locate({ path: from, name: importedName })
        if (at && !separate.some((other) => other.path === at.path && other.name === at.name)) await addExport(at)
      }
    }

    return false
  }

  /**
   * Whether an import leads into another project's folder. Such an import is not followed, because that project's
   * exports are judged on their own.
   */
  #leadsToOtherProject(importer: string, imported: string): boolean {
    const projectOf = (path: string) =>
      stages.find((stage) => path.startsWith(join(this.#sourceRoot, folder("projects", stage)) + sep))
    const target = projectOf(imported)
    return target !== undefined && target !== projectOf(importer)
  }

  async #exportsOf(path: string): Promise<readonly string[]> {
    const names: string[] = []
    const paths = new Set([path])
    for (const file of paths) {
      const outline = await this.outline(file)
      if (!outline) continue

      names.push(...outline.exports.keys())
      for (const from of this.#starTargets(file, outline)) paths.add(from)
    }
    return names
  }

  /** The student's files that a file re-exports with `export *`. */
  #starTargets(path: string, { stars }: Outline): readonly string[] {
    return stars.map((star) => this.resolve(path, star)).filter((target) => target !== undefined)
  }
}

/**
 * The sizes of an export's declarations and their numbers of stubs, as a string that can be compared. The sizes alone
 * would miss a stub that has become a call of the same size, such as `onAppendEntries(node, message)`.
 */
const sizeSignature = (file: Outline | undefined, name: string): string =>
  codeOf(file, name)
    .map(({ size, stubs }) => `${size} with ${stubs.length}`)
    .join()

const foldCase = (name: string): string => name.normalize().toLowerCase()

/**
 * Adds a location to `seen`.
 * @returns false if it was already there
 */
function markSeen(seen: Set<string>, { path, name }: ExportLocation): boolean {
  const key = `${name} in ${path}`
  if (seen.has(key)) return false

  seen.add(key)
  return true
}
