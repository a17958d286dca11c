/**
 * Checks what a spec promises: that its required rules can be finished without anything else, and that later work
 * cannot make their tests fail. "Required work" is the code for those rules. In project 11, it is any one chapter.
 */
import { join, posix } from "node:path"
import { makeTempFolder } from "#host/temp-folders"
import { groupOf, splitRequired } from "../../course/required.ts"
import { typeScriptFilesIn, writeFiles } from "../../lib/files.ts"
import { solutionFile } from "../../course/sealed/solutions.ts"
import { readSkeletons } from "../../course/skeletons.ts"
import { readSpec, type Rule } from "../../course/spec.ts"
import { folder, stages, type Stage } from "../../course/stages.ts"
import { courseRoot } from "../../lib/roots.ts"
import type { TestInfo } from "../../test-runner/suite/protocol.ts"
import type { CodeSource } from "../../test-runner/compile/code-source.ts"
import {
  exportsDeclaredBy,
  rulesOf,
  skeletonText,
  type DeclaredExport,
} from "../../test-runner/compile/declared-exports.ts"
import { withProjectFallbacks } from "../../test-runner/progress/project-fallbacks.ts"

export interface RequiredWork {
  readonly stage: Stage
  /** A group such as `11c`, if the required work is a chapter of one's choice. */
  readonly chapter: string | undefined
}

export function requiredWorkOf(stage: Stage): readonly RequiredWork[] {
  const { rules, hasChapters } = readSpec(stage)
  if (!hasChapters) return [{ stage, chapter: undefined }]
  const chapters = new Set(rules.filter(({ isOptional }) => !isOptional).map(({ group }) => group))
  return [...chapters].map((chapter) => ({ stage, chapter }))
}

export function rulesOfRequiredWork({ stage, chapter }: RequiredWork): readonly Rule[] {
  const required = readSpec(stage).rules.filter(({ isOptional }) => !isOptional)
  return chapter === undefined ? required : required.filter(({ group }) => group === chapter)
}

/** The tests that count as required for a student who has chosen this project and chapter. */
export function testsOfRequiredWork(
  { stage, chapter = "" }: RequiredWork,
  all: readonly TestInfo[],
): readonly TestInfo[] {
  // `splitRequired` chooses the chapter with the best pass rate, so pretend that only this one passes.
  const results = all.map((test) => ({ ...test, passed: groupOf(test) === chapter }))
  return splitRequired(readSpec(stage), results).required
}

/**
 * The code of a student who has written this required work exactly as in the reference solution, and has then broken
 * everything that they may go on to: the other chapters, every optional part, and the later projects. So one run
 * covers every combination of the required work with other work.
 */
export async function codeWithOnlyRequiredWorkCorrect(work: RequiredWork): Promise<CodeSource> {
  const numbers = rulesOfRequiredWork(work).map(({ number }) => number)

  const sourceRoot = await makeStudentRoot((stage, declaredExport) => {
    if (stage === work.stage && rulesOf(declaredExport).some((rule) => numbers.includes(rule))) return "reference"
    return declaredExport.isOptional || stage.n > work.stage.n ? "broken" : "skeleton"
  })

  // None of the other work has passed its tests, so all of it should fall back to the reference.
  const source = { sourceRoot, referenceProjects: [], fallbackScope: work.stage.n }
  return await withProjectFallbacks(source, work.stage, () => [])
}

/** Where a student's export comes from. A broken one has no stub left, so it looks finished. */
type ExportOrigin = "reference" | "skeleton" | "broken"

/** The name that a file of the reference solution has in a folder from `makeStudentRoot`. */
export const nameOfReferenceCopy = (file: string): string => withPrefix("reference-", file)

/** The name of a copy that lies beside its original, so that their relative imports are the same. */
const withPrefix = (prefix: string, file: string): string =>
  posix.join(posix.dirname(file), prefix + posix.basename(file))

/** Code that declares `broken`, a value that throws however it is used. */
const brokenDeclaration = `const fail = () => { throw new Error("other work, which is half written, was used") }
const broken = new Proxy(function () {}, { get: fail, apply: fail, construct: fail })\n`

/**
 * Creates a temporary folder with the projects of an imaginary student. For each export, `choose` says whether it is
 * the reference solution's, the skeleton's, or broken. Each file then re-exports it from a copy of the reference
 * solution or of the skeleton.
 */
export async function makeStudentRoot(
  choose: (stage: Stage, declaredExport: DeclaredExport) => ExportOrigin,
): Promise<string> {
  const sourceRoot = makeTempFolder("student")
  writeFiles(sourceRoot, Object.entries(readSkeletons()))

  for (const stage of stages) {
    const stubs = (await exportsDeclaredBy(stage)).filter(({ stubs }) => stubs.length > 0)
    const origins = stubs.map((declaredExport) => ({ ...declaredExport, origin: choose(stage, declaredExport) }))
    if (origins.every(({ origin }) => origin === "skeleton")) continue

    const projectFolder = join(sourceRoot, folder("projects", stage))
    if (origins.some(({ origin }) => origin === "reference")) {
      // Copy all files of the reference solution, since some are helpers that the skeleton lacks.
      const referenceFiles = typeScriptFilesIn(".", join(courseRoot, folder("solutions", stage)))
      const texts = new Map(referenceFiles.map((file) => [file, solutionFile(stage, file) ?? ""]))
      writeFiles(projectFolder, texts)
    }

    for (const file of new Set(stubs.map(({ file }) => file))) {
      const namesFrom = (wanted: ExportOrigin): readonly string[] =>
        origins
          .filter((declaredExport) => declaredExport.file === file && declaredExport.origin === wanted)
          .map(({ name }) => name)
      writeFiles(projectFolder, mixedFile(stage, file, namesFrom))
    }
  }

  return sourceRoot
}

/**
 * `tests/verification/lesson-steps.diff` may call `notImplemented` in the reference solution, whose copy therefore
 * begins with this line.
 */
export const stubImport = 'import { notImplemented } from "../not-implemented.ts"\n'

/** A file that takes each export from its chosen version, and the two copies that it imports, by name. */
function mixedFile(
  stage: Stage,
  file: string,
  namesFrom: (origin: ExportOrigin) => readonly string[],
): Map<string, string> {
  const skeleton = skeletonText(stage, file)
  if (namesFrom("reference").length + namesFrom("broken").length === 0) return new Map([[file, skeleton]])

  const skeletonCopy = withPrefix("skeleton-", file)
  const base = namesFrom("reference").length > 0 ? nameOfReferenceCopy(file) : skeletonCopy
  const lines = [
    `export * from "./${posix.basename(base)}"\n`,
    ...namesFrom("skeleton").map((name) => `export { ${name} } from "./${posix.basename(skeletonCopy)}"\n`),
    brokenDeclaration,
    ...namesFrom("broken").map((name) => `export const ${name} = broken\n`),
  ]

  // No lesson step changes a file in `optional/`, from where this import would lead nowhere.
  const imports = file.startsWith("optional/") ? "" : stubImport

  return new Map([
    [file, lines.join("")],
    [nameOfReferenceCopy(file), imports + (solutionFile(stage, file) ?? "")],
    // The student has edited this file. In an untouched one, every test would count as not written.
    [skeletonCopy, `${skeleton}// touched\n`],
  ])
}
