/** Follows the commands in docs/teach/kit.md to the letter, for an instructor and for students with different kinds of repository. */
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, beforeAll, expect, test, vi } from "vitest"
import { writeFiles } from "../../lib/files.ts"
import { git } from "../../lib/git.ts"
import { recordSkeletons } from "../../course/skeletons.ts"
import { root } from "../../lib/root.ts"
import { addShared } from "../../run/language.ts"
import { Clone, Repository } from "../helpers/clone.ts"
import { wordsOf } from "../docs/shell.ts"

for (const name of ["AUTHOR_NAME", "AUTHOR_EMAIL", "COMMITTER_NAME", "COMMITTER_EMAIL"]) vi.stubEnv(`GIT_${name}`, "x")

const scratch = mkdtempSync(join(tmpdir(), "workshop-class-"))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))
const [address, course] = [join(scratch, "host.git"), join(scratch, "raft-course")]
const instructor = new Clone()

/** Runs the commands in the terminal blocks of a section of the guide. @returns their output */
async function follow(heading: string, person: Repository): Promise<string> {
  const sections = readFileSync(join(root, "docs/teach/kit.md"), "utf8").split(/^## /m)
  const commands = sections.find((section) => section.startsWith(heading))?.match(/(?<=^\$ ).*/gm) ?? []
  expect(commands).not.toEqual([])
  let output = ""
  for (const command of commands) {
    const places: Readonly<Record<string, string>> = {
      "../raft-course": course,
      "https://example.org/raft-course.git": address,
    }
    const [program, ...args] = wordsOf(command).map((word) => places[word] ?? word)
    if (program === "git") git(person.path, args)
    else {
      const { code, out, err } = await person.workshop(...args.slice(1))
      expect([command, code, err]).toEqual([command, 0, ""])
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
  git(scratch, ["clone", "--quiet", "--branch", "main", from, name])
  return new Repository(join(scratch, name))
}

const log = "projects/04-the-log/index.ts"
const corrected = [
  "04-the-log/README.md",
  "04-the-log/contract.ts",
  "05-log-replication/index.ts",
  "08-testing/given/random.ts",
]
let onBranch: Repository
let onMain: Repository
let fromTemplate: Repository
const all = (): readonly Repository[] => [onBranch, onMain, fromTemplate]

beforeAll(async () => {
  git(scratch, ["init", "--quiet", "--bare", address])
  await follow("Create a kit", instructor)
  onMain = cloneOf(address, "on main")

  fromTemplate = cloneOf(address, "from a template")
  rmSync(join(fromTemplate.path, ".git"), { recursive: true })
  git(fromTemplate.path, ["init", "--quiet", "--initial-branch", "main"])
  git(fromTemplate.path, ["remote", "add", "origin", join(scratch, "own.git")])
  addShared("python", fromTemplate.path)
  fromTemplate.write(log, "// from the start\n")
  commitAll(fromTemplate.path)
  fromTemplate.write("projects/python/the_log.py", "# staged\n")
  git(fromTemplate.path, ["add", "projects"])

  onBranch = cloneOf(address, "on a branch")
  git(onBranch.path, ["switch", "--quiet", "--create", "ann"])
  onBranch.write(log, "// committed\n")
  commitAll(onBranch.path)
  // She pushes to the course by mistake, and the instructor undoes it.
  git(onBranch.path, ["push", "--quiet", "origin", "ann:main"])
  git(course, ["pull", "--quiet"])
  git(course, ["revert", "--no-edit", "HEAD"])
  onBranch.write("README.md", "not committed\n")
})

test("a release reaches every student", async () => {
  expect(await follow("Release a solution", instructor)).not.toContain("out of date")
  for (const student of all()) {
    expect(await follow("What students do", student)).toContain("our solution to 4")
    expect(student.read("solutions/04-the-log/index.ts")).toContain("appendEntries")
  }
  expect(git(onMain.path, ["rev-parse", "HEAD"])).toBe(git(address, ["rev-parse", "main"]))
})

test("an update brings specs, contracts and given files, and keeps what people wrote", async () => {
  for (const path of [...corrected, "04-the-log/index.ts"])
    appendFileSync(join(instructor.path, "projects", path), "// corrected\n")
  appendFileSync(join(instructor.path, "workshop/languages/python/main.py"), "# corrected\n")
  appendFileSync(join(instructor.path, "workshop/classroom/kit/files/README.md.in"), "corrected\n")
  rmSync(join(instructor.path, "docs/scenes/matching.json"))
  appendFileSync(join(instructor.path, "projects/06-consensus/service.ts"), "// corrected\n")
  instructor.solve("07-leader-election")
  await instructor.prints(`kit ${course} --update`, 2, /old ones: .*04-the-log\/README.md .*run: npm run skeletons/)
  recordSkeletons(instructor.path, [])
  await instructor.prints(`kit ${course} --with-reference 4`, 0, "The rest of the kit is out of date")
  writeFiles(course, [
    ["notes.md", "the instructor's"],
    ["projects/06-consensus/service.ts", "// the instructor's"],
    ["projects/04-the-log/HINTS.md", "the instructor's"],
  ])
  commitAll(course)

  expect(await follow("Update a kit", instructor)).toMatch(
    /yours differ and were kept:\s+\S+service.ts\n[^]*own work.*\s+\S+07-leader/,
  )
  writeFiles(course, [["projects/06-consensus/service.ts", instructor.read("projects/06-consensus/service.ts")]])
  commitAll(course)
  git(course, ["push", "--quiet"])
  expect(readFileSync(join(course, "projects/07-leader-election/index.ts"), "utf8")).toContain("notImplemented(")
  for (const student of all()) {
    const output = await follow("What students do", student)
    for (const path of corrected) expect(student.read(`projects/${path}`)).toContain("// corrected")
    for (const path of ["notes.md", "projects/04-the-log/HINTS.md"]) expect(student.read(path)).toBe("the instructor's")
    expect(existsSync(join(student.path, "docs/scenes/matching.json"))).toBe(false)
    expect(student.read("kit.json")).toMatch(/"released": \[\s*4\s*\]/)
    expect(/yours differ and were kept:\s+README.md/.test(output)).toBe(student === onBranch)
    expect(/new skeleton.*\s+projects\/04-the-log\/index.ts/.test(output)).toBe(student !== onMain)
  }
  expect([onBranch.read(log), onBranch.read("README.md")]).toEqual(["// committed\n", "not committed\n"])
  expect(fromTemplate.read("projects/python/the_log.py")).toBe("# staged\n")
  expect(fromTemplate.read("projects/python/main.py")).toContain("# corrected")
  const states = all().map(({ path }) => git(path, ["status", "--porcelain"]))
  expect(states).toEqual(["M README.md", "", "M  projects/python/the_log.py"])
})

test("the board shows only the projects that a student has started, in a new clone of their repository too", async () => {
  const elsewhere = cloneOf(fromTemplate.path, "elsewhere")
  for (const student of [...all(), elsewhere]) {
    const started = (await student.workshop()).out.match(/\d+(?= .* started)/g) ?? []
    expect(started).toEqual(student === onMain ? [] : ["4"])
  }
})

test("a second update changes nothing; a wrong address is reported and not remembered", async () => {
  await onMain.prints("update nowhere", 1, /cannot fetch the branch main of nowhere.*Nothing was changed/)
  await onMain.prints("update", 0, "Nothing new")
})

test("a correction that cannot be applied is named, and so is a new file whose name is taken", async () => {
  const teacher = cloneOf(address, "another course")
  const student = cloneOf(teacher.path, "with an editor")
  const contract = "projects/04-the-log/contract.ts"
  student.write(contract, student.read(contract).replaceAll("  ", "\t"))
  student.write("questions.md", "the student's")
  teacher.write(contract, `${teacher.read(contract)}// corrected again\n`)
  teacher.write("questions.md", "the teacher's")
  commitAll(teacher.path)
  const { out } = await student.workshop("update", teacher.path)
  expect(out).toMatch(/were kept:\s+projects\/04-the-log\/contract.ts\s+questions.md\n/)
  expect(out).not.toContain("Nothing new")
  expect(student.read("questions.md")).toBe("the student's")
})
