/**
 * Decides where each import leads: to the student's file, to ours, or to a facade. A facade is a generated module that
 * only re-exports, so the student's text is never changed:
 *
 *     export * from <projects/01-kv-server/resp.ts>
 *     export { RespDecoder } from <solutions/01-kv-server/resp.ts>
 */
import { dirname, join, relative, resolve, sep } from "node:path"
import type { Metafile, OnResolveArgs, OnResolveResult, Plugin } from "esbuild"
import { languageOf } from "../../course/project-files.ts"
import { memoize } from "../../lib/memoize.ts"
import { kit } from "../../course/sealed/kit-info.ts"
import { solutionFile } from "../../course/sealed/solutions.ts"
import { isShipped } from "../../course/skeletons.ts"
import { folder, stages, type Stage } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"
import { isAllOurs, type CodeSource } from "../code-source.ts"
import { mayFillIn, toReplace, type FilledIn } from "./fill-in.ts"
import { outlineOf } from "./outline-cache.ts"
import { namesFrom } from "./outline.ts"
import { skeletonText } from "./promises.ts"
import { candidatesFor, StudentFiles, type Attempt } from "./student-files.ts"

/** A file in a project's folder. */
interface ProjectFile {
  readonly stage: Stage
  /** Relative to the folder, with forward slashes. */
  readonly file: string
}

export function projectFileAt(path: string, tree: string, kind: "projects" | "solutions"): ProjectFile | undefined {
  const folderOf = (stage: Stage): string => join(tree, folder(kind, stage))
  const stage = stages.find((each) => path.startsWith(folderOf(each) + sep))
  return stage && { stage, file: relative(folderOf(stage), path).replaceAll(sep, "/") }
}

/** One line of a facade. */
interface Reexport {
  /** Such as `*` or `{ encode as default }`. */
  readonly what: string
  readonly from: OnResolveResult
}

/** Resolves the imports of one build. */
export class Imports {
  readonly #source: CodeSource
  readonly #external: readonly string[]
  readonly #files: StudentFiles
  readonly #facades = new Map<string, readonly Reexport[]>()
  /** The exports that a facade takes from our solution. */
  readonly #taken = new Map<Attempt, Stage>()

  /** @param external  projects that are not bundled, as `#NN-name` */
  constructor(source: CodeSource, external: readonly string[] = []) {
    this.#external = external
    this.#source = source
    this.#files = new StudentFiles(source.tree, source.edits)
  }

