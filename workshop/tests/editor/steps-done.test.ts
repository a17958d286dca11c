/** Tests which steps the editor calls done, and when it says so. */
import { expect, test } from "vitest"
import type { TestStatus } from "../../editor/protocol.ts"
import { countStepsDone, newsIfTrue, progressAfter, type StepProgress } from "../../editor/steps-done.ts"

test.each<[readonly TestStatus["status"][], number]>([
  [[], 0],
  [["failed", "passed", "passed"], 0],
  [["passed", "open", "passed"], 1],
  [["passed", "passed", "failed"], 2],
  [["passed", "passed", "passed"], 4],
])("if the tests of the first three of four steps are %j, then %i steps are done", (statuses, done) => {
  const tests = statuses.map((status, i) => ({ id: `4a.${i}`, status, step: i + 1 }))
  expect(countStepsDone(tests, 4)).toBe(done)
})

test("a step is news until the student works on the next, but only while it is done", () => {
  let progress: StepProgress = { mostDone: 0, news: undefined }
  const run = (done: number, results: string) => {
    progress = progressAfter(progress, done, results)
    return newsIfTrue(progress.news, done)
  }

  expect(run(0, "4a.1 is not written")).toBeUndefined()
  expect(run(1, "4b.1 is not written")).toMatchObject({ firstStep: 1, lastStep: 1 })
  expect(run(0, "4a.2 is wrong")).toBeUndefined()
  expect(run(1, "4b.1 is not written")).toMatchObject({ firstStep: 1, lastStep: 1 })
  expect(run(1, "4b.1 is wrong")).toBeUndefined()

  // Fixing an old step again is no news, but pasting three new ones is.
  expect(run(0, "4a.2 is wrong")).toBeUndefined()
  expect(run(1, "4b.1 is not written")).toBeUndefined()
  expect(run(4, "4e.1 is wrong")).toMatchObject({ firstStep: 2, lastStep: 4 })
})
