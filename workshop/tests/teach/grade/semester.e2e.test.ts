/** Tests the weeks of a course, with the slips that could lose or falsify a score. The results are made up. */
import { spawn } from "node:child_process"
import { cpSync, existsSync, readdirSync, readFileSync, rmSync } from "node:fs"
import { join } from "node:path"
import AdmZip from "adm-zip"
import { describe, expect, test } from "vitest"
import { FactStore } from "../../../teach/grade/facts/fact-store.ts"
import { parseStage } from "../../../course/stages.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { childEnvironment, runToEnd } from "../../helpers/clone.ts"
import { CourseFolder, workPassing } from "../../helpers/course-folder.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { expectFailure, expectSuccess, expectUsageError } from "../../helpers/run-here.ts"
import { cloneInto, makeHost, pushTo } from "./repositories.ts"
import { logFile } from "./uploads.ts"

/** A folder in which each student's project passes so many of its ten tests. */
function download(passing: Readonly<Record<string, number>>, file = logFile): string {
  const files = Object.entries(passing).map(([student, n]) => [`${student}/${file}`, workPassing(n)] as const)
  return makeFolder(Object.fromEntries(files))
}

const replicationFile = "projects/05-log-replication/index.ts"

describe.skipIf(process.platform === "win32")("a course", () => {
  test("loses no week when another machine's folder is copied into it", async () => {
    const course = new CourseFolder()
    await course.collect(download({ ada: 10, ben: 7 }))

    const other = new CourseFolder("", { "roster.csv": course.read("roster.csv") })
    await other.collect(download({ ada: 9, ben: 6 }, replicationFile), "5")
    cpSync(other.path, course.path, { recursive: true })

    await expectSuccess(course.command(), "grades.csv")
    expect(course.scores()).toEqual(["ada 10 9", "ben 7 6"])
  })

  test("keeps both projects that two assistants grade at once", async () => {
    const course = new CourseFolder("", { "roster.csv": "ada" })

    // The projects do not load, which makes the runs quick.
    const runs = ["2", "4"].map((project) => {
      const file = `projects/${parseStage(project).name}/index.ts`
      const words = course.command(`${makeFolder({ [`ada/${file}`]: "const = 1" })} ${project}`).split(" ")
      const script = join(courseRoot, "workshop/bin/workshop.js")
      return runToEnd(spawn(process.execPath, [script, ...words], { env: childEnvironment() }))
    })

    const errors = (await Promise.all(runs)).map(({ err }) => err)
    expect(errors).toEqual(["", ""])
    expect(course.scores()).toEqual(["ada 0 0"])
  })

  test("applies a new weight to everybody, whichever folder is graded next", async () => {
    const course = new CourseFolder()
    const week = download({ ada: 10, ben: 5 })
    await course.collect(week)

    course.configure("projects: { 4: { points: 20 } }")
    await course.collect(download({ ben: 10 }))
    expect(course.scores()).toEqual(["ada 20", "ben 20"])

    await course.collect(week)
    expect(course.scores()).toEqual(["ada 20", "ben 20"])
  })

  test("is not changed by a command with no projects, or with the wrong ones", async () => {
    const course = new CourseFolder()
    await course.collect(download({ ada: 10 }))
    const week = download({ ada: 10 }, replicationFile)

    await expectUsageError(course.command(week), "npx workshop grade")
    await expectUsageError(course.command(`${week} 1-7`), "projects 1")
    await course.collect(week, "5")

    expect(course.read("out/grades.csv")).toContain("ada,,,10,10,20,20")
  })

  test("gives 0 to whoever misses a week, until they hand it in", async () => {
    const course = new CourseFolder("", { "roster.csv": "ada\nben" })
    await course.collect(download({ ada: 10 }))

    expect(course.scores()).toEqual(["ada 10", "ben 0"])
    expect(course.read("out/students/ben/feedback.md")).toMatch(/^# ben: 0 of 10/)

    await course.collect(download({ ben: 8 }))
    expect(course.scores()).toEqual(["ada 10", "ben 8"])
  })

  test("counts no late push when it is graded again, and keeps a score that was set by hand", async () => {
    const host = makeHost("// the skeleton")
    const folder = makeFolder()
    cloneInto(folder, "class", host)
    for (const student of ["ben", "dev"]) pushTo(host, student, workPassing(5))

    const closed = "projects: { 4: { closes: 2020-01-01 00:00 } }\n"
    const course = new CourseFolder(closed)
    await course.collect(join(folder, "class"), "4 --on-time")

    pushTo(host, "ben", workPassing(10))
    course.configure(`${closed}seeds: 7\nscores: [{ student: dev, project: 4, score: 8 of 10, reason: An appeal }]`)
    await course.collect(join(folder, "class"))

    expect(course.scores()).toEqual(["ben 5", "dev 8"])
    expect(course.read("out/students/dev/feedback.md")).toContain("An appeal")
    await expectSuccess(course.command("--history ben"), /^ben: 5 of 10.*✔ \w+: 5 of 10.*· \w+: /)
  })

  test("fetches what was pushed since a folder of clones was made", async () => {
    const host = makeHost(workPassing(5))
    const clones = makeFolder()
    cloneInto(clones, "ben", host)
    pushTo(host, "main", workPassing(10))

    const course = new CourseFolder()
    await course.collect(clones)

    expect(course.scores()).toEqual(["ben 10"])
  })

  test("has one row for a student who is in Canvas's download and in a folder of late work", async () => {
    const roster = 'Student,ID,Section,Project 4 (77)\n"Quill, Ada",1001,A,\n"Marsh, Ben",1002,A,'
    const course = new CourseFolder("", { "roster.csv": roster })

    const zip = new AdmZip()
    zip.addFile("quillada_1001_501_index-1.ts", Buffer.from(workPassing(9)))
    zip.addFile("marshben_LATE_1002_502_index.ts", Buffer.from(workPassing(5)))
    await course.collect(makeFolder({ "submissions.zip": zip.toBuffer() }))
    await course.collect(download({ "Ben Marsh": 10 }))

    expect(course.read("out/canvas.csv")).toContain('"Quill, Ada",1001,A,9\r\n"Marsh, Ben",1002,A,10\r\n')
  })

  test("takes no score from out/, and says that an edit there is gone", async () => {
    const course = new CourseFolder()
    await course.collect(download({ ada: 5 }))
    const grades = course.read("out/grades.csv")

    course.write("out/grades.csv", grades.replace(",5,5,", ",7,7,"))
    await expectSuccess(course.command(), "ada, project 4: 7 → 5")

    rmSync(join(course.path, "out"), { recursive: true })
    await expectSuccess(course.command(), "grades.csv")
    expect(course.read("out/grades.csv")).toBe(grades)
  })

  test("keeps the files of a student who leaves the roster, but not their feedback", async () => {
    const course = new CourseFolder()
    await course.collect(download({ ada: 10, ben: 5 }))
    const facts = new FactStore(course.path).listing()

    course.write("roster.csv", "ada")
    await expectFailure(course.command(), /"aliases".*"ben"/)
    course.configure("ignored: [ben]")
    await expectSuccess(course.command(), "grades.csv")

    expect(readdirSync(join(course.path, "out/students"))).toEqual(["ada"])
    expect(new FactStore(course.path).listing()).toBe(facts)
  })

  test("with other suites keeps its scores and runs nothing, and a new version reports what moves", async () => {
    const course = new CourseFolder()
    course.write("course.yaml", "timeZone: UTC\nsuites: 0123456789ab from commit abc123")
    const broken = (passing: number): string => `${workPassing(passing)}const = 1`
    await course.collect(makeFolder({ "ada/index.ts": broken(10), "ben/index.ts": broken(5) }))

    await expectFailure(course.command(`${makeFolder({ "ben/index.ts": broken(6) })} 4`), "git checkout abc123")
    expect(course.scores()).toEqual(["ada 10", "ben pending"])

    // For the real suite, these files do not load.
    course.configure("")
    const printed = await expectSuccess(course.command(), "grades.csv")
    for (const change of ["ada, project 4: 10 → 0", "ben, project 4: 5 → 0"]) expect(printed).toContain(change)
  })

  test("begins with one command", async () => {
    const folder = join(makeFolder(), "new")
    await expectSuccess(`grade ${download({ ada: 1 })} 4 --no-run --course ${folder}`, /course\.yaml.*roster\.csv/)

    expect(readFileSync(join(folder, "roster.csv"), "utf8")).toContain("ada")
  })

  test("collects nothing while a setting is wrong", async () => {
    const course = new CourseFolder("late: { grace: 1 }")

    await expectUsageError(course.command(`${download({ ada: 1 })} 4`), "course.yaml:3: grace")
    expect(existsSync(join(course.path, "submissions"))).toBe(false)
  })
})
