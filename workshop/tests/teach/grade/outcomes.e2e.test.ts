/** Tests that work which we cannot judge has no number, and how the instructor settles it. The results are made up. */
import { renameSync, truncateSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { readSkeletons, skeletonOf } from "../../../course/skeletons.ts"
import { stages } from "../../../course/stages.ts"
import { filesIn, writeFiles } from "../../../lib/files.ts"
import { findSubmissions } from "../../../teach/grade/collect/find-submissions.ts"
import { referenceSubmission } from "../../../teach/grade/run/reference-submission.ts"
import { FactStore } from "../../../teach/grade/facts/fact-store.ts"
import { CourseFolder, workPassing } from "../../helpers/course-folder.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { expectFailure, expectSuccess, expectUsageError } from "../../helpers/run-here.ts"
import { studentFile, studentProjectFiles } from "../../helpers/student-work.ts"
import { replaced } from "../../helpers/text.ts"
import { cloneInto, makeHost, pushTo } from "./repositories.ts"
import { collectFrom, correctLog, logFile, zip } from "./uploads.ts"

const due = "projects: { 4: { due: 2020-01-01 12:00 }, 5: { due: 2020-01-01 12:00 } }\n"
const replicationFile = "projects/05-log-replication/index.ts"

const courseOf = (students: string, settings = "") => new CourseFolder(settings, { "roster.csv": students })

/** The line for `course.yaml` that `grade` prints with its question, which must be of this kind: see `awaited`. */
async function lineToCopy(course: CourseFolder, kind: string): Promise<string> {
  const printed = await expectFailure(course.command(), "# ben, project")
  expect(course.awaited()).toContain(kind)
  return /- \{ submission.*?\}/.exec(printed)?.[0] ?? ""
}

test.each([undefined, "python", "go"])(
  "work in its place raises no question in any project (language: %s)",
  (language) => {
    const folder = makeFolder({ ...readSkeletons(), ...Object.fromEntries(referenceSubmission(language)) })
    const { entries } = collectFrom(folder, "1-11")

    expect(entries.map((each) => each.unreadable ?? each.misplaced)).toEqual(stages.map(() => undefined))
  },
)

test("nor does a student's own arrangement of the code", () => {
  const { entries } = collectFrom(makeFolder(Object.fromEntries(studentProjectFiles())), "1-11")
  expect(entries.flatMap((each) => each.unreadable ?? [])).toEqual([])
})

test("a project that needs a helper from an earlier one, which was not handed in, raises a question", () => {
  const importing = (name: string) => makeFolder({ [replicationFile]: `import { ${name} } from "#04-the-log"` })

  expect(collectFrom(importing("position"), "5").unreadable).toContain(logFile)
  expect(collectFrom(importing("termAt"), "5").unreadable).toBeUndefined()
})

test.each(["solutions", "backup/projects"])("a copy in %s/ does not count without a decision", (parent) => {
  const own = parent === "solutions" ? replicationFile : logFile
  const { entries } = collectFrom(makeFolder({ [own]: "mine", [`${parent}/04-the-log/index.ts`]: correctLog() }))
  expect(entries.at(-1)?.doubt).toBe("misplaced file")
})

test("the files that a student has written are enough, without the index.ts that only exports them", () => {
  const textOf = (name: string) => studentFile(`projects/06-consensus/${name}`)
  const uploadOf = (...names: string[]) => makeFolder(Object.fromEntries(names.map((name) => [name, textOf(name)])))

  expect(collectFrom(uploadOf("commitment.ts", "service.ts"), "6").unreadable).toBeUndefined()
  expect(collectFrom(uploadOf("commitment.ts"), "6").unreadable).toContain("service.ts")
})

test("a file that is too large to keep is named, and the rest is graded", () => {
  const folder = makeFolder({ [logFile]: "fine", "demo.mp4": "" })
  truncateSync(join(folder, "demo.mp4"), 51 * 2 ** 20)

  expect(collectFrom(folder)).toMatchObject({ texts: ["fine"], remarks: [expect.stringContaining("demo.mp4")] })
})

test.each(["ben.zip", "ben.pdf"])("%s is unreadable, and not taken for a stray file", (name) => {
  const { work } = findSubmissions(makeFolder({ [name]: "some bytes" }), { isStudent: (found) => found === "ben" })
  expect(work.map(({ folder }) => collectFrom(folder).unreadable)).toEqual([expect.stringContaining(name)])
})

describe.skipIf(process.platform === "win32")("an upload", () => {
  test.each(["ben.7z", "ben/report.pdf"])("%s is kept, and is 0 only once it is void", async (name) => {
    const course = courseOf("ben")
    const source = makeFolder({ [name]: "some bytes" })
    await course.collect(source)

    expect(course.scores()).toEqual(["ben pending"])
    expect(filesIn("submissions/uploads", course.path).map((file) => course.read(file))).toEqual(["some bytes"])
    expect(course.read("out/report.html")).toContain("# ben, project 4")

    course.configure(`void:\n${await lineToCopy(course, "unreadable")}`)
    await expectSuccess(course.command(`${source} 4`), "pending → 0")
  })

  test("to Canvas that has another week's project raises a question", async () => {
    const course = courseOf("name,id\nada,1\nben,2")
    const source = makeFolder({
      "a_1_5_a.zip": zip({ [logFile]: "a" }),
      "b_2_6_b.zip": zip({ [replicationFile]: "b" }),
    })

    await expectUsageError(course.command(`${source} 6`), "project 6")
    await course.collect(source)
    expect(course.scores()).toEqual(["ada 0", "ben pending"])
  })

  test("is settled by a repaired copy and its time", async () => {
    const course = courseOf("ben", due)
    await course.collect(makeFolder({ "ben.7z": "some bytes" }))
    await course.collect(makeFolder({ "ben/index.ts": workPassing(7) }))

    const line = await lineToCopy(course, "no time")
    course.configure(`${due}times:\n${line.replace("YYYY-MM-DD HH:MM", "2020-01-01 11:00")}`)
    await expectSuccess(course.command(), "pending → 7")
  })

  test("with several versions gets the best, and a backup raises a question only if it is better", async () => {
    const course = courseOf("ada\nben\ncy\ndev")
    const log = (passing: number): string => workPassing(passing) + correctLog()

    const source = makeFolder({
      "ada/raft-v1.zip": zip({ [logFile]: log(5) }),
      "ada/raft-v2.zip": zip({ [logFile]: log(9) }),
      [`ben/${logFile}`]: log(7),
      "ben/old.txt": log(6),
      [`cy/${logFile}`]: log(7),
      "cy/new.txt": log(8),
      "dev.ts": log(4),
    })
    await course.collect(source)

    expect(course.scores()).toEqual(["ada 9", "ben 7", "cy pending", "dev 4"])
  })
})

describe.skipIf(process.platform === "win32")("a repository", () => {
  async function collectClone(host: string) {
    const clones = makeFolder()
    cloneInto(clones, "ben", host)

    const course = courseOf("ben")
    await course.collect(clones)
    return { clones, course }
  }

  test("with better work on another branch raises a question, until the work is on the main one", async () => {
    const host = makeHost(workPassing(3))
    pushTo(host, "fix", workPassing(9))
    const { clones, course } = await collectClone(host)
    expect(course.awaited()).toEqual(["other branch"])

    pushTo(host, "main", workPassing(9))
    await course.collect(clones)
    expect(course.scores()).toEqual(["ben 9"])
  })

  test("whose branch was voided raises a question again when that code is merged", async () => {
    const host = makeHost(workPassing(3))
    pushTo(host, "fix", `${workPassing(9)}code()`)
    const { clones, course } = await collectClone(host)
    course.configure(`void:\n${(await lineToCopy(course, "other branch")).replace(/time: .* /, "reason: No ")}`)

    pushTo(host, "main", `${workPassing(9)}code()`)
    await course.collect(clones)
    expect(course.awaited()).toEqual(["voided before"])
  })

  test("with better work beside projects/ raises a question", async () => {
    const host = makeHost("")
    writeFiles(host, [["log.ts", workPassing(9) + correctLog()]])
    pushTo(host, "main", workPassing(3))

    expect((await collectClone(host)).course.scores()).toEqual(["ben pending"])
  })

  test("that cannot be fetched has no score until it can", async () => {
    const host = makeHost(workPassing(3))
    const { clones, course } = await collectClone(host)

    renameSync(host, `${host}-away`)
    await course.collect(clones)
    expect(course.scores()).toEqual(["ben pending"])

    renameSync(`${host}-away`, host)
    await course.collect(clones)
    expect(course.scores()).toEqual(["ben 3"])
  })
})

describe.skipIf(process.platform === "win32")("a decision", () => {
  const withCode = (four: string, five: string) =>
    makeFolder({ [`ben/${logFile}`]: four, [`ben/${replicationFile}`]: workPassing(8) + five })

  const firstIdIn = ({ path }: CourseFolder): string =>
    new FactStore(path).read().collections[0]?.entries[0]?.submission ?? ""

  test("to void code outlasts comments and edits to other projects, but not a rewrite", async () => {
    const course = courseOf("ben")
    await course.collect(withCode("a()", "copied()"), "5")
    course.configure(`void: [{ submission: ${firstIdIn(course)}, student: ben, reason: Copied }]`)

    await course.collect(withCode(workPassing(6), "// mine\n copied();"), "4-5")
    expect(course.scores()).toEqual(["ben 6 0"])

    await course.collect(withCode("b()", "rewritten()"), "5")
    expect(course.scores()).toEqual(["ben 6 8"])
  })

  test("on a time outlasts an edit to another project", async () => {
    const course = courseOf("ben", due)
    await course.collect(withCode("a()", "late()"), "5")
    course.configure(`${due}times: [{ submission: ${firstIdIn(course)}, student: ben, time: 2020-01-02 11:00 }]`)

    await course.collect(withCode("b()", "late()"), "5")
    expect(course.scores()).toEqual(["ben 7.2"])
  })

  test("to void a late improvement leaves the punctual work alone", async () => {
    const course = courseOf("ben", due)
    await course.collect(withCode("a()", "same()"), "5 --on-time")
    await course.collect(withCode(workPassing(10), "same()"), "5")

    const line = await lineToCopy(course, "no time")
    course.configure(`${due}void:\n${line.replace(/time: .* /, "reason: Late ")}`)
    await expectSuccess(course.command(), "pending → 8")
  })

  test("on a team holds for the projects of that time, until the instructor names them", async () => {
    const course = courseOf("ada\nben\ncy", "aliases: { team: [ada, ben] }")
    await course.collect(makeFolder({ [`team/${logFile}`]: workPassing(10), [`cy/${logFile}`]: workPassing(5) }))

    course.configure("aliases: { team: [ada, cy] }")
    await expectSuccess(course.command(), "team, project 4: ada and ben")
    await course.collect(makeFolder({ [`team/${replicationFile}`]: workPassing(9) }), "5")
    expect(course.scores()).toEqual(["ada 10 9", "ben 10 0", "cy 5 9"])

    course.configure("aliases: { team: { 4-5: [ada, cy] } }")
    await expectSuccess(course.command(), "ben, project 4: 10 → 0")

    course.configure("aliases: { team: { 4-5: ada, 5: cy } }")
    await expectUsageError(course.command(), "course.yaml:3: team: ")
  })

  test("by Moodle's worksheet outlasts that worksheet", async () => {
    const heading = "Identifier,Full name,Email address,Status,Last modified (submission)\n"
    const course = courseOf(`${heading}Participant 1,Ben,a@x,1 hour late,"Wednesday, 1 January 2020, 1:00 PM"`, due)
    await course.collect(makeFolder({ "Ben_1_assignsubmission_file/index.ts": workPassing(10) }))

    course.write("roster.csv", `${heading}Participant 2,Ben,b@x,No submission,-\nParticipant 3,Ben,a@x,No submission,-`)
    await expectSuccess(course.command(), "grades.csv")
    expect(course.scores()).toEqual(["Ben 0", "Ben 9"])
  })
})

test.skipIf(process.platform === "win32")("--no-course prints a row for each student's files as they are", async () => {
  const source = makeFolder({
    "ben/index.ts": replaced(skeletonOf(logFile), /return notImplemented\("lastIndex".*/, "return 0"),
    "cy/index.ts": `import "node:child_process"\n${correctLog()}`,
    "dev.7z": "some bytes",
  })
  cloneInto(source, "ada", makeHost("pushed"))
  writeFiles(source, [[`ada/${logFile}`, correctLog()]])

  const rows = /✔ ada (\d+) of \1 ✘ ben \d+ of \1 4\w\.\d.*✘ cy does not load .*child_process.*\? dev .*dev\.7z/
  expect(await expectFailure(`grade ${source} 4 --no-course`, rows)).not.toContain("course.yaml")
  await expectUsageError(`grade ${source} 4 --no-course --no-run`, "--no-course: ")
})
