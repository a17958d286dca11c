/** Records tests of projects 5 to 7 for the lab, on the reference solution with a planted bug and without it. */
import { expect, test } from "vitest"
import { parseStage } from "../../course/stages.ts"
import { memoize } from "../../lib/memoize.ts"
import { recordTest } from "../../lab/record-test.ts"
import { readSkeletons } from "../../course/skeletons.ts"
import { subjectFromFiles } from "../../test-runner/compile/code-source.ts"
import { expectFailure, expectUsageError } from "../helpers/run-here.ts"
import { solutionWithBug, studentFile, writtenByStudent } from "../helpers/student-work.ts"
import { replaced } from "../helpers/text.ts"

/** Returns the options for a student who has written these files of project 6. */
function withFiles(files: Iterable<readonly [string, string]>) {
  const all = new Map([...Object.entries(readSkeletons()), ...files])
  return { subject: subjectFromFiles("mine", parseStage("6"), all).sourceRoot, on: "reference" } as const
}

const withBug = memoize((id: string) => withFiles(solutionWithBug(id)))

test.for([
  { kind: "a row that is not the first", id: "6d.1", bug: "commit-any-own" },
  { kind: "a shrunk example", id: "6b.10", bug: "commit-log-end" },
  { kind: "a random step", id: "6h.6", bug: "commit-log-end" },
  { kind: "a random schedule", id: "6e.13", bug: "commit-old-term" },
  { kind: "a safety test", id: "6i.2", bug: "commit-log-end" },
])("$kind ends with the wrong commit, and is shown again after the fix", async ({ id, bug }) => {
  const failed = await recordTest(id, withBug(bug))
  const fixed = await recordTest(id, { subject: "reference" }, failed)

  expect(failed.failure?.location).toContain("projects/06-consensus/commitment.ts")
  expect(fixed.failure).toBeNull()
  expect(fixed.initial).toEqual(failed.initial)
  expect(fixed.failedRun).toEqual(failed.failedRun)

  const last = failed.steps.length - 1
  expect(fixed.steps.slice(0, last)).toEqual(failed.steps.slice(0, last))
  expect(fixed.steps[last]?.after?.commitIndex).toBeLessThan(failed.steps[last]?.after?.commitIndex ?? 0)
})

test("a long run keeps its last steps, and begins with the states before them", async () => {
  const path = "projects/06-consensus/commitment.ts"
  const mistake = replaced(
    studentFile(path),
    "if (todo <= 0) return",
    '$&; if (node.commitIndex === 150) throw new Error("oh")',
  )
  const options = withFiles([...writtenByStudent("06-consensus"), [path, mistake]])
  const { failure, initial, omittedSteps, steps } = await recordTest("6e.7", options)

  expect(failure?.summary).toContain("Error: oh")
  expect(omittedSteps).toBeGreaterThan(0)
  expect(steps).toHaveLength(200)
  expect(steps.at(-1)).toMatchObject({ server: "n1", event: { matchIndex: 150 }, after: null })

  const proposals = steps.filter((step) => step.kind === "code" && step.because.includes("replication.propose"))
  expect(initial[0]?.log.entries).toHaveLength(150 - proposals.length)
})

test("a failure prints the command for the lab only if it has a run", async () => {
  const options = `--subject ${withBug("commit-old-term").subject} --on reference --seed 3`
  await expectFailure(`test 6d.1 ${options}`, /npx workshop lab 6d\.1 --subject .* --on reference --seed 3/)

  const output = await expectFailure(`test 6f.4 --subject ${withBug("null-applied").subject} --on reference`, "6f.4")
  expect(output).not.toContain("workshop lab")
})

test("the lab refuses a test that it cannot show", async () => {
  await expectUsageError("lab 4a.1", /4a\.1: .*npx workshop test 4a\.1/)
  await expectUsageError("lab 6a.99 --subject reference", "6a.99")
  await expectUsageError("lab 6f.4 --subject reference", /6f\.4: .*npx workshop test 6f\.4/)
})
