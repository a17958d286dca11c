/** The results of a suite, and which failure the student should look at next. */
import { groupOf, pointsOf, splitRequired, type RequiredAndOptional } from "../../course/required.ts"
import { inPageOrder, lessonStepOf, waitsFor, type OrderedTest } from "../../course/page-order.ts"
import { readSpec } from "../../course/spec.ts"
import type { Stage } from "../../course/stages.ts"
import { type TestInfo, type Failure, type SerializedRun, isUndecided, situationOf } from "../suite/protocol.ts"
import type { StudentFunction } from "../coverage/instrumented-project.ts"
import { prefer } from "../../lib/prefer.ts"
import { exerciseTestedBy } from "../../course/exercises.ts"

export interface TestOutcome extends TestInfo {
  readonly failure: Failure | undefined
  /** Something that the test has measured, as a sentence. */
  readonly remark?: string | undefined
  /** If the run measures coverage: all of the student's functions, and the probes that ran in this test. */
  readonly coverage?: { readonly functions: readonly StudentFunction[]; readonly probes: readonly number[] } | undefined
  /** One of the test's runs, if the lab has asked for it. */
  readonly recorded?: SerializedRun
  /** Whether it has run again because it is the failure to show: see `../diagnosis/examine.ts`. */
  readonly isExamined?: boolean
  /** Whether it has passed when it ran again, on a fresh copy of the project. */
  readonly passesAlone?: boolean
  /** The student's earlier projects, if it has passed with the reference solutions in their place. */
  readonly passesOnReferenceOf?: readonly Stage[] | undefined
}

/** The result of running a suite, or part of it. */
export interface SuiteOutcome {
  readonly stage: Stage
  readonly subject: string
  readonly tests: readonly TestOutcome[]
}

/** Whether a test failed even though the code it tests is written. */
export const isWrong = ({ failure }: TestOutcome): boolean =>
  failure !== undefined && failure.kind !== "not-written" && !isUndecided(failure)

/** Whether a slow test was skipped because a test of an earlier step fails. It has neither passed nor failed. */
export const isSkipped = ({ failure }: TestOutcome): boolean => failure?.kind === "skipped"

export const hasTimedOut = ({ failure }: TestOutcome): boolean =>
  failure?.kind === "cpu-timeout" || failure?.kind === "wait-timeout"

/** Whether no test could run. */
export const doesNotLoad = ({ tests }: SuiteOutcome): boolean =>
  tests.length > 0 && tests.every(({ failure }) => failure?.kind === "load")

export function splitOutcome({
  stage,
  tests,
}: SuiteOutcome): RequiredAndOptional<TestOutcome & { readonly passed: boolean }> {
  const results = tests.map((test) => ({ ...test, passed: !test.failure }))
  return splitRequired(readSpec(stage), results)
}

/** Whether every required test that ran has passed and no optional part is implemented incorrectly. */
export const passes = (outcome: SuiteOutcome): boolean => failuresOf(outcome).length === 0

/**
 * The failures that make a run fail. Optional parts may be unwritten, and a student's required function may break its
 * optional rules.
 */
export function failuresOf(outcome: SuiteOutcome): readonly TestOutcome[] {
  const { required, optional } = splitOutcome(outcome)
  return [
    ...required.filter(({ passed }) => !passed),
    ...optional.filter((test) => isWrong(test) && countsIfWrong(outcome, test)),
  ]
}

/**
 * Whether a wrong result in this test counts against the run. It does not if the test is for an optional rule of a
 * required function: the student had to write that function, and may never have attempted the rule.
 */
export function countsIfWrong({ stage, subject }: SuiteOutcome, { rules }: TestOutcome): boolean {
  return (
    subject === "reference" ||
    !readSpec(stage).rules.some((rule) => rule.isInRequiredFunction && rules.includes(rule.number))
  )
}

/**
 * The failure to fix next. The required tests come first. Optional parts can be written in any order, so of those, one
 * that has been begun comes first.
 */
