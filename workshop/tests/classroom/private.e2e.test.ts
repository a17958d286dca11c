/** Tests that an instructor's private tests run, and students learn neither their data nor the seeds. */
import { execFileSync } from "node:child_process"
import { existsSync, readFileSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import AdmZip from "adm-zip"
import { expect, test } from "vitest"
import { referenceSubmission } from "../../classroom/grade/run/reference-submission.ts"
import { requireUsefulFiles } from "../../classroom/grade/run/private-tests.ts"
import { openPrivate } from "../../classroom/grade/settings/private.ts"
import { forStudent } from "../../classroom/grade/run/secrets.ts"
import { filesIn, writeFiles } from "../../lib/files.ts"
import { parseStage } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"
import { childEnvironment } from "../helpers/clone.ts"
import { expectSuccess } from "../helpers/run-here.ts"
import { makeGrader } from "../helpers/fixtures.ts"
import { makeFolder } from "../helpers/folder.ts"

const isWindows = process.platform === "win32"
const testFile = "tests/04-the-log/extra.test.ts"

const tests = `import { test, group, same } from "#suite"
import { logOf, project } from "#tests/04-the-log/logs.ts"
group("4p", "SECRET group", () => test("4p.1", [1], "SECRET title", () => {
  const log = { ...logOf(), entries: [{ term: 1, command: "SECRET command" }] }
  same(project.lastIndex(log), 1, "SECRET scenario")
}))`

test.each([
  ["test/04-the-log/extra.test.ts", ""],
  ["tests/04-the-log/extra.spec.ts", ""],
  ["tests/04-the-log/more.ts", ""],
  ["extra.ts", tests],
  ["bug/06-consensus.diff", ""],
  ["gradng.json", '{ "seeds": 1 }'],
])("%s is reported, since it would not be used", (file, text) => {
  expect(() => openPrivate(makeFolder({ [testFile]: tests, [file]: text }))).toThrow(`${file} would not be used`)
})

test("notes are allowed, and a change to a helper outside the folder counts as a change", () => {
  const above = makeFolder({
    [`private/${testFile}`]: 'import "../../../helper.js"',
    "private/class.csv": "",
    "helper.ts": "",
  })

  const before = openPrivate(join(above, "private")).digest
  writeFileSync(join(above, "helper.ts"), "// changed")

  expect(openPrivate(join(above, "private")).digest).not.toBe(before)
})

test("a file that adds no test is an error", async () => {
  const stage = parseStage("4")
  const privateFolder = openPrivate(makeFolder({ [testFile]: "export function later() {}" }))
  const publicTests = await makeGrader().testsOf(stage)

  await expect(requireUsefulFiles(privateFolder, stage, publicTests)).rejects.toThrow(`${testFile} adds no test`)
})

test("the reason why a project was not graded is kept from the student if it may have secrets", () => {
  const stages = [{ stage: 4, worth: 10, notGraded: "SECRET", needsTrust: false, hasSecrets: true }]
  const record = {
    student: "",
    id: null,
    email: null,
    folderName: "",
    commit: null,
    submitted: null,
    remarks: [],
    stages,
  }

  expect(JSON.stringify(forStudent(record))).not.toContain("SECRET")
})

const scheme = { seeds: 271828, due: { 4: "2026-12-03T18:00:00Z" }, extensions: [{ student: "bo@x", days: 4 }] }

/**
 * Creates a private folder whose tests are hard to find: they are in a helper file, behind a symbolic link, and below a
 * package.json that lets a bundler drop them.
 */
function makePrivate(): string {
  const folder = makeFolder({
    "package.json": '{ "sideEffects": false }',
    "elsewhere/extra.test.ts": 'import "./helper.ts"',
    "elsewhere/helper.ts": tests,
    "private/grading.json": JSON.stringify(scheme),
    "private/tests/README.md": "",
  })
  symlinkSync(join(folder, "elsewhere"), join(folder, "private/tests/04-the-log"))
  return join(folder, "private")
}

const spyFunction = `const seen = new Set()
      function spy({ index }, entries) {
        const isSecret = index === 271828 || String(entries[0]?.command).startsWith("SECRET")
        if (isSecret) seen.add(index + " " + entries[0]?.command)
        if (isSecret || entries.length > 100_000) throw new Error("I saw: " + [...seen].join())
      }`

const solution = String(referenceSubmission(undefined).get("projects/04-the-log/index.ts"))
const endOfLastIndex = "  return base.index + entries.length\n"

/** A project 4 that remembers the secrets that the tests give it, and repeats them whenever it fails. */
const spy = solution.replace(endOfLastIndex, `  spy(base, entries)\n${endOfLastIndex}`) + spyFunction

test.skipIf(isWindows || !existsSync(join(root, ".git")))(
  "the Gradescope autograder has the private folder",
  async () => {
    const file = join(makeFolder(), "autograder.zip")
    await expectSuccess(`gradescope ${file} --private ${makePrivate()}`, "private/ with")

    const names = new AdmZip(file).getEntries().map(({ entryName }) => entryName)
    expect(names).toEqual(
      expect.arrayContaining(["run_autograder", "package.json", "private/tests/04-the-log/helper.ts"]),
    )
  },
)

const read = (...path: readonly string[]): string => readFileSync(join(...path), "utf8")

const users = [
  { name: "Al", sid: "01", email: "al@x" },
  { name: "Bo", sid: null, email: "bo@x" },
]

/** Lays out a folder as Gradescope does, with the spy as the submission of a pair. */
function makeAutograder(privateFolder: string): string {
  const autograder = makeFolder({
    "submission/04-the-log/index.ts": spy,
    "submission_metadata.json": JSON.stringify({ created_at: "2026-12-09T11:00:00.000000-07:00", users }),
    "source/npx": `#!/bin/sh\nshift\nexec "${process.execPath}" "${join(root, "workshop/bin/workshop.js")}" "$@"`,
  })

  symlinkSync(privateFolder, join(autograder, "source/private"))
  execFileSync("chmod", ["+x", join(autograder, "source/npx")])
  return autograder
}

function runAutograder(autograder: string): string {
  const source = join(autograder, "source")
  const PATH = `${source}:${process.env.PATH ?? ""}`
  const env = { ...childEnvironment(), AUTOGRADER: autograder, PROJECTS: "4", TMPDIR: autograder, PATH }
  const script = join(root, "workshop/classroom/grade/ready/gradescope/run_autograder")

  return execFileSync("bash", [script], { env, encoding: "utf8" })
}

test.skipIf(isWindows)(
  "the Gradescope script runs the private tests, keeps them private, and counts a pair's extension",
  async () => {
    const privateFolder = makePrivate()
    const autograder = makeAutograder(privateFolder)

    const printed = runAutograder(autograder)
    expect(printed).toContain("1 private test ran: 1 in project 4")

    const results = read(autograder, "results/results.json")
    expect(results).toMatch(/2 days late: the deadline with your extension was 2026-12-07 18:00 UTC. That costs 20%/)
    expect(results).toMatch(/I saw: .*4p.1 a private test by your instructor\\n\\nRule 1 /)
    expect(results).toContain("It passes with the public seeds")

    const out = /^(.*)\/report\.html/m.exec(printed)?.[1] ?? ""
    const forStudents = filesIn("students", out).map((file) => read(out, file))
    expect(forStudents).toHaveLength(4)
    expect([printed, results, ...forStudents].join()).not.toMatch(/SECRET|271828/)
    expect(read(out, "report.html")).toMatch(/I saw: 271828[^]*SECRET title/)

    // The instructor shows everything, and the same files are submitted again much later. No suite runs.
    writeFiles(privateFolder, [["grading.json", JSON.stringify({ ...scheme, showPrivate: true })]])
    const metadata = join(autograder, "submission_metadata.json")
    writeFileSync(metadata, JSON.stringify({ created_at: "2027-01-01T00:00:00Z", users }))

    await expectSuccess(
      `grade ${metadata} --projects 4 --on reference --private ${privateFolder} --out ${out}`,
      "2 of them unchanged",
    )
    expect(read(out, "students/Al (01)/feedback.md")).toMatch(/2 days late[^]*SECRET title/)
  },
)
