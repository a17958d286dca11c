/** Tests for grading a class, including the instructor's private folder. */
import { cpSync, rmSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import { gradeSubmissions } from "../../classroom/grade/grading.ts"
import { markOf, readScheme } from "../../classroom/grade/score/points.ts"
import { referenceSubmission } from "../../classroom/grade/run/reference-submission.ts"
import { nothingPrivate, openPrivate } from "../../classroom/grade/settings/private.ts"
import { allRecords, isGraded } from "../../classroom/grade/run/test-records.ts"
import { readSubmission } from "../../classroom/grade/collect/read-submission.ts"
import { optionalRules } from "../../course/required.ts"
import { readSpec } from "../../course/spec.ts"
import { parseStage, parseStages } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"
import { graderOptions, makeGrader, onlyTests } from "../helpers/fixtures.ts"
import { makeFolder } from "../helpers/folder.ts"

describe("an instructor's private folder", () => {
  const open = (files: Readonly<Record<string, string>>) => openPrivate(makeFolder(files))

  const testsOf = (n: string, files: Readonly<Record<string, string>>) =>
    makeGrader({ private: open(files) }).testsOf(parseStage(n))

  test("files that would be ignored are reported", () => {
    expect(() => open({ "tests/4-the-log/a.test.ts": "" })).toThrow("tests/4-the-log/a.test.ts would not be used")
    expect(() => open({ "bugs/01-kv-server.diff": "" })).toThrow("would not be used")
    expect(() => open({})).toThrow("no usable files")
  })

  test("the folder checks/ of release 5 gets an error that says what it is called now", () => {
    const files = { "grading.json": "{}", "checks/04-the-log/a.test.ts": "" }

    expect(() => open(files)).toThrow(/checks\/ is now called tests\/.*renumbering\.md/)
  })

  test("changing points or deadlines does not invalidate results", () => {
    expect(open({ "grading.json": "{}" }).digest).toBe(nothingPrivate.digest)

    const scheme = (text: string) => readScheme(makeFolder({ "grading.json": text }))
    expect(scheme('{ "worth": { "7": 20 } }')).toMatchObject({ worth: { 7: 20 }, further: 20 })
    expect(() => scheme('{ "worth": { "12": 20 } }')).toThrow(/grading.json: .*"12"\n.*worth/)
    expect(() => scheme("{")).toThrow("grading.json: invalid JSON")
  })

  test("a planted bug adds a test; an invalid one is reported before grading starts", async () => {
    const lineOfSolution =
      "    const has = (server: string) => server === node.id || (node.matchIndex[server] ?? 0) >= n"
    const bugs = (text: string) => ({ "bugs/06-consensus.diff": text })
    const bug = (id: string, line: string, replacement = "const has = () => true") =>
      bugs(`${id} [1] commitment.ts: x\n-${line}\n+${replacement}\n`)

    const tests = await testsOf("8", bug("own", lineOfSolution))
    expect(tests.map(({ id }) => id)).toContain("8h.13")

    expect(() => open(bug("own", "matchhIndex"))).toThrow(/own does not fit solutions.*not have the line "matchhIndex"/)
    expect(() => open(bug("own", lineOfSolution, "const has = () => ture"))).toThrow(
      /bugs\/06-consensus\.diff:1: own .* uses the undefined name `ture`/,
    )
    expect(() => open(bug("commit-old-term", lineOfSolution))).toThrow("the id commit-old-term is taken")
    expect(() => open(bugs("-what is left out"))).toThrow("06-consensus.diff:1: expected")
    expect(() => open(bugs("own [1] x\n?"))).toThrow(
      "06-consensus.diff:2: expected a line that begins with -, + or a space",
    )
  })

  test("an added test must have a unique id and refer to an existing rule", async () => {
    const test = (id: string, rule: number) =>
      `import { test, group, same } from "#suite"\ngroup("4p", "Own", () => { test("${id}", [${rule}], "x", () => { same(1, 1, "x") }) })`

    const list = (text: string) => testsOf("4", { "tests/04-the-log/a-reading.test.ts": text })

    const tests = await list(test("4p.1", 1))
    expect(tests.at(-1)?.id).toBe("4p.1")

    await expect(list(test("4a.1", 1))).rejects.toThrow(/two tests have the id 4a\.1[^]*renumbering\.md/)
    await expect(list(test("4p.1", 999))).rejects.toThrow(/test 4p.1 .* rule 999/)
    await expect(list("throw new Error('oh')")).rejects.toThrow(/project 4: the suite does not load: Error: oh$/m)
    await expect(list("\nconst = 1")).rejects.toThrow(/reading.test.ts:2: Expected identifier .* \(a syntax error\)$/m)
  })
})

test.each(["1", "5"])(
  "in the sandbox, the reference solution to project %s passes a test from each group",
  async (n) => {
    const stage = parseStage(n)
    const { files } = readSubmission({ folder: join(root, "solutions") }, [stage])
    const tests = await makeGrader().grade(stage, files, (all) => all.filter(({ id }) => id.endsWith(".1")))

    expect(tests.filter(({ failure }) => failure)).toEqual([])
  },
)

test("in the sandbox, where built-ins are frozen, the reference client passes the tests that replace clocks and timers", async () => {
  const tests = await makeGrader().grade(
    parseStage("10"),
    referenceSubmission(undefined),
    onlyTests("10f.12", "10f.14"),
  )
  expect(tests.map(({ failure }) => failure)).toEqual([undefined, undefined])
})

test("in the sandbox, a server that hangs up properly passes the tests that speed up its timers and block its writes", async () => {
  const tests = await makeGrader().grade(
    parseStage("1"),
    referenceSubmission(undefined),
    onlyTests("1b.23", "1b.25", "1b.26"),
  )
  expect(tests.map(({ failure }) => failure)).toEqual([undefined, undefined, undefined])
})

test("a suite that loads Rafts works in the sandbox", async () => {
  const tests = await makeGrader().grade(parseStage("8"), referenceSubmission(undefined), onlyTests("8h.1"))
  expect(tests).toMatchObject([{ id: "8h.1", failure: undefined }])
})

test("in the sandbox, the reference solutions get all points and skeletons get none; earlier results are kept", async () => {
  const scratch = makeFolder()
  const submissions = ["solutions", "projects"].map((student) => {
    const folder = join(scratch, "class", student)
    // Students usually omit `not-implemented.ts`.
    for (const { name } of [parseStage("2"), parseStage("4")]) {
      cpSync(join(root, student, name), join(folder, "projects", name), { recursive: true })
    }
    return { student, id: null, email: null, folderName: student, folder, submitted: null }
  })

  const out = join(scratch, "grades")
  const wasUnchanged: boolean[] = []

  /** Grades one project, and returns each student's scores in all projects graded so far. */
  async function grade(project: string, { worth = 10, students = submissions } = {}) {
    const scheme = { ...readScheme(), worth: { [project]: worth } }
    const options = { ...graderOptions, submissions: students, out, jobs: 1, scheme, stages: parseStages(project) }

    await gradeSubmissions({ ...options, on: "reference", trusted: [] }, ({ isUnchanged }) =>
      wasUnchanged.push(isUnchanged),
    )

    return allRecords(out).map(({ student, stages }) => ({
      student,
      marks: stages.filter(isGraded).map(({ mark }) => mark),
    }))
  }

  expect(await grade("4")).toEqual([
    { student: "projects", marks: [0] },
    { student: "solutions", marks: [10] },
  ])

  expect(await grade("4", { worth: 20 })).toContainEqual({ student: "solutions", marks: [20] })
  expect(wasUnchanged, "changing the points does not rerun the tests").toEqual([false, false, true, true])

  rmSync(join(scratch, "class/solutions/projects/04-the-log/index.ts"))
  expect(await grade("2", { students: submissions.slice(0, 1) })).toEqual([
    { student: "projects", marks: [0] },
    { student: "solutions", marks: [12, 20] },
  ])
})

test("tests that a do-nothing project passes earn no points on their own", () => {
  const marks = (...passing: readonly string[]): number => {
    const ids = ["4d.2", "4c.1", "4c.2", "4d.1"]
    const tests = ids.map((id) => ({ id, title: "", rules: [7], points: 1, passed: passing.includes(id) }))
    return markOf(parseStage("4"), tests, null, readScheme()).points
  }

  expect(marks("4c.1", "4c.2")).toBe(0)
  expect(marks("4c.1", "4d.1")).toBe(1)
  expect(marks("4d.2", "4c.1")).toBe(2)
})

test("a function that rejects everything earns no points", () => {
  const marks = (...passing: readonly string[]): number => {
    const ids = ["8b.1", "8b.2", "8b.15", "8b.16"]
    const tests = ids.map((id) => ({ id, title: "", rules: [12], points: 1, passed: passing.includes(id) }))
    return markOf(parseStage("8"), tests, null, readScheme()).points
  }

  expect(marks("8b.2", "8b.15", "8b.16")).toBe(0)
  expect(marks("8b.1", "8b.2")).toBe(2)
})

test("the required tests earn the full score, optional ones earn a bonus, and each day late costs points", () => {
  const planning = parseStage("3")
  const ids = readSpec(planning).rules.map(({ number }) => number)
  const isRequired = (rule: number) => !optionalRules(readSpec(planning)).has(rule)

  const marks = (isRight: (rule: number) => boolean, submitted: string | null = null) => {
    const tests = ids.map((n) => ({ id: `3a.${n}`, title: "", rules: [n], points: 1, passed: isRight(n) }))
    const scheme = { ...readScheme(), due: { 3: "2026-12-03T18:00:00Z" } }
    return markOf(planning, tests, submitted === null ? null : Date.parse(submitted), scheme).mark
  }

  expect(marks(() => true)).toBe(6)
  expect(marks(isRequired)).toBe(5)
  expect(marks((rule) => !isRequired(rule))).toBe(1)
  expect(marks(() => false)).toBe(0)

  expect(marks(isRequired, "2026-12-03T18:00:00Z")).toBe(5)
  expect(marks(isRequired, "2026-12-04T18:00:01Z")).toBe(4)
  expect(marks(isRequired, "2027-12-04T18:00:00Z")).toBe(2.5)
})
