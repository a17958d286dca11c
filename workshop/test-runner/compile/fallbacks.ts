/**
 * Decides which of a student's exports fall back to the reference solution. docs/contributing/design.md#fallbacks has
 * the rule and its reasons.
 */
import { isInAnotherLanguage } from "../../course/project-files.ts"
import { solutionFile } from "../../course/sealed/solutions.ts"
import {
  folder,
  formatProjects,
  stagesOf,
  logStage,
  testingStage,
  systemStage,
  type Stage,
} from "../../course/stages.ts"
import type { CodeSource } from "./code-source.ts"
import type { DeclaredExport } from "./declared-exports.ts"
import type { StudentExport } from "./student-files.ts"
import { formatList } from "../../lib/text/list.ts"
import { count, formatWarning } from "../../lib/text/style.ts"
import { isExerciseFile } from "../../course/exercises.ts"

/** An export of the reference solution that is used in place of a student's. */
export interface Fallback extends DeclaredExport, Pick<StudentExport, "isBegun"> {
  readonly project: number
  /** Whether the file that declares the student's version is still the skeleton. */
  readonly isUntouched: boolean
  /** Whether the student has skipped the whole project: see `skippedProjects`. */
  readonly isSkipped: boolean
  /** The project's language, if it is not TypeScript. */
  readonly language: string | undefined
}

/** Whether an export may fall back to the reference solution, if the student's is unfinished or missing. */
export function mayFallBack(
  { fallbackScope, noFallbackIn = [], sourceRoot }: CodeSource,
  stage: Stage,
  declaredExport: DeclaredExport,
): boolean {
  if (fallbackScope === undefined || solutionFile(stage, declaredExport.file) === undefined) return false
  if (isExerciseFile(stage, declaredExport.file)) return false
  if (fallbackScope === "all") return true

  // From here on, `fallbackScope` is the number of the project under test.

  // In another language, project 10 is only the server. The suite needs a client to talk to it.
  if (stage === systemStage && declaredExport.file === "client.ts" && isInAnotherLanguage(stage, sourceRoot)) {
    return true
  }
  if (fallbackScope === stage.n) {
    const isGiven = declaredExport.stubs.length === 0
    return isGiven || (declaredExport.isOptional && !noFallbackIn.includes(declaredExport.file))
  }

  // While project 8 is tested, Raft's logic never falls back. If the student's tests could import the reference Raft,
  // they could find every planted bug by comparing the two.
  const isRaftLogic = stage.n > logStage.n || declaredExport.name === "appendEntries"
  if (fallbackScope === testingStage.n && isRaftLogic) return false
  return stage.n < fallbackScope
}

/**
 * The student's exports to replace with the reference solution's. If all the functions in a file are replaced, so are
 * its constants and error classes, since the reference functions rely on their own versions of those.
 */
export function toReplace(
  source: CodeSource,
  stage: Stage,
  studentExports: readonly StudentExport[],
): readonly StudentExport[] {
  const isForcedFallback = ({ file, isOptional }: StudentExport): boolean =>
    isOptional && source.forcedFallbacks?.includes(`${folder("projects", stage)}/${file}`) === true
  const isReplaced = (studentExport: StudentExport): boolean =>
    (studentExport.state !== "finished" || isForcedFallback(studentExport)) && mayFallBack(source, stage, studentExport)

  return studentExports.filter((studentExport) => {
    if (studentExport.stubs.length > 0) return isReplaced(studentExport)

    // An export without stubs in the skeleton is provided: a constant, an error class or a helper.
    const functions = studentExports.filter(({ file, stubs }) => file === studentExport.file && stubs.length > 0)
    return functions.length > 0 && functions.every(isReplaced) && !isInAnotherLanguage(stage, source.sourceRoot)
  })
}

/**
 * Returns the warning that a command prints first if the reference solution replaces a function that the student has
 * begun. Empty if it replaces none. A warning is not enough for the code on which a command gives a verdict: see
 * `test-runner/progress/own-code.ts`.
 */
export function formatReplacedWork(all: readonly Fallback[]): readonly string[] {
  const begun = all.filter(({ isBegun, language }) => isBegun && language === undefined)
  return begun.length === 0 ? [] : [formatWarning(`${describeBegun(begun)}.`)]
}

/**
 * Returns a trailing clause that lists what fell back to the reference because the student has not written it in
 * TypeScript, or an empty string.
 */
export function describeUnwritten(fallbacks: readonly Fallback[]): string {
  const skipped = stagesOf(fallbacks.filter(({ isSkipped }) => isSkipped).map(({ project }) => project))
  const inOtherLanguages = fallbacks.filter(({ language, isUntouched }) => language !== undefined && !isUntouched)
  const unwritten = fallbacks.filter((item) => !inOtherLanguages.includes(item) && !item.isBegun && !item.isSkipped)

  let text = ""
  if (skipped.length > 0) text += `; with the reference solution to ${formatProjects(skipped)}`
  if (unwritten.length > 0) {
    text += `; not written yet, so taken from the reference solution: ${describeByProject(unwritten)}`
  }
  for (const { name, project, language = "" } of inOtherLanguages) {
    text += `; ${name} in project ${project} is taken from the reference solution, since only later projects in ${language} can build on yours`
  }
  return text
}

/**
 * Lists functions by project, as in `3 functions in project 5, search and 4 optional functions in project 8`. Beside
 * other functions, optional ones are only counted, so that they do not hide what the student still has to write.
 */
function describeByProject(unwritten: readonly Fallback[]): string {
  const projects = [...new Set(unwritten.map(({ project }) => project))].toSorted((a, b) => a - b)
  const unfinished = new Set(unwritten.filter(({ isOptional }) => !isOptional).map(({ project }) => project))
  const maxNamed = unfinished.size > 1 ? 2 : 4

  const names = namesOf(unwritten)
  const isFewOptional = unfinished.size === 0 && projects.length === 1 && names.length <= maxNamed
  if (isFewOptional) return `the optional ${formatList(names)} in project ${projects.join()}`

  const parts = projects.map((project) => {
    const inProject = unwritten.filter((item) => item.project === project)
    const required = namesOf(inProject.filter(({ isOptional }) => !isOptional))
    const optional = namesOf(inProject.filter(({ isOptional }) => isOptional))

    const functions = required.length > maxNamed ? [count(required.length, "function")] : required
    if (optional.length > 0) functions.push(count(optional.length, "optional function"))
    return `${formatList(functions)} in project ${project}`
  })
  return parts.join(", ")
}

const namesOf = (fallbacks: readonly Fallback[]): string[] => [...new Set(fallbacks.map(({ name }) => name))]

/**
 * Names every begun function that is replaced. Otherwise the student would take the reference's results for their own.
 */
export function describeBegun(begun: readonly Pick<Fallback, "name" | "file" | "project">[]): string {
  const names = [...new Set(begun.map(({ name, file, project }) => `\`${name}\` (project ${project}, ${file})`))]
  return `The reference solution runs in place of your ${formatList(names)}, because yours still calls notImplemented`
}
