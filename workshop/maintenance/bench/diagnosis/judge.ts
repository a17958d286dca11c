/** Runs `test` on a planted bug, and compares the failure that it shows with what is known about the bug. */
import { isOptional, groupOf } from "../../../course/required.ts"
import { readSpec, type Rule } from "../../../course/spec.ts"
import type { Stage } from "../../../course/stages.ts"
import { codeSourceFor } from "../../../test-runner/compile/code-source.ts"
import { brokenRules, nextToFix, type SuiteOutcome } from "../../../test-runner/run/outcome.ts"
import { locationToFix } from "../../../test-runner/diagnosis/location-to-fix.ts"
import type { SuiteRunner } from "../../../test-runner/run/suite-runner.ts"
import { inRunningOrder, studentOptions } from "../../../test-runner/test-session.ts"
import type { Bug } from "../../../test-runner/suite/mutants.ts"
import type { TestInfo } from "../../../test-runner/suite/protocol.ts"
import { leadsTo } from "./functions.ts"
import type { PlantedWork } from "./planted-work.ts"
import type { Location } from "../../../lib/location.ts"

/** How well the failure that `test` shows explains one bug. */
export interface Diagnosis {
  readonly test: string
  readonly rules: readonly number[]
  readonly location: Location
  /** Whether it shows a rule that the bug breaks, and at most one other. */
  readonly isRuleRight: boolean
  readonly locationIs: "right" | "wrong" | "only a file"
  /** Whether the screen marks the line as a guess. */
  readonly isGuess: boolean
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

  const tests = await runner.test(stage, codeSourceFor(work.subject, stage, "reference"), {
    select: (all) => inRunningOrder(stage, all.filter(isRequired)),
    ...studentOptions,
    skipsLaterSteps: true,
    triesAlone: 1,
  })
  return { stage, subject: "mine", tests }
}

/** @returns `undefined` if no test has failed */
export function judgeDiagnosis(outcome: SuiteOutcome, bug: Bug, work: PlantedWork): Diagnosis | undefined {
  const test = nextToFix(outcome)
  if (!test) return undefined

  const rules = brokenRules(outcome, test)
  const location = locationToFix(outcome, test, work.subject.sourceRoot)
  return {
    test: test.id,
    rules,
    location,
    isRuleRight: rules.length <= maxRulesShown && rules.some((rule) => bug.breaks.includes(rule)),
    locationIs: judgeLocation(location, work),
    isGuess: location.isGuess === true,
    scenarioLength: test.failure?.scenario?.split("\n").length ?? 0,
  }
}

function judgeLocation({ file, line }: Location, { sources, edited }: PlantedWork): Diagnosis["locationIs"] {
  if (line === undefined) return "only a file"
  return leadsTo(sources, { file, line }, edited) ? "right" : "wrong"
}
