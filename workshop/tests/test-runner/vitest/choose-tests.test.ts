import { join } from "node:path"
import { expect, test } from "vitest"
import { courseRoot } from "../../../lib/roots.ts"
import { chooseTests, type CommandLine } from "../../../test-runner/vitest/choose-tests.ts"

const bare: CommandLine = { filters: [], hasProjectOption: false, hasNamePattern: false, workingFolder: courseRoot }

const projectsFor = (commandLine: Partial<CommandLine>) => chooseTests({ ...bare, ...commandLine }).projects

test.each([
  "tests",
  "tests/04",
  "04-the-log",
  "./tests/04-the-log/",
  "tests\\04-the-log",
  "tests/04-the-log/a-reading.test.ts:21",
  join(courseRoot, "tests/04-the-log"),
])("the filter %s selects only the student's code", (filter) => {
  const projects = projectsFor({ filters: [filter] })
  expect(projects.filter((name) => name !== "my-tests")).toEqual(["mine"]) // a student's clone may have such tests
})

test.each(["projects", "./projects/", "projects\\04-the-log"])(
  "the filter %s selects the student's tests",
  (filter) => {
    expect(projectsFor({ filters: [filter] })).toEqual(["my-tests"])
  },
)

test("a path to our own tests selects every kind of them", () => {
  expect(projectsFor({ filters: ["workshop/tests/game"] })).toEqual(expect.arrayContaining(["workshop", "e2e"]))
})

test("a run that selects nothing checks the course, without the tests that need more than a fresh clone", () => {
  expect(projectsFor({})).toEqual(["reference", "workshop"])
})

test("a test's name does not select the reference solution", () => {
  expect(projectsFor({ hasNamePattern: true })).toEqual(["mine", "my-tests", "workshop"])
})

test.each(["tests", "projects"])("a run in %s/04-the-log tests the student's project 4", (folder) => {
  const choice = chooseTests({ ...bare, workingFolder: join(courseRoot, folder, "04-the-log") })
  expect(choice).toMatchObject({ projects: folder === "tests" ? ["mine"] : ["mine", "my-tests"], stage: { n: 4 } })
})

test("--project and an editor can choose between the student's code and the reference solution", () => {
  const both = expect.arrayContaining(["mine", "reference"])
  expect(projectsFor({ filters: ["tests/04"], hasProjectOption: true })).toEqual(both)
  expect(chooseTests(undefined).projects).toEqual(both)
})
