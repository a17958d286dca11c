/**
 * Tests that `workshop test` and `workshop grade` agree on what a project may import and do. Both must accept the same
 * code, and refuse the same code at the same line. Otherwise, a project that passes on a student's machine could fail
 * in grading.
 */
import { rmSync, symlinkSync } from "node:fs"
import { devNull } from "node:os"
import { join } from "node:path"
import { afterAll, expect, onTestFinished, test } from "vitest"
import { referenceSubmission } from "../../../teach/grade/run/reference-submission.ts"
import { readSubmission } from "../../../teach/grade/collect/read-submission.ts"
import { toTestRecord } from "../../../teach/grade/run/test-records.ts"
import { SubmissionGrader } from "../../../teach/grade/run/submission-grader.ts"
import { parseStage } from "../../../course/stages.ts"
import { writeFiles } from "../../../lib/files.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { codeSourceFor, subjectFromFiles, type Subject } from "../../../test-runner/compile/code-source.ts"
import { SuiteRunner } from "../../../test-runner/run/suite-runner.ts"
import { computedImportAdvice } from "../../../test-runner/compile/only-resolved-imports.ts"
import { whyPathOrSizeIsRejected } from "../../../test-runner/sandbox/graded-files.ts"
import { builtInAdvice } from "../../../test-runner/suite/load-project.ts"
import { graderOptions, onlyTests } from "../../helpers/fixtures.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { expectFailure } from "../../helpers/run-here.ts"
import { correctLog } from "./uploads.ts"

const stage = parseStage("4")
const runner = new SuiteRunner({ isLikeGrader: true })
const grader = new SubmissionGrader(graderOptions)

afterAll(() => {
  runner.close()
  grader.close()
})

const projectFolder = "projects/04-the-log"
const helper = "export const one = 1"

/** The grader reads files of up to 250 kB. */
const tooManyBytes = 300_000

/** A correct project 4 with `code` in its second line, and helper files. One named `big.ts` is too large to grade. */
function projectWith(code: string, ...helpers: readonly string[]): Subject {
  const subject = subjectFromFiles("x", stage, new Map([[`${projectFolder}/index.ts`, `\n${code}\n${correctLog()}`]]))

  for (const file of helpers) {
    const text = file === "big.ts" ? helper.padEnd(tooManyBytes) : helper
    writeFiles(join(subject.sourceRoot, projectFolder), [[file, text]])
  }

  return subject
}

/** Runs one test as `workshop test` does. Returns its message, or "passed". */
async function runTest(subject: Subject, suiteRunner = runner): Promise<string> {
  const tests = await suiteRunner.test(stage, codeSourceFor(subject, stage, "mine"), {
    select: onlyTests("4a.1"),
    sourceMaps: true,
  })
  return tests.map((test) => toTestRecord(test).message ?? "passed").join()
}

/** Runs the same test as `workshop grade` does. */
async function runGrader(folder: string): Promise<string> {
  const tests = await grader.grade(stage, readSubmission({ folder }, [stage]).files, onlyTests("4a.1"))
  return tests.map((test) => toTestRecord(test).message ?? "passed").join()
}

test("both accept harmless modules, other spellings of a file's name, and temporary files", async () => {
  const code = String.raw`
    import all, { log, Console } from "node:console"; log(1); all.table([]); new Console(process.stdout).log(1)
    import "path/posix"; import "node:util/types"; import "stream/consumers"; import { z } from "zod/v4"; z.string()
    import "./util.ts"; import "./LIB/a.js"; import "./lib"; import "./caf\u00e9"
    import "./a.tsx"; import text from "./b.txt"; const sourceMappingURL = text.trim()
    import fs from "fs"; import os from "os"; fs.rmdirSync(fs.mkdtempSync(os.tmpdir() + "/a"))
    const saved = await fs.promises.open(fs.mkdtempSync(os.tmpdir() + "/a") + "/saved", "w")
    await saved.sync(); await saved.datasync(); await saved.close()
    globalThis.debug = process.env.DEBUG`
  const subject = projectWith(code, "Util.ts", "Lib/A.ts", "Lib/Index.ts", "cafe\u0301.ts", "a.tsx", "B.txt")

  expect(await runTest(subject)).toBe("passed")
  expect(await runGrader(subject.sourceRoot)).toBe("passed")
})

test.each<[code: string, named: string, ...helpers: string[]]>([
  ['import "node:v8"', "node:v8"],
  ['import "fast-check"', "zod"],
  ['import "#05-log-replication"', "projects/05-log-replication/index.ts is missing"],
  ['await import(["node", "os"].join(":"))', computedImportAdvice],
  ["await import(`./lib/${process.pid}.ts`)", computedImportAdvice, "lib/a.ts"],
  ['import "../../shared.ts"', "../../shared.ts", "../../shared.ts"],
  ['import "../my-raft/log.ts"', "capstone", "../my-raft/log.ts"],
  ['import "./big.ts"', "250 kB", "big.ts"],
  ['import "./a&b.ts"', "_./@()+,~-", "a&b.ts"],
  ['import "./helper"', ".json", "helper"],
  ['import "./node_modules/a.ts"', "./node_modules/a.ts", "node_modules/a.ts"],
  ["Array.prototype.last = () => 1", builtInAdvice],
  ['import fs from "node:fs"; fs.readFileSync(import.meta.filename)', "os.tmpdir()"],
])("both refuse %s, and name the line", async (code, named, ...helpers) => {
  const subject = projectWith(code, ...helpers)
  const fromTest = await runTest(subject)
  const fromGrade = await runGrader(subject.sourceRoot)

  expect(fromTest).toContain(named)
  for (const message of [fromTest, fromGrade]) expect(message).toContain(`${projectFolder}/index.ts:2`)
  for (const path of [courseRoot, ".workshop", "workshop-sandbox"]) expect(fromGrade).not.toContain(path)
})

