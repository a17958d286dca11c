/**
 * Some functions that a student has not written fall back to the reference solution. Their bodies are still stubs:
 * calls of `notImplemented`. These tests check that this never earns or costs the student a test.
 */
import { afterAll, describe, expect, test } from "vitest"
import { SubmissionGrader } from "../../teach/grade/run/submission-grader.ts"
import { typeScriptFilesIn } from "../../lib/files.ts"
import { solutionFile } from "../../course/sealed/solutions.ts"
import { readSkeletons } from "../../course/skeletons.ts"
import { folder, parseStage, stages, type Stage } from "../../course/stages.ts"
import { loadRaft, fallbacksFor } from "../../raft/loader/loader.ts"
import { codeSourceFor, subjectFromFiles } from "../../test-runner/compile/code-source.ts"
import { describeUnwritten } from "../../test-runner/compile/fallbacks.ts"
import { StudentFiles } from "../../test-runner/compile/student-files.ts"
import type { TestOutcome } from "../../test-runner/run/outcome.ts"
import { withRetries } from "../../test-runner/run/purpose.ts"
import { SuiteRunner } from "../../test-runner/run/suite-runner.ts"
import { skeletonIn } from "../../test-runner/progress/language.ts"
import { graderOptions, onlyTests } from "../helpers/fixtures.ts"
import { styles, combineStyles, type Texts } from "./styles.ts"
import { writtenByStudent } from "../helpers/student-work.ts"
import { lineNumberOf, replaced } from "../helpers/text.ts"
import { weeklyIf } from "../helpers/weekly.ts"

const runner = new SuiteRunner({ reuse: true })
const grader = new SubmissionGrader(graderOptions)

afterAll(() => {
  runner.close()
  grader.close()
})

/** Takes a project's number, or the id of one of its tests. */
const stageOf = (id: string): Stage => parseStage(String(parseInt(id, 10)))

const skeleton = (n: number): Texts => readSkeletons(folder("projects", stageOf(String(n))))

/** A project's skeleton, in which these files are replaced by the reference solutions. By default, all are. */
function solved(n: number, ...files: readonly string[]): Texts {
  const stage = stageOf(String(n))
  const solvedFiles = files.length > 0 ? files : typeScriptFilesIn(".", folder("solutions", stage))

  const texts = { ...skeleton(n) }
  for (const file of solvedFiles) {
    texts[`${folder("projects", stage)}/${file}`] = solutionFile(stage, file) ?? ""
  }
  return texts
}

/** The files that one student has written for a project. */
const ofStudent = (n: number): Texts => Object.fromEntries(writtenByStudent(stageOf(String(n)).name))

function pathOf(files: Texts, file: string): string {
  return Object.keys(files).find((name) => name.endsWith(`/${file}`) && !name.includes("/given/")) ?? expect.fail(file)
}

/** Changes the file whose path ends in `file`. It must be a skeleton or the student's, and not a reference solution. */
function edited(files: Texts, file: string, ...edits: readonly (readonly [string | RegExp, string])[]): Texts {
  const path = pathOf(files, file)
  let text = files[path] ?? ""
  for (const [from, to] of edits) text = replaced(text, from, to)
  return { ...files, [path]: text }
}

/** Puts this code in place of some exports of a solved file. The code reaches the original ones as `solved.NAME`. */
function overridden(files: Texts, file: string, code: string): Texts {
  const path = pathOf(files, file)
  const up = path.includes("/optional/") ? "../.." : ".."
  const wrapper = `import { notImplemented } from "${up}/not-implemented.ts"
import * as solved from "./solved-${file}"
export * from "./solved-${file}"
${code}
`
  return { ...files, [path]: wrapper, [path.replace(file, `solved-${file}`)]: files[path] ?? "" }
}

const subjectOf = (files: Texts, stage = stageOf("11")) => subjectFromFiles("x", stage, new Map(Object.entries(files)))

