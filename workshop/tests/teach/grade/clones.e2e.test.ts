/** Tests which `.git` folders are fetched. One that a student has uploaded must never start a program. */
import { appendFileSync, readdirSync, rmSync, symlinkSync } from "node:fs"
import { join } from "node:path"
import AdmZip from "adm-zip"
import { describe, expect, onTestFinished, test, vi } from "vitest"
import { findSubmissions } from "../../../teach/grade/collect/find-submissions.ts"
import { readSubmission } from "../../../teach/grade/collect/read-submission.ts"
import { parseStages } from "../../../course/stages.ts"
import { writeFiles } from "../../../lib/files.ts"
import { git } from "../../../lib/git.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { CourseFolder, workPassing } from "../../helpers/course-folder.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { expectFailure, expectSuccess } from "../../helpers/run-here.ts"
import { cloneInto, makeHost, pushTo } from "./repositories.ts"
import { logFile } from "./uploads.ts"

/** The text of each student's project 4 in a source. */
function textsIn(source: string): readonly string[] {
  return findSubmissions(source).work.map((work) => String(readSubmission(work, parseStages("4")).files.get(logFile)))
}

test("uploads that all come from the kit are graded by their files", () => {
  const kit = makeHost("the skeleton")
  const folder = makeFolder()
  for (const student of ["ada", "ben"]) {
    cloneInto(folder, student, kit)
    writeFiles(join(folder, student), [[logFile, `by ${student}`]])
  }

  expect(textsIn(folder)).toEqual(["by ada", "by ben"])
})

test("the defaults of git 3 change nothing, whichever hash a student's repository has", () => {
  const older = makeHost("with SHA-1")

  // A git that has no reftable yet ignores the second variable.
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv("GIT_DEFAULT_HASH", "sha256")
  vi.stubEnv("GIT_DEFAULT_REF_FORMAT", "reftable")
  vi.stubEnv("GIT_CONFIG_PARAMETERS", "'safe.bareRepository=explicit'")

  const newer = makeHost("the skeleton")
  pushTo(newer, "ben", "with SHA-256")
  git(newer, ["switch", "--quiet", "main"])

  const folder = makeFolder()
  cloneInto(folder, "ada", older)
  cloneInto(folder, "ben", newer, "ben")

  // The third is the other branch in Ben's repository.
  expect(textsIn(folder)).toEqual(["with SHA-1", "with SHA-256", "the skeleton"])
  expect(textsIn(join(folder, "ben"))).toEqual(["with SHA-256"])
})

