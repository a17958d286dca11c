/**
 * Checks that a page and its suite agree on the order. A lesson step is a section of the page that has rules. For each
 * required step, the reference solution is reduced to what the page has asked for before that step. All earlier tests
 * must pass, and the step itself must have one that fails. So the first failure that a student sees needs nothing from
 * further down the page.
 *
 * An export goes back to its skeleton if all its rules come later. For exports that span several steps,
 * `tests/verification/lesson-steps.diff` has an entry for each step that removes its code. An entry may be just a
 * heading.
 */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { inPageOrder, lessonStepOf } from "../../course/page-order.ts"
import { readSpec, type Rule, type Spec } from "../../course/spec.ts"
import { folder } from "../../course/stages.ts"
import { courseRoot } from "../../lib/roots.ts"
import { parseMutants, type Edit } from "../../test-runner/suite/mutants.ts"
import type { TestInfo } from "../../test-runner/suite/protocol.ts"
import { editsIn, type CodeSource } from "../../test-runner/compile/code-source.ts"
import { rulesOf } from "../../test-runner/compile/declared-exports.ts"
import type { TestOutcome } from "../../test-runner/run/outcome.ts"
import {
  testsOfRequiredWork,
  nameOfReferenceCopy,
  makeStudentRoot,
  rulesOfRequiredWork,
  type RequiredWork,
} from "./required-work.ts"

const path = "tests/verification/lesson-steps.diff"

/** The words with which the heading of an entry in `lesson-steps.diff` begins if the lesson step asks for no code. */
const noCodeMarker = "nothing to write"

const hasDiffLines = ({ find }: Edit): boolean => find !== ""

/** Describes the code of a student who is about to begin a lesson step. */
export interface LessonStepStart extends RequiredWork {
  /** The step's first rule. */
  readonly first: Rule
  /** Removes this step and the later ones from the reference solution. `undefined` if nobody has written that down. */
  readonly edits: readonly Edit[] | undefined
}

/** A lesson step's id in `lesson-steps.diff`: its project and its first rule, such as `5/7`. */
const nameOf = ({ stage, first }: Omit<LessonStepStart, "edits">): string => `${stage.n}/${first.number}`

/** The required lesson steps that ask for code, except the first. */
export function lessonStepsOf(work: RequiredWork): readonly LessonStepStart[] {
  const written = parseMutants(readFileSync(join(courseRoot, path), "utf8"), path)
  const rules = rulesOfRequiredWork(work)
  const beginsStep = (rule: Rule): boolean => rules.find(({ lessonStep }) => lessonStep === rule.lessonStep) === rule
  const firstRules = rules.filter(beginsStep).slice(1)

  // Go backwards, since the code before a step also lacks all later steps.
  const steps: LessonStepStart[] = []
  let edits: readonly Edit[] = []
  for (const first of firstRules.toReversed()) {
    const removal = written.find(({ id }) => id === nameOf({ ...work, first }))
    if (removal) edits = [...edits, ...removal.edits.filter(hasDiffLines)]

    if (removal?.description.startsWith(noCodeMarker) === true) continue
    steps.unshift({ ...work, first, edits: removal ? edits : undefined })
  }
  return steps
}

/** The code of a student who has followed the page up to this step. */
export async function codeBefore(start: LessonStepStart): Promise<CodeSource> {
  const earlierRules = rulesOfRequiredWork(start).filter((rule) => rule.lessonStep < start.first.lessonStep)
  const sourceRoot = await makeStudentRoot((stage, exported) => {
    if (stage !== start.stage) return "skeleton"
    const isAskedFor = earlierRules.some(({ number }) => rulesOf(exported).includes(number))
    return isAskedFor ? "reference" : "skeleton"
  })

  const edits = (start.edits ?? []).map((edit) => ({ ...edit, file: nameOfReferenceCopy(edit.file ?? "index.ts") }))
  const projectFolder = folder("projects", start.stage)
  const editsByPath = editsIn(() => projectFolder, edits)

  // As for a student, no whole project comes from `solutions/`, but unfinished exports may fall back to it.
  return { sourceRoot, referenceProjects: [], fallbackScope: start.stage.n, edits: editsByPath }
}

export const isOfLessonStep = ({ stage, first }: LessonStepStart, test: TestInfo): boolean =>
  lessonStepOf(readSpec(stage), test) === first.lessonStep

/** The tests of the earlier steps, and then those of this one. */
export function testsUpTo(start: LessonStepStart, all: readonly TestInfo[]): readonly TestInfo[] {
  const spec = readSpec(start.stage)
  return inPageOrder(spec, testsOfRequiredWork(start, all)).filter(
    (test) => lessonStepOf(spec, test) <= start.first.lessonStep,
  )
}

export function lessonStepProblems(start: LessonStepStart, tests: readonly TestOutcome[]): readonly string[] {
  const { number, path: page } = start.first
  if (!start.edits) return [`${page}: the step that begins with rule ${number} is not in ${path}: add ${nameOf(start)}`]

  const failed = tests.filter(({ failure }) => failure)
  const early = failed.filter((test) => !isOfLessonStep(start, test))
  const why = `${page}: shown before rule ${number}, but cannot pass yet. Cite the later rule that it needs`
  const problems = early.map(({ id, failure }) => `${why}: ${id}: ${failure?.summary ?? ""}`)

  const inStep = failed.find((test) => isOfLessonStep(start, test))
  if (!inStep) problems.push(`${path}: no test notices what ${nameOf(start)} takes away`)

  // `test` holds back only the failures that an experiment's marker lists.
  const { experimentLine, experimentFails = [] } = start.first
  const isUnlisted = inStep?.failure?.kind === "wrong-result" && !experimentFails.includes(inStep.id)
  if (experimentLine !== undefined && isUnlisted) {
    problems.push(`${page}:${experimentLine}: ${inStep.id} would give the experiment away: list it after "fails"`)
  }

  return problems
}

/** Checks that the tests that the experiments' markers list exist. A mistyped id would give an experiment away. */
export function experimentProblems({ rules }: Pick<Spec, "rules">, tests: readonly TestInfo[]): readonly string[] {
  const ids = new Set(tests.map(({ id }) => id))

  const problems = rules.flatMap(({ path: page, experimentFails = [] }) => {
    const unknown = experimentFails.filter((id) => !ids.has(id))
    return unknown.map((id) => `${page}: an experiment's marker lists ${id}, which is not a test`)
  })

  return [...new Set(problems)] // the rules of a step share its marker
}
