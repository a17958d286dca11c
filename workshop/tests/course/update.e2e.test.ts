/**
 * Tests making and updating a kit. It follows the commands in docs/teach/kit.md to the letter, for an instructor and
 * for students with different kinds of repository.
 */
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, beforeAll, expect, test } from "vitest"
import { releaseSolutions } from "../../teach/kit/make.ts"
import { readKit } from "../../course/sealed/kit-info.ts"
import { parseStages } from "../../course/stages.ts"
import { writeFiles } from "../../lib/files.ts"
import { git } from "../../lib/git.ts"
import { recordSkeletons } from "../../course/skeletons.ts"
import { root } from "../../lib/root.ts"
import { addLanguageSupport } from "../../test-runner/progress/language.ts"
import { SharedClone, Repository } from "../helpers/clone.ts"
import { wordsOf } from "../docs/shell.ts"

const tempFolder = mkdtempSync(join(tmpdir(), "workshop-class-"))
afterAll(() => rmSync(tempFolder, { recursive: true, force: true }))

/** The kit as it was made. No test changes it. */
const newKit = join(tempFolder, "new-kit.git")

// The shared repository, the instructor's kit, and the instructor's full repository. Only the first test changes these
// three.
const address = join(tempFolder, "host.git")
const course = join(tempFolder, "raft-course")
const instructor = new SharedClone()

/** What the tests use in place of the guide's example folder and address. */
const substitutions: Readonly<Record<string, string>> = {
  "../raft-course": course,
  "https://example.org/raft-course.git": address,
}

/**
 * Runs the commands in the terminal blocks of a section of the guide.
 * @returns their output
 */
