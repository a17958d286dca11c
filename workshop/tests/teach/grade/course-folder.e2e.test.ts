/** Tests which folders are refused as a course folder, and what happens if its facts are damaged. */
import { appendFileSync, existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { createCourse, isCourse, openCourse } from "../../../teach/grade/settings/course-folder.ts"
import { filesIn, readFiles } from "../../../lib/files.ts"
import { git } from "../../../lib/git.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { CourseFolder, workPassing } from "../../helpers/course-folder.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { expectSuccess, expectUsageError } from "../../helpers/run-here.ts"

const source = makeFolder({ "ada/index.ts": workPassing(7) })

test("git does not bring back a line that one assistant deletes while another adds one below it", () => {
  const folder = makeFolder()
  createCourse(folder)
  const commit = (): string => git(folder, ["commit", "--quiet", "--all", "--message", "an edit"])

  const settings = join(folder, "course.yaml")
  const empty = readFileSync(settings, "utf8")
  appendFileSync(settings, "  - wrong\n")

  git(folder, ["init", "--quiet", "--initial-branch", "main"])
  git(folder, ["add", "--all"])
  commit()

  for (const [name, lines] of Object.entries({ ada: "", ben: "  - wrong\n  - new\n" })) {
    git(folder, ["switch", "--quiet", "--create", name, "main"])
    writeFileSync(settings, empty + lines)
    commit()
  }

  expect(() => git(folder, ["merge", "--quiet", "--no-edit", "ada"])).toThrow()
  expect(() => openCourse(folder)).toThrow("course.yaml:")
})

describe.skipIf(process.platform === "win32")("grade", () => {
  test("keeps a score by hand that somebody has saved an older course.yaml over", async () => {
    const course = new CourseFolder()
    await course.collect(source)
    course.configure("scores: [{ student: ada, project: 4, score: 9 of 10, reason: x }]")
    await expectSuccess(course.command(), "7 → 9")
    course.configure("")
    await expectSuccess(course.command(), "9 → 7")

    const versions = filesIn("results/versions", course.path).filter((file) => file.endsWith(".yaml"))
    expect(versions.map((file) => course.read(file).includes("9 of 10"))).toEqual([false, true])
  })

  test("refuses a folder that is in use for something else, and leaves it as it is", async () => {
    const folder = makeFolder({ "thesis.tex": "{}" })

    await expectUsageError(`grade ${source} 4 --course ${folder}`, "thesis.tex")
    expect([...readFiles(filesIn(".", folder), folder)].map(([, text]) => String(text))).toEqual(["{}"])
  })

  test.each(["course.yaml", "roster.csv"])("does not replace a lost %s with a new one", async (file) => {
    const course = new CourseFolder()
    await course.collect(source)
    rmSync(join(course.path, file))

    await expectUsageError(course.command(`${source} 4`), file)
    expect(existsSync(join(course.path, file))).toBe(false)
  })

  test("treats an edited result as missing, and refuses an edited collection", async () => {
    const course = new CourseFolder()
    await course.collect(source)

    const [result = ""] = filesIn("results", course.path)
    course.write(result, course.read(result).replaceAll("false", "true"))
    await expectSuccess(course.command("--no-run"), "grades.csv")
    expect(course.awaited()).toEqual(["not run"])
    expect(course.scores()).toEqual(["ada pending"])

    const [collection = ""] = filesIn("submissions/collections", course.path)
    course.write(collection, course.read(collection).replace("ada", "eve"))
    await expectUsageError(course.command(), collection)
  })
})

test("a course folder cannot be in a kit, even through a link", () => {
  const kit = makeFolder({ "kit.json": "{}", "docs/a.md": "" })
  const link = join(makeFolder(), "link")
  symlinkSync(join(kit, "docs"), link, "junction")

  for (const folder of [kit, link]) expect(() => isCourse(join(folder, "course"))).toThrow(UsageError)
})

test("a course folder cannot be where it would be published with the workshop", () => {
  for (const place of [".", "docs/course", "projects/course", "workshop/course-2027"]) {
    expect(() => isCourse(join(courseRoot, place)), place).toThrow('"course"') // a name that would do
  }

  expect(isCourse(join(courseRoot, "course-of-a-test"))).toBe(false)
})
