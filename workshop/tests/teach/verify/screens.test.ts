/** Pins what `verify` says about a suite with a gap, and about a change in a `.diff` file that cannot be used. */
import { expect, test } from "vitest"
import { withCatchingTests } from "../../../teach/verify/catchers.ts"
import { problemsIn } from "../../../teach/verify/change-problems.ts"
import { changesInDiff } from "../../../teach/verify/changes.ts"
import { ruleProblems, whySurvived } from "../../../teach/verify/judge.ts"
import { experimentProblems } from "../../../teach/verify/lesson-steps.ts"
import type { Bug } from "../../../test-runner/suite/mutants.ts"
import type { Failure } from "../../../test-runner/suite/protocol.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { makeResults, makeRule } from "../../helpers/outcomes.ts"
import { screen } from "../../helpers/text.ts"

const wrongResult: Failure = { kind: "wrong-result", summary: "expected 1, got 2" }
const bug: Bug = { id: "my-bug", description: "", why: "", breaks: [3], edits: [] }
const spec = { rules: [makeRule(2), makeRule(3), makeRule(4, { isOptional: true })], hasChapters: false }

test.each<[string, { rules: readonly number[]; failure?: Failure }]>([
  ["fails no test", { rules: [3] }],
  ["fails only a test for another rule", { rules: [2], failure: wrongResult }],
  ["fails only an optional test", { rules: [3, 4], failure: wrongResult }],
  ["only makes the suite itself fail", { rules: [3], failure: { kind: "harness", summary: "oops" } }],
])("a planted bug that %s", (_, result) => {
  expect(whySurvived(makeResults({ id: "4a.1", ...result }), withCatchingTests(bug, spec))).toMatchSnapshot()
})

test("a planted bug that fails no test in its lesson step", () => {
  expect(whySurvived([], withCatchingTests(bug, spec, { catchesBugsInTheirStep: true }))).toMatchSnapshot()
})

test("tests, bugs and experiments that do not fit the spec", () => {
  const rules = [{ ...makeRule(1), experimentFails: ["4a.9"] }, makeRule(2)]
  const tests = makeResults({ id: "4b.1", rules: [1] }, { id: "4a.2", rules: [3] })

  expect(screen([...ruleProblems({ rules }, tests, [bug]), ...experimentProblems({ rules }, tests)])).toMatchSnapshot()
})

/** A diff of this name changes a skeleton, so these tests quote no reference solution. */
const diff = "tests/06-consensus/verification/first-steps.diff"

/** The heading of a change: its id, its rules, its file and its description. */
const heading = "my-change [5] commitment.ts: a change"
const line = '  name: "commitment",'

function problemsOf(lines: readonly string[]): readonly string[] {
  return problemsIn(changesInDiff(makeFolder({ [diff]: `${lines.join("\n")}\n` }), diff))
}

test.each([
  ["omits the file in its heading", ["my-change [5] a change", `-${line}`]],
  ["names the wrong file after @@", [heading, ` ${line}`, "@@ service.ts", `-${line}`]],
  ["quotes a line that occurs several times", [heading, "-}"]],
  ["indents a line wrongly", [heading, `-  ${line}`]],
  ["quotes a line that is gone", [heading, "-const gone = 1"]],
])("a change that %s", (_, lines) => {
  const problems = problemsOf(lines)

  expect(problems).toHaveLength(1)
  expect(screen(problems)).toMatchSnapshot()
})

// This one has no snapshot, because its list has any file that a student has added.
test("a change that names a file which does not exist", () => {
  const problems = problemsOf(["my-change [5] nowhere.ts: a change", "-const gone = 1"])
  expect(problems).toEqual([expect.stringMatching(/nowhere\.ts: .*commitment\.ts/)])
})
