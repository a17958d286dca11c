/** Tests that a project which relies on the student's own earlier projects gets the score that it earns at home. */
import { afterAll, describe, expect, test, vi } from "vitest"
import { readSkeletons } from "../../../course/skeletons.ts"
import { parseStage } from "../../../course/stages.ts"
import { withCleanUp } from "../../../lib/clean-up.ts"
import type { ProjectFiles } from "../../../teach/grade/facts/facts.ts"
import { gradeOnBestEarlierProjects } from "../../../teach/grade/run/earlier-projects.ts"
import { startGraders } from "../../../teach/grade/run/graders.ts"
import { referenceSubmission } from "../../../teach/grade/run/reference-submission.ts"
import { NeedsTrust, SubmissionGrader } from "../../../teach/grade/run/submission-grader.ts"
import { openCourse } from "../../../teach/grade/settings/course-folder.ts"
import { CourseFolder } from "../../helpers/course-folder.ts"
import { graderOptions } from "../../helpers/fixtures.ts"

const grader = new SubmissionGrader({ ...graderOptions, on: "reference" })
afterAll(() => grader.close())

const log = "projects/04-the-log/index.ts"
const replication = "projects/05-log-replication/index.ts"
const election = "projects/07-leader-election/index.ts"

/** If `before` is empty, `after` goes at the top of the file. */
type Edit = readonly [path: string, before: string, after: string]

function edited(edits: readonly Edit[], original = referenceSubmission(undefined)): ProjectFiles {
  const files = new Map(original)

  for (const [path, before, after] of edits) {
    const text = String(files.get(path) ?? "")
    expect(text).toContain(before)
    files.set(path, Buffer.from(text.replace(before, after)))
  }

  return files
}

const exportsHelper: Edit = [log, "", "export const helper = () => 1\n"]
const usesHelper = (path: string): Edit => [path, "", 'import { helper } from "#04-the-log"\nhelper()\n']
const bugInLog: Edit = [log, "return base.index + entries.length", "return 0"]
const bugInReplication: Edit = [replication, "leader: node.id", "leader: null"]

/** Grades only the first three groups, which are quick. */
async function gradeQuickly(files: ProjectFiles, project = "5") {
  const grade = vi.fn<SubmissionGrader["grade"]>((stage, _, select, own) =>
    grader.grade(stage, files, select ?? ((all) => all.filter(({ id }) => /[abc]/.test(id))), own),
  )

  const { tests, own } = await gradeOnBestEarlierProjects({ grade }, parseStage(project), files)
  return { passes: tests.every(({ failure }) => !failure), isOnOwn: own !== undefined, runs: grade.mock.calls.length }
}

describe.skipIf(process.platform === "win32")("the student's own earlier projects", () => {
  test("are used for a helper", async () => {
    const files = edited([exportsHelper, usesHelper(replication)])
    expect(await gradeQuickly(files)).toMatchObject({ passes: true, isOnOwn: true })
  })

  test("are used for an extra parameter, although the project loads without it", async () => {
    const files = edited([
      [log, "lastIndex({ base, entries }: Log", "lastIndex({ base, entries }: Log, more = 0"],
      [log, "return base.index + entries.length", "return base.index + entries.length + more"],
      [replication, "lastIndex(node.log) + 1", "lastIndex(node.log, 1)"],
    ])
    expect(await gradeQuickly(files)).toMatchObject({ passes: true, isOnOwn: true })
  })

  test("do not include wrong work that comes later on the student's route", async () => {
    const route: Edit = ["projects/route.txt", "", "raft-first\n"]
    const files = edited([route, exportsHelper, usesHelper(election), bugInReplication])
    expect(await gradeQuickly(files, "7")).toMatchObject({ passes: true, isOnOwn: true })
  })

  test("are not tried if the project passes without them, or imports none", async () => {
    expect(await gradeQuickly(edited([bugInLog]))).toEqual({ passes: true, isOnOwn: false, runs: 1 })
    expect(await gradeQuickly(edited([bugInLog]), "4")).toEqual({ passes: false, isOnOwn: false, runs: 1 })
  })

  test.each<Edit>([bugInReplication, [replication, "", "const = 1\n"]])(
    "are not used for a mistake in the project itself (%#)",
    async (...edit) => {
      expect(await gradeQuickly(edited([edit]))).toMatchObject({ passes: false, isOnOwn: false })
    },
  )

  test("need trust for Python only if the project does not load without it", async () => {
    const inTypeScript = [...referenceSubmission(undefined)].filter(([path]) => path === replication)
    const mixed = new Map([...referenceSubmission("python"), ...inTypeScript])

    expect(await gradeQuickly(edited([bugInReplication], mixed))).toMatchObject({ passes: false, isOnOwn: false })

    const withHelper = edited(
      [[log, "\nimport", "\nexport const helper = () => 1\nimport"], usesHelper(replication)],
      mixed,
    )
    await expect(gradeQuickly(withHelper)).rejects.toThrow(NeedsTrust)
  })

  test("give unfinished work its points, and its messages in a course with private seeds", async () => {
    const skeletons = Object.entries(readSkeletons()).map(([path, text]) => [path, Buffer.from(text)] as const)
    const written = [...referenceSubmission(undefined)].filter(([path]) => path === log || path === replication)
    const files = edited(
      [exportsHelper, usesHelper(replication), bugInReplication],
      new Map([...skeletons, ...written]),
    )

    const { tests, isOnOwnEarlierProjects } = await withCleanUp(async (after) => {
      const graders = await startGraders(openCourse(new CourseFolder("seeds: 123456\n").path), after)
      return await graders.run(parseStage("5"), files, false)
    })

    expect(isOnOwnEarlierProjects).toBe(true)
    expect(tests.some(({ passed }) => passed)).toBe(true)
    expect(tests.find(({ passed }) => !passed)?.publicMessage).toContain("leader")
  })
})