const kindsOf = (tests: readonly TestOutcome[]) =>
  Object.fromEntries(tests.map(({ id, failure }) => [id, failure?.kind ?? "passes"]))

function runTests(files: Texts, ids: readonly string[]): Promise<readonly TestOutcome[]> {
  const stage = stageOf(ids[0] ?? "")
  const source = codeSourceFor(subjectOf(files, stage), stage, "mine")
  return runner.test(stage, source, { select: onlyTests(...ids), purpose: withRetries })
}

async function expectResults(files: Texts, expected: Readonly<Record<string, string>>): Promise<void> {
  expect(kindsOf(await runTests(files, Object.keys(expected)))).toEqual(expected)
}

const encodeStub = 'notImplemented("encode", "1, optional.md, rules 16 to 19")'

/**
 * A half-finished project 1. The required functions are written. `encode` handles only simple strings, `RespDecoder` is
 * finished, and `connect` is untouched.
 */
const halfOf1 = overridden(
  solved(1, "kv.ts", "queue.ts", "server.ts", "optional/resp.ts"),
  "resp.ts",
  `export function encode(value) {
    return value.type === "simple" || value.type === "error" ? solved.encode(value) : ${encodeStub}
  }`,
)

/**
 * A half-finished project 11. The chapter on flow control is done. In the chapter on snapshots, only the `compact`
 * handler is written, and it ignores every request.
 */
const halfOf11 = edited(solved(11, "flow.ts"), "snapshots.ts", [/compact: .*/, "compact: () => undefined,"])

describe("the way in which code is written", () => {
  const statesOf = async (files: Texts): Promise<readonly string[]> => {
    const studentFiles = new StudentFiles(subjectOf(files).sourceRoot)
    const all = await Promise.all(["1", "6", "8", "10", "11"].map((n) => studentFiles.studentExports(stageOf(n))))
    return all.flat().map(({ file, name, state }) => `${file} ${name} ${state}`)
  }

  const mixed = { ...halfOf1, ...skeleton(6), ...skeleton(8), ...solved(10), ...halfOf11 }
  const plainStates = statesOf(mixed)

  test("in the plain style, an export is unfinished if it can reach a stub", async () => {
    const expected = [
      "optional/resp.ts encode unfinished",
      "optional/client.ts connect unfinished",
      "commitment.ts step unfinished",
      "properties.ts properties unfinished",
      "optional/resp.ts RespDecoder finished",
      "replica.ts handle finished",
      "flow.ts flow finished",
      "snapshots.ts maxChunk finished",
    ]

    expect(await plainStates).toEqual(expect.arrayContaining(expected))
  })

  test.each(Object.entries(styles))("%s: the same exports are unfinished", async (_, style) => {
    expect(await statesOf(await style(mixed))).toEqual(await plainStates)
  })

  const mixes = {
    "spread over files": combineStyles(
      "comments, strings and locals that mention the stub",
      "export * in index.ts",
      "stubs call a helper in another file",
      "all code moved to other files",
      "single quotes, semicolons, tabs and Windows line ends",
    ),
    terse: combineStyles("imports without .ts", "arrow functions", "one line, with other names"),
  }

  const projects = [
    { files: halfOf1, expected: { "1e.1": "passes", "1e.2": "not-written", "1b.1": "passes", "1f.1": "not-written" } },
    { files: solved(10), expected: { "10a.1": "passes", "10b.1": "passes" } },
    {
      files: halfOf11,
      expected: {
        "11b.2": "not-written",
        "11c.1": "wrong-result",
        "11c.5": "passes",
        "11c.11": "not-written",
        "11g.9": "passes",
      },
    },
  ]

  for (const [name, style] of Object.entries(mixes)) {
    test(`${name}: test and grade give the same results`, weeklyIf(style !== mixes.terse), async () => {
      for (const { files, expected } of projects) {
        const rewritten = await style(files)
        const ids = Object.keys(expected)
        await expectResults(rewritten, expected)

        const submission = new Map(Object.entries(rewritten).map(([path, text]) => [path, Buffer.from(text)]))
        const graded = await grader.grade(stageOf(ids[0] ?? ""), submission, onlyTests(...ids))
        expect(kindsOf(graded)).toEqual(expected)
      }
    })
  }
})

