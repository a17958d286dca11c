/**
 * Tests making and updating a kit. It follows the commands in docs/teach/kit.md, for an instructor and for students
 * with different kinds of repository. `kept-work.e2e.test.ts` has more cases of what an update must keep.
 */
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, test } from "vitest"
import { readKit } from "../../course/sealed/kit-info.ts"
import { writeFiles } from "../../lib/files.ts"
import { git } from "../../lib/git.ts"
import { recordSkeletons } from "../../teach/skeletons/write-record.ts"
import { courseRoot } from "../../lib/roots.ts"
import { addLanguageSupport } from "../../course/language-files.ts"
import { SharedClone, Repository } from "../helpers/clone.ts"
import { linkPackages } from "../helpers/copy-course.ts"
import { wordsOf } from "../docs/shell.ts"

const tempFolder = mkdtempSync(join(tmpdir(), "workshop-class-"))
afterAll(() => rmSync(tempFolder, { recursive: true, force: true }))

// The shared repository, the instructor's kit, and the instructor's full repository.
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
 * @param options  these are added to each command of the workshop
 * @returns their output
 */
async function followGuide(heading: string, person: Repository, ...options: readonly string[]): Promise<string> {
  const sections = readFileSync(join(courseRoot, "docs/teach/kit.md"), "utf8").split(/^## /m)
  const section = sections.find((text) => text.startsWith(heading))
  const commands = section?.match(/(?<=^\$ ).*/gm) ?? []
  expect(commands).not.toEqual([])

  let output = ""
  for (const command of commands) {
    const [program, ...args] = wordsOf(command).map((word) => substitutions[word] ?? word)
    if (program === "git") {
      git(person.path, args)
    } else {
      const { code, out, err } = await person.workshop(...args.slice(1), ...options)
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

function cloneOf(from: string, name: string): Repository {
  git(tempFolder, ["clone", "--quiet", "--branch", "main", from, name])
  linkPackages(join(tempFolder, name))
  return new Repository(join(tempFolder, name))
}

const log = "projects/04-the-log/index.ts"
const solution = "solutions/04-the-log/index.ts"

const corrected = [
  "04-the-log/README.md",
  "04-the-log/contract.ts",
  "05-log-replication/index.ts",
  "08-testing/given/random.ts",
]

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
  expect(await followGuide("Release a solution", instructor)).not.toContain("--update")
  for (const student of Object.values(students)) {
    expect(await followGuide("What students do", student)).toMatch(/\b4\b.*solutions\//)
    expect(student.read(solution)).toBe(instructor.read(solution))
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
    /04-the-log\/README.md .*--ignore-changes.*npm run skeletons FILE/,
  )
  recordSkeletons(instructor.path, [])
  await instructor.expectSuccess(`kit ${course} --with-reference 4`, `npx workshop kit ${course} --update`)

  writeFiles(course, [
    ["notes.md", "the instructor's"],
    ["projects/06-consensus/service.ts", "// the instructor's"],
    ["projects/04-the-log/HINTS.md", "the instructor's"],
  ])
  commitAll(course)

  expect(await followGuide("Update a kit", instructor)).toMatch(
    /^ +\S+service\.ts\n[^]*git checkout[^]*^ +\S+07-leader/m,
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
    expect(readKit(student.path)).toMatchObject({ suites: false, released: [4] })

    const keptOwnReadme = /^ +README\.md\n[^]*git checkout/m.test(output)
    const keptOwnLog = /^ +projects\/04-the-log\/index\.ts\n[^]*git show/m.test(output)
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
  // Sealing the suites would take longer than all the rest, and `kit.e2e.test.ts` does that.
  git(tempFolder, ["init", "--quiet", "--bare", address])
  await followGuide("Create a kit", instructor, "--without", "tests")

  const students = enrolStudents()
  await expectReleaseToArrive(students)

  await publishCorrections()
  await expectCorrectionsToArrive(students)
  await expectOverviewsToShowOwnWork(students)

  // A wrong address is not remembered, and a second update changes nothing.
  const { onMain } = students
  const head = git(onMain.path, ["rev-parse", "HEAD"])
  await onMain.expectFailure("update nowhere", "nowhere")
  await onMain.expectSuccess("update", address)
  expect(git(onMain.path, ["rev-parse", "HEAD"])).toBe(head)
})
