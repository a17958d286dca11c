/**
 * Tests the kit: the repository that `workshop kit` makes for students, with the suites and solutions sealed (minified
 * and compressed).
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { basename, join } from "node:path"
import { afterAll, beforeAll, describe, expect, test } from "vitest"
import { capstone } from "../../../course/capstone.ts"
import { kit } from "../../../teach/commands/kit.ts"
import { readKit } from "../../../course/sealed/kit-info.ts"
import { filesIn, typeScriptFilesIn } from "../../../lib/files.ts"
import { freePort } from "../../../lib/ports.ts"
import { unseal } from "../../../course/sealed/seal.ts"
import { readSkeletons } from "../../../course/skeletons.ts"
import { stages } from "../../../course/stages.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { UsageError } from "../../../lib/usage-error.ts"
import { findLevel } from "../../../game/levels/index.ts"
import { gameFiles } from "../../../game/backend.ts"
import { raftText } from "../../../raft/loader/changed-rafts.ts"
import { labFiles } from "../../../lab/lab-files.ts"
import { newScene } from "../../../raft/scenes/scene.ts"
import { SharedClone, Terminal, type Repository } from "../../helpers/clone.ts"
import { unwrap } from "../../helpers/text.ts"
import { expectBookToWork } from "../../book/in-a-kit.ts"
import { linkProblems } from "../../docs/links.ts"
import { documents } from "../../../book/pages.ts"
import { tickets } from "../../../../tests/09-simulation/support/tickets.ts"
import { git } from "../../../lib/git.ts"
import { expectImportsToExist } from "./kit-imports.ts"
import { addPrivateFiles, findCopies, findLines, findPrivate, secretLines, type PublishedTexts } from "./leaks.ts"
import { studentsOf } from "./students.ts"

/** The repository of an instructor who has worked in `projects/`, and the kits made from it. */
const scratch = mkdtempSync(join(tmpdir(), "workshop-kits-"))
const instructor = new SharedClone()
const skeletons = readSkeletons()

/** The kit as it was made. Tests only read it: commands run in a copy from `newStudent`. */
const kitFolder = join(scratch, "kit")
let files: readonly string[]
let newStudent: () => Repository

beforeAll(async () => {
  addPrivateFiles(instructor)
  await instructor.expectSuccess(`kit ${kitFolder}`, "npm start")

  files = filesIn(".", kitFolder).filter((path) => !path.startsWith(".git/"))
  newStudent = await studentsOf(kitFolder)
})

afterAll(() => {
  rmSync(scratch, { recursive: true, force: true })
})

const read = (path: string): string => readFileSync(join(kitFolder, path), "utf8")

const commitsIn = (repository: string): readonly string[] => git(repository, ["log", "--format=%H"]).split("\n")

const plainTexts = (): PublishedTexts => new Map(files.map((path) => [path, read(path)]))

/** What a student finds who opens the sealed files. */
function unsealedTexts(): PublishedTexts {
  const texts = new Map<string, string>()

  for (const path of filesIn("sealed", kitFolder)) {
    const parts = unseal(readFileSync(join(kitFolder, path)))
    texts.set(path, Object.entries(parts).flat().join("\n"))
  }

  return texts
}

/**
 * Checks that no readable solution is left in a student's folder. A command compiles the sealed code into `.workshop`,
 * and must remove it when it ends.
 */