test("both refuse a computed import in a file without an extension", async () => {
  const subject = projectWith('import "../lib/helper"')
  writeFiles(subject.sourceRoot, [["projects/lib/helper", "\nawait import(`../04-the-log/${process.pid}.ts`)"]])

  for (const message of [await runTest(subject), await runGrader(subject.sourceRoot)]) {
    expect(message).toContain(`projects/lib/helper:2: ${computedImportAdvice}`)
  }
})

test("both read a file as the type that its import names", async () => {
  const code = `
    import text from "./a.ts" with { type: "text" }; import bytes from "./a.ts" with { type: "bytes" }
    import list from "./list.txt" with { type: "json" }
    if (text !== ${JSON.stringify(helper)} || bytes.length !== text.length || list[0] !== 1) throw new Error()`
  const subject = projectWith(code, "a.ts")
  writeFiles(join(subject.sourceRoot, projectFolder), [["list.txt", "[1]"]])

  expect(await runTest(subject)).toBe("passed")
  expect(await runGrader(subject.sourceRoot)).toBe("passed")
})

test("both let a project require a module that it also imports with import()", async () => {
  const subject = projectWith('import util from "./util.cjs"; util.inspect(await import("node:util"))')
  writeFiles(join(subject.sourceRoot, projectFolder), [["util.cjs", 'exports.inspect = require("util").inspect']])

  expect(await runTest(subject)).toBe("passed")
  expect(await runGrader(subject.sourceRoot)).toBe("passed")
})

test("both run a shared helper whose exports are not used", async () => {
  const subject = projectWith('import "../lib/all.ts"; if (!globalThis.hasRun) throw new Error("it has not run")')
  const helpers = { "all.ts": 'export * from "./one.ts"', "one.ts": `globalThis.hasRun = true\n${helper}` }
  writeFiles(join(subject.sourceRoot, "projects/lib"), Object.entries(helpers))

  expect(await runTest(subject)).toBe("passed")
  expect(await runGrader(subject.sourceRoot)).toBe("passed")
})

test("both refuse the same things at run time", async () => {
  const attempts = [
    "console.log = () => 1",
    'process.env.DEBUG = "1"',
    "inspect.colors.pink = [1, 2]",
    "process.umask()",
    'eval("1")',
    "RegExp.$1",
    'fs.readFileSync("package.json")',
    `await promises.appendFile(${JSON.stringify(devNull)}, "")`,
  ]
  const subject = projectWith(`
    import fs from "node:fs"; import promises from "node:fs/promises"; import { inspect } from "node:util"
    const worked = []
    ${attempts.map((code, i) => `try { ${code}; worked.push(${i}) } catch {}`).join("\n")}
    if (worked.length > 0) throw new Error("these worked: " + worked.join())`)

  expect(await runTest(subject)).toBe("passed")
  expect(await runGrader(subject.sourceRoot)).toBe("passed")

  const unrestricted = new SuiteRunner()
  onTestFinished(() => unrestricted.close())
  expect(await runTest(subject, unrestricted)).toContain(`these worked: ${[...attempts.keys()].join()}`)
})

const aboutLinks = whyPathOrSizeIsRejected("projects/link.ts", null) ?? expect.fail("a link is accepted")

test.each([
  ["link.ts", "real/a.ts", 'import "./link.ts"'],
  ["link", "real", 'import "./link/a.ts"'],
  ["index.ts", "real/a.ts", ""],
])("test refuses the link %s", async (link, target, code) => {
  const subject = projectWith(code, "real/a.ts")
  rmSync(join(subject.sourceRoot, projectFolder, link), { force: true })
  symlinkSync(target, join(subject.sourceRoot, projectFolder, link))

  const message = await runTest(subject)
  expect(message).toMatch(/index.ts:\d: /)
  expect(message).toContain(aboutLinks)
})

test("test refuses too many files, and a file in Python that the grader would not read", async () => {
  const manyFiles = Array.from({ length: 2_000 }, (_, i) => `${i}.ts`)
  expect(await runTest(projectWith("", ...manyFiles))).toContain("2000")

  const python = subjectFromFiles("x", stage, referenceSubmission("python"))
  symlinkSync("main.py", join(python.sourceRoot, "projects/python/helper.py"))
  expect(await runTest(python)).toMatch(/^projects\/python\/helper.py:1: /)
})

test("grade finds a project that is spelled with capital letters, and supplies its contract", async () => {
  const text = `export * from "./contract.ts"\n${correctLog()}`
  expect(await runGrader(makeFolder({ "Projects/04-The-Log/Index.ts": text }))).toBe("passed")
})

test("the command applies these rules", async () => {
  const { sourceRoot } = projectWith("Math.clamp = 1")
  await expectFailure(`test 4a.1 --subject ${sourceRoot}`, "index.ts:2")
})
