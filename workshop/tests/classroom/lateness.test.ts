/**
 * Tests deadlines, extensions, and which submission's time counts. `private.e2e.test.ts` runs the Gradescope script
 * with them.
 */
import { join } from "node:path"
import { expect, test } from "vitest"
import { findSubmissions } from "../../classroom/grade/collect/find-submissions.ts"
import { checkExtensions, extensionsOf, versionThatCounts, withExtensions } from "../../classroom/grade/score/lateness.ts"
import { readScheme } from "../../classroom/grade/score/points.ts"
import { makeFolder } from "../helpers/folder.ts"

const due = { 4: "2026-12-03T18:00:00Z", 5: "2026-12-10T18:00:00Z" }

const schemeWith = (...extensions: readonly object[]) =>
  readScheme(makeFolder({ "grading.json": JSON.stringify({ due, extensions }) }))

/**
 * A list of submissions, with the columns name, folder, time, id and email. Al and the first Bo have the same folder,
 * so they are partners.
 */
const list = "Al\t.\t\t1\nBo\t.\t\t2\tbo@x\nBo\t..\t\t3\n"
const students = () => findSubmissions(join(makeFolder({ "list.tsv": list }), "list.tsv"))

test("an extension moves some or all deadlines, also a partner's, and never to an earlier time", () => {
  const scheme = schemeWith(
    { student: "BO@x", days: 1 },
    { student: "Al", projects: [5], days: 2 },
    { student: "3", until: "2026-12-06T00:00:00Z" },
  )

  const dayOfMonth = (time?: string) => time?.slice(8, 10)
  const { submissions } = students()
  const days = submissions.map((submission) => {
    const deadlines = withExtensions(scheme, extensionsOf(submission, submissions, scheme)).due
    return Object.values(deadlines).map(dayOfMonth)
  })

  expect(days).toEqual([
    ["04", "12"],
    ["04", "12"],
    ["06", "10"],
  ])
})

test("an extension that cannot do what was meant is reported", () => {
  const warningsFor = (student: string, { isPartOfClass = false } = {}) =>
    checkExtensions({ ...students(), isPartOfClass }, schemeWith({ student, days: 1 })).join()

  expect(warningsFor("Al")).toBe("")
  expect(warningsFor("Cy", { isPartOfClass: true })).toBe("")
  expect(warningsFor("1", { isPartOfClass: true })).toBe("")
  expect(warningsFor("Cy")).toContain('the extension for "Cy" has no effect')
  expect(warningsFor("Al", { isPartOfClass: true })).toContain("also applies to anyone else with this name")
  expect(() => warningsFor("Bo")).toThrow("could be for Bo (2) and Bo (3)")

  expect(() => schemeWith({ student: "Al" })).toThrow('expected either "days" or "until"')
  expect(() => schemeWith({ student: "Al", projects: [6], days: 1 })).toThrow("has no effect")
  expect(() => schemeWith({ student: "Al", until: "2026-12-01T00:00:00Z" })).toThrow("has no effect")
})

test("a project keeps its earlier time unless the student has improved it", () => {
  const firstTime = 1
  const secondTime = 9
  const earlier = [{ submitted: firstTime, digest: "old", failed: ["4a.1"] }]

  function countedTime(version: { digest: string; failed: string[] }, suite = ["4a.1", "4a.2"]) {
    const tests = suite.map((id) => ({ id, passed: !version.failed.includes(id) }))
    return versionThatCounts({ ...version, submitted: secondTime }, earlier, tests).submitted
  }

  expect(countedTime({ digest: "new", failed: ["4a.1"] })).toBe(firstTime)
  expect(countedTime({ digest: "new", failed: ["4a.1", "4a.2"] })).toBe(firstTime)
  expect(countedTime({ digest: "old", failed: [] })).toBe(firstTime)
  expect(countedTime({ digest: "new", failed: [] })).toBe(secondTime)
  expect(countedTime({ digest: "new", failed: ["4a.2"] })).toBe(secondTime)
  expect(countedTime({ digest: "new", failed: ["4p.1"] }, ["4p.1", "4a.2"])).toBe(firstTime) // 4a.1 has another id now
})

test("a Gradescope export has the times that the autograder counted", () => {
  const data = "{ stage: 4, submitted: 17, digest: abc, failed: [4a.1] }"
  const about = `submission_1:\n  :results:\n    tests:\n    - name: other\n    - extra_data: ${data}\n`
  const folder = makeFolder({ "submission_metadata.yml": about, "submission_1/index.ts": "" })
  const versions = [{ stage: 4, submitted: 17, digest: "abc", failed: ["4a.1"] }]

  expect(findSubmissions(folder).submissions).toMatchObject([{ versions }])
})

test.each([
  ["before", "", "4d.2"],
  ["after", ", renumbered: [4]", "4c.1"],
])("a failed test in a Gradescope result from %s the renumbering keeps its meaning", (_, stamp, id) => {
  const data = `{ stage: 4, submitted: 17, digest: abc, failed: [4c.1]${stamp} }`
  const about = `submission_1:\n  :results:\n    tests:\n    - extra_data: ${data}\n`
  const folder = makeFolder({ "submission_metadata.yml": about, "submission_1/index.ts": "" })

  expect(findSubmissions(folder).submissions).toMatchObject([{ versions: [{ failed: [id] }] }])
})

test("the students that Canvas marks as late are named", () => {
  const folder = makeFolder({ "al_LATE_1_5_index.ts": "", "al_LATE_1_6_log.ts": "", "bo_2_7_index.ts": "" })
  expect(findSubmissions(folder).warnings).toEqual([expect.stringMatching(/no penalty: al \(1\)$/)])
})