function expectNoSolutionOnDisk(student: Repository): void {
  const scripts = filesIn(".workshop", student.path).filter((path) => /\.[cm]?[jt]s$/.test(path))
  expect(scripts, "a command has run").toContain(".workshop/command/main.mjs")

  expect(scripts.filter((path) => !/^\.workshop\/(command|zod)\//.test(path))).toEqual([])
  expect(filesIn("solutions", student.path)).toEqual([])
}

describe("a kit", () => {
  test("describes its contents", () => {
    expect(JSON.parse(read("kit.json"))).toMatchObject({ suites: true, released: [] })
    expect(read("README.md")).toMatch(/workshop blame 5[^]*test 5 --on reference/)
    expect(read("README.md")).not.toContain("<!--")
  })

  // `update.e2e.test.ts` follows corrections all the way to the students, but in a kit without suites.
  test("keeps its sealed suites and solutions in an update", async () => {
    const { path } = newStudent()
    await instructor.expectSuccess(`kit ${path} --update`, "")

    expect(readKit(path)).toEqual(readKit(kitFolder))
    expect(filesIn("sealed", path)).toEqual(filesIn("sealed", kitFolder))
    expect(commitsIn(path)).toHaveLength(1)
  })

  test("has one commit and no uncommitted files", () => {
    expect(commitsIn(kitFolder)).toHaveLength(1)
    expect(git(kitFolder, ["status", "--porcelain"])).toBe("")
  })

  test("has the original skeletons and none of the instructor's work", () => {
    const projects = filesIn("projects", kitFolder)

    // A lesson names its review, but cannot link to it before it is released.
    const reviewLink = /\[([^\]]+)\]\(\.\.\/\.\.\/solutions\/reviews\/[^)]+\)/g
    const inWords = "$1 (in `solutions/reviews`, once your instructor has released it)"
    const expected = Object.entries(skeletons).map(([path, text]) => [path, text.replace(reviewLink, inWords)] as const)

    expect(Object.fromEntries(projects.map((path) => [path, read(path)]))).toEqual(Object.fromEntries(expected))
  })

  test("contains no line from a solution or a suite", () => {
    expect(
      files.filter((path) => /^(solutions|tests|workshop\/(teach|editor|maintenance|tests))\//.test(path)),
    ).toEqual([])

    expect(findCopies(plainTexts())).toEqual([])

    const secret = secretLines()
    expect(secret.size).toBeGreaterThan(5000)
    expect(findLines(plainTexts(), secret)).toEqual([])
  })

  test("has none of the instructor's private files, sealed or not", () => {
    expect(findPrivate(plainTexts())).toEqual([])
    expect(findPrivate(unsealedTexts())).toEqual([])
  })

  test("has no readable source in its sealed files, even when they are unsealed", () => {
    const unsealed = unsealedTexts()
    expect(unsealed.size).toBe(2 * stages.length + 1)

    const testFiles = typeScriptFilesIn("tests").filter((path) => path.endsWith(".test.ts"))
    const tracesOfSource = [...testFiles.map((path) => basename(path)), "/**", courseRoot, instructor.path]
    for (const [path, text] of unsealed) {
      const found = tracesOfSource.filter((trace) => text.includes(trace))
      expect(found, path).toEqual([])
    }

    // Only passages from solutions count here. The suites' tables of test cases are strings, which a minifier leaves as
    // they are.
    const fromSolutions = findCopies(unsealed).filter(({ source }) => source.startsWith("solutions/"))
    expect(fromSolutions).toEqual([])
  })
})

describe("in a kit", () => {
  test("all modules and packages that the command imports exist", () => {
    expectImportsToExist(kitFolder)
  })

  test("every program that its documents run through npx exists", () => {
    const { devDependencies } = JSON.parse(read("package.json")) as { devDependencies: object }
    const programs = ["workshop", "tsx", ...Object.keys(devDependencies).map((name) => name.split("/").at(-1))]

    const started = files
      .filter((path) => path.startsWith("docs/"))
      .flatMap((path) => [...read(path).matchAll(/\bnpx ([\w-]+)(.*)/g)])

    expect(started.map(([, name]) => name)).toContain("quint")

    // The capstone's page has the student write this file before they run it.
    const studentsShell = `${capstone.folder}/serve.ts`

    for (const [line, name = "", rest = ""] of started) {
      const paths = rest.match(/(?:workshop|docs|projects)\/[\w./-]+/g) ?? []
      const missing = paths.filter((path) => path !== studentsShell && !existsSync(join(kitFolder, path)))

      expect(programs, line).toContain(name)
      expect(missing, line).toEqual([])
    }
  })

  test("Quint's parser is pinned to a working version, and packages used only by maintainers are omitted", () => {
    const { overrides } = JSON.parse(read("package.json")) as { overrides?: object }
    const { packages } = JSON.parse(read("package-lock.json")) as { packages: Record<string, object> }

    expect(overrides).toMatchObject({ antlr4ts: "0.5.0-alpha.4" })
    expect(packages["node_modules/antlr4ts"]).toMatchObject({ version: "0.5.0-alpha.4" })
    expect(Object.keys(packages)).not.toContain("node_modules/reveal.js")
  })

  test("all links work", () => {
    const all = documents(kitFolder)

    expect(all.map(({ path }) => path)).toEqual(expect.arrayContaining(["AGENTS.md", "CLAUDE.md", "README.md"]))
    expect(linkProblems(all, kitFolder)).toEqual([])
  })
})

describe("a student", () => {
  test("passes with correct projects; optional functions fall back to the reference", async () => {
    const student = newStudent()
    await student.expectSuccess("", "npx workshop")

    student.solve("07-leader-election")
    await student.expectSuccess("test 7a.1 --on reference --json -", /"passed": 1, "failed": 0,/)

    // This student has not written the framing, which is optional, and which a server cannot do without.
    student.copyStudentWork("01-kv-server")
    await student.expectSuccess("test 1b.1 --json -", /"passed": 1, "failed": 0,/)

    expectNoSolutionOnDisk(student)
  })

  test("is sent to a challenge, wins it, and replays it on their own Raft; the browser gets no Raft", async () => {
    const student = newStudent()
    student.solve("04-the-log")
    await student.expectSuccess("test 4", "npx workshop play late-post")

    const server = new Terminal(student.start("play", "late-post", "--no-open", "--port", String(await freePort())))
    const address = await server.waitFor(/(http:\S+\/)play\.html#late-post/)

    const postToApi = async (kind: string): Promise<unknown> => {
      const body = JSON.stringify({ kind, level: "late-post", moves: findLevel("late-post")?.solution })
      const response = await fetch(`${address}api`, { method: "POST", body })
      return await response.json()
    }

    expect(await postToApi("won")).toEqual(["late-post"])
    expect(await postToApi("real")).toMatchObject({ broken: null })
    expect(await postToApi("yours")).toMatchObject({ outcome: "holds" })

    // Minifying keeps the names of a Raft's guards and triggers.
    const raftCode = /\b(olderTerm|advanceCommitIndex|becomeLeader)\b/
    expect(await raftText("reference")).toMatch(raftCode)

    const pages = [
      await gameFiles({ isStaticSite: false }),
      await labFiles({ scene: newScene(3), raft: "mine", isStaticSite: false }),
    ]
    for (const name of pages.flatMap((page) => [...page.keys()])) {
      const response = await fetch(address + name)
      expect(await response.text(), name).not.toMatch(raftCode)
    }
    expect((await fetch(`${address}raft-reference.js`)).status).toBe(404)

    await student.expectSuccess("", /✔ 4 The log[^✔]*★/)

    await server.end()
    expectNoSolutionOnDisk(student)
  })

  test("can read the book, whatever is in their code and their notes", async () => {
    const student = newStudent()
    await expectBookToWork(student)
    expectNoSolutionOnDisk(student)
  })

  test("can practise for an exam", async () => {
    const student = newStudent()
    const port = String(await freePort())
    const server = new Terminal(student.start("exam", "practice", "--questions", "1", "--no-open", "--port", port))
    const address = await server.waitFor(/(http:\S+seed=1)/)
    const page = await fetch(`${address}&1=deliver`)

    expect(await page.text()).toMatch(/0 of 8/)

    await server.end()
    expectNoSolutionOnDisk(student)
  })
})

test("a student runs the reference solutions and a planted bug, and then has no solution on disk", async () => {
  const student = newStudent()
  await student.expectSuccess("test 7a.1 --subject reference --json -", /"passed": 1, "failed": 0,/)
  await student.expectSuccess("search --subject reference --seed 1 --schedules 1", "1 schedule")
  await student.expectSuccess("run --subject reference docs/examples/04-five-messages.ts", "a gap: refused")
  await student.expectFailure("search --bug vote-twice", "Election Safety")

  expectNoSolutionOnDisk(student)
})

test("a student is told when a command is not in the kit", async () => {
  const student = newStudent()

  await student.expectUsageError("kit elsewhere --without tests", /^workshop: .*instructor/)
  await student.expectUsageError("exam make students.csv", /^workshop: .*instructor/)
  await student.expectSuccess("tutor", /AGENTS\.md\.\s*$/)
  expect(student.read(".vscode/settings.json")).toContain("inlineSuggest")
})

test("a student can hunt a ticket, about which no readable file has anything to say", async () => {
  const student = newStudent()
  student.edit("projects/09-simulation/nemesis.ts", /return notImplemented\("nemesisB".*/, "return () => []")

  const printed = await student.expectFailure("hunt B --seed 1 --hint", "term 1")
  expect(tickets.B.preconditions.some(({ hint }) => unwrap(printed).includes(hint))).toBe(true)

  const secrets = Object.values(tickets).flatMap(({ cause, invariant, preconditions }) => [
    cause,
    invariant.name,
    ...preconditions.map(({ hint }) => hint),
  ])

  // Some tickets use an ordinary planted bug. Its id gives the answer away only in a text about project 9's.
  const bugIds = Object.values(tickets).map(({ bug }) => bug)
  const ordinaryIds = bugIds.filter((id) => !id.includes("ticket"))

  function revealsTicket(text: string): boolean {
    if (secrets.some((secret) => text.includes(secret))) return true
    return /(ticket|hunt) [ABC]\b/.test(text) && ordinaryIds.some((id) => text.includes(id))
  }

  expect(files.filter((path) => revealsTicket(read(path)))).toEqual([])
})

test("a release adds the solution and changes nothing else, and only then can a student compare", async () => {
  const student = newStudent()
  student.write("projects/04-the-log/index.ts", "// mine\n")
  student.write("README.md", "# My own notes\n")
  await student.expectUsageError("diff 4 --yes", "project 4")

  await instructor.expectSuccess(`kit ${student.path} --with-reference 4`, "project 4")

  const released = ["04-the-log/index.ts", "go/the_log.go", "python/the_log.py", "reviews/04-the-log.md"]
  expect(filesIn(".", join(student.path, "solutions"))).toEqual(released)
  expect(student.read("projects/04-the-log/index.ts")).toBe("// mine\n")
  expect(student.read("README.md")).toBe("# My own notes\n")
  expect(commitsIn(student.path)).toHaveLength(1)

  await student.expectSuccess("solution 4 --yes", /solutions\/04-the-log\/index\.ts.*reviews\/04-the-log\.md/)
  await student.expectSuccess("diff 4 --yes", "-// mine")
})

test("the capstone works in a kit, and its answer comes with the last of projects 4 to 7", async () => {
  const student = newStudent()
  student.write(capstone.adapter, student.read(capstone.emptyAdapter))
  await student.expectFailure("search --milestone 2", "npx workshop lab failover")

  const answerFiles = () => filesIn("solutions", student.path).filter((path) => path.includes("my-raft"))
  await instructor.expectSuccess(`kit ${student.path} --with-reference 4,6,7`, "projects 4, 6 and 7")
  expect(answerFiles()).toEqual([])
  await student.expectUsageError("hunt 7", "not all released")

  git(student.path, ["add", "--all"])
  git(student.path, ["commit", "--message", "Release solutions"])
  await instructor.expectSuccess(`kit ${student.path} --with-reference 5`, "project 5")
  expect(answerFiles()).toEqual([...filesIn(capstone.solution), capstone.review])
  await student.expectFailure("hunt 7", "A write is gone")
})

test.each([
  [scratch, {}, scratch],
  [join(courseRoot, "inside"), {}, join(courseRoot, "inside")],
  [join(scratch, "new"), { without: "hints" }, "--without hints"],
  [join(scratch, "new"), { withReference: "4-2" }, /4.*2/],
  [join(scratch, "new"), { withReference: "12" }, "12"],
  [join(scratch, "new"), { update: true }, "kit.json"],
  [kitFolder, {}, "--with-reference N"],
  [kitFolder, { without: "tests" }, "--without"],
])("incorrect usage is reported: kit %s %o", async (folder, options, named) => {
  const attempt = kit(folder, options)

  await expect(attempt).rejects.toThrow(UsageError)
  await expect(attempt).rejects.toThrow(named)
  expect(existsSync(join(scratch, "new"))).toBe(false)
})
