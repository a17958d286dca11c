/** Tests how `verify` judges a suite, on made-up test results. `screens.test.ts` has the wording of its verdicts. */
import { describe, expect, test } from "vitest"
import { findBug } from "../../../raft/loader/changed-rafts.ts"
import { withCatchingTests } from "../../../teach/verify/catchers.ts"
import { harnessProblems, ruleProblems, skeletonProblems, whySurvived } from "../../../teach/verify/judge.ts"
import { experimentProblems } from "../../../teach/verify/lesson-steps.ts"
import type { Bug } from "../../../test-runner/suite/mutants.ts"
import { type Failure } from "../../../test-runner/suite/protocol.ts"
import { makeResults, makeRule } from "../../helpers/outcomes.ts"

const wrongResult: Failure = { kind: "wrong-result", summary: "expected 1, got 2" }
const harness: Failure = { kind: "harness", summary: "oops" }
const notWritten: Failure = { kind: "not-written", summary: "`f` is not written yet" }

const bug: Bug = { id: "b", description: "", why: "", breaks: [3], edits: [] }

describe("verify", () => {
  test("a planted bug counts as caught only if a failing test covers a rule that the bug breaks", () => {
    const planted = withCatchingTests(bug, { rules: [makeRule(2), makeRule(3)], hasChapters: false })
    const why = (test: { rules: readonly number[]; failure?: Failure }) =>
      whySurvived(makeResults({ id: "4a.1", ...test }), planted)

    expect(why({ rules: [3], failure: wrongResult })).toBeUndefined()
    expect(why({ rules: [3] })).toContain("rule 3")
    expect(why({ rules: [2], failure: wrongResult })).toContain("rule 3")
    expect(why({ rules: [3], failure: harness })).toContain("rule 3")
  })

  test("a bug in a required rule must fail a required test that cites such a rule", () => {
    const spec = { rules: [makeRule(2), makeRule(3), makeRule(4, { isOptional: true })], hasChapters: false }

    function why({ breaks, cited }: { breaks: readonly number[]; cited: readonly number[] }) {
      const tests = makeResults({ id: "4a.1", rules: cited, failure: wrongResult })
      return whySurvived(tests, withCatchingTests({ ...bug, breaks }, spec))
    }

    expect(why({ breaks: [3, 4], cited: [2, 3] })).toBeUndefined()
    expect(why({ breaks: [4], cited: [3, 4] })).toBeUndefined()
    for (const cited of [[3, 4], [4], [2]]) {
      expect(why({ breaks: [3, 4], cited })).toMatch(/\brule 3\b/)
    }
  })

  test("if students choose one chapter, a bug must fail a test in the chapter of its rule", () => {
    const planted = withCatchingTests(bug, { rules: [{ ...makeRule(3), group: "11b" }], hasChapters: true })

    expect(whySurvived(makeResults({ id: "11b.2", rules: [3], failure: wrongResult }), planted)).toBeUndefined()
    expect(whySurvived(makeResults({ id: "11c.1", rules: [3], failure: wrongResult }), planted)).toMatch(/\brule 3\b/)
  })

  test("a project can demand that a bug fails a test in the lesson step of its rule", () => {
    const rules = [3, 4].map((number, lessonStep) => ({ ...makeRule(number), group: "8a", lessonStep }))
    const spec = { rules, hasChapters: false }
    const strict = withCatchingTests(bug, spec, { catchesBugsInTheirStep: true })
    const lenient = withCatchingTests(bug, spec)

    const inStep = { id: "8a.1", rules: [3], timeFactor: 1 }
    const citesLaterRule = { ...inStep, rules: [3, 4] }
    const long = { ...inStep, timeFactor: 5 }

    expect([inStep, citesLaterRule, long].map(strict.isCatcher)).toEqual([true, false, false])
    expect([inStep, citesLaterRule, long].map(lenient.isCatcher)).toEqual([true, true, true])
  })

  test("a bug is found by its id, with or without its project's number", () => {
    expect(findBug("vote-both").bug.id).toBe("vote-both")
    expect(findBug("7/vote-both").bug.id).toBe("vote-both")
  })

  test("an error in the suite itself is reported", () => {
    const tests = makeResults(
      { id: "4a.1", rules: [1], failure: harness },
      { id: "4a.2", rules: [1], failure: wrongResult },
    )
    expect(harnessProblems("x", tests)).toHaveLength(1)
  })

  test("on a skeleton, every test must fail with NotImplemented", () => {
    expect(skeletonProblems(makeResults({ id: "4a.1", rules: [1], failure: notWritten }))).toEqual([])

    const passedAndWrong = makeResults({ id: "4a.1", rules: [1] }, { id: "4a.2", rules: [1], failure: wrongResult })
    expect(skeletonProblems(passedAndWrong)).toHaveLength(2)
  })

  test("an experiment's marker must list existing tests", () => {
    const rules = [1, 2].map((number) => ({ ...makeRule(number), experimentFails: ["4a.1", "4a.9"] }))

    expect(experimentProblems({ rules }, makeResults({ id: "4a.1", rules: [1] }))).toEqual([
      expect.stringContaining("4a.9"),
    ])
  })

  test("every rule must have a test, and tests must refer to existing rules", () => {
    const spec = { rules: [makeRule(1), makeRule(2)] }
    const tests = makeResults({ id: "4a.1", rules: [1] }, { id: "4a.2", rules: [3] })

    expect(ruleProblems(spec, tests, [])).toEqual([
      expect.stringContaining("rule 2"),
      expect.stringMatching(/4a\.2.*rule 3/),
    ])
    expect(ruleProblems(spec, makeResults({ id: "4a.1", rules: [1, 2] }), [bug])).toEqual([
      expect.stringMatching(/\bb\b.*rule 3/),
    ])
    expect(ruleProblems(spec, makeResults({ id: "4b.1", rules: [1, 2] }), [])).toEqual([
      expect.stringContaining("4b.1"),
    ])
  })
})