export function nextToFix(outcome: SuiteOutcome): TestOutcome | undefined {
  // This one was chosen before. What has been found out about it since must not change the choice.
  const examined = outcome.tests.find(({ isExamined }) => isExamined)
  if (examined) return examined

  const { required, optional } = splitOutcome(outcome)

  const begun = new Set(failuresOf(outcome).map(groupOf))
  const inBegunParts = optional.filter((test) => begun.has(groupOf(test)) && countsIfWrong(outcome, test))
  return (
    firstFailureAmong(outcome, required) ??
    required.find((test) => isUndecided(test.failure) && !isSkipped(test)) ??
    firstFailureAmong(outcome, inBegunParts) ??
    firstFailureAmong(outcome, passes(outcome) ? optional : [])
  )
}

/**
 * Of these tests, the simplest failure of the earliest lesson step that has any.
 * The tests of later steps fail anyway until the student gets there.
 */
function firstFailureAmong(outcome: SuiteOutcome, tests: readonly TestOutcome[]): TestOutcome | undefined {
  const decided = tests.filter(({ failure }) => failure && !isUndecided(failure))
  const withSteps = decided.map((test) => withLessonStep(outcome, test))

  const firstStep = Math.min(...withSteps.map(({ lessonStep }) => lessonStep))
  const inFirstStep = withSteps.filter(({ lessonStep }) => lessonStep === firstStep)
  const ordered = inPageOrder(readSpec(outcome.stage), inFirstStep).map(({ test }) => test)

  const [first] = ordered
  if (!first || !isWrong(first)) return first
  return simplestOf(outcome, ordered.filter(isWrong))
}

/**
 * A failed test, and the lesson step that its failure belongs to. `rules` has both the rules that the test cites and
 * those that it found broken.
 */
interface FailureInLessonStep extends OrderedTest {
  readonly test: TestOutcome
  readonly lessonStep: number
}

function withLessonStep(outcome: SuiteOutcome, test: TestOutcome): FailureInLessonStep {
  const spec = readSpec(outcome.stage)
  const { id, timeFactor, failure } = test

  // Modifying an argument fails tests from the first step on, even if the rule against it comes later.
  const broken = failure?.kind === "mutated" ? [] : brokenRules(outcome, test)
  const ordered = { id, timeFactor, rules: [...test.rules, ...broken] }

  // If the failure names the broken rules, it belongs to the lesson step of those rules, even if the test itself
  // belongs to a later step. A generated scenario keeps its place, so that it does not overtake a hand-written one.
  const named = failure?.isGenerated ? [] : (failure?.rules ?? [])
  const seen = spec.rules.filter(({ number }) => named.includes(number))
  const lessonStep = seen.length > 0 ? Math.max(...seen.map((rule) => rule.lessonStep)) : lessonStepOf(spec, ordered)

  return { ...ordered, test, lessonStep }
}

/** A scenario with more lines than this is a run, usually a whole cluster's, which takes longer to understand. */
const maxStepsOfSmallTest = 10

/**
 * A suite begins each step with its simplest tests, so this is the first of the failed tests, with three exceptions.
 * @param failed  in the order of the page
 */
function simplestOf(outcome: SuiteOutcome, failed: readonly TestOutcome[]): TestOutcome | undefined {
  const isHandWritten = ({ failure }: TestOutcome): boolean => failure?.isGenerated !== true

  const isSmall = (test: TestOutcome): boolean =>
    isHandWritten(test) && (test.failure?.scenario ?? "").split("\n").length <= maxStepsOfSmallTest

  // Many tests check every step against all rules. The title of one that has come across the mistake by accident would
  // lead the student astray.
  const isOnTopic = (test: TestOutcome): boolean => brokenRules(outcome, test).some((rule) => test.rules.includes(rule))

  const easiestToRead = prefer(prefer(failed, isSmall), isHandWritten)
  return prefer(easiestToRead, isOnTopic)[0]
}

/**
 * Returns the rules that a failure is about. Usually these are the rules that the test cites, with two exceptions. A
 * mistake such as a missing export fails any test, and has nothing to do with that test's rules. And a test that checks
 * every step against all the rules names the broken ones in its failure.
 */
