/**
 * Makes sure that a tool's verdict is about the student's own code. A part that they have not begun may fall back to
 * the reference solution. But a tool that would leave out work which they have begun, or run none of their work at
 * all, must not say that it has found nothing wrong. docs/contributing/design.md#fallbacks has the reasons.
 */
import { relative } from "#host/files"
import { isExerciseFile } from "../../course/exercises.ts"
import { languageOf } from "../../course/project-files.ts"
import { requireReference } from "../../course/sealed/kit-info.ts"
import { solutionFile } from "../../course/sealed/solutions.ts"
import { rulesIn } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"
import { prefer } from "../../lib/prefer.ts"
import { formatList, formatNumbered } from "../../lib/text/list.ts"
import type { CodeSource } from "../compile/code-source.ts"
import { exportsDeclaredBy } from "../compile/declared-exports.ts"
import type { Fallback } from "../compile/fallbacks.ts"
import { outlineOf } from "../compile/outline-cache.ts"
import { codeOf, namesFrom } from "../compile/outline.ts"
import { StudentFiles, type StudentExport } from "../compile/student-files.ts"
import { isStarted, NothingWritten, UnfinishedWork } from "./progress.ts"

/** The code on which a tool is about to give a verdict. */
interface JudgedCode {
  readonly source: CodeSource
  /** The projects that it consists of, in order. The tool calls the last one, which imports the others. */
  readonly stages: readonly Stage[]
  /** The exports that the reference solution supplies. */
  readonly fallbacks: readonly Pick<Fallback, "project" | "name">[]
}

/**
 * @param option  the option with which the student can choose the reference solution instead
 * @throws UnfinishedWork if the reference solution would replace work that is begun, or if nothing else would run
 */
export async function requireOwnCode(code: JudgedCode, option: "--subject" | "--tools"): Promise<void> {
  if (code.source.fallbackScope === undefined) return

  // A kit may lack the reference solutions that a project which is not begun would fall back to.
  requireReference(studentStages(code).filter((stage) => !isStarted(stage, code.source.sourceRoot)))

  const toFinish = await describeWorkToFinish(code)
  if (toFinish !== undefined) throw new UnfinishedWork(toFinish)
  if (!(await runsOwnCode(code))) throw new NothingWritten(studentStages(code), option)
}

/**
 * Says what the student must finish, if the reference solution would run in place of work that they have begun. Like an
 * error's message, the text has no final full stop.
 */
export async function describeWorkToFinish(code: JudgedCode): Promise<string | undefined> {
  const files = new StudentFiles(code.source.sourceRoot, code.source.edits)
  const sentences: string[] = []

  for (const stage of studentStages(code)) {
    const replaced = (await files.studentExports(stage)).filter(({ name }) =>
      code.fallbacks.some((fallback) => fallback.project === stage.n && fallback.name === name),
    )

    sentences.push(
      ...describeMissing(code, stage, replaced),
      ...(await describeUnfinished(code, replaced, files)),
      ...(await describeBypassed(code, stage, replaced, files)),
    )
  }

  return sentences.length === 0 ? undefined : sentences.join(". ")
}

const studentStages = ({ source, stages }: JudgedCode): readonly Stage[] =>
  stages.filter(({ n }) => !source.referenceProjects.includes(n))

/** The skeleton's `step` only composes features, so it is named only if there is nothing else to name. */
function formatNames(all: readonly StudentExport[]): string {
  const named = prefer(all, ({ name }) => name !== "step")
  return formatList(named.map(({ name }) => `\`${name}\``))
}

/** Exports that a later project needs, but that the student's project lacks, as one in Python or Go lacks features. */
function describeMissing({ source }: JudgedCode, stage: Stage, replaced: readonly StudentExport[]): readonly string[] {
  const missing = replaced.filter(({ state }) => state === "missing")
  if (missing.length === 0) return []

  const language = languageOf(stage, source.sourceRoot)
  const advice =
    language === undefined
      ? `Export ${formatNames(missing)} from its index.ts`
      : `Write the rest of Raft, up to project 7, in ${language} too`
  return [`Your project ${stage.n} cannot be used, so the reference solution would run in its place. ${advice}`]
}

