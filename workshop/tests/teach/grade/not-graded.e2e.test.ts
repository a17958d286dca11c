/**
 * Tests that a score depends only on the submission. If the grader or the machine is at fault, the project is
 * pending. A fault of the submission must always lead to a score instead.
 */
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { referenceSubmission } from "../../../teach/grade/run/reference-submission.ts"
import { openPrivate } from "../../../teach/grade/settings/private.ts"
import { writeFiles } from "../../../lib/files.ts"
import { parseStage } from "../../../course/stages.ts"
import { probeName } from "../../../test-runner/suite/protocol.ts"
import { parsePs } from "../../../test-runner/timeouts/processes.ts"
import { NotGraded } from "../../../test-runner/timeouts/watchdog.ts"
import { expectFailure } from "../../helpers/run-here.ts"
import { CourseFolder } from "../../helpers/course-folder.ts"
import { makeGrader, onlyTests } from "../../helpers/fixtures.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { studentFile } from "../../helpers/student-work.ts"
import { replaced } from "../../helpers/text.ts"

const stage = parseStage("4")
const index = "projects/04-the-log/index.ts"
const correct = studentFile(index)
const config = { timeLimits: { computing: 300, waiting: 300 }, thoroughness: 0.1 }

/** A correct project 4, with code that `lastIndex` runs first. Test 4a.3 calls it, and 4a.4 does not. */
function submissionThatRuns(code: string) {
  const text = correct.replace("  return log.base.index + log.entries.length\n", (line) => `${code}\n${line}`)
  return new Map([[index, Buffer.from(`import * as fs from "node:fs"\n${text}`)]])
}

/** Grades tests 4a.3 and 4a.4, and returns how each fails: `undefined` if it passes. */
async function failureKinds(code: string, { trust = false } = {}) {
  const tests = await makeGrader({ config, trust }).grade(stage, submissionThatRuns(code), onlyTests("4a.3", "4a.4"))
  return tests.map(({ failure }) => failure?.kind)
}

