/** Tests the kits without suites: one with sealed solutions, and a bare one, which has only released solutions. */
import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, describe, expect, test } from "vitest"
import { needsSuites } from "../../../course/sealed/kit-commands.ts"
import { readSkeletons } from "../../../course/skeletons.ts"
import { firstStepPassage } from "../../../course/spec.ts"
import { filesIn, writeFiles } from "../../../lib/files.ts"
import { git } from "../../../lib/git.ts"
import { memoize } from "../../../lib/memoize.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { documents } from "../../../book/pages.ts"
import { bookSources } from "../../../book/sources.ts"
import { plainFiles } from "../../../teach/kit/contents.ts"
import { withoutSuites } from "../../../teach/kit/without-suites.ts"
import { linkProblems } from "../../docs/links.ts"
import { runToEnd, type Repository } from "../../helpers/clone.ts"
import { Exported } from "../../helpers/exported.ts"
import { expectSuccess } from "../../helpers/run-here.ts"
import { studentProjectFiles } from "../../helpers/student-work.ts"
import { studentsOf } from "./students.ts"

const scratch = mkdtempSync(join(realpathSync(tmpdir()), "workshop-kits-"))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

/** Runs `workshop kit` in this repository, in which a student may have worked. */
async function runKit(folder: string, options: string): Promise<void> {
  await expectSuccess(`kit ${folder} ${options} --ignore-changes`, folder)
}

const studentsWithout = memoize(async (omitted: string) => {
  await runKit(join(scratch, omitted), `--without ${omitted} --with-reference 2`)
  return await studentsOf(join(scratch, omitted))
})

async function newStudent(omitted: string): Promise<Repository> {
  const copyKit = await studentsWithout(omitted)
  return copyKit()
}

const sealed = "tests"
const bare = "tests,solutions"

/** The start of an error about something that the kit lacks. */
const refusal = /^workshop: .*\bkit\b/m

/** A command ends with its line, its sentence or its quotes. */
const advisedCommand = /(npx workshop(?: [\w/=-]+(?:\.\w+)?)+)(`? \([^)]*\bkit\b)?/g

/** The commands in a text, without those of which it says that the kit lacks them. */
function adviceIn(text: string): readonly string[] {
  return [...text.matchAll(advisedCommand)].flatMap(([, command = "", note]) => (note === undefined ? [command] : []))
}

/** What a command prints first. It is then stopped, since a server or a search would go on. */
async function firstOutputOf(student: Repository, command: string): Promise<string> {
  const args = command.split(" ").slice(2)
  const opensBrowser = ["lab", "play"].includes(args[0] ?? "")

  const child = student.start(...args, ...(opensBrowser ? ["--no-open"] : []))
  child.stdout?.once("data", () => child.kill("SIGINT"))

  const { out, err } = await runToEnd(child)
  return out + err
}

test("no page or skeleton advises a command that needs the suites", () => {
  for (const [path, text] of plainFiles({ suites: false, references: true })) {
    const isRead = /\.md$|^(projects|docs\/examples)\/.*\.ts$/.test(path)
    if (isRead) expect(adviceIn(String(text)).filter(needsSuites), path).toEqual([])
  }
})

test("each first step asks for a test of the student's own, and no line of a lesson moves", () => {
  for (const [path, text] of Object.entries(readSkeletons())) {
    const adapted = withoutSuites(path, text)
    expect(adapted.split("\n"), path).toHaveLength(text.split("\n").length)

    const [firstStep] = firstStepPassage.exec(adapted) ?? []
    if (firstStep === undefined) continue
    expect(firstStep, path).toMatch(/docs\/learn\/own-tests\.md.*\$ npm test.*instructor/s)
    expect(firstStep, path).not.toMatch(/the tests/)
  }
})

test.each([sealed, bare])("no command that a kit without %s advises refuses to run", async (omitted) => {
  const student = await newStudent(omitted)
  await student.expectUsageError("test 1", refusal)

  const advised = new Set<string>()
  async function collectFrom(...args: readonly string[]): Promise<void> {
    const { out, err } = await student.workshop(...args)
    for (const command of adviceIn(out + err)) advised.add(command)
  }

  await collectFrom()
  await collectFrom("search", "--help")
  await collectFrom("reset", "4", "--yes") // this must not bring back the lesson of a kit with suites
  await collectFrom("start", "4")
  student.write("projects/04-the-log/index.ts", `${student.read("projects/04-the-log/index.ts")}// begun\n`)
  await collectFrom()
  expect(advised).toContain("npx workshop start 5")

  // The book takes long to build, and has tests of its own.
  for (const command of [...advised].filter((each) => !each.includes(" book"))) {
    expect(await firstOutputOf(student, command), command).not.toMatch(refusal)
  }

  const { out: help } = await student.workshop("--help")
  expect(help).not.toMatch(/^ +(test|blame|hunt|play|exam) /m)
})

