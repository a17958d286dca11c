/**
 * Decides where each import leads: to the student's file, to the reference solution's, or to a facade. A facade is a
 * generated module that only re-exports, so the student's text is never changed:
 *
 *     export * from <projects/01-kv-server/optional/resp.ts>
 *     export { RespDecoder } from <solutions/01-kv-server/optional/resp.ts>
 */
import type { Metafile, OnResolveArgs, OnResolveResult, Plugin } from "esbuild"
import { dirname, isFile, join, relative, resolve, sep } from "#host/files"
import { languageOf } from "../../course/project-files.ts"
import { memoize } from "../../lib/memoize.ts"
import { kit } from "../../course/sealed/kit-info.ts"
import { solutionFile } from "../../course/sealed/solutions.ts"
import { skippedProjects } from "../../course/skipped-projects.ts"
import { isShipped } from "../../course/skeletons.ts"
import { electionStage, folder, referenceFolders, stages, type Stage } from "../../course/stages.ts"
import { courseRoot } from "../../lib/roots.ts"
import { isAllReference, type CodeSource } from "./code-source.ts"
import { mayFallBack, toReplace, type Fallback } from "./fallbacks.ts"
import { outlineOf } from "./outline-cache.ts"
import { namesFrom } from "./outline.ts"
import { skeletonText } from "./declared-exports.ts"
import { possibleFilesFor } from "./possible-files.ts"
import { StudentFiles, type ExportLocation, type StudentExport } from "./student-files.ts"
import { exercises, moduleNameOf, type Exercise } from "../../course/exercises.ts"

/** A file in a project's folder, or of a tool that builds on its reference solution. */
export interface ProjectFile {
  readonly stage: Stage
  /** Relative to the project's folder, with forward slashes. */
  readonly file: string
}

export function projectFileAt(
  path: string,
  sourceRoot: string,
  kind: "projects" | "solutions",
): ProjectFile | undefined {
  const foldersOf = (stage: Stage) => (kind === "solutions" ? referenceFolders(stage) : [folder(kind, stage)])
  const stage = stages.find((each) => foldersOf(each).some((name) => path.startsWith(join(sourceRoot, name) + sep)))
  return stage && { stage, file: relative(join(sourceRoot, folder(kind, stage)), path).replaceAll(sep, "/") }
}

/** One line of a facade. */
interface Reexport {
  /** The export's names in `from` and in the facade. Both are `*` for all exports. */
  readonly name: string
  readonly as: string
  readonly from: OnResolveResult
}

type ImportRequest = Pick<OnResolveArgs, "path" | "importer">

/** Resolves the imports of one build. */
export class Imports {
  readonly #source: CodeSource
  readonly #external: readonly string[]
  readonly #files: StudentFiles
  readonly #facades = new Map<string, readonly Reexport[]>()
  /** The exports that a facade takes from the reference solution. */
  readonly #taken = new Map<StudentExport, Stage>()

  /** @param external  projects that are not bundled, as `#NN-name` */
  constructor(source: CodeSource, external: readonly string[] = []) {
    this.#external = external
    this.#source = source
    this.#files = new StudentFiles(source.sourceRoot, source.edits)
  }