describe.skipIf(process.platform === "win32")("grading", () => {
  test("time in which a process is held back does not count", async () => {
    // A stopped process is treated like one that is waiting for a CPU core. It is stopped for five times its limit.
    const pause = `if (!globalThis.paused) { globalThis.paused = true
      process.getBuiltinModule("child_process").spawn("sh", ["-c", 'kill -STOP $PPID; sleep 1.5; kill -CONT $PPID; : > "$0"', MARKER])
      while (!fs.existsSync(MARKER)); }`.replaceAll("MARKER", JSON.stringify(join(makeFolder(), "resumed")))

    expect(await failureKinds(pause, { trust: true })).toEqual([undefined, undefined])
  })

  test("code that sleeps forever fails its own tests", async () => {
    const sleepForever = "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)"
    expect(await failureKinds(sleepForever)).toEqual(["cpu-timeout", undefined])
  })

  test("an infinite loop is reported with its line", async () => {
    const submission = submissionThatRuns("for (let i = 0; i < 1; ) {}")
    const line =
      String(submission.get(index))
        .split("\n")
        .findIndex((text) => text.startsWith("for (let")) + 1

    const tests = await makeGrader({ config }).grade(stage, submission, onlyTests("4a.3", "4a.4"))

    expect(tests.map(({ failure }) => failure?.location)).toEqual([{ file: index, line }, undefined])
  })

  test("code that ends its loop when it finds probes still fails", async () => {
    expect(await failureKinds(`while (!globalThis.${probeName});`)).toEqual(["cpu-timeout", undefined])
  })

  test("an infinite loop uses up the project's time, so the remaining tests fail", async () => {
    const tests = await makeGrader({ seconds: 1 }).grade(
      stage,
      submissionThatRuns("for (;;);"),
      onlyTests("4a.3", "4b.1"),
    )
    expect(tests.at(-1)).toMatchObject({ id: "4b.1", failure: { kind: "cpu-timeout" } })
  })

  // The process then either waits in vain or dies, depending on whether bubblewrap still holds the same pipe open.
  test("code that closes the input of its process still gets a score", async () => {
    const graded = makeGrader({ seconds: 1 }).grade(
      stage,
      submissionThatRuns("fs.closeSync(0)"),
      onlyTests("4a.3", "4b.1"),
    )
    await expect(graded).resolves.toHaveLength(2)
  })

  test("slow code that passes its required tests does not run out of time", async () => {
    const sleep = "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 300)"
    const files = new Map([[index, Buffer.from(`${sleep}\n${correct}`)]]) // it is loaded again for each test

    const tests = await makeGrader({ seconds: 2 }).grade(stage, files, (all) => all.slice(0, 9))
    expect(tests.filter(({ failure }) => failure)).toEqual([])
  })

  test("an infinite loop in one chapter does not use up the time of another", async () => {
    const path = "projects/11-the-rest-of-raft/backtracking.ts"
    const files = new Map(referenceSubmission(undefined))
    files.set(path, Buffer.from(replaced(studentFile(path), "const stepped", "for (;;);\nconst stepped")))

    // Each loop is stopped after 2 s. The project's time must be enough for loading it and for one loop, even on a slow
    // machine, but not for all four.
    const selected = onlyTests("11b.1", "11b.2", "11b.3", "11b.4", "11g.1")
    const tests = await makeGrader({ seconds: 7 }).grade(parseStage("11"), files, selected)

    expect(tests.map(({ failure }) => failure?.summary).join()).toMatch(/\b7 s\b/)
    expect(tests.at(-1)).toMatchObject({ id: "11g.1", failure: undefined })
  })

  test("a project cannot avoid being graded by claiming another language", async () => {
    const files = new Map([
      [index, Buffer.from(`/** Given. This project is in python: see projects/python/the_log.py. */`)],
    ])

    expect(await makeGrader().grade(stage, files, onlyTests("4a.1"))).toMatchObject([{ failure: { kind: "load" } }])
  })

  test("Python that is not trusted is pending: in the terminal, the scores and the exit code, and in the next run", async () => {
    const source = makeFolder({ "ann/projects/03-planning/index.ts": "" })
    writeFiles(join(source, "bo"), referenceSubmission("python"))
    const course = new CourseFolder()
    const advice = /"trusted".* - [0-9a-f]{16} # bo, project 4/

    await expectFailure(course.command(`${source} 4`), advice)
    await expectFailure(course.command(), advice)

    expect(course.read("out/grades.csv")).toContain("ann,,,0,0,10\r\nbo,,,pending,pending,10\r\n")
    expect(course.read("out/students/bo/feedback.md")).toMatch(/^# bo: pending(?![^]*trust)/)
  })

  test("a test that throws on the reference solution too gives no result", async () => {
    const test = `import { test, group } from "#suite"
      group("4p", "Own", () => test("4p.1", "x", { rules: [1] }, () => { throw new Error("the disk is full") }))`
    const grader = makeGrader({ private: openPrivate(makeFolder({ "tests/04-the-log/own.test.ts": test })) })

    const graded = grader.grade(stage, submissionThatRuns(""), onlyTests("4p.1"))
    await expect(graded).rejects.toThrow(NotGraded)
    await expect(graded).rejects.toThrow(/4p\.1.*the disk is full/)
  })
})

test("the output of macOS's and Linux's ps is read, with all descendants", () => {
  const text = `    1     0 Ss     9:00.00  1024 /sbin/launchd
   70     1 S+     0:01.25  2048 /usr/local/bin/node
   71    70 R     62:00.50  1024 /My Programs/python3
   72    71 D     01:00:02  1024 go\n`

  expect(parsePs(text, 70)).toEqual([
    { name: "/usr/local/bin/node", cpu: 1_250, precision: 10, memory: 2, isAsleep: true },
    { name: "/My Programs/python3", cpu: 3_720_500, precision: 10, memory: 1, isAsleep: false },
    { name: "go", cpu: 3_602_000, precision: 1000, memory: 1, isAsleep: false },
  ])
})