  readonly plugin: Plugin = {
    name: "imports",
    setup: (builder) => {
      builder.onResolve({ filter: /.*/, namespace: "facade" }, ({ path, importer }) => {
        return this.#facades.get(importer)?.[Number(path)]?.from
      })
      builder.onResolve({ filter: /^#\d/ }, (args) =>
        this.#external.includes(args.path) ? undefined : this.#project(args),
      )
      // Our own code needs no help with its files, and `verify` builds it a thousand times.
      if (kit || !isAllOurs(this.#source)) builder.onResolve({ filter: /^\./ }, (args) => this.#relative(args))
      builder.onLoad({ filter: /.*/, namespace: "facade" }, ({ path }) => {
        const lines = this.#facades.get(path)?.map(({ what }, i) => `export ${what} from "${i}"`)
        return { contents: lines?.join("\n") ?? "" }
      })
      builder.onLoad({ filter: /.*/, namespace: "skeleton" }, ({ path }) => {
        const at = projectFileAt(path, this.#source.tree, "projects")
        return at && { contents: skeletonText(at.stage, at.file), loader: "ts", resolveDir: dirname(path) }
      })
    },
  }

  /** What was filled in, leaving out exports whose files the bundle does not need. */
  filledIn({ outputs }: Metafile): readonly FilledIn[] {
    const { tree } = this.#source
    const inputs = Object.values(outputs).flatMap((output) => Object.entries(output.inputs))
    const used = new Set(inputs.filter(([, input]) => input.bytesInOutput > 0).map(([path]) => resolve(tree, path)))
    const all = [...this.#taken].flatMap(([attempt, stage]): FilledIn[] => {
      const { name, file, stubs, isOptional, isBegun } = attempt
      if (stubs.length === 0 || !used.has(ourPath({ stage, file }))) return []
      const text = attempt.state === "missing" ? "" : this.#files.text(attempt.at.path)
      const isUntouched = isShipped(`${folder("projects", stage)}/${file}`, text)
      return [
        { name, file, stubs, isOptional, isBegun, project: stage.n, isUntouched, language: languageOf(stage, tree) },
      ]
    })
    return all.toSorted((a, b) => a.project - b.project || a.name.localeCompare(b.name, "en"))
  }

  /** `#NN-name`, wherever it is imported: a `package.json` of the student's own has no effect. */
  async #project({ path, importer }: OnResolveArgs): Promise<OnResolveResult> {
    const stage = stages.find(({ name }) => path === `#${name}`)
    if (!stage) return refuse(`unknown project "${path}": use its folder name, such as "#04-the-log"`)
    if (this.#source.reference.includes(stage.n)) return ours({ stage, file: "index.ts" })
    const index = this.#files.pathOf(stage, "index.ts")
    const { fillIn } = this.#source
    if (fillIn === undefined || fillIn === stage.n) return (await this.#filled(index)) ?? { path: index }
    // A project in another language has no `replication`, for example, but a later one in TypeScript needs it.
    const missing = (await this.#replaced(stage)).filter(({ state }) => state === "missing")
    const wanted = missing.length === 0 ? [] : await this.#namesImported(importer, path)
    const added = missing.filter(({ name }) => wanted.includes(name)).map((each) => this.#take(stage, each, each.name))
    const own = (await this.#filled(index)) ?? { path: index }
    if (added.length === 0) return own
    return this.#facade(`${path} with ${wanted.join()}`, [{ what: "*", from: own }, ...added])
  }

  /** @returns `undefined` if the bundler can resolve the import itself */
  async #relative({ path, importer }: OnResolveArgs): Promise<OnResolveResult | undefined> {
    const target = join(dirname(importer), path)
    const solution = projectFileAt(target, root, "solutions")
    if (projectFileAt(importer, root, "solutions")) {
      if (!solution) return { path: join(this.#source.tree, relative(root, target)) } // a given file
      if (this.#source.fillIn === undefined || this.#source.reference.includes(solution.stage.n)) return ours(solution)
      return await this.#fromOurs(solution, await this.#namesImported(importer, path))
    }
    if (!this.#files.has(importer)) return undefined
    // Editors offer this import, since our solutions export the same names.
    if (solution ?? projectFileAt(target, this.#source.tree, "solutions")) {
      return refuse(`cannot import "${path}": it is outside projects/, in our solution`)
    }
    const own = this.#files.find(importer, path)
    if (own === undefined) return undefined
    const isAsWritten = candidatesFor(target).includes(own)
    return (await this.#filled(own)) ?? (isAsWritten ? undefined : { path: own })
  }

  /** The facade for a student's file, or `undefined` if nothing in it is replaced. */
  async #filled(path: string): Promise<OnResolveResult | undefined> {
    const { tree, fillIn, reference } = this.#source
    const at = projectFileAt(path, tree, "projects")
    if (!at || fillIn === undefined || reference.includes(at.stage.n)) return undefined
    const replaced = (await this.#replaced(at.stage)).flatMap((each) =>
      each.state !== "missing" && each.at.path === path ? [this.#take(at.stage, each, each.at.name)] : [],
    )
    if (replaced.length === 0) return undefined
    const kept = [...((await this.#files.outline(path))?.exports.keys() ?? [])]
    // If everything is replaced, the file does not run at all, so an error at its top level cannot reach other checks.
    const from = { path, sideEffects: kept.length > replaced.length }
    const needsDefault = kept.includes("default") && !replaced.some(({ what }) => what.endsWith(' as "default" }'))
    const own = (needsDefault ? ["*", "{ default }"] : ["*"]).map((what) => ({ what, from }))
    return this.#facade(relative(tree, path), [...own, ...replaced])
  }

  /**
   * An import between two of our files leads to the student's code, unless it needs more than the skeleton promises.
   */
  async #fromOurs(target: ProjectFile, names: readonly string[]): Promise<OnResolveResult> {
    const { stage, file } = target
    const attempts = (await this.#files.attempts(stage)).filter(
      (each) => each.file === file && names.includes(each.name),
    )
    if (attempts.length === 0 || !names.every((name) => attempts.some((each) => each.name === name))) {
      return ours(target)
    }
    const lines = attempts.map(async (each): Promise<Reexport> => {
      if (each.state !== "missing") {
        const { path, name } = each.at
        return { what: renamed(name, each.name), from: (await this.#filled(path)) ?? { path } }
      }
      if (each.stubs.length === 0 || mayFillIn(this.#source, stage, each)) return this.#take(stage, each, each.name)
      // Our code never stands in for the code under test, even if the student has deleted it.
      return { what: `{ ${each.name} }`, from: { path: this.#files.pathOf(stage, file), namespace: "skeleton" } }
    })
    return this.#facade(`${names.join()} of ${stage.name}/${file}`, await Promise.all(lines))
  }

  readonly #replaced = memoize(async (stage: Stage) =>
    toReplace(this.#source, stage, await this.#files.attempts(stage)),
  )

  async #namesImported(importer: string, path: string): Promise<readonly string[]> {
    const at = projectFileAt(importer, root, "solutions")
    const text = at ? solutionFile(at.stage, at.file) : this.#files.text(importer)
    return namesFrom(await outlineOf(text ?? ""), path)
  }

  #take(stage: Stage, attempt: Attempt, as: string): Reexport {
    this.#taken.set(attempt, stage)
    return { what: renamed(attempt.name, as), from: ours({ stage, file: attempt.file }) }
  }

  #facade(name: string, lines: readonly Reexport[]): OnResolveResult {
    this.#facades.set(name, lines)
    return { path: name, namespace: "facade" }
  }
}

const renamed = (name: string, as: string): string => `{ ${JSON.stringify(name)} as ${JSON.stringify(as)} }`

/** In a kit, this file may not exist on disk: `read-files.ts` provides its text. */
const ourPath = ({ stage, file }: ProjectFile): string => join(root, folder("solutions", stage), file)

const ours = (file: ProjectFile): OnResolveResult => ({ path: ourPath(file), sideEffects: false })

const refuse = (text: string): OnResolveResult => ({ errors: [{ text }] })
