/** Tests the autograder that `workshop gradescope` packs, by unpacking and running it as Gradescope does. */
import { execFileSync } from "node:child_process"
import { chmodSync, existsSync, readFileSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import AdmZip from "adm-zip"
import { beforeAll, describe, expect, test } from "vitest"
import { writeFiles } from "../../../lib/files.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { passesWithPublicSeeds } from "../../../teach/grade/run/secrets.ts"
import { childEnvironment } from "../../helpers/clone.ts"
import { CourseFolder, workPassing } from "../../helpers/course-folder.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { expectSuccess } from "../../helpers/run-here.ts"
import { secretSeeds, secretTests, spy } from "./spy.ts"

const due = "projects: { 4: { due: 2026-12-03 13:00 } }"

const settings = `${secretSeeds}${due}
extensions: [{ student: Bo, days: 4 }]
scores: [{ student: Classmate, project: 4, score: 1 of 10, reason: Classmate copied }]`

/**
 * Creates a course whose tests are hard to find: they are in a helper file, behind a symbolic link, and below a
 * package.json that lets a bundler drop them.
 */
async function makeCourse(): Promise<CourseFolder> {
  const roster = "name,email\nAl,al@x\nBo,bo@x\nClassmate,classmate@x"
  const course = new CourseFolder(settings, { "roster.csv": roster, "tests/README.md": "" })
  const elsewhere = makeFolder({
    "package.json": '{ "sideEffects": false }',
    "tests/extra.test.ts": 'import "./helper.ts"',
    "tests/helper.ts": secretTests,
  })

  symlinkSync(join(elsewhere, "tests"), join(course.path, "tests/04-the-log"))
  await course.collect(makeFolder({ "Classmate/index.ts": workPassing(5) }))
  return course
}

const users = [
  { name: "Al", sid: "01", email: "al@x" },
  { name: "Bo", sid: null, email: "bo@x" },
]

describe.skipIf(process.platform === "win32" || !existsSync(join(courseRoot, ".git")))(
  "Gradescope's autograder",
  () => {
    const autograder = makeFolder({
      "bin/npx": `#!/bin/sh\nshift\nexec "${process.execPath}" workshop/bin/workshop.js "$@"`,
    })
    const file = join(autograder, "autograder.zip")
    const source = join(autograder, "source")

    beforeAll(async () => {
      const course = await makeCourse()
      await expectSuccess(`gradescope ${file} 4 --course ${course.path}`, "project 4")

      new AdmZip(file).extractAllTo(source)
      symlinkSync(join(courseRoot, "node_modules"), join(source, "node_modules"))
      chmodSync(join(autograder, "bin/npx"), 0o755)
    })

    const metadataFile = join(autograder, "submission_metadata.json")
    const resultsFile = join(autograder, "results/results.json")

    function submit(text: string, time: string, earlierResults: readonly string[] = []): void {
      const earlier = earlierResults.map((results): object => ({ results: JSON.parse(results) as unknown }))
      writeFileSync(metadataFile, JSON.stringify({ created_at: time, users, previous_submissions: earlier }))
      writeFiles(autograder, [["submission/04-the-log/index.ts", text]])
    }

    function runAutograder(): string {
      const PATH = `${join(autograder, "bin")}:${process.env.PATH ?? ""}`
      const env = { ...childEnvironment(), AUTOGRADER: autograder, PATH }
      return execFileSync("bash", [join(source, "run_autograder")], { env, encoding: "utf8" })
    }

    test("has the settings and the private tests, and nothing about a student's work or score", () => {
      const zip = new AdmZip(file)
      const names = zip.getEntries().map(({ entryName }) => entryName)

      expect(names.filter((name) => name.startsWith("course/")).toSorted()).toEqual([
        "course/course.yaml",
        "course/tests/04-the-log/extra.test.ts",
        "course/tests/04-the-log/helper.ts",
      ])
      expect(zip.readAsText("course/course.yaml")).not.toMatch(/classmate/i)
    })

    test("runs the private tests and keeps them private, and counts a pair's extension and best submission", async () => {
      submit(spy, "2026-12-09T11:00:00.000000-07:00")
      const printed = runAutograder()
      const results = readFileSync(resultsFile, "utf8")

      expect(results).toMatch(/2026-12-07 13:00.*2 days.*20%/)
      expect(results).toMatch(/I saw: .*4p\.1 .*Rule 1 /)
      expect(results).toContain(passesWithPublicSeeds)
      expect(printed + results).not.toMatch(/SECRET|271828/)

      // The second submission needs no private tests, and so no second run of the whole autograder.
      submit("const = 1", "2026-12-10T11:00:00-07:00", [results])
      const course = new CourseFolder(`${due}\nextensions: [{ student: bo@x, days: 4 }]`)
      await expectSuccess(course.command(`${metadataFile} 4 --gradescope ${resultsFile}`), "0 of 10")
      const worse = readFileSync(resultsFile, "utf8")

      const scoreIn = (json: string): number => Number(/"score": ([\d.]+)/.exec(json)?.[1])
      expect(scoreIn(results)).toBeGreaterThan(0)
      expect(scoreIn(worse)).toBe(scoreIn(results))
      expect(worse).toContain("2026-12-09 13:00")
    })
  },
)

test.skipIf(process.platform === "win32")(
  "in an export, unchanged work has the time at which it first came",
  async () => {
    const course = new CourseFolder(due)
    const about = "submission_1:\n  :submitters:\n  - :name: Al\n  :created_at: 2026-12-20 18:00:00 Z\n"
    const exportWith = (metadata: string) =>
      makeFolder({ "submission_metadata.yml": metadata, "submission_1/index.ts": workPassing(10) })

    await course.collect(exportWith(about))
    expect(course.scores()).toEqual(["Al 5"])

    const history = await expectSuccess(course.command("--history Al"), "17 days")
    const id = /[0-9a-f]{16}(?=:)/.exec(history)?.[0] ?? ""
    const note = `{ project: 4, submission: ${id}, time: ${Date.parse("2026-12-01")}, share: 1.0 }`

    await course.collect(exportWith(`${about}  :results:\n    tests:\n    - name: other\n    - extra_data: ${note}\n`))
    expect(course.scores()).toEqual(["Al 10"])
  },
)