  readonly plugin: Plugin = {
    name: "imports",
    setup: (builder) => {
      // In a facade's text, the import paths are only "0", "1" and so on. Each is an index into the facade's list of
      // `Reexport`s, whose `from` says where the import really leads.
      builder.onResolve({ filter: /.*/, namespace: "facade" }, ({ path, importer }) => {
        return this.#facades.get(importer)?.[Number(path)]?.from
      })
      builder.onResolve({ filter: /^#\d/ }, (args) =>
        this.#external.includes(args.path) ? undefined : this.#resolveProject(args),
      )
      // The bundler can resolve the reference solution's imports itself, and `verify` builds that a thousand times.
      if (kit || !isAllReference(this.#source)) {
        builder.onResolve({ filter: /^\./ }, (args) => this.#resolveRelative(args))
      }
      // A tool's entry point may be sealed, and the bundler would look for it on disk.
      if (kit) {
        builder.onResolve({ filter: /solutions/ }, ({ path, kind }) =>
          kind === "entry-point" && projectFileAt(path, courseRoot, "solutions") ? { path } : undefined,
        )
      }

      builder.onLoad({ filter: /.*/, namespace: "facade" }, ({ path }) => {
        const lines = this.#facades.get(path)?.map((line, i) => `export ${formatSpecifier(line)} from "${i}"`)
        return { contents: lines?.join("\n") ?? "" }
      })
      builder.onLoad({ filter: /.*/, namespace: "skeleton" }, ({ path }) => {
        const at = projectFileAt(path, this.#source.sourceRoot, "projects")
        return at && { contents: skeletonText(at.stage, at.file), loader: "ts", resolveDir: dirname(path) }
      })
    },
  }

  /** The exports that fell back to the reference, without those whose files the bundle does not need. */
  fallbacks({ outputs }: Metafile): readonly Fallback[] {
    const { sourceRoot } = this.#source
    const inputs = Object.values(outputs).flatMap((output) => Object.entries(output.inputs))
    const used = new Set(
      inputs.filter(([, input]) => input.bytesInOutput > 0).map(([path]) => resolve(sourceRoot, path)),
    )

    const skipped = this.#taken.size === 0 ? [] : skippedProjects(sourceRoot)

    const all: Fallback[] = []
    for (const [studentExport, stage] of this.#taken) {
      const { name, file, stubs, isOptional, isBegun } = studentExport
      if (stubs.length === 0 || !used.has(referencePath({ stage, file }))) continue

      const text = studentExport.state === "missing" ? "" : this.#files.text(studentExport.at.path)
      const isUntouched = isShipped(`${folder("projects", stage)}/${file}`, text)
      const isSkipped = skipped.includes(stage)
      const language = languageOf(stage, sourceRoot)
      all.push({ name, file, stubs, isOptional, isBegun, project: stage.n, isUntouched, isSkipped, language })
    }

    return all.toSorted((a, b) => a.project - b.project || a.name.localeCompare(b.name, "en"))
  }

  /**
   * Follows an imported name through all facades, to the file that a bundle would take it from.
   * @param specifier  a relative path, or `#NN-name`
   * @param name  `*` leads to the file from which the names come that no facade redirects
   */
  async follow(importer: string, specifier: string, name: string): Promise<ExportLocation> {
    const request = { importer, path: specifier }
    let module = await (specifier.startsWith("#") ? this.#resolveProject(request) : this.#resolveRelative(request))
    let currentName = name

    while (module?.namespace === "facade") {
      const lines = this.#linesOf(module)
      const named = lines.find(({ as }) => as === currentName)
      module = (named ?? lines.find(({ as }) => as === "*"))?.from
      currentName = named?.name ?? currentName
    }

    const path = module?.path ?? this.#files.find(importer, specifier) ?? join(dirname(importer), specifier)
    return { path, name: currentName }
  }

  /** The reference solution's exports that replace those of a student's file, by the names that they have there. */
  async replacementsIn(path: string): Promise<ReadonlyMap<string, ExportLocation>> {
    const lines = this.#linesOf(await this.#facadeFor(path)).filter(({ from }) => from.path !== path)
    return new Map(lines.map(({ name, as, from }) => [as, { path: from.path ?? path, name }]))
  }

  #linesOf(facade: OnResolveResult | undefined): readonly Reexport[] {
    return this.#facades.get(facade?.path ?? "") ?? []
  }

  /**
   * Resolves an import of `#NN-name`. The result is the same in every file, so a `package.json` of the student's own
   * has no effect.
   */
  async #resolveProject({ path, importer }: ImportRequest): Promise<OnResolveResult> {
    const exercise = exercises.find((each) => moduleNameOf(each) === path)
    if (exercise) return this.#resolveExercise(exercise)

    const stage = stages.find(({ name }) => path === `#${name}`)
    if (!stage) return refuse(`unknown project "${path}": use its folder name, such as "#04-the-log"`)

    const { raftFile, sourceRoot, referenceProjects } = this.#source
    if (raftFile !== undefined && stage === electionStage) return { path: join(sourceRoot, raftFile) }
    if (referenceProjects.includes(stage.n)) return resolveToReference({ stage, file: "index.ts" })

    const index = this.#files.pathOf(stage, "index.ts")
    if (!isFile(index)) return refuse(`cannot import "${path}": ${folder("projects", stage)}/index.ts is missing`)

    const { fallbackScope } = this.#source
    if (fallbackScope === undefined || fallbackScope === stage.n) {
      return (await this.#facadeFor(index)) ?? { path: index }
    }

    // The reference solution supplies exports that are missing and that the importer needs. For example, a project 5 in
    // Python does not export `replication`, but a later project in TypeScript imports it.
    const missing = (await this.#replaced(stage)).filter(({ state }) => state === "missing")
    const wanted = missing.length === 0 ? [] : await this.#namesImported(importer, path)
    const added = missing
      .filter(({ name }) => wanted.includes(name))
      .map((studentExport) => this.#reexportReference(stage, studentExport, studentExport.name))

    const studentModule = (await this.#facadeFor(index)) ?? { path: index }
    if (added.length === 0) return studentModule
    return this.#addFacade(`${path} with ${wanted.join()}`, [{ name: "*", as: "*", from: studentModule }, ...added])
  }

  #resolveExercise({ stage, file }: Exercise): OnResolveResult {
    if (this.#source.referenceProjects.includes(stage.n)) return resolveToReference({ stage, file })

    // A student may delete this file, or not hand it in. That counts as not written, so the project still loads.
    const path = this.#files.pathOf(stage, file)
    return this.#files.text(path) === "" ? { path, namespace: "skeleton" } : { path }
  }

  /**
   * Resolves an import by a relative path.
   * @returns `undefined` if the bundler can resolve the import itself
   */
  async #resolveRelative({ path, importer }: ImportRequest): Promise<OnResolveResult | undefined> {
    const target = join(dirname(importer), path)
    const solution = projectFileAt(target, courseRoot, "solutions")

    const isImporterReference = projectFileAt(importer, courseRoot, "solutions") !== undefined
    if (isImporterReference) {
      if (!solution) return this.#resolveProvided(relative(courseRoot, target))
      if (this.#source.fallbackScope === undefined || this.#source.referenceProjects.includes(solution.stage.n)) {
        return resolveToReference(solution)
      }
      return await this.#resolveFromReference(solution, await this.#namesImported(importer, path))
    }

    if (!this.#files.has(importer)) return undefined
    // A student's file must not import the reference solution. That can happen by accident: editors suggest such an
    // import, since the reference solutions export the same names.
    if (solution ?? projectFileAt(target, this.#source.sourceRoot, "solutions")) {
      return refuse(`cannot import "${path}": it is outside projects/, in the reference solution`)
    }

    const found = this.#files.find(importer, path)
    if (found === undefined) return undefined

    const facade = await this.#facadeFor(found)
    if (facade) return facade

    const isSpelledAsOnDisk = possibleFilesFor(target).includes(found)
    return isSpelledAsOnDisk ? undefined : { path: found }
  }

  /** The reference solution uses the student's copy of a provided file. */
  #resolveProvided(file: string): OnResolveResult {
    const path = join(this.#source.sourceRoot, file)
    return isFile(path) ? { path } : refuse(`${file.replaceAll(sep, "/")} is missing`)
  }

  /** The facade for a student's file, or `undefined` if nothing in it is replaced. */
  async #facadeFor(path: string): Promise<OnResolveResult | undefined> {
    const { sourceRoot, fallbackScope, referenceProjects } = this.#source
    const at = projectFileAt(path, sourceRoot, "projects")
    if (!at || fallbackScope === undefined) return undefined

    // If a whole project comes from the reference solution, that also holds for an import of one of its files by a
    // path.
    const isReference = referenceProjects.includes(at.stage.n)
    if (isReference && at.file.startsWith("given/")) return undefined
    const studentExports = isReference ? await this.#files.studentExports(at.stage) : await this.#replaced(at.stage)

    const replaced: Reexport[] = []
    let isDefaultReplaced = false
    for (const studentExport of studentExports) {
      if (studentExport.state === "missing" || studentExport.at.path !== path) continue
      replaced.push(this.#reexportReference(at.stage, studentExport, studentExport.at.name))
      if (studentExport.at.name === "default") isDefaultReplaced = true
    }
    if (replaced.length === 0) return undefined

    const outline = await this.#files.outline(path)
    const exported = [...(outline?.exports.keys() ?? [])]
    // If everything is replaced, the file does not run at all, so an error at its top level cannot reach other tests.
    const from = { path, sideEffects: exported.length > replaced.length }

    const kept: Reexport[] = [{ name: "*", as: "*", from }]
    // `export *` does not include the default export.
    if (exported.includes("default") && !isDefaultReplaced) kept.push({ name: "default", as: "default", from })
    return this.#addFacade(relative(sourceRoot, path), [...kept, ...replaced])
  }

  /**
   * Resolves an import between two files of the reference solution. It leads to the student's versions of `names`,
   * unless one of them is not in the skeleton, so that only the reference has it.
   */
  async #resolveFromReference(target: ProjectFile, names: readonly string[]): Promise<OnResolveResult> {
    const { stage, file } = target
    const all = await this.#files.studentExports(stage)
    const studentExports = all.filter(
      (studentExport) => studentExport.file === file && names.includes(studentExport.name),
    )
    const areAllDeclared = names.every((name) => studentExports.some((studentExport) => studentExport.name === name))
    if (studentExports.length === 0 || !areAllDeclared) return resolveToReference(target)

    const lines = studentExports.map(async (studentExport): Promise<Reexport> => {
      if (studentExport.state !== "missing") {
        const { path, name } = studentExport.at
        return { name, as: studentExport.name, from: (await this.#facadeFor(path)) ?? { path } }
      }
      if (studentExport.stubs.length === 0 || mayFallBack(this.#source, stage, studentExport)) {
        return this.#reexportReference(stage, studentExport, studentExport.name)
      }
      // The code under test never falls back to the reference, even if the student has deleted it.
      return {
        name: studentExport.name,
        as: studentExport.name,
        from: { path: this.#files.pathOf(stage, file), namespace: "skeleton" },
      }
    })
    return this.#addFacade(`${names.join()} of ${stage.name}/${file}`, await Promise.all(lines))
  }

  readonly #replaced = memoize(async (stage: Stage) =>
    toReplace(this.#source, stage, await this.#files.studentExports(stage)),
  )

  async #namesImported(importer: string, path: string): Promise<readonly string[]> {
    const at = projectFileAt(importer, courseRoot, "solutions")
    const text = at ? solutionFile(at.stage, at.file) : this.#files.text(importer)
    return namesFrom(await outlineOf(text ?? ""), path)
  }

  #reexportReference(stage: Stage, studentExport: StudentExport, as: string): Reexport {
    if (!this.#source.referenceProjects.includes(stage.n)) this.#taken.set(studentExport, stage)
    return {
      name: studentExport.name,
      as,
      from: resolveToReference({ stage, file: studentExport.file }),
    }
  }

  #addFacade(name: string, lines: readonly Reexport[]): OnResolveResult {
    this.#facades.set(name, lines)
    return { path: name, namespace: "facade" }
  }
}

const formatSpecifier = ({ name, as }: Reexport): string =>
  name === "*" ? "*" : `{ ${JSON.stringify(name)} as ${JSON.stringify(as)} }`

/**
 * The path of a file of the reference solution. In a kit, the file may not exist on disk: `read-files.ts` then provides
 * its text.
 */
const referencePath = ({ stage, file }: ProjectFile): string => join(courseRoot, folder("solutions", stage), file)

const resolveToReference = (file: ProjectFile): OnResolveResult => ({ path: referencePath(file), sideEffects: false })

const refuse = (text: string): OnResolveResult => ({ errors: [{ text }] })