describe("code that a student has begun is not replaced", () => {
  test("a stub in a branch that is never taken costs no test", async () => {
    const encode = `export const encode = (value) => (value === undefined ? ${encodeStub} : solved.encode(value))`
    const files = overridden(solved(1), "resp.ts", encode)

    await expectResults(files, { "1e.1": "passes", "1e.2": "passes", "1f.1": "passes" })
  })

  test("a half-written chapter does not take away a finished one that uses it", async () => {
    const files = edited(solved(11, "snapshots.ts"), "membership.ts", [
      /changeMembership: .*/,
      "changeMembership: () => undefined,",
    ])

    await expectResults(files, { "11c.21": "passes", "11c.52": "passes", "11d.10": "not-written" })
  })

  test("one function of a chapter does not earn the tests of the rest, or those of all chapters together", async () => {
    const files = edited(skeleton(11), "reads.ts", [/notImplemented\("leaseFor.*/, "shortest / (1 + drift)"])
    await expectResults(files, { "11e.49": "passes", "11e.51": "not-written", "11i.6": "not-written" })
  })

  test("the chapter on reads does not need leases", async () => {
    const stub = 'export const leaseFor = () => notImplemented("leaseFor", "11, chapter 5, step 6, rule 38")'
    const files = overridden(solved(11, "reads.ts"), "reads.ts", stub)

    await expectResults(files, { "11e.3": "passes", "11e.49": "not-written" })
  })

  test.each([
    { where: "in the same file", name: "handleAll", imported: "", kind: "not-written" },
    // The student's `handle` and the reference's `handleAll` call each other until the stack overflows.
    {
      where: "through an import",
      name: "all",
      imported: 'import { handleAll as all } from "./index.ts"\n',
      kind: "threw",
    },
    {
      where: "from the reference solution",
      name: "all",
      imported: 'import { handleAll as all } from "../../solutions/10-the-system/replica.ts"\n',
      kind: "load",
    },
  ])("a required function that only calls an optional one $where earns nothing", async ({ name, imported, kind }) => {
    const call = [/notImplemented\("handle",.*/, `${name}(cluster, replica, [input])`] as const
    const files = edited(solved(10, "machine.ts"), "replica.ts", call, [/^/, imported])

    await expectResults(files, { "10b.2": kind })
  })

  test("deleting a required file does not make it fall back to the reference", async () => {
    const allFiles = Object.entries(solved(9, "optional/random.ts", "clock.ts", "optional/timers.ts"))
    const files = Object.fromEntries(allFiles.filter(([path]) => !path.endsWith("/server.ts")))

    await expectResults(files, { "9b.1": "not-written" })
  })

  test("an error is reported at its line in the student's file", async () => {
    const files = edited(skeleton(11), "reads.ts", [/return notImplemented\("leaseFor.*/, 'throw new Error("mine")'])

    const path = `${folder("projects", stageOf("11"))}/reads.ts`
    const line = lineNumberOf(files[path] ?? "", '"mine"')

    const source = codeSourceFor(subjectOf(files), stageOf("11"), "mine")
    const [test] = await runner.test(stageOf("11"), source, { select: onlyTests("11e.49"), sourceMaps: true })

    expect(test?.failure?.at).toBe(`${path}:${line}`)
  })
})

describe("a submission cannot pass off a fallback as its own work", () => {
  async function gradeProject11(files: Texts, ...ids: readonly string[]) {
    const submission = new Map(Object.entries(files).map(([path, text]) => [path, Buffer.from(text)]))
    return kindsOf(await grader.grade(stageOf("11"), submission, onlyTests(...ids)))
  }

  const inProject = (file: string): string => `${folder("projects", stageOf("11"))}/${file}`

  test("by keeping it from one build for the next", async () => {
    const files = {
      ...edited(skeleton(11), "reads.ts", [/^/, "// begun\n"]),
      [inProject("index.ts")]: `import * as reads from "./reads.ts"
        export const { leaseFor } = (globalThis.kept ??= reads)`,
    }

    expect(await gradeProject11(files, "11e.49")).toEqual({ "11e.49": "not-written" })
  })

  test("by importing it only where the reference solution to another chapter runs", async () => {
    const retry = inProject("given/retry.ts")
    const files = {
      ...skeleton(11),
      [inProject("flow.ts")]: "export const maxInFlight = 1, flow = {}",
      [inProject("box.ts")]: "export const box = {}",
      [retry]: `${skeleton(11)[retry] ?? ""}
        import { box } from "../box.ts"; import { leaseFor } from "../reads.ts"; box.leaseFor = leaseFor`,
      [inProject("index.ts")]: `import { box } from "./box.ts"; export { flow } from "./flow.ts"
        export const leaseFor = (...args) => box.leaseFor(...args)`,
    }

    expect(await gradeProject11(files, "11e.49")).toEqual({ "11e.49": "not-written" })
  })
})

test("an import of a skipped project by its path is like one by its name", async () => {
  const files = edited({ ...skeleton(10), ...ofStudent(10) }, "machine.ts", [
    '"#01-kv-server"',
    '"../01-kv-server/kv.ts"',
  ])
  const stage = stageOf("10")
  const subject = subjectOf(files, stage)

  const studentExports = await new StudentFiles(subject.sourceRoot).studentExports(stage)
  expect(studentExports.find(({ name }) => name === "machine")?.state).toBe("finished")

  for (const on of ["mine", "reference"] as const) {
    const tests = await runner.test(stage, codeSourceFor(subject, stage, on), { select: onlyTests("10a.1") })
    expect(kindsOf(tests)).toEqual({ "10a.1": "passes" })
  }
})

describe("optional work does not make required tests fail", () => {
  test("an optional part that looks finished fails no required test", async () => {
    await expectResults(overridden(solved(1), "resp.ts", 'export const encode = () => Buffer.from("-no\\r\\n")'), {
      "1e.1": "wrong-result",
      "1b.1": "passes",
    })
  })

  test("required code may use a method that only the student's optional part has", async () => {
    const decoder = "export class RespDecoder extends solved.RespDecoder { static ready() {} }"
    const extended = overridden({ ...solved(1), ...ofStudent(1) }, "resp.ts", decoder)
    const files = edited(extended, "server.ts", [
      /export async function startServer.*\n/,
      'import { RespDecoder } from "./optional/resp.ts"\n$&  RespDecoder.ready()\n',
    ])

    await expectResults(files, { "1b.1": "passes" })
  })

  test("required code may pass the student's optional part an argument that the reference ignores", async () => {
    const timers = "export class TimerPair extends solved.TimerPair { stop(only) { if (!only) super.stop() } }"
    const extended = overridden({ ...solved(9), ...ofStudent(9) }, "timers.ts", timers)
    const files = edited(extended, "server.ts", ["    this.#timers.start(", "    this.#timers.stop(name)\n$&"])

    await expectResults(files, { "9b.5": "passes" })
  })
})

test("a tool builds on a project in another language, and says what it cannot use", async () => {
  const bridge = { "projects/go/bridge.ts": "export const functionsIn = () => ({})" }
  const skeletonFiles = stages.slice(0, 7).flatMap(({ n }) => Object.entries(skeleton(n)))
  const skeletons = Object.fromEntries(skeletonFiles)
  const { sourceRoot } = subjectOf({ ...skeletons, ...skeletonIn("go", stageOf("5")), ...bridge })
  const raft = await loadRaft({ sourceRoot, referenceProjects: [], fallbackScope: "all" })

  expect(describeUnwritten(fallbacksFor(raft))).toMatch(/\breplication\b.* go\b/)
})