export function brokenRules(
  { stage, tests }: Pick<SuiteOutcome, "stage" | "tests">,
  test: TestOutcome,
): readonly number[] {
  const { rules, failure } = test
  if (failure?.kind === "missing" || failure?.kind === "load") return []

  if (failure?.kind === "type-mismatch") {
    // A wrong shape that fails the whole group is about no rule. If only some cases fail, it is about their rules.
    const others = tests.filter((other) => other.id !== test.id && groupOf(other) === groupOf(test))
    if (others.every((other) => other.failure) && others.some((other) => other.failure?.kind === "type-mismatch")) {
      return []
    }
  }

  if (failure?.kind === "mutated" && !exerciseTestedBy(test)) {
    const aboutPurity = readSpec(stage).rules.filter(({ isAboutPurity }) => isAboutPurity)
    return aboutPurity.map(({ number }) => number)
  }

  return failure?.rules ?? rules
}

/** What a student is told to do after a run. */
export type NextAction =
  | { readonly kind: "fix"; readonly test: TestOutcome }
  /**
   * Only some groups were run, and the failure of `test` belongs to a later lesson step than the test `first`, which
   * the student should make pass before it.
   */
  | { readonly kind: "later"; readonly test: TestOutcome; readonly first: TestInfo }
  /** The required tests pass, and only optional ones that can wait are failing. */
  | { readonly kind: "optional"; readonly test: TestOutcome }
  | { readonly kind: "nothing" }

/**
 * @param only  the tests and groups that were asked for; empty for all
 * @param open  the required tests that have not passed and were not in this run
 */
export function whatIsNext(outcome: SuiteOutcome, only: readonly string[], open: readonly TestInfo[]): NextAction {
  const test = nextToFix(outcome)
  if (!test) return { kind: "nothing" }
  if (only.includes(test.id) || doesNotLoad(outcome)) return { kind: "fix", test }
  if (passes(outcome) && splitOutcome(outcome).required.length > 0) return { kind: "optional", test }

  // Somebody who runs an optional exercise's tests is past the required work, whatever results were saved for that.
  if (exerciseTestedBy(test)?.isRequired === false) return { kind: "fix", test }

  const first = waitsFor(readSpec(outcome.stage), test, open)
  return first ? { kind: "later", test, first } : { kind: "fix", test }
}

interface TestJson extends Pick<TestInfo, "id" | "title" | "points"> {
  status: "failed" | "passed"
  optional?: true
  undecided?: true
  passesAlone?: true
  message?: string
}

function testToJson({ id, title, points, failure, passesAlone }: TestOutcome, isOptional: boolean): TestJson {
  const json: TestJson = { id, title, status: failure ? "failed" : "passed", points }
  if (isOptional) json.optional = true
  if (isUndecided(failure)) json.undecided = true
  if (passesAlone) json.passesAlone = true
  if (failure) {
    const situation = situationOf(failure)
    json.message = situation === undefined ? failure.summary : `${situation}: ${failure.summary}`
  }
  return json
}

export type OutcomeJson = ReturnType<typeof toJson>

/** The format of `--json`. In `tests`, `points` is what a test is worth, whether or not it passes. */
export function toJson(outcome: SuiteOutcome) {
  const optional = new Set(splitOutcome(outcome).optional.map(({ id }) => id))
  const tests = outcome.tests.map((test) => testToJson(test, optional.has(test.id)))

  const passed = tests.filter(({ status }) => status === "passed")
  return {
    project: outcome.stage.n,
    subject: outcome.subject,
    passed: passed.length,
    failed: tests.length - passed.length,
    points: pointsOf(passed),
    maxPoints: pointsOf(tests),
    tests,
  }
}

/** One collator for all comparisons. `localeCompare` with options would create a new one each time. */
const idOrder = new Intl.Collator("en", { numeric: true })

/** `4a.2` before `4a.10`, `4a` before `4b`. */
export function byId(a: { readonly id: string }, b: { readonly id: string }): number {
  return idOrder.compare(a.id, b.id)
}