async function followGuide(heading: string, person: Repository): Promise<string> {
  const sections = readFileSync(join(root, "docs/teach/kit.md"), "utf8").split(/^## /m)
  const section = sections.find((text) => text.startsWith(heading))
  const commands = section?.match(/(?<=^\$ ).*/gm) ?? []
  expect(commands).not.toEqual([])

  let output = ""
  for (const command of commands) {
    const [program, ...args] = wordsOf(command).map((word) => substitutions[word] ?? word)
    if (program === "git") {
      git(person.path, args)
    } else {
      const { code, out, err } = await person.workshop(...args.slice(1))
      expect(code, command).toBe(0)
      expect(err, command).toBe("")

      output += out
    }
  }

  return output
}

function commitAll(path: string): void {
  git(path, ["add", "--all"])
  git(path, ["commit", "--quiet", "--message", "work"])
}

/** Commits changes to a kit's projects as `kit --update` would, which takes much longer. */
function publishSkeletons(kit: Repository, ...paths: readonly string[]): void {
  recordSkeletons(kit.path, paths)
  kit.write("kit.json", kit.read("kit.json").replace('"sources": "', '"sources": "0'))
  commitAll(kit.path)
}

function cloneOf(from: string, name: string): Repository {
  git(tempFolder, ["clone", "--quiet", "--branch", "main", from, name])
  return new Repository(join(tempFolder, name))
}

const log = "projects/04-the-log/index.ts"

const corrected = [
  "04-the-log/README.md",
  "04-the-log/contract.ts",
  "05-log-replication/index.ts",
  "08-testing/given/random.ts",
]

beforeAll(async () => {
  git(tempFolder, ["init", "--quiet", "--bare", address])
  await followGuide("Create a kit", instructor)
  git(tempFolder, ["clone", "--quiet", "--bare", address, newKit])
})

/** Three students, with different kinds of repository. Only `onMain` has written nothing. */
type Students = Readonly<Record<"onBranch" | "onMain" | "fromTemplate", Repository>>

function enrolStudents(): Students {
  const onMain = cloneOf(address, "on main")

  const fromTemplate = cloneOf(address, "from a template")
  rmSync(join(fromTemplate.path, ".git"), { recursive: true })
  git(fromTemplate.path, ["init", "--quiet", "--initial-branch", "main"])
  git(fromTemplate.path, ["remote", "add", "origin", join(tempFolder, "own.git")])
  addLanguageSupport("python", fromTemplate.path)
  fromTemplate.write(log, "// from the start\n")
  commitAll(fromTemplate.path)
  fromTemplate.write("projects/python/the_log.py", "# staged\n")
  git(fromTemplate.path, ["add", "projects"])

  const onBranch = cloneOf(address, "on a branch")
  git(onBranch.path, ["switch", "--quiet", "--create", "ann"])
  onBranch.write(log, "// committed\n")
  commitAll(onBranch.path)

  // She pushes to the course by mistake, and the instructor undoes it.
  git(onBranch.path, ["push", "--quiet", "origin", "ann:main"])
  git(course, ["pull", "--quiet"])
  git(course, ["revert", "--no-edit", "HEAD"])
  onBranch.write("README.md", "not committed\n")

  return { onBranch, onMain, fromTemplate }
}

async function expectReleaseToArrive(students: Students): Promise<void> {
  expect(await followGuide("Release a solution", instructor)).not.toContain("out of date")
  for (const student of Object.values(students)) {
    expect(await followGuide("What students do", student)).toContain("the reference solution to 4")
    expect(student.read("solutions/04-the-log/index.ts")).toContain("appendEntries")
  }

  expect(git(students.onMain.path, ["rev-parse", "HEAD"])).toBe(git(address, ["rev-parse", "main"]))
}

/** The instructor corrects files of every kind, has work of their own, and updates the kit. */
async function publishCorrections(): Promise<void> {
  for (const path of [...corrected, "04-the-log/index.ts"]) {
    appendFileSync(join(instructor.path, "projects", path), "// corrected\n")
  }
  appendFileSync(join(instructor.path, "workshop/languages/python/main.py"), "# corrected\n")
  appendFileSync(join(instructor.path, "workshop/teach/kit/files/README.md.in"), "corrected\n")
  rmSync(join(instructor.path, "docs/assets/scenes/matching.json"))
  appendFileSync(join(instructor.path, "projects/06-consensus/service.ts"), "// corrected\n")
  instructor.solve("07-leader-election")

  await instructor.expectUsageError(
    `kit ${course} --update`,
    /old ones: .*04-the-log\/README.md .*add --ignore-changes.*run: npm run skeletons FILE/,
  )
  recordSkeletons(instructor.path, [])
  await instructor.expectSuccess(`kit ${course} --with-reference 4`, "The rest of the kit is out of date")

  writeFiles(course, [
    ["notes.md", "the instructor's"],
    ["projects/06-consensus/service.ts", "// the instructor's"],
    ["projects/04-the-log/HINTS.md", "the instructor's"],
  ])
  commitAll(course)

  expect(await followGuide("Update a kit", instructor)).toMatch(
    /yours differ and were kept:\s+\S+service.ts\n[^]*own work.*\s+\S+07-leader/,
  )

  writeFiles(course, [["projects/06-consensus/service.ts", instructor.read("projects/06-consensus/service.ts")]])
  commitAll(course)
  git(course, ["push", "--quiet"])
  expect(readFileSync(join(course, "projects/07-leader-election/index.ts"), "utf8")).toContain("notImplemented(")
}

async function expectCorrectionsToArrive(students: Students): Promise<void> {
  const { onBranch, onMain, fromTemplate } = students

  for (const student of Object.values(students)) {
    const output = await followGuide("What students do", student)

    for (const path of corrected) expect(student.read(`projects/${path}`)).toContain("// corrected")
    for (const path of ["notes.md", "projects/04-the-log/HINTS.md"]) expect(student.read(path)).toBe("the instructor's")
    expect(existsSync(join(student.path, "docs/assets/scenes/matching.json"))).toBe(false)
    expect(student.read("kit.json")).toMatch(/"released": \[\s*4\s*\]/)

    const keptOwnReadme = /yours differ and were kept:\s+README.md/.test(output)
    const keptOwnLog = /new skeleton.*\s+projects\/04-the-log\/index.ts/.test(output)
    expect(keptOwnReadme).toBe(student === onBranch)
    expect(keptOwnLog).toBe(student !== onMain)
  }

  expect(onBranch.read(log)).toBe("// committed\n")
  expect(onBranch.read("README.md")).toBe("not committed\n")
  expect(fromTemplate.read("projects/python/the_log.py")).toBe("# staged\n")
  expect(fromTemplate.read("projects/python/main.py")).toContain("# corrected")

  const gitStatus = ({ path }: Repository) => git(path, ["status", "--porcelain"])
  expect(gitStatus(onBranch)).toBe("M README.md")
  expect(gitStatus(onMain)).toBe("")
  expect(gitStatus(fromTemplate)).toBe("M  projects/python/the_log.py")
}

/** A corrected skeleton must not count as work, not even in a new clone of a student's repository. */
async function expectOverviewsToShowOwnWork(students: Students): Promise<void> {
  const { onMain, fromTemplate } = students
  const elsewhere = cloneOf(fromTemplate.path, "elsewhere")

  for (const student of [...Object.values(students), elsewhere]) {
    const { out } = await student.workshop()
    const started = out.match(/\d+(?= .* (days?|later) .* started)/g) ?? []
    expect(started).toEqual(student === onMain ? [] : ["4"])
  }
}

test("a release and corrections reach every student, and keep what people wrote", async () => {
  const students = enrolStudents()
  await expectReleaseToArrive(students)

  await publishCorrections()
  await expectCorrectionsToArrive(students)
  await expectOverviewsToShowOwnWork(students)

  // A wrong address is not remembered, and a second update changes nothing.
  await students.onMain.expectFailure("update nowhere", /cannot fetch the branch main of nowhere.*Nothing was changed/)
  await students.onMain.expectSuccess("update", "Nothing new")
})

test("a correction that cannot be applied is named, and so is a new file whose name is taken", async () => {
  const teacher = cloneOf(newKit, "another course")
  const student = cloneOf(teacher.path, "with an editor")
  const contract = "projects/04-the-log/contract.ts"

  student.write(contract, student.read(contract).replaceAll("  ", "\t"))
  student.write("questions.md", "the student's")

  teacher.write(contract, `${teacher.read(contract)}// corrected again\n`)
  teacher.write("questions.md", "the teacher's")
  publishSkeletons(teacher)

  const { out } = await student.workshop("update", teacher.path)

  expect(out).toMatch(/were kept:\s+projects\/04-the-log\/contract.ts\s+questions.md\n/)
  expect(out).not.toContain("Nothing new")
  expect(student.read("questions.md")).toBe("the student's")
})

test("an update keeps the files that a student has added, and an edited one that the course removes", async () => {
  const teacher = cloneOf(newKit, "a course that removes a file")
  const student = cloneOf(teacher.path, "with new files")
  const removed = "projects/06-consensus/service.ts"
  const committed = ["projects/04-the-log/committed.ts", "docs/learn/my-notes.md", removed]
  const untracked = ["projects/04-the-log/untracked.ts", "notes/monday.txt"]
  const ignored = ["data/n1.journal", ".workshop/kept/04-the-log/monday/index.ts"]

  for (const path of committed) student.write(path, "mine")
  commitAll(student.path)
  for (const path of [...untracked, ...ignored]) student.write(path, "mine")

  rmSync(join(teacher.path, removed))
  teacher.write("projects/04-the-log/README.md", "corrected")
  publishSkeletons(teacher)
  expect((await student.workshop("update", teacher.path)).out).toContain("3 files updated")

  for (const path of [...committed, ...untracked, ...ignored]) expect(student.read(path), path).toBe("mine")
  for (const path of committed) expect(git(student.path, ["show", `HEAD:${path}`])).toBe("mine")
})

test("an update keeps work that is only in the last commit, only staged, or only on disk", async () => {
  const teacher = cloneOf(newKit, "a course with new skeletons")
  const student = cloneOf(teacher.path, "with work in three places")
  const inCommit = "projects/04-the-log/index.ts"
  const staged = "projects/05-log-replication/index.ts"
  const onDisk = "projects/07-leader-election/index.ts"

  student.write(inCommit, "mine")
  commitAll(student.path)
  git(student.path, ["checkout", "HEAD~", "--", inCommit])

  student.write(staged, "mine")
  git(student.path, ["add", staged])
  student.write(staged, teacher.read(staged))

  student.write(onDisk, "mine")

  for (const path of [inCommit, staged, onDisk]) appendFileSync(join(teacher.path, path), "// corrected\n")
  publishSkeletons(teacher)
  expect((await student.workshop("update", teacher.path)).out).toContain("Your work in them was kept")

  expect(git(student.path, ["show", `HEAD:${inCommit}`])).toBe("mine")
  expect(git(student.path, ["show", `:${staged}`])).toBe("mine")
  expect(student.read(onDisk)).toBe("mine")
})

test("an instructor who has tried a project in the kit is not told to commit it", async () => {
  const kit = cloneOf(newKit, "tried")
  kit.write(log, "// solved\n")

  await instructor.expectFailure(`kit ${kit.path} --update --ignore-changes`, /index.ts. Run git stash there/)
})

test("a solution that was released by mistake is not handed out with the next one", async () => {
  const kit = cloneOf(newKit, "mistyped")
  const releaseCommand = (n: number) => `kit ${kit.path} --with-reference ${n} --ignore-changes`
  await instructor.expectSuccess(releaseCommand(2), "project 2")

  const advice = /a solution to project 2, which is not committed. If .* run git stash --include-untracked/
  await instructor.expectFailure(releaseCommand(1), advice)
  await instructor.expectFailure(`kit ${kit.path} --update --ignore-changes`, advice)

  git(kit.path, ["reset", "--quiet", "--hard"]) // this leaves the new files behind
  await instructor.expectFailure(releaseCommand(1), advice)

  git(kit.path, ["stash", "--include-untracked"])
  await instructor.expectSuccess(releaseCommand(1), "project 1")
  expect(readKit(kit.path)?.released).toEqual([1])
  expect(existsSync(join(kit.path, "solutions/02-traffic-light"))).toBe(false)
})

test.skipIf(process.platform === "win32")("grade says that the class already has a solution", async () => {
  const host = join(tempFolder, "released.git")
  git(tempFolder, ["clone", "--quiet", "--bare", newKit, host])
  const kit = cloneOf(host, "released")
  releaseSolutions(kit.path, readKit(kit.path) ?? expect.fail("not a kit"), parseStages("4"))
  commitAll(kit.path)
  git(kit.path, ["push", "--quiet", "origin", "main", "main:ann"])

  const command = `grade ${kit.path} 4 --no-run --course ${join(tempFolder, "course")}`
  await instructor.expectSuccess(command, "the class already has the reference solution to project 4")
})

test.each(["--with-reference 1", "--update"])("kit %s does not write to a student's branch", async (option) => {
  const kit = cloneOf(newKit, `reading before ${option}`)
  git(kit.path, ["update-ref", "refs/remotes/origin/ann", "HEAD"])
  git(kit.path, ["switch", "--quiet", "ann"])

  const { code, err } = await instructor.workshop("kit", kit.path, ...wordsOf(option), "--ignore-changes")

  expect(code).toBe(1)
  expect(err).toContain("is on the branch ann")
})

test("a released solution is compared in the student's language", async () => {
  const student = cloneOf(newKit, "in Python")
  await student.expectSuccess("start 4 --language python", "the_log.py")
  releaseSolutions(student.path, readKit(student.path) ?? expect.fail("not a kit"), parseStages("4"))

  await student.expectSuccess("solution 4 --yes", "solutions/python/the_log.py")
  await student.expectSuccess("diff 4 --yes", "a/projects/python/the_log.py b/solutions/python/the_log.py")
})
