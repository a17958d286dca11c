/** Runs `test` on a planted bug, and compares the failure that it shows with what is known about the bug. */
import { isOptional, groupOf } from "../../../course/required.ts"
import { readSpec, type Rule } from "../../../course/spec.ts"
import type { Stage } from "../../../course/stages.ts"
import { codeSourceFor } from "../../../test-runner/compile/code-source.ts"
import { brokenRules, nextToFix, type SuiteOutcome } from "../../../test-runner/run/outcome.ts"
import { locationToFix } from "../../../test-runner/diagnosis/location-to-fix.ts"
import { feedback } from "../../../test-runner/run/purpose.ts"
import type { SuiteRunner } from "../../../test-runner/run/suite-runner.ts"
import { inRunningOrder } from "../../../test-runner/test-session.ts"
import type { Bug } from "../../../test-runner/suite/mutants.ts"
import type { TestConfig, TestInfo } from "../../../test-runner/suite/protocol.ts"
import { leadsTo, showsEditedFunction } from "./functions.ts"
import type { PlantedWork } from "./planted-work.ts"
import type { Location } from "../../../lib/location.ts"
import { examineFailure } from "../../../test-runner/diagnosis/examine.ts"
import { functionsRunIn } from "../../../test-runner/diagnosis/functions-run.ts"

/** How well the failure that `test` shows explains one bug. */
export interface Diagnosis {
  readonly test: string
  readonly rules: readonly number[]
  readonly location: Location
  /** Whether it shows a rule that the bug breaks, and at most one other. */
  readonly isRuleRight: boolean
  /** What "Next" names. */
  readonly locationIs: "the right line" | "a wrong line" | "the right file" | "another file"
  /** Whether the function with the bug is among those that the screen names. */
  readonly isFunctionShown: boolean
  /** How many functions the screen names. */
  readonly functionCount: number
  /** The lines of the scenario. */
  readonly scenarioLength: number
}

const maxRulesShown = 2

/** The required rules that a bug breaks. */
export const requiredRulesOf = (stage: Stage, { breaks }: Bug): readonly Rule[] =>
  readSpec(stage).rules.filter(({ number, isOptional }) => breaks.includes(number) && !isOptional)

/** Runs the required tests. In project 11, those are the tests of the chapter that has the bug. */
export async function runRequiredTests(
  runner: SuiteRunner,
  stage: Stage,
  bug: Bug,
  work: PlantedWork,
): Promise<SuiteOutcome> {
  const spec = readSpec(stage)
  const chapter = requiredRulesOf(stage, bug)[0]?.group
  const isRequired = (test: TestInfo): boolean =>
    !isOptional(spec, test) && (!spec.hasChapters || groupOf(test) === chapter)

  return await runAsStudent(runner, stage, work, isRequired)
}

/** Runs some tests on the work, and examines the first failure, as `workshop test` does. */
export async function runAsStudent(
  runner: SuiteRunner,
  stage: Stage,
  work: Pick<PlantedWork, "subject">,
  isSelected: (test: TestInfo) => boolean,
  config: Partial<TestConfig> = {},
): Promise<SuiteOutcome> {
  const source = codeSourceFor(work.subject, stage, "reference")
  const tests = await runner.test(stage, source, {
    select: (all) => inRunningOrder(stage, all.filter(isSelected)),
    sourceMaps: true,
    config,
    purpose: { ...feedback, skipsLaterSteps: true },
  })

  const outcome = { stage, subject: "mine", tests }
  const shown = nextToFix(outcome)
  return shown ? await examineFailure(shown, { runner, source, outcome, config }) : outcome
}

/** @returns `undefined` if no test has failed */
export function judgeDiagnosis(outcome: SuiteOutcome, bug: Bug, work: PlantedWork): Diagnosis | undefined {
  const test = nextToFix(outcome)
  if (!test) return undefined

  const rules = brokenRules(outcome, test)
  const location = locationToFix(outcome, test, work.subject.sourceRoot)

  const { active, idle, elsewhere, unused } = functionsRunIn(test)
  const listed = [...active, ...idle, ...elsewhere, ...unused].map((each) => each.location)
  const shown = [...listed, test.failure?.location ?? location].map(({ file, line = 0 }) => ({ file, line }))

  return {
    test: test.id,
    rules,
    location,
    isRuleRight: rules.length <= maxRulesShown && rules.some((rule) => bug.breaks.includes(rule)),
    locationIs: judgeLocation(location, work),
    isFunctionShown: showsEditedFunction(work.sources, shown, work.edited),
    functionCount: listed.length,
    scenarioLength: test.failure?.scenario?.split("\n").length ?? 0,
  }
}

function judgeLocation({ file, line }: Location, { sources, edited }: PlantedWork): Diagnosis["locationIs"] {
  if (line === undefined) return edited.some((each) => each.file === file) ? "the right file" : "another file"
  return leadsTo(sources, { file, line }, edited) ? "the right line" : "a wrong line"
}