test("without solutions, search --project 11 says what the kit lacks", async () => {
  const student = await newStudent(bare)
  student.fillStub("projects/11-the-rest-of-raft/reads.ts", "reads: read", "undefined")

  await student.expectUsageError("search --project 11", "not in this kit: the reference solution to project 11")
})

describe("with sealed solutions", () => {
  // Such a kit has no ready-made bundles of `solutions/tools/`, and must build them from its solutions.
  test("the fuzzer and the hunts load", async () => {
    const student = await newStudent(sealed)
    await student.expectSuccess("simulate --subject reference --faults nemesis", "nemesis")
  })

  test("they run in a student's test, but are exported only after their release", async () => {
    const student = await newStudent(sealed)
    writeFiles(student.path, studentProjectFiles())
    const usesOptional = `import { expect, test } from "vitest"
      import { encode } from "#01-kv-server"
      test("encode", () => expect(encode({ type: "null" }).length).toBe(5))`
    student.write("projects/01-kv-server/resp.test.ts", usesOptional)

    const { out, err } = await runToEnd(student.startVitest("run", "projects"))
    expect(out, err).toMatch(/Tests +1 passed/)

    const exported = new Exported()
    await student.expectFailure(`export ${exported.path}`, /projects 1, 3, 9 and 10.* project 10: .*handleAll/)
    expect(exported.files()).toEqual([])
    expect(readFileSync(join(courseRoot, "docs/teach/kit.md"), "utf8")).toContain("projects 1, 3, 9 and 10")

    await runKit(student.path, "--with-reference 1,3,9,10")
    await student.expectSuccess(`export ${exported.path}`, "npm")
    expect(exported.read("projects/10-the-system/replica.reference.ts")).toContain("handleAll")

    // Project 8 is not released, so only the student's own fuzzer comes along.
    expect(exported.files().filter((file) => /fuzz|tools|08.*reference/.test(file))).toEqual([
      "test/own-fuzzer.test.ts",
    ])
    expect(exported.read("package.json") + exported.read("README.md")).not.toMatch(/test\/(fuzz|simulate)/)
    expect(exported.read("README.md")).toContain("project 8")

    git(student.path, ["add", "solutions", "kit.json"])
    git(student.path, ["commit", "--message", "Release solutions"])
    await runKit(student.path, "--with-reference 8")

    const withFuzzer = new Exported()
    await student.expectSuccess(`export ${withFuzzer.path}`, "npm")
    withFuzzer.install()
    await withFuzzer.expectSuccess("npm run fuzz -- --seed 1 --runs 10")
  })
})

describe("in a bare kit", () => {
  test("a student is told what only the instructor has, and exports no stubs in its place", async () => {
    const student = await newStudent(bare)
    expect(filesIn("sealed", student.path)).toEqual([])
    expect(readdirSync(join(student.path, "solutions"))).toEqual(["02-traffic-light", "python", "reviews"])
    expect(student.read("README.md")).toContain("npm test")
    expect(student.read("README.md")).not.toMatch(/workshop (test|blame) \d|<!--/)

    expect(await student.expectSuccess("", "npx workshop book")).not.toContain("npx workshop start 4")
    await student.expectSuccess("start 5", "projects 3 and 4")
    await student.expectUsageError("play late-post", "lab/play.html#late-post")
    await student.expectUsageError("search --bug commit-old-term", refusal)
    await student.expectUsageError("simulate --subject reference", "projects 3 to 7")

    student.solve("04-the-log")
    await student.expectUsageError("search", "projects 3, 5, 6 and 7")

    writeFiles(student.path, studentProjectFiles())
    await student.expectFailure(`export ${new Exported().path}`, /project 3: .*parseCluster/)
  })

  test("a release brings the reviews, the tools, and a solution in the student's language", async () => {
    const student = await newStudent(bare)
    const review = "solutions/reviews/05-log-replication.md"
    expect(bookSources(student.path).has(review)).toBe(false)

    await runKit(student.path, "--with-reference 3-9")
    expect(bookSources(student.path).has(review)).toBe(true)
    expect(linkProblems(documents(student.path), student.path)).toEqual([])
    await student.expectSuccess("simulate --subject reference --faults nemesis", "nemesis")

    await student.expectSuccess("start 4 --language python", "the_log.py")
    await student.expectSuccess("solution 4 --yes", "solutions/python/the_log.py")
    await student.expectSuccess("diff 4 --yes", "a/projects/python/the_log.py b/solutions/python/the_log.py")
  })
})
