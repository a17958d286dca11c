/**
 * Keeps `workshop test` from giving away an experiment. A spec has the student write a tempting version, and see it
 * fail, before it states the rule. But as soon as they save that version, a run would show a test that quotes it.
 */
import { exerciseIn, pagePathOf } from "../../../course/exercises.ts"
import { lessonStepOf } from "../../../course/page-order.ts"
import { readSpec, type Rule } from "../../../course/spec.ts"
import type { Stage } from "../../../course/stages.ts"
import { bold, icon } from "../../../lib/text/style.ts"
import type { SuiteOutcome } from "../../../test-runner/run/outcome.ts"
import { isExerciseDone, wasDone } from "../../../test-runner/progress/progress.ts"
import type { TestSelection, TestSession } from "../../../test-runner/test-session.ts"
import type { TestInfo } from "../../../test-runner/suite/protocol.ts"
import { isDiscovered, whereExperimentIs } from "../../report/experiments.ts"
import type { RunRecord } from "../../../test-runner/run-record.ts"
import { firstFailure } from "../../report/summary.ts"
import { groupOf } from "../../../course/required.ts"

/** The rules of the experiments that the student has not done yet, as far as one command can tell. */
export class Spoilers {
  readonly #stage: Stage
  #rules: readonly Rule[]

  constructor(stage: Stage, rules: readonly Rule[]) {
    this.#stage = stage
    this.#rules = rules
  }

  static of({ stage, subject }: TestSession, { only }: TestSelection): Spoilers {
    // Somebody who asks for a test by its id wants to see it.
    const namesTest = only.some((name) => name.includes("."))
    return new Spoilers(stage, subject.name === "mine" && !namesTest ? rulesToDiscover(stage) : [])
  }

  /** Whether a test is about one of these rules, so that its title would give the rule away. */
  readonly includes = (test: TestInfo): boolean => this.#rulesBehind(test).length > 0

  /**
   * Like `includes`, but for a single run, which has only its own failures to go by. They show which experiments the
   * student has not even reached, and whether one is due now.
   */
  includesAhead(test: TestInfo, record: Pick<RunRecord, "next" | "outcome">): boolean {
    const isUnreached = ({ lessonStep }: Rule): boolean => lessonStep > firstFailingStep(record.outcome)
    const isDue = ({ lessonStep }: Rule): boolean => lessonStep === this.inFirstFailure(record)?.lessonStep
    return this.#rulesBehind(test).some((rule) => isUnreached(rule) || isDue(rule))
  }

  /**
   * The rule that the run's first failure would give away, if that failure is an experiment's own, or a stub that the
   * experiment begins with. Any other failure is an ordinary mistake, which the student needs to see.
   */
  inFirstFailure(record: Pick<RunRecord, "next">): Rule | undefined {
    const first = firstFailure(record)
    if (!first) return undefined

    if (first.failure?.kind === "not-written") return this.#rulesBehind(first)[0]
    if (first.failure?.kind !== "wrong-result") return undefined
    return this.#rules.find(({ experimentFails }) => experimentFails?.includes(first.id))
  }

  /** Stops hiding the experiment that has this rule. */
  reveal(rule: Rule): void {
    this.#rules = this.#rules.filter(({ lessonStep }) => lessonStep !== rule.lessonStep)
  }

  /** Stops hiding the experiments that the student is past: those before the step in which a finished run fails. */
  revealPassed({ outcome }: RunRecord): void {
    const reached = firstFailingStep(outcome)
    if (reached !== Infinity) this.#rules = this.#rules.filter(({ lessonStep }) => lessonStep >= reached)
  }

  /** The hidden rules that a test cites, or that its own step is about. */
  #rulesBehind(test: TestInfo): readonly Rule[] {
    const step = lessonStepOf(readSpec(this.#stage), test)
    const isOfSameStep = ({ group, lessonStep }: Rule): boolean => group === groupOf(test) && lessonStep === step
    return this.#rules.filter((rule) => test.rules.includes(rule.number) || isOfSameStep(rule))
  }
}

/** The rules of a project's experiments, except for those on a page that the student has finished. */
function rulesToDiscover(stage: Stage): readonly Rule[] {
  const discovered = readSpec(stage).rules.filter(isDiscovered)
  if (discovered.length === 0) return []

  const exercise = exerciseIn(stage)
  const isProjectDone = wasDone(stage) !== false

  return discovered.filter(({ path }) => {
    const isInExercise = exercise && path === pagePathOf(exercise)
    return isInExercise ? !isExerciseDone(exercise) : !isProjectDone
  })
}

/**
 * The earliest lesson step that has a failing test, or `Infinity`. This goes by the rules that the tests cite, because
 * a failure can be about a later rule, such as the one against modifying an argument.
 */
function firstFailingStep({ stage, tests }: SuiteOutcome): number {
  const failed = tests.filter(({ failure }) => failure)
  return Math.min(...failed.map((test) => lessonStepOf(readSpec(stage), test)))
}

/**
 * What to show in place of a failure that would give this rule away.
 * @param command  shows the failure. Without one, a key does, as in watch mode
 */
export function formatExperiment(rule: Rule, command?: string): readonly string[] {
  const howToSee = command === undefined ? "press f to see the test." : `see the test with ${command}`

  return [
    `${icon.todo} ${bold("Time for an experiment.")} The next failing test would give away its result.`,
    `  Read on at ${whereExperimentIs(rule)}`,
    `  When you have done the experiment, ${howToSee}`,
  ]
}