/** Exports that are begun, but that still call `notImplemented`. There is a sentence for each file. */
async function describeUnfinished(
  { source }: JudgedCode,
  replaced: readonly StudentExport[],
  files: StudentFiles,
): Promise<readonly string[]> {
  const begun = replaced.flatMap((each) => (each.state === "unfinished" && each.isBegun ? [each] : []))
  const sentences: string[] = []

  for (const path of new Set(begun.map(({ at }) => at.path))) {
    const inFile = begun.filter(({ at }) => at.path === path)
    const outline = await files.outline(path)
    const stubs = inFile.flatMap(({ at }) => codeOf(outline, at.name)).flatMap((declaration) => declaration.stubs)
    const citations = stubs.map(({ where }) => where)
    const rules = [...new Set(citations.flatMap(rulesIn))].toSorted((a, b) => a - b)

    const file = relative(source.sourceRoot, path).replaceAll("\\", "/")
    const forRules = rules.length === 0 ? "" : `, for ${formatNumbered("rule", rules.map(String))}`
    sentences.push(
      `Your ${formatNames(inFile)} in ${file} cannot be used yet, so the reference solution would run instead. Finish the code that still calls notImplemented${forRules}`,
    )
  }

  return sentences
}

/**
 * Finished exports that nothing would call. Only imports can be redirected, so the reference's `election`, for example,
 * calls the `campaign` in its own file, and not the student's.
 */
async function describeBypassed(
  code: JudgedCode,
  stage: Stage,
  replaced: readonly StudentExport[],
  files: StudentFiles,
): Promise<readonly string[]> {
  const notBegun = replaced.filter(({ state, isBegun }) => state === "unfinished" && !isBegun)
  const imported = await importedByLaterProjects(code, stage)
  const finished = (await finishedIn(stage, files)).filter(({ name }) => !imported.includes(name))
  const sentences: string[] = []

  for (const bypassed of finished) {
    const reference = await outlineOf(solutionFile(stage, bypassed.file) ?? "")
    const [declaration] = codeOf(reference, bypassed.name)
    const callers = notBegun.filter(
      ({ file, name }) => file === bypassed.file && codeOf(reference, name).some((used) => used === declaration),
    )
    if (callers.length === 0) continue

    sentences.push(
      `Nothing of yours calls your \`${bypassed.name}\` yet, so the reference solution would run in its place. Write ${formatNames(callers)} in project ${stage.n}`,
    )
  }

  return sentences
}

async function runsOwnCode(code: JudgedCode): Promise<boolean> {
  const files = new StudentFiles(code.source.sourceRoot, code.source.edits)

  for (const stage of studentStages(code)) {
    const imported = await importedByLaterProjects(code, stage)
    const isCalled = ({ name }: StudentExport): boolean => stage === code.stages.at(-1) || imported.includes(name)
    if ((await finishedIn(stage, files)).some(isCalled)) return true
  }

  return false
}

/** The functions that the student had to write in a project and has finished, apart from its exercise. */
async function finishedIn(stage: Stage, files: StudentFiles): Promise<readonly StudentExport[]> {
  const all = await files.studentExports(stage)
  return all.filter(
    ({ state, stubs, file }) => state === "finished" && stubs.length > 0 && !isExerciseFile(stage, file),
  )
}

/** The names that the reference solutions to the later projects import from a project. */
async function importedByLaterProjects({ stages }: JudgedCode, stage: Stage): Promise<readonly string[]> {
  const names: string[] = []

  for (const later of stages.filter(({ n }) => n > stage.n)) {
    for (const file of new Set((await exportsDeclaredBy(later)).map((declared) => declared.file))) {
      const outline = await outlineOf(solutionFile(later, file) ?? "")
      names.push(...namesFrom(outline, `#${stage.name}`))
    }
  }

  return names
}
