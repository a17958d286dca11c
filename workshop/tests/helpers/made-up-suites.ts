/**
 * Small suites whose results a test makes up. What a command says about them does not change when a real suite gets
 * another test, and no process has to run.
 */
import { vi } from "vitest"
import { groupOf } from "../../course/required.ts"
import type { Stage } from "../../course/stages.ts"
import type { TypeProblem } from "../../test-runner/compile/type-problems.ts"
import { byId, type TestOutcome } from "../../test-runner/run/outcome.ts"
import { SuiteRunner } from "../../test-runner/run/suite-runner.ts"
import { defaultTestOptions, type Failure, type TestInfo } from "../../test-runner/suite/protocol.ts"
import { TestSession } from "../../test-runner/test-session.ts"

/** For each project, its tests and the rule that each cites. These are the real rules, whose numbers never change. */
const suites: Readonly<Record<number, Readonly<Record<string, number>>>> = {
  1: { "1a.1": 1, "1a.2": 3, "1b.1": 7, "1b.2": 8, "1e.1": 16 },
  2: { "2a.1": 1, "2b.1": 12, "2c.1": 14, "2d.1": 16 },
  3: { "3a.1": 1, "3a.2": 8, "3b.1": 2, "3g.1": 47, "3g.2": 48 },
  4: { "4a.1": 1, "4a.2": 1, "4a.3": 2, "4b.1": 4, "4c.1": 5, "4d.1": 10, "4e.1": 11, "4f.1": 15 },
  5: { "5a.1": 1, "5b.1": 2, "5c.1": 8 },
  6: { "6a.1": 1, "6b.1": 3, "6f.1": 12 },
  7: { "7a.1": 1, "7b.1": 6, "7d.1": 15, "7d.8": 16, "7e.8": 20, "7j.1": 27 },
  8: { "8a.1": 2, "8d.1": 25 },
  9: { "9a.1": 1 },
  10: { "10a.1": 1, "10c.1": 13, "10d.1": 18, "10d.2": 44, "10d.3": 25 },
  11: { "11b.1": 8, "11c.1": 11, "11d.1": 20, "11e.1": 31, "11e.2": 32, "11e.3": 34, "11e.4": 38 },
}

function testsOf({ n }: Stage): readonly TestInfo[] {
  return Object.entries(suites[n] ?? {}).map(([id, rule]) => {
    return {
      ...defaultTestOptions,
      id,
      title: `a test of rule ${rule}`,
      group: `${groupOf({ id })} A group`,
      rules: [rule],
    }
  })
}

export interface MadeUpResults {
  /** The failures, by the id of the test. All other tests pass. */
  readonly failing?: Readonly<Record<string, Failure>>
  /** The failing tests that pass on a freshly loaded copy of the project. */
  readonly passingAlone?: readonly string[]
  /** The failing tests that pass on the reference solution to the project before theirs. */
  readonly passingOnReference?: readonly string[]
  /** What the student's code prints, by the id of the test. */
  readonly printed?: Readonly<Record<string, string>>
  readonly typeProblems?: readonly TypeProblem[]
}

/** Has every run of a suite give these results, until Vitest's mocks are restored. */
export function makeUpResults(results: MadeUpResults): void {
  const { failing = {}, passingAlone = [], passingOnReference = [], printed = {}, typeProblems = [] } = results

  vi.spyOn(TestSession.prototype, "typeProblems").mockResolvedValue(typeProblems)
  vi.spyOn(SuiteRunner.prototype, "prepare").mockImplementation((stage) => Promise.resolve(testsOf(stage)))

  vi.spyOn(SuiteRunner.prototype, "test").mockImplementation((stage, source, options = {}) => {
    const { select = (all) => all, reloads, onOutput, onTest } = options
    const isOnReference = source.referenceProjects.includes(stage.n - 1)
    const passing = [...(reloads ? passingAlone : []), ...(isOnReference ? passingOnReference : [])]

    const outcomes: TestOutcome[] = []
    for (const test of select(testsOf(stage))) {
      const output = printed[test.id]
      if (output !== undefined) onOutput?.(output, test.id)

      const outcome = { ...test, failure: passing.includes(test.id) ? undefined : failing[test.id] }
      onTest?.(outcome, 0)
      outcomes.push(outcome)
    }

    return Promise.resolve(outcomes.toSorted(byId))
  })
}

export const wrongResult: Failure = {
  kind: "wrong-result",
  summary: "expected 5, got 7",
  scenario: "a made-up scenario",
  expected: "5",
  got: "7",
}

export function notWritten(functionName: string): Failure {
  return { kind: "not-written", summary: `\`${functionName}\` is not written yet`, functionName }
}

/** The results of a project in which every test has this failure. */
export function allFailing(stage: Stage, failure: Failure): MadeUpResults {
  return { failing: Object.fromEntries(testsOf(stage).map(({ id }) => [id, failure])) }
}

/** The results of a project whose file has a syntax error in its first line. */
export function notLoading(stage: Stage, file: string): MadeUpResults {
  const summary = `your files do not load: ${file}:1: a made-up syntax error`
  return allFailing(stage, { kind: "load", summary, location: { file, line: 1 } })
}
