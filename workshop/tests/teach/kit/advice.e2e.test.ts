/** A kit without suites advises only commands that work in it. */
import { mkdtempSync, realpathSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, test } from "vitest"
import { needsSuites } from "../../../course/sealed/kit-commands.ts"
import { readSkeletons } from "../../../course/skeletons.ts"
import { firstStepPassage } from "../../../course/spec.ts"
import { plainFiles } from "../../../teach/kit/contents.ts"
import { withoutSuites } from "../../../teach/kit/without-suites.ts"
import { Repository, runToEnd, SharedClone } from "../../helpers/clone.ts"

const instructor = new SharedClone()
const scratch = mkdtempSync(join(realpathSync(tmpdir()), "workshop-kits-"))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

/** A command ends with its line, its sentence or its quotes. */
const advisedCommand = /(npx workshop(?: [\w/=-]+(?:\.\w+)?)+)(`? \(not in this kit)?/g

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
    expect(firstStep, path).toMatch(/write a test for it.*\$ npm test.*instructor's suite/s)
    expect(firstStep, path).not.toMatch(/the tests/)
  }
})

test.each(["tests", "tests,solutions"])("no command that a kit without %s advises refuses to run", async (omitted) => {
  const path = join(scratch, omitted)
  await instructor.expectSuccess(`kit ${path} --without ${omitted} --with-reference 2`, "")
  const student = new Repository(path)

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
    expect(await firstOutputOf(student, command), command).not.toMatch(/^workshop: .*this kit/m)
  }

  const { out: help } = await student.workshop("--help")
  expect(help).not.toMatch(/^ +(test|blame|hunt|play|exam) /m)
})
