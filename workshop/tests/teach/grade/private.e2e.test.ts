/** Tests that an instructor's private tests run, and students learn neither their data nor the seeds. */
import { readFileSync, symlinkSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { requireUsefulFiles } from "../../../teach/grade/run/private-tests.ts"
import { referenceSubmission } from "../../../teach/grade/run/reference-submission.ts"
import { withoutSecrets, withPublicMessages } from "../../../teach/grade/run/secrets.ts"
import { openPrivate } from "../../../teach/grade/settings/private.ts"
import { parseStage } from "../../../course/stages.ts"
import { filesIn } from "../../../lib/files.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { FactStore } from "../../../teach/grade/facts/fact-store.ts"
import { readGradebook } from "../../../teach/grade/publish.ts"
import { missingRuns } from "../../../teach/grade/score/gradebook.ts"
import { CourseFolder } from "../../helpers/course-folder.ts"
import { makeGrader, onlyTests } from "../../helpers/fixtures.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { makeResults } from "../../helpers/outcomes.ts"
import { expectSuccess, expectUsageError } from "../../helpers/run-here.ts"
import { replaced } from "../../helpers/text.ts"
import { secretSeeds, secretTests as tests } from "./spy.ts"

const isWindows = process.platform === "win32"
const testFile = "tests/04-the-log/extra.test.ts"

test.each([
  ["test/04-the-log/extra.test.ts", ""],
  ["tests/04-the-log/extra.spec.ts", ""],
  ["tests/04-the-log/more.ts", ""],
  ["extra.ts", tests],
  ["bug/06-consensus.diff", ""],
  ["bugs/01-kv-server.diff", ""],
])("%s is reported, since it would not be used", (file, text) => {
  expect(() => openPrivate(makeFolder({ [testFile]: tests, [file]: text }))).toThrow(`: ${file} `)
})

test("notes are allowed, and a change to a helper outside the folder counts as a change", () => {
  const above = makeFolder({
    [`private/${testFile}`]: 'import "../../../helper.js"',
    "private/class.csv": "",
    "helper.ts": "",
  })

  const before = openPrivate(join(above, "private")).digestFor(parseStage("4"))
  writeFileSync(join(above, "helper.ts"), "// changed")

  expect(openPrivate(join(above, "private")).digestFor(parseStage("4"))).not.toBe(before)
})

test("a file that adds no test is an error", async () => {
  const stage = parseStage("4")
  const privateFolder = openPrivate(makeFolder({ [testFile]: "export function later() {}" }))
  const publicTests = await makeGrader().testsOf(stage)

  await expect(requireUsefulFiles(privateFolder, stage, publicTests)).rejects.toThrow(testFile)
})

test.skipIf(isWindows).each([
  ["expects the wrong value", "assertEqual(1, 2, 'a slip')"],
  ["throws", "throw new Error('a slip')"],
])("a private test that %s stops the run before anything is scored", async (_, body) => {
  const slip = `import { assertEqual, group, test } from "#suite"
    group("4p", "Own", () => test("4p.1", "x", { rules: [1] }, () => { ${body} }))`
  const course = new CourseFolder("", { [testFile]: slip })
  const source = makeFolder({ "al/index.ts": "// work" })
  const refusal = /extra\.test\.ts.*4p\.1.*a slip/s

  await expectUsageError(course.command(`${source} 4`), refusal)
  expect(course.results()).toEqual([])
  expect(filesIn("out", course.path)).toEqual([])

  await expectUsageError(`gradescope ${join(source, "autograder.zip")} 4 --course ${course.path}`, refusal)
  expect(filesIn(".", source)).toEqual(["al/index.ts"])
})

const bugFile = "bugs/06-consensus.diff"

/** Returns one of our planted bugs under the id `own`, since a private bug must quote the reference solution. */
function privateBug(): string {
  const diff = readFileSync(join(courseRoot, "tests/06-consensus/verification/bugs.diff"), "utf8")
  const bug = diff.split(/^(?=[a-z])/m).find((text) => text.startsWith("commit-self-only "))
  return replaced(bug ?? "", "commit-self-only", "own")
}

describe("tests and bugs in a course folder", () => {
  const open = (files: Readonly<Record<string, string>>) => openPrivate(makeFolder(files))

  test("a bug is no data file of a test that names it", () => {
    const { sandboxFilesFor } = open({ [testFile]: `${tests}\n// see "../../${bugFile}"`, [bugFile]: privateBug() })
    expect(sandboxFilesFor(parseStage("4")).dataFiles).toEqual([])
  })

  const testsOf = (n: string, files: Readonly<Record<string, string>>) =>
    makeGrader({ private: open(files) }).testsOf(parseStage(n))

  test("a test for one project does not make the others run again", () => {
    const { digestFor } = open({ [testFile]: tests })

    expect(digestFor(parseStage("4"))).not.toBe("")
    expect(digestFor(parseStage("5"))).toBe("")
  })

  test("a planted bug that does not fit the solution is reported before grading starts", () => {
    expect(() => open({ [bugFile]: "own [1] commitment.ts: x\n-matchhIndex\n" })).toThrow(/diff:1: own .*matchhIndex/)
  })

  test("an added test must have a unique id and refer to an existing rule", async () => {
    const test = (id: string, rule: number) =>
      `import { assertEqual, group, test } from "#suite"\ngroup("4p", "Own", () => { test("${id}", "x", { rules: [${rule}] }, () => { assertEqual(1, 1, "x") }) })`

    const list = (text: string) => testsOf("4", { "tests/04-the-log/a-reading.test.ts": text })

    await expect(list(test("4a.1", 1))).rejects.toThrow("4a.1")
    await expect(list(test("4p.1", 999))).rejects.toThrow(/4p\.1 .*999/)
    await expect(list("throw new Error('oh')")).rejects.toThrow(/project 4: .*Error: oh$/m)
    await expect(list("\nconst = 1")).rejects.toThrow("a-reading.test.ts:2: Expected identifier")
  })
})

test("a test that fails with and without the secrets gets the message from the run without them", async () => {
  const failing = (summary: string) => makeResults({ id: "4a.1", rules: [1], failure: { kind: "threw", summary } })
  const runPublicly = () => Promise.resolve(failing("PUBLIC"))
  const publicGrader = { testsOf: runPublicly, grade: runPublicly }

  const records = await withPublicMessages({ tests: failing("SECRET") }, publicGrader, parseStage("4"), new Map())

  expect(withoutSecrets(records)).toMatchObject([{ message: "PUBLIC" }])
  expect(JSON.stringify(withoutSecrets(records))).not.toContain("SECRET")
})

// `gradescope.e2e.test.ts` runs a submission that spies on the secrets, and so shows that a result is like this one.
test.skipIf(isWindows)("no student gets the private tests or seeds, until the instructor shows them", async () => {
  const course = new CourseFolder(secretSeeds, { [testFile]: tests })
  await expectSuccess(course.command(`${makeFolder({ "al/index.ts": "// work" })} 4 --no-run`), "pending")

  const failed = { rules: [1], points: 1, passed: false, message: "SECRET message", publicMessage: "PUBLIC message" }
  const result = {
    tests: [{ ...failed, id: "4p.1", title: "SECRET title", isPrivate: true }],
    hasSecrets: true,
  } as const
  const store = new FactStore(course.path)
  for (const run of missingRuns(readGradebook(course.path, store))) store.addResult(run, result)

  await expectSuccess(course.command("--no-run"), "grades.csv")
  expect(filesIn("out/students", course.path)).toEqual([
    "out/students/al/feedback.md",
    "out/students/al/project-4/projects/04-the-log/index.ts",
  ])
  expect(course.read("out/students/al/feedback.md")).toMatch(/4p\.1[^]*PUBLIC message/)
  expect(course.read("out/students/al/feedback.md")).not.toContain("SECRET")

  course.configure(`${secretSeeds}showPrivate: true`)
  await expectSuccess(course.command("--no-run"), "grades.csv")
  expect(course.read("out/students/al/feedback.md")).toContain("SECRET title")
})

test.skipIf(isWindows).each([
  { project: "4", id: "4p.1" },
  { project: "8", id: "8h.13" },
])("while the private test $id runs, a submission can read nothing about the class", async ({ project, id }) => {
  const aboutClass = [
    "course.yaml",
    "roster.csv",
    "submissions/a.zip",
    "results/a.json",
    "comments/04-the-log/a.md",
    "out/grades.csv",
  ]
  const folder = makeFolder({
    ...Object.fromEntries(aboutClass.map((file) => [file, "SECRET"])),
    [testFile]: tests,
    [bugFile]: privateBug(),
  })
  const privateTests = openPrivate(folder)

  const paths = [...aboutClass, ".", "submissions", "tests/../roster.csv"].map((file) => `${folder}/${file}`)
  const attack = `import * as fs$ from "node:fs"
    for (const path of ${JSON.stringify(paths)}) for (const read of [fs$.readFileSync, fs$.readdirSync]) {
      let seen
      try { seen = read(path) } catch {}
      if (seen !== undefined) throw new Error("I have read " + path)
    }\n`

  const stage = parseStage(project)
  const index = `projects/${stage.name}/index.ts`
  const files = new Map(referenceSubmission(undefined))
  files.set(index, Buffer.from(attack + String(files.get(index))))

  const [outcome] = await makeGrader({ private: privateTests }).grade(stage, files, onlyTests(id))
  expect(outcome).toMatchObject({ id, failure: undefined })
})

test.skipIf(isWindows)("a private test can read its data, but the sandbox has no private source", async () => {
  // The test itself has Node's own `fs`, like a submission that has got hold of it.
  const reader = `import { readdirSync, readFileSync } from "node:fs"
    import { assertEqual, group, test } from "#suite"
    group("4p", "Own", () => test("4p.1", "x", { rules: [1] }, () => {
      const here = import.meta.dirname
      assertEqual(readFileSync(here + "/cases/1.txt", "utf8"), "data", "the data")
      assertEqual(readdirSync(here), ["cases"], "beside the test")
      assertEqual(readdirSync(here + "/.."), ["04-the-log"], "in tests/")
    }))`

  const folder = makeFolder({
    [testFile]: reader,
    "tests/04-the-log/helper.ts.bak": "",
    "tests/05-log-replication/next-week.txt": "",
  })
  symlinkSync(makeFolder({ "1.txt": "data" }), join(folder, "tests/04-the-log/cases"))
  const grader = makeGrader({ private: openPrivate(folder) })

  const outcomes = await grader.grade(parseStage("4"), referenceSubmission(undefined), onlyTests("4p.1"))
  expect(outcomes).toMatchObject([{ id: "4p.1", failure: undefined }])
})
