/**
 * What a student's files may import. `test` and `grade` both apply these rules, so they refuse the same line in the
 * same words.
 */
import { existsSync } from "node:fs"
import { isBuiltin } from "node:module"
import { dirname, isAbsolute, join, relative, sep } from "node:path"
import type { OnResolveArgs, PartialMessage, Plugin } from "esbuild"
import { importedStages, languageOf } from "../../course/project-files.ts"
import { folder, stages, type Stage } from "../../course/stages.ts"
import type { CodeSource } from "../code-source.ts"
import { StudentFiles } from "../compile/student-files.ts"
import { isAvailable, isZod, refuse } from "./fence.ts"
import { isTooLarge, limits, sourcesBelow, whyNotRead } from "./graded-files.ts"

/**
 * Those of the student's projects in a build of `stage` that fit. Usually none does, which saves reading what they
 * import.
 */
function projectsThat(fits: (each: Stage) => boolean, { tree, reference }: CodeSource, stage: Stage): readonly Stage[] {
  const own = stages.slice(0, stage.n).filter((each) => !reference.includes(each.n) && fits(each))
  // Every later project uses the log, if only through our optional parts, which no file of the student's names.
  return own.filter((each) => each === stage || each.n === 4 || importedStages(stage, tree).includes(each))
}

/** The languages other than TypeScript that a project needs. With any of them, it is graded outside the cage. */
export function languagesOf(source: CodeSource, stage: Stage): readonly string[] {
  const foreign = projectsThat((each) => languageOf(each, source.tree) !== undefined, source, stage)
  return [...new Set(foreign.flatMap((each) => languageOf(each, source.tree) ?? []))]
}

/**
 * Only refuses imports, and resolves none.
 * @param isForCage  if not, the project may import any module or package
 */
export function importRules(tree: string, isForCage: boolean): Plugin {
  const files = new StudentFiles(tree)
  const whyRefused = ({ path, importer }: OnResolveArgs): string | undefined => {
    if (!files.has(importer) || /^#\d/.test(path) || isZod(path)) return undefined
    if (isAbsolute(path)) return "it is outside projects/ on the grader's machine; use a relative path"
    if (path.startsWith(".")) return whyNoFile(importer, path)
    if (!isForCage) return undefined
    if (!isBuiltin(path)) return "during grading, the only available package is zod"
    return isAvailable(path)
      ? undefined
      : "not available during grading; docs/learn/in-a-course.md lists the modules that are"
  }
  const whyNoFile = (importer: string, path: string): string | undefined => {
    if (/[?#]/.test(path)) return "a path must not contain ? or #"
    if (!files.has(join(dirname(importer), path, sep))) {
      return `it is outside projects/, ${path.includes("/solutions/") ? "in our solution" : "and no other folder is graded"}`
    }
    const found = files.find(importer, path)
    const why = found && whyNotRead(tree, relative(tree, found).replaceAll(sep, "/"))
    return why && `the grader does not read this file: ${why}`
  }
  return {
    name: "import rules",
    setup: (builder) => {
      builder.onResolve({ filter: /.*/, namespace: "file" }, (args) => {
        const why = whyRefused(args)
        return why === undefined ? undefined : refuse(args, why)
      })
      // For `import(`../${name}.ts`)`, the bundler includes all files that match, without consulting plugins.
      builder.onEnd(({ metafile }) => {
        for (const [file, { imports }] of Object.entries(metafile?.inputs ?? {})) {
          for (const { path } of imports) {
            if (path.includes("*") && !files.has(join(tree, dirname(file), path))) {
              return { errors: [{ text: `${file}: cannot import "${path}": it is outside projects/` }] }
            }
          }
        }
        return undefined
      })
    },
  }
}

/**
 * For `test`: refuses what `grade` would not read, and no import names: an `index.ts`, or a file in another language.
 */
export function fileRules(source: CodeSource, stage: Stage): Plugin {
  const { tree } = source
  const exists = (path: string): boolean => existsSync(join(tree, path))
  const problemsIn = (file: string): PartialMessage[] => {
    const why = exists(file) && whyNotRead(tree, file)
    return why ? [{ text: `the grader does not read this file: ${why}`, location: { file, line: 1 } }] : []
  }
  const inIndex = (each: Stage): PartialMessage[] => problemsIn(`${folder("projects", each)}/index.ts`)
  const problems = (): PartialMessage[] => {
    const most = `${limits.files} source files and ${limits.bytes / 2 ** 20} MiB`
    if (isTooLarge(tree)) return [{ text: `the grader reads at most ${most}; move the rest out of projects/` }]
    const folders = languagesOf(source, stage).map((language) => `projects/${language}`)
    const foreign = folders.filter(exists).flatMap((each) => sourcesBelow(tree, each))
    return [
      ...projectsThat((each) => inIndex(each).length > 0, source, stage).flatMap(inIndex),
      ...foreign.filter((path) => /\.(py|go)$/.test(path)).flatMap(problemsIn),
    ]
  }
  return { name: "file rules", setup: (builder) => builder.onStart(() => ({ errors: problems() })) }
}
