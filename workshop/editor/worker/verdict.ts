/** Turns a run of the tests into the data that the page shows. The terminal's own functions make every choice. */
import type { Spoilers } from "../../cli/commands/learn/spoilers.ts"
import { evidenceOf } from "../../cli/report/evidence.ts"
import { hasRunForLab } from "../../cli/report/report.ts"
import type { RunRecord } from "../../test-runner/run-record.ts"
import { describeFindings, firstFailure } from "../../cli/report/summary.ts"
import { firstRuleOfStep, hintsFor } from "../../course/page-order.ts"
import { isOptional } from "../../course/required.ts"
import { readSpec, type Rule } from "../../course/spec.ts"
import { prefer } from "../../lib/prefer.ts"
import { functionsRunIn } from "../../test-runner/diagnosis/functions-run.ts"
import { locationToFix } from "../../test-runner/diagnosis/location-to-fix.ts"
import {
  brokenRules,
  doesNotLoad,
  isSkipped,
  isWrong,
  passes,
  type TestOutcome,
} from "../../test-runner/run/outcome.ts"
import { isDone } from "../../test-runner/progress/progress.ts"
import { isUndecided, type TestInfo } from "../../test-runner/suite/protocol.ts"
import { editorStages } from "../../course/editor-projects.ts"
import type { Experiment, Printed, ShownFailure, ShownRule, TestStatus, Verdict } from "../protocol.ts"

/** @param whoseCode  the lines that a terminal shows above the results */
export function verdictOf(record: RunRecord, spoilers: Spoilers, whoseCode: readonly string[]): Verdict {
  const { outcome, tests, decided } = record
  const first = firstFailure(record)

  const spec = readSpec(outcome.stage)
  const required = tests.filter((test) => !isOptional(spec, test))
  const statuses = required.map((test) => ({
    id: test.id,
    status: statusOf(decided.get(test.id)),
    step: Number(firstRuleOfStep(spec, test)?.numberedStep ?? 1),
  }))

  return {
    tests: statuses,
    failure: first && !isUndecided(first.failure) ? describeFailure(record, first, spoilers) : undefined,
    undecided: firstUndecided(record),
    isDone: passes(outcome),
    doneProjects: editorStages.filter(isDone).map(({ n }) => n),
    notes: [...whoseCode, ...describeFindings(record)],
    printed: printedByTest(record, first),
  }
}

function printedByTest({ tests, printed, isSpoiler }: RunRecord, first: TestInfo | undefined): readonly Printed[] {
  const failingFirst = tests.toSorted((a, b) => Number(b.id === first?.id) - Number(a.id === first?.id))

  return failingFirst.flatMap((test) => {
    const output = printed.get(test.id)
    const title = isSpoiler(test) ? `Test ${test.id}` : `Test ${test.id}: ${test.title}`
    return output ? [{ ...output, title }] : []
  })
}

function statusOf(result: TestOutcome | undefined): TestStatus["status"] {
  if (result && !result.failure) return "passed"
  return result && isWrong(result) ? "failed" : "open"
}

/**
 * The test that the clock has stopped, preferably one that knows its line. Once a test has certainly timed out, later
 * ones are only undecided because of it, and are not worth a mention.
 */
function firstUndecided({ outcome }: RunRecord): Verdict["undecided"] {
  if (outcome.tests.some((test) => isWrong(test) && test.failure?.kind === "cpu-timeout")) return undefined

  const undecided = outcome.tests.filter((test) => isUndecided(test.failure) && !isSkipped(test))
  const [first] = prefer(undecided, ({ failure }) => failure?.location !== undefined)
  return first?.failure && { id: first.id, summary: first.failure.summary, location: first.failure.location }
}

function describeFailure(record: RunRecord, test: TestOutcome, spoilers: Spoilers): ShownFailure | undefined {
  const { outcome } = record
  const { id, title, failure } = test
  if (!failure) return undefined

  const spec = readSpec(outcome.stage)
  const isLoadFailure = doesNotLoad(outcome)
  const numbers = isLoadFailure ? [] : brokenRules(outcome, test)
  const spoiler = isLoadFailure ? undefined : spoilers.inFirstFailure(record)
  const { active, idle } = functionsRunIn(test)
  const [firstFunction] = [...active, ...idle]

  return {
    id,
    title,
    failure,
    doesNotLoad: isLoadFailure,
    rules: numbers.flatMap((n) => spec.rules.filter(({ number }) => number === n)).map(toShownRule),
    evidence: evidenceOf(test),
    location: locationToFix(outcome, test),
    firstFunction: firstFunction && { name: firstFunction.name, location: firstFunction.location },
    passesOnReference: test.passesOnReferenceOf !== undefined,
    hints: hintsFor(spec, { id, rules: numbers }),
    hasRunForLab: hasRunForLab(test),
    experiment: spoiler && experimentOf(spoiler),
  }
}

const toShownRule = ({ number, text, finePrint, path, line }: Rule): ShownRule => ({
  number,
  text,
  finePrint,
  file: path,
  line,
})

const experimentOf = ({ group, lessonStep, path, line, experimentLine = line }: Rule): Experiment => ({
  id: `${group}-${lessonStep}`,
  file: path,
  line: experimentLine,
})
