/**
 * What a student's files may import. `test` and `grade` both apply this policy, so they refuse the same line in the
 * same words.
 */
import { existsSync } from "node:fs"
import { isBuiltin } from "node:module"
import { isAbsolute } from "node:path"
import type { OnResolveArgs, PartialMessage, Plugin } from "esbuild"
import { dirname, join, relative, sep } from "#host/files"
import { isInAnotherLanguage, languageOf } from "../../course/project-files.ts"
import { folder, stages, type Stage } from "../../course/stages.ts"
import type { CodeSource } from "../compile/code-source.ts"
import { StudentFiles } from "../compile/student-files.ts"
import { isAvailable, refuse, zodImport } from "./sandboxed-imports.ts"
import { isTooLarge, limits, sourcesBelow, whyFileIsNotGraded } from "./graded-files.ts"
import { buildsOn } from "../../course/imported-stages.ts"

/**
 * The student's projects that a build of `stage` contains, and for which `matches` is true. `matches` is tested first,
 * since it is usually false and `buildsOn` has to read files.
 */
function projectsThat(
  matches: (project: Stage) => boolean,
  { sourceRoot, referenceProjects }: CodeSource,
  stage: Stage,
): readonly Stage[] {
  const written = stages
    .slice(0, stage.n)
    .filter((project) => !referenceProjects.includes(project.n) && matches(project))
  return written.filter((project) => project === stage || buildsOn(stage, project, sourceRoot))
}

/** The languages other than TypeScript that a project needs. With any of them, it is graded outside the sandbox. */
export function languagesOf(source: CodeSource, stage: Stage): readonly string[] {
  const inOtherLanguages = projectsThat((project) => isInAnotherLanguage(project, source.sourceRoot), source, stage)
  return [...new Set(inOtherLanguages.flatMap((project) => languageOf(project, source.sourceRoot) ?? []))]
}

/**
 * Returns a plugin that refuses forbidden imports. It leaves resolving the others to later plugins.
 * @param isForSandbox  if not, the project may import any module or package
 */
export function importPolicy(sourceRoot: string, isForSandbox: boolean): Plugin {
  const files = new StudentFiles(sourceRoot)

  const whyRefused = ({ path, importer, with: attributes }: OnResolveArgs): string | undefined => {
    if (!files.has(importer)) return undefined

    // An earlier project may be the reference solution, whose source `with { type: "text" }` would give away.
    const isProvided = /^#\d/.test(path) || zodImport.test(path)
    if (isProvided) return attributes.type === undefined ? undefined : "it can be imported only as a module"

    if (isAbsolute(path)) return "it is outside projects/ on the grader's machine; use a relative path"
    if (path.startsWith(".")) return whyFileIsRefused(sourceRoot, files, importer, path)

    if (!isForSandbox) return undefined
    if (!isBuiltin(path)) return "during grading, the only available package is zod"
    return isAvailable(path)
      ? undefined
      : "not available during grading; docs/learn/in-a-course.md lists the modules that are"
  }

  return {
    name: "import policy",
    setup: (builder) => {
      builder.onResolve({ filter: /.*/, namespace: "file" }, (args) => {
        const why = whyRefused(args)
        return why === undefined ? undefined : refuse(args, why)
      })
    },
  }
}

/** Why a relative import is refused, if it is. */
function whyFileIsRefused(sourceRoot: string, files: StudentFiles, importer: string, path: string): string | undefined {
  if (/[?#]/.test(path)) return "a path must not contain ? or #"
  if (!files.has(join(dirname(importer), path, sep))) {
    const detail = path.includes("/solutions/") ? "in the reference solution" : "and no other folder is graded"
    return `it is outside projects/, ${detail}`
  }

  const found = files.find(importer, path)
  const why = found && whyFileIsNotGraded(sourceRoot, relative(sourceRoot, found).replaceAll(sep, "/"))
  return why && `the grader does not read this file: ${why}`
}

/**
 * For `test`: refuses the files that `grade` would not read and that `importPolicy` never sees, because nothing imports
 * them by path. These are a project's `index.ts`, and files in another language.
 */
export function filePolicy(source: CodeSource, stage: Stage): Plugin {
  return { name: "file policy", setup: (builder) => builder.onStart(() => ({ errors: fileErrors(source, stage) })) }
}

function fileErrors(source: CodeSource, stage: Stage): PartialMessage[] {
  const { sourceRoot } = source
  if (isTooLarge(sourceRoot)) {
    const limit = `${limits.files} source files and ${limits.totalBytes / 2 ** 20} MiB`
    return [{ text: `the grader reads at most ${limit}; move the rest out of projects/` }]
  }

  const indexOf = (project: Stage): string => `${folder("projects", project)}/index.ts`
  const hasBadIndex = (project: Stage): boolean => errorsIn(sourceRoot, indexOf(project)).length > 0
  const badIndexes = projectsThat(hasBadIndex, source, stage).map(indexOf)

  const nonTypeScriptFiles = languagesOf(source, stage)
    .map((language) => `projects/${language}`)
    .filter((path) => existsSync(join(sourceRoot, path)))
    .flatMap((path) => sourcesBelow(sourceRoot, path))
    .filter((path) => /\.(py|go)$/.test(path))

  return [...badIndexes, ...nonTypeScriptFiles].flatMap((file) => errorsIn(sourceRoot, file))
}

function errorsIn(sourceRoot: string, file: string): PartialMessage[] {
  if (!existsSync(join(sourceRoot, file))) return []

  const why = whyFileIsNotGraded(sourceRoot, file)
  return why ? [{ text: `the grader does not read this file: ${why}`, location: { file, line: 1 } }] : []
}
