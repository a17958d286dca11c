/** Tests which results still count after the workshop has changed. */
import { expect, test } from "vitest"
import { logStage } from "../../../course/stages.ts"
import { runIdFor } from "../../../teach/grade/run/run-id.ts"
import { openCourse } from "../../../teach/grade/settings/course-folder.ts"
import { formatSuitesSetting, parseSuitesSetting } from "../../../teach/grade/settings/suites-version.ts"
import { SharedClone } from "../../helpers/clone.ts"
import { CourseFolder } from "../../helpers/course-folder.ts"
import { makeFolder } from "../../helpers/folder.ts"

const clone = new SharedClone()

/** The conditions in the id of a run of project 4, in a course that may have a private test with this import. */
function conditionsWith(suites: string, imported?: string): string {
  const privateTests = imported === undefined ? {} : { "tests/04-the-log/own.test.ts": `import "${imported}"` }
  const folder = makeFolder({ "course.yaml": `timeZone: UTC\nsuites: ${suites}`, ...privateTests })
  return runIdFor(openCourse(folder), logStage, "abcdef012345").conditions
}

test.each(["0123456789ab", "0123456789ab from commit abc123"])(
  "%s gives the ids under which its results are stored",
  (suites) => {
    expect(conditionsWith(suites)).toBe("e17e692439ef")
    expect(conditionsWith(suites, "#tests/support/inputs.ts")).toBe("a3283fb89da9")
  },
)

test("a value that lacks a project is refused", () => {
  expect(parseSuitesSetting(formatSuitesSetting().replace(/,5=\w+/, ""))).toBeUndefined()
})

test.each([
  ["9", "#tests/09-simulation/support/runs.ts"],
  ["9", "#reference/09-simulation"],
  ["support", "#tests/support/inputs.ts"],
])("the digest %s matters to project 4 only if a private test imports %s", (label, imported) => {
  const before = formatSuitesSetting()
  const after = before.replace(new RegExp(`,${label}=\\w+`), `,${label}=00000000`)

  expect(conditionsWith(after, "#suite")).toBe(conditionsWith(before, "#suite"))
  expect(conditionsWith(after, imported)).not.toBe(conditionsWith(before, imported))
})

test.skipIf(process.platform === "win32")("a change to one suite holds back only its project", async () => {
  const course = new CourseFolder()

  // The projects do not load, which makes the runs quick.
  const work = makeFolder({ "ada/projects/02-traffic-light/index.ts": "(", "ada/projects/04-the-log/index.ts": "(" })

  const changed = "tests/02-traffic-light/a-cycle.test.ts"
  clone.write(changed, `${clone.read(changed)}// a comment\n`)

  // Neither the instructor's own work nor the line endings are part of the version.
  const helper = "tests/04-the-log/support/logs.ts"
  clone.write(helper, clone.read(helper).replaceAll("\n", "\r\n"))
  clone.solve(logStage.name)

  const printed = await clone.expectFailure(course.command(`${work} 2,4`), "project 2: 1")
  expect(course.scores()).toEqual(["ada pending 0"])

  const [value = ""] = /1=\S+support=\w+/.exec(printed) ?? []
  course.write("course.yaml", `timeZone: UTC\nsuites: ${value}`)
  await clone.expectSuccess(course.command(), "grades.csv")
  expect(course.scores()).toEqual(["ada 0 0"])
  expect(course.results()).toHaveLength(2)
})
