/** Tests that a project which relies on the student's own earlier projects gets the score that it earns at home. */
import { afterAll, describe, expect, test, vi } from "vitest"
import { parseStage } from "../../../course/stages.ts"
import { withCleanUp } from "../../../lib/clean-up.ts"
import type { ProjectFiles } from "../../../teach/grade/facts/facts.ts"
import { gradeOnBestEarlierProjects } from "../../../teach/grade/run/earlier-projects.ts"
import { startGraders } from "../../../teach/grade/run/graders.ts"
import { referenceSubmission } from "../../../teach/grade/run/reference-submission.ts"
import { NeedsTrust, SubmissionGrader } from "../../../teach/grade/run/submission-grader.ts"
import { openCourse } from "../../../teach/grade/settings/course-folder.ts"
import { CourseFolder } from "../../helpers/course-folder.ts"
import { graderOptions, onlyTests } from "../../helpers/fixtures.ts"
import { makeResults } from "../../helpers/outcomes.ts"
import { studentProjectFiles } from "../../helpers/student-work.ts"
import { replaced } from "../../helpers/text.ts"

const grader = new SubmissionGrader({ ...graderOptions, on: "reference" })
afterAll(() => grader.close())

const log = "projects/04-the-log/index.ts"
const replication = "projects/05-log-replication/index.ts"

/** If `before` is empty, `after` goes at the top of the file. */
type Edit = readonly [path: string, before: string, after: string]

const studentsWork: ProjectFiles = new Map([...studentProjectFiles()].map(([path, text]) => [path, Buffer.from(text)]))

function edited(edits: readonly Edit[], original = studentsWork): ProjectFiles {
  const files = new Map(original)

  for (const [path, before, after] of edits) {
    files.set(path, Buffer.from(replaced(String(files.get(path) ?? ""), before, after)))
  }

  return files
}

const exportsHelper: Edit = [log, "", "export const helper = () => 1\n"]
const usesHelper = (path: string): Edit => [path, "", 'import { helper } from "#04-the-log"\nhelper()\n']
const bugInReplication: Edit = [replication, "leader: node.id", "leader: null"]

/** Grades a project as if its suite had only this test. */
async function gradeOn(id: string, files: ProjectFiles) {
  const grade: SubmissionGrader["grade"] = (stage, _files, _select, own) =>
    grader.grade(stage, files, onlyTests(id), own)

  const { tests, own } = await gradeOnBestEarlierProjects({ grade }, parseStage(id.charAt(0)), files)
  return { passes: tests.every(({ failure }) => !failure), isOnOwn: own !== undefined }
}

describe.skipIf(process.platform === "win32")("the student's own earlier projects", () => {
  test("are used for an extra parameter, although the project loads without it", async () => {
    const files = edited([
      [log, "lastIndex(log: Log", "lastIndex(log: Log, more = 0"],
      [log, "log.base.index + log.entries.length", "log.base.index + log.entries.length + more"],
      [replication, "lastIndex(node.log) + 1", "lastIndex(node.log, 1)"],
    ])
    expect(await gradeOn("5a.2", files)).toEqual({ passes: true, isOnOwn: true })
  })

  test.each([
    ["are not tried if the project passes without them", { id: "5a.1", kind: undefined, isTried: false }],
    ["are not tried if the project imports none", { id: "4a.1", kind: "wrong-result", isTried: false }],
    ["are not used for a mistake in the project itself", { id: "5a.1", kind: "wrong-result", isTried: true }],
    ["are not used if the project does not load either way", { id: "5a.1", kind: "load", isTried: true }],
  ] as const)("%s", async (_, { id, kind, isTried }) => {
    const tests = makeResults({ id, rules: [1], failure: kind && { kind, summary: "the same" } })
    const grade = vi.fn<SubmissionGrader["grade"]>().mockResolvedValue(tests)

    expect(await gradeOnBestEarlierProjects({ grade }, parseStage(id.charAt(0)), studentsWork)).toEqual({ tests })
    expect(grade.mock.calls.length > 1).toBe(isTried)
  })

  test.each([
    ["are not used if both runs are capped, although more tests pass", { safety: "fails", isOnOwn: false }],
    ["are used if they lift the cap", { safety: "passes", isOnOwn: true }],
  ])("%s", async (_, { safety, isOnOwn }) => {
    const ids = ["5a.1", "5a.2", "5a.3", "5a.4", "5a.5", "5i.1"]
    const failure = { kind: "wrong-result", summary: "wrong" } as const
    const runFailing = (...failing: readonly string[]) =>
      makeResults(...ids.map((id) => ({ id, rules: [1], failure: failing.includes(id) ? failure : undefined })))

    const onOwn = safety === "fails" ? runFailing("5i.1") : runFailing("5a.2")
    const grade: SubmissionGrader["grade"] = (_stage, _files, _select, own) =>
      Promise.resolve(own ? onOwn : runFailing("5a.1", "5i.1"))

    const { own } = await gradeOnBestEarlierProjects({ grade }, parseStage("5"), studentsWork)
    expect(own !== undefined).toBe(isOnOwn)
  })

  test("need trust for Python only if the project does not load without it", async () => {
    const inTypeScript = [...studentsWork].filter(([path]) => path === replication)
    const mixed = new Map([...referenceSubmission("python"), ...inTypeScript])
    expect(await gradeOn("5a.1", edited([bugInReplication], mixed))).toEqual({ passes: false, isOnOwn: false })

    const addsHelper: Edit = [log, "\nimport", "\nexport const helper = () => 1\nimport"]
    await expect(gradeOn("5a.1", edited([addsHelper, usesHelper(replication)], mixed))).rejects.toThrow(NeedsTrust)
  })

  test("give unfinished work with a helper its points, and its messages in a course with private seeds", async () => {
    const unwritten = 'import { notImplemented } from "../not-implemented.ts"\n'
    const files = edited([
      exportsHelper,
      usesHelper(replication),
      [replication, "", unwritten],
      [replication, "compose(replication)", '() => notImplemented("myStep", "5")'],
    ])

    const { tests, isOnOwnEarlierProjects } = await withCleanUp(async (after) => {
      const graders = await startGraders(openCourse(new CourseFolder("seeds: 123456\n").path), after)
      return await graders.run(parseStage("5"), files, false)
    })

    expect(isOnOwnEarlierProjects).toBe(true)
    expect(tests.some(({ passed }) => passed)).toBe(true)
    expect(tests.find(({ passed }) => !passed)?.publicMessage).toContain("myStep")
  })
})
