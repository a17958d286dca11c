/** Runs the suites on the tempting code of the pages' experiments, and checks what `test` would keep hidden. */
import { afterAll, expect, test } from "vitest"
import { Spoilers } from "../../../../cli/commands/learn/spoilers.ts"
import { isDiscovered } from "../../../../cli/report/experiments.ts"
import { lessonStepOf } from "../../../../course/page-order.ts"
import { groupOf, isOptional } from "../../../../course/required.ts"
import { readSpec } from "../../../../course/spec.ts"
import { electionStage, parseStage, systemStage, type Stage } from "../../../../course/stages.ts"
import { codeSourceFor, findSubject } from "../../../../test-runner/compile/code-source.ts"
import { whatIsNext } from "../../../../test-runner/run/outcome.ts"
import { feedback } from "../../../../test-runner/run/purpose.ts"
import { SuiteRunner } from "../../../../test-runner/run/suite-runner.ts"
import type { TestInfo } from "../../../../test-runner/suite/protocol.ts"
import { writeUpToExperiment } from "../../../docs/students.ts"
import { Clone } from "../../../helpers/clone.ts"

const clone = new Clone()
const runner = new SuiteRunner({ reuse: true })
afterAll(() => runner.close())

const spoilersOf = (stage: Stage): Spoilers => new Spoilers(stage, readSpec(stage).rules.filter(isDiscovered))

/** Runs the tests of the clone's project up to the step of a rule. Those of later steps fail anyway. */
async function runUpTo(stage: Stage, ruleNumber: number) {
  const spec = readSpec(stage)
  const rule = spec.rules.find(({ number }) => number === ruleNumber) ?? expect.fail()
  const isOnTheWay = (each: TestInfo): boolean =>
    rule.isOptional ? groupOf(each) === rule.group : !isOptional(spec, each)

  const tests = await runner.test(stage, codeSourceFor(findSubject(clone.path, stage), stage, "reference"), {
    select: (all) => all.filter((each) => isOnTheWay(each) && lessonStepOf(spec, each) <= rule.lessonStep),
    purpose: { ...feedback, skipsLaterSteps: true },
    config: { thoroughness: 0.1 },
  })
  return { next: whatIsNext({ stage, subject: "mine", tests }, [], []) }
}

test.for([
  { experiment: "4/replace-the-rest", rule: 11, spoiler: /already in the log are kept/ },
  { experiment: "5/report-the-end", rule: 19, spoiler: /last entry in the message/ },
  { experiment: "6/any-majority", rule: 9, spoiler: /an older term|Figure 8/ },
  { experiment: "6/by-index", rule: 17, spoiler: /[`']overwritten|another command's/ },
  { experiment: "7/first-come", rule: 16, spoiler: /(?<!more )up to date|election restriction/ },
  { experiment: "7/forget-the-vote", rule: 20, spoiler: /withdraw/ },
  { experiment: "7/save-last", rule: 30, spoiler: /saved before/ },
])("the failure of $experiment is hidden, and so is each title that tells", async ({ experiment, rule, spoiler }) => {
  const stage = parseStage(experiment.charAt(0))
  const spoilers = spoilersOf(stage)
  writeUpToExperiment(clone, experiment)

  expect(spoilers.inFirstFailure(await runUpTo(stage, rule))?.number).toBe(rule)

  const telling = (await runner.list(stage)).filter(({ title }) => spoiler.test(title))
  expect(telling).not.toEqual([])
  expect(telling.filter((each) => !spoilers.includes(each))).toEqual([])
})

test("an ordinary mistake in the step of an experiment is shown at once", async () => {
  clone.plant("journal-suffix-stays")
  const run = await runUpTo(systemStage, 13)

  expect(run.next).toMatchObject({ kind: "fix", test: { id: "10c.3" } })
  expect(spoilersOf(systemStage).inFirstFailure(run)).toBeUndefined()
})

test("a slip in an early step of project 7 is not put down to the timer, which comes later", async () => {
  writeUpToExperiment(clone, "7/first-come")
  clone.edit("projects/07-leader-election/index.ts", "from: node.id, term,", "from: node.id, term: node.currentTerm,")
  const run = await runUpTo(electionStage, 16)

  expect(run.next).toMatchObject({ kind: "fix", test: { id: "7b.3" } })
  expect(spoilersOf(electionStage).inFirstFailure(run)).toBeUndefined()
})
