/** Tests that the instructor gets the code that counted, and that it can do no harm in `out/`. */
import { rmSync, statSync, symlinkSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { skeletonOf } from "../../../course/skeletons.ts"
import { parseStage } from "../../../course/stages.ts"
import { filesIn } from "../../../lib/files.ts"
import { FactStore } from "../../../teach/grade/facts/fact-store.ts"
import type { ProjectFiles } from "../../../teach/grade/facts/facts.ts"
import { studentsCodeIn, withHarmlessPaths } from "../../../teach/grade/out/code.ts"
import { referenceSubmission } from "../../../teach/grade/run/reference-submission.ts"
import { collection, entry } from "../../helpers/course.ts"
import { CourseFolder, workPassing } from "../../helpers/course-folder.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { expectSuccess } from "../../helpers/run-here.ts"

const log = "projects/04-the-log"
const replication = "projects/05-log-replication"

const toFiles = (texts: Readonly<Record<string, string>>): ProjectFiles =>
  new Map(Object.entries(texts).map(([path, text]) => [path, Buffer.from(text)]))

function codeIn(files: ProjectFiles, project: string, options = { mayUseEarlierProjects: false }): ProjectFiles {
  const packed = new Map([...files].map(([path, bytes]) => [path, () => bytes]))
  return studentsCodeIn(packed, parseStage(project), options)
}

describe("a student's folder", () => {
  const codeOf = (course: CourseFolder) => filesIn(".", join(course.path, "out/students/ada/project-4"))

  test("has the submission that counts, and nothing of the one that counted before", async () => {
    const course = new CourseFolder()
    const index = `out/students/ada/project-4/${log}/index.ts`

    await course.collect(makeFolder({ [`ada/${log}/index.ts`]: workPassing(7), [`ada/${log}/helper.ts`]: "// old" }))
    await course.collect(makeFolder({ [`ada/${log}/index.ts`]: workPassing(3) }))
    expect(codeOf(course)).toEqual([`${log}/helper.ts`, `${log}/index.ts`])
    expect(course.read(index)).toBe(workPassing(7))

    await course.collect(makeFolder({ [`ada/${log}/index.ts`]: workPassing(9) }))
    expect(codeOf(course)).toEqual([`${log}/index.ts`])
    expect(course.read(index)).toBe(workPassing(9))
    expect(course.read("out/history/ada.html")).toMatch(/passes 9.*href="..\/students\/ada\/project-4\/"/s)
  })

  test.skipIf(process.platform === "win32")("is read-only, since the next run would erase an edit", async () => {
    const course = new CourseFolder()
    await course.collect(makeFolder({ "ada/index.ts": workPassing(7) }))

    const modes = filesIn("out/students", course.path).map((path) => statSync(join(course.path, path)).mode & 0o222)
    expect(modes).toEqual([0, 0])
  })

  test.skipIf(process.platform === "win32")("loses a link in it, but not the files behind the link", async () => {
    const course = new CourseFolder()
    const notes = makeFolder({ "oral.md": "" })
    await course.collect(makeFolder({ "ada/index.ts": workPassing(7) }))

    const linked = join(course.path, "out/students/ada/project-4", log)
    rmSync(linked, { recursive: true })
    symlinkSync(notes, linked)
    await expectSuccess(course.command("--no-run"), "grades.csv")

    expect(filesIn(".", notes)).toEqual(["oral.md"])
    expect(codeOf(course)).toEqual([`${log}/index.ts`])
  })

  test("keeps the files of a hostile archive inside, and the page shows them only as text", async () => {
    const course = new CourseFolder("", { "roster.csv": "ada\nben" })
    const files = toFiles({
      [`${log}/index.ts`]: `${workPassing(7)}</pre><script>HOSTILE</script>`,
      [`${log}/index.ts/below.ts`]: "HOSTILE",
      [`${log}/${"long".repeat(100)}.ts`]: "HOSTILE",
      "feedback.md": "HOSTILE",
      "projects/../../../ben/feedback.md": "HOSTILE",
    })
    new FactStore(course.path).addCollection(collection("2027-01-01", [entry("ada", "a")]), new Map([["a", files]]))
    course.makeUpResults()
    await expectSuccess(course.command("--no-run"), "grades.csv")

    const written = filesIn("out", course.path).filter((path) => course.read(path).includes("HOSTILE"))
    expect(written).toEqual(["out/history/ada.html", `out/students/ada/project-4/${log}/index.ts`])
    expect(course.read("out/history/ada.html")).not.toContain("<script")
  })

  test("has a file that is too long for the page, and the page says that it leaves it out", async () => {
    const course = new CourseFolder()
    const long = `${"\n".repeat(200_000)}// the end`
    await course.collect(makeFolder({ [`ada/${log}/index.ts`]: workPassing(7), [`ada/${log}/long.ts`]: long }))

    expect(codeOf(course)).toContain(`${log}/long.ts`)
    expect(course.read("out/history/ada.html")).toMatch(/passes 7.*leaves out 1 file/s)
    expect(course.read("out/history/ada.html").length).toBeLessThan(long.length)
  })

  test("has no code if the archive is gone, and the page says so", async () => {
    const course = new CourseFolder()
    await course.collect(makeFolder({ "ada/index.ts": workPassing(7) }))
    rmSync(join(course.path, "submissions/04-the-log"), { recursive: true })
    await expectSuccess(course.command("--no-run"), "grades.csv")

    expect(codeOf(course)).toEqual([])
    expect(course.read("out/history/ada.html")).toContain("missing or damaged")
  })

  test("has no code that has yet to run, but the page has, so that the instructor can decide to trust it", async () => {
    const course = new CourseFolder()
    await expectSuccess(course.command(`${makeFolder({ "ada/index.ts": workPassing(7) })} 4 --no-run`), "pending")

    expect(codeOf(course)).toEqual([])
    expect(course.read("out/history/ada.html")).toContain("passes 7")
  })
})

describe("the code of project 5", () => {
  function pathsIn(index: string, { mayUseEarlierProjects = false } = {}): readonly string[] {
    const files = toFiles({
      [`${log}/index.ts`]: "// mine",
      [`${replication}/contract.ts`]: skeletonOf(`${replication}/contract.ts`),
      [`${replication}/index.ts`]: index,
      "projects/helpers.ts": "// mine",
    })
    return [...codeIn(files, "5", { mayUseEarlierProjects }).keys()]
  }

  test("has neither provided files nor a project that the reference solution has replaced", () => {
    expect(pathsIn('import "#04-the-log"')).toEqual([`${replication}/index.ts`, "projects/helpers.ts"])
  })

  test("has an earlier project that it ran on, or that it imports by its path", () => {
    expect(pathsIn("// mine", { mayUseEarlierProjects: true })).toContain(`${log}/index.ts`)
    expect(pathsIn('import "../04-the-log/index.ts"')).toContain(`${log}/index.ts`)
  })
})

test("the code in Python has our bridge only if the student has changed it", () => {
  const bridge = "projects/python/bridge.ts"
  const pathsIn = (files: ProjectFiles) => [...codeIn(files, "4").keys()]
  const submission = referenceSubmission("python")

  expect(pathsIn(submission)).toContain("projects/python/the_log.py")
  expect(pathsIn(submission).filter((path) => /bridge|pipe|main/.test(path))).toEqual([])
  expect(pathsIn(new Map([...submission, [bridge, Buffer.from("// mine")]]))).toContain(bridge)
})

test.each([
  ["index.ts", ""],
  ["log.utils.ts", ""],
  ["the_log.py", ""],
  ["my helpers/Übung (1).ts", ""],
  ["latest.go", ""],
  ["page.html", ".txt"],
  ["picture.svg", ".txt"],
  ["double-click.js", ".txt"],
  ["package.json", ".txt"],
  ["vitest.config.ts", ".txt"],
  ["ESLint.Config.mts", ".txt"],
  [".prettierrc.ts", ".txt"],
  ["vitest.config.e2e.ts", ".txt"],
  ["a-tool.of-tomorrow.ts", ".txt"],
  [".vscode/index.ts", ".txt"],
  ["conftest.py", ".txt"],
  ["log_test.go", ".txt"],
  ["CMakeLists.txt", ".txt"],
  ["CMakeLists", ".file.txt"],
])("the name of %s gets %j at its end", (name, suffix) => {
  const paths = withHarmlessPaths(toFiles({ [`projects/python/${name}`]: "" })).keys()
  expect([...paths]).toEqual([`projects/python/${name}${suffix}`])
})