describe.skipIf(process.platform === "win32")("a folder of clones", () => {
  test("is not copied again by each look, as with --watch, and a push is still seen", () => {
    const host = makeHost("at first")
    const folder = makeFolder()
    cloneInto(folder, "ada", host)
    const copyOfWork = () => findSubmissions(folder).work[0]?.folder

    expect(copyOfWork()).toBe(copyOfWork())

    pushTo(host, "main", "later")
    expect(textsIn(folder)[0]).toBe("later")
  })

  test("makes nobody late by a fetch of a classmate's branch", async () => {
    const host = makeHost("the skeleton")
    for (const student of ["ada", "ben"]) pushTo(host, student, workPassing(10))
    const course = new CourseFolder("projects: { 4: { due: 2020-01-01 00:00 } }", { "roster.csv": "ada\nben" })
    const folder = makeFolder()

    for (const student of ["ada", "ben"]) {
      cloneInto(folder, student, host, student)
      await course.collect(folder, "4 --on-time")
    }

    expect(course.scores()).toEqual(["ada 10", "ben 10"])
  })

  test("does not give a student the work of a classmate whose repository was cloned by mistake", async () => {
    const ada = makeHost(workPassing(10))
    const ben = makeHost(workPassing(5))
    const folder = makeFolder()
    for (const [name, host] of Object.entries({ ada, ben: ada, cy: makeHost(workPassing(7)) })) {
      cloneInto(folder, name, host)
    }

    const course = new CourseFolder()
    await course.collect(folder)
    expect(course.scores()).toEqual(["ada pending", "ben pending", "cy 7"])

    rmSync(join(folder, "ben"), { recursive: true })
    cloneInto(folder, "ben", ben)
    await course.collect(folder)
    expect(course.scores()).toEqual(["ada 10", "ben pending", "cy 7"])
    expect(course.read("out/clones.tsv")).toContain("ada\tada\n")
  })

  test.each([
    ["--orphan", "feedback"],
    ["--detach", "HEAD"],
  ])("fetches the default branch of a clone that was left after git switch %s %s", (...args) => {
    const host = makeHost("old")
    const folder = makeFolder()
    cloneInto(folder, "ben", host)
    git(join(folder, "ben"), ["switch", "--quiet", ...args])
    pushTo(host, "main", "new")

    expect(textsIn(folder)).toEqual(["new"])
  })

  test("still makes a push late if the student renames their branch, and ignores their .gitattributes", async () => {
    const host = makeHost(workPassing(5))
    const folder = makeFolder()
    cloneInto(folder, "ben", host)
    const course = new CourseFolder("projects: { 4: { due: 2020-01-01 00:00 } }\nlate: { maxPercent: 10 }")
    await course.collect(folder)

    writeFiles(host, [["projects/.gitattributes", "*.ts export-ignore"]])
    pushTo(host, "main", workPassing(10))
    git(host, ["branch", "--move", "trunk"])
    await course.collect(folder)

    expect(course.scores()).toEqual(["ben 9"])
  })

  test("neither loses nor silently counts better work that was never pushed", async () => {
    const folder = makeFolder()
    cloneInto(folder, "ben", makeHost(workPassing(3)))
    const course = new CourseFolder()
    await course.collect(folder)
    expect(findSubmissions(folder).work).toHaveLength(1)

    writeFiles(join(folder, "ben"), [[logFile, workPassing(9)]])
    await course.collect(folder)
    expect(course.scores()).toEqual(["ben pending"])
    expect(course.awaited()).toEqual(["never pushed"])

    const printed = await expectFailure(course.command(), "# ben, project 4")
    const id = /submission: (\w+)/.exec(printed)?.[1] ?? ""

    course.configure(`times: [{ submission: ${id}, student: ben, time: 2026-01-01 12:00 }]`)
    await expectSuccess(course.command(), "pending → 9")

    course.configure(`void: [{ submission: ${id}, student: ben, reason: My own edit }]`)
    await expectSuccess(course.command(), "9 → 3")
  })
})

describe.skipIf(process.platform === "win32")("an uploaded .git", () => {
  /** A folder with eve's upload, whose configuration starts a program wherever git allows that. */
  function makeUpload(origin: string) {
    const marks = makeFolder()
    const folder = makeFolder()
    const eve = join(folder, "eve")
    cloneInto(folder, "eve", makeHost("pushed"))
    git(eve, ["clone", "--quiet", "--bare", ".", "inner.git"])
    git(join(eve, "inner.git"), ["branch", "classmate"])
    writeFiles(eve, [[logFile, "uploaded"]])

    const program = `touch ${marks}/ran`
    const hostile = `[core]\nfsmonitor = ${program}\nsshCommand = ${program}\ngitProxy = ${program}
[protocol]\nallow = always\n[uploadpack]\npackObjectsHook = ${program}\n[credential]\nhelper = !${program}
[remote "origin"]\nuploadpack = ${program}\nurl = ${origin.replace("MARKS", marks)}\n`
    for (const config of [".git/config", "inner.git/config"]) appendFileSync(join(eve, config), hostile)

    return { folder, eve, marks }
  }

  test.each([
    "ext::touch MARKS/ran",
    "--upload-pack=touch MARKS/ran",
    "ssh://-oProxyCommand=touch${IFS}MARKS/ran@localhost:1/a",
    "ssh://localhost:1/a",
    "./inner.git",
    "./inner",
    ".",
    "file:///a%2Fb",
  ])("with the origin %s starts nothing, and is graded by its files", (origin) => {
    const { folder, eve, marks } = makeUpload(origin)
    const zip = new AdmZip()
    zip.addLocalFolder(folder)
    const link = join(makeFolder(), "link")
    symlinkSync(folder, link)
    const withLinkToEve = makeFolder()
    symlinkSync(eve, join(withLinkToEve, "eve"))

    for (const source of [
      folder,
      link,
      withLinkToEve,
      join(makeFolder({ "class.zip": zip.toBuffer() }), "class.zip"),
    ]) {
      expect(textsIn(source)).toEqual(["uploaded"])
    }
    expect(() => findSubmissions(eve)).toThrow(UsageError)

    expect(readdirSync(marks)).toEqual([])
  })
})
