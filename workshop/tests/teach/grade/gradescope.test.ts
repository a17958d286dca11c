/** Tests what we read from Gradescope's metadata, and that its autograder never forgets a student's best score. */
import { join } from "node:path"
import { expect, test } from "vitest"
import { toGradescope } from "../../../teach/grade/autograder/gradescope-results.ts"
import { findInAutograder, findInExport } from "../../../teach/grade/collect/gradescope.ts"
import { collection, entry, gradeTests, resultWith, totalsOf } from "../../helpers/course.ts"
import { makeFolder } from "../../helpers/folder.ts"

const time = "2027-02-05T12:00:00Z"

/** The results for a submission that passes some of ten tests, or for an upload that cannot be read. */
function resultsOf(passing: number | "unreadable", previous: readonly object[]): object {
  const metadata = JSON.stringify({ created_at: time, previous_submissions: previous })
  const folder = makeFolder({ "submission_metadata.json": metadata, "submission/index.ts": "" })

  const { gradebook, row } =
    passing === "unreadable"
      ? gradeTests({ 4: [] }, "", { unreadable: "a.7z cannot be read" })
      : gradeTests({ 4: resultWith(passing).tests }, "", { time: Date.parse(time) })
  return toGradescope(gradebook, row, findInAutograder(join(folder, "submission_metadata.json")))
}

test("an upload without a score passes on the notes about the best one", () => {
  const unreadable = resultsOf("unreadable", [{ score: 10, results: resultsOf(10, []) }])
  expect(resultsOf(5, [{ score: null, results: unreadable }])).toMatchObject({ score: 10, tests: [{ score: 10 }] })
})

test("after a run that was killed, the best earlier total still counts", () => {
  const previous = [{ score: "10.0" }, { score: 0, results: null }]

  expect(resultsOf(5, previous)).toMatchObject({ score: 10, tests: [{ score: 5 }] })
  expect(resultsOf(5, [{ score: 4 }])).toMatchObject({ score: 5 })
})

test("an export may have a document for each submission", () => {
  const about = (n: number): string => `submission_${n}:\n  :submitters:\n  - :name: Student ${n}\n`
  const { work } = findInExport(makeFolder({ "submission_metadata.yml": `---\n${about(1)}...\n${about(2)}...\n` }))

  expect(work.map(({ authors }) => authors[0]?.student)).toEqual(["Student 1", "Student 2"])
})

test("an export names the earlier submissions that have counted, by our notes or else by its history", () => {
  const earlierIn = (about: string) =>
    findInExport(makeFolder({ "submission_metadata.yml": `submission_1:\n  :score: 10.0\n${about}` })).work[0]?.earlier
  const history = "  :history: [{ ':created_at': 2027-02-05 12:00:00 Z, ':score': 10.0 }]\n"
  const note = "{ project: 4, submission: a, time: 1, share: 1 }"

  expect(earlierIn(`${history}  :results: { tests: [{ score: 10, extra_data: ${note} }] }`)).toEqual([
    { project: 4, submission: "a", time: 1, share: 1 },
  ])
  expect(earlierIn(`${history}  :results: { tests: [{ score: 5 }] }`)).toEqual([{ time: Date.parse(time), share: 1 }])
})

test("a score is pending until the better submission that an export names has been collected", () => {
  const totalWith = (share: number, ...more: readonly string[]) => {
    const active = entry("ada", "5", { time: 2, earlier: [{ submission: "9", time: 1, share }] })
    const collections = [collection(time, [active, ...more.map((id) => entry("ada", id))])]
    return totalsOf({ roster: "ada", collections })[0]
  }

  expect([totalWith(0.9), totalWith(0.9, "9"), totalWith(0.5)]).toEqual(["pending", 9, 5])
})
