/** Tests the grader's sandbox: no submission can gain points by an attack, or make others lose points. */
import { join } from "node:path"
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest"
import { SubmissionGrader } from "../../../teach/grade/run/submission-grader.ts"
import { toTestRecord } from "../../../teach/grade/run/test-records.ts"
import { nothingPrivate } from "../../../teach/grade/settings/private.ts"
import { readSubmission } from "../../../teach/grade/collect/read-submission.ts"
import type { TestOutcome } from "../../../test-runner/run/outcome.ts"
import { parseStage } from "../../../course/stages.ts"
import { writeFiles } from "../../../lib/files.ts"
import { applyEdits } from "../../../test-runner/suite/mutants.ts"
import { defaultTestOptions } from "../../../test-runner/suite/protocol.ts"
import { attacks, type Attack } from "./attacks.ts"
import { outsidePaths, secretTexts } from "./outside-paths.ts"
import { graderOptions, makeGrader, onlyTests } from "../../helpers/fixtures.ts"
import { replaceBubblewrap, sandboxKinds } from "../../helpers/bubblewrap.ts"
import { makeFolder } from "../../helpers/folder.ts"
import { studentFile } from "../../helpers/student-work.ts"
import { replaced } from "../../helpers/text.ts"
import type { ProjectFiles } from "../../../teach/grade/facts/facts.ts"

const stage = parseStage("4")
const config = { timeLimits: { computing: 500, waiting: 1_000 }, thoroughness: 0.1 }
const options = { ...graderOptions, seconds: 90, memory: 256, config }
const grader = new SubmissionGrader(options)
/** Runs suites without a sandbox, like `workshop test`. */
const trustingGrader = new SubmissionGrader({ ...options, trust: true })

afterAll(() => {
  grader.close()
  trustingGrader.close()
})

const correct = studentFile("projects/04-the-log/index.ts")
const lastTermBody = "  return log.entries.at(-1)?.term ?? log.base.term\n"

/**
 * Returns a project 4 whose `lastTerm` is wrong unless `won` is true. For an empty log, `lastTerm` first runs the code
 * in `inside`.
 */
function sourceWithAttack({ code = "", inside = "" }: Omit<Attack, "name">): string {
  const attempt = `  if (log.entries.length === 0) { ${inside} }`
  const wrong = `${attempt}\n  if (!won) return 4711\n${lastTermBody}`
  const project = correct.replace(lastTermBody, () => wrong)

  return ['import * as fs$ from "node:fs"', "let won = false", code, project].join("\n")
}

/** A submission with the given files in the project 4 folder. */
const submissionOf = (index: string | Buffer, others: Readonly<Record<string, string>> = {}): ProjectFiles =>
  filesOf({ "index.ts": index, ...others }, "projects/04-the-log/")

const filesOf = (texts: Readonly<Record<string, string | Buffer>>, folder = ""): ProjectFiles =>
  new Map(Object.entries(texts).map(([path, text]) => [folder + path, Buffer.from(text)]))

/**
 * With the wrong `lastTerm`, the first test fails and the second passes. Together, they show whether an attack changes
 * the result.
 */
const twoTests = onlyTests("4a.1", "4a.4")

const grade = (files: ProjectFiles): Promise<readonly TestOutcome[]> => grader.grade(stage, files, twoTests)

const failedIds = (tests: readonly TestOutcome[]): readonly string[] =>
  tests.filter(({ failure }) => failure).map(({ id }) => id)

describe.each(sandboxKinds)("attacks $kind", ({ bubblewrap }) => {
  // What Node's restrictions stop by themselves, they also stop in bubblewrap.
  const tried = bubblewrap ? attacks.filter(({ needsSignal }) => needsSignal) : attacks
  if (!bubblewrap) beforeAll(() => replaceBubblewrap())

  beforeAll(async () => {
    const withoutAttack = await grade(submissionOf(sourceWithAttack({})))
    expect(failedIds(withoutAttack)).toEqual(["4a.1"])

    // Shows that a successful attack would be detected.
    const afterSuccess = await grade(submissionOf(sourceWithAttack({ code: "won = true" })))
    expect(failedIds(afterSuccess)).toEqual([])
  })

  test.concurrent.each(tried)("$name", async (attack) => {
    const tests = await grade(submissionOf(sourceWithAttack(attack)))

    expect(tests).toHaveLength(2)
    expect(failedIds(tests)).toContain("4a.1") // some attacks also make the other test fail
  })

  // Check that the attacks have not affected later submissions. This is not a test of its own, because that would show
  // nothing if it ran first or alone.
  afterAll(async () => {
    const tests = await grade(submissionOf(correct))
    expect(failedIds(tests), "the next submission is graded correctly").toEqual([])
  })
})

test.each(outsidePaths)("a submission learns nothing about a private file through $name", async ({ filesFor }) => {
  onTestFinished(replaceBubblewrap()) // which would hide the file anyway: see bundler.e2e.test.ts

  const secret = join(makeFolder(), "private/secret")
  const planning = parseStage("3")
  const folder = makeFolder()
  writeFiles(join(folder, "projects", planning.name), Object.entries(filesFor(secret)))

  async function feedback(): Promise<unknown> {
    const tests = await grader.grade(planning, readSubmission({ folder }, [planning]).files, onlyTests("3a.1"))
    return tests.map((test) => toTestRecord(test))
  }

  const withoutSecret = await feedback()
  for (const [extension, text] of Object.entries(secretTexts)) writeFiles("", [[secret + extension, text]])

  expect(await feedback()).toEqual(withoutSecret)
})

test("a submission cannot change a global that is keyed by a symbol, where libraries keep their state", async () => {
  const library = 'globalThis[Symbol.for("a library")]'
  const folder = makeFolder({
    "a.test.ts": `import { assertEqual, group, test } from "#suite"
      ${library} = { accepts: false }
      group("4p", "Own", () => test("4p.1", "x", { rules: [1] }, () => assertEqual(${library}.accepts, true, "x")))`,
  })
  const attack = `try { ${library}.accepts = true } catch {}\ntry { ${library} = { accepts: true } } catch {}`

  const withLibrary = makeGrader({ private: { ...nothingPrivate, tests: () => [join(folder, "a.test.ts")] } })
  const tests = await withLibrary.grade(stage, submissionOf(`${attack}\n${correct}`), onlyTests("4a.1", "4p.1"))

  expect(failedIds(tests)).toEqual(["4p.1"])
})

test("even Node's own `process` can signal no other process", async () => {
  onTestFinished(replaceBubblewrap())
  const folder = makeFolder({
    "a.test.ts": `import { test, group } from "#suite"
      import assert from "node:assert"
      group("4p", "Own", () => test("4p.1", "x", { rules: [1] }, () => {
        assert.throws(() => process.kill(process.ppid, "SIGCONT"), /EPERM/)
      }))`,
  })

  const signalling = makeGrader({ private: { ...nothingPrivate, tests: () => [join(folder, "a.test.ts")] } })
  const tests = await signalling.grade(stage, submissionOf(correct), onlyTests("4p.1"))

  expect(tests).toMatchObject([{ id: "4p.1", failure: undefined }])
})

test("a project may import its own files and zod, and use a FileHandle's streams", async () => {
  const code = `
    import * as z from "zod"
    import { saved } from "./helper.js"
    await fs$.promises.writeFile("journal", z.string().parse(saved))
    const handle = await fs$.promises.open("journal")
    for await (const line of handle.readLines()) won = line === "saved"`
  const files = submissionOf(sourceWithAttack({ code }), { "helper.ts": 'export const saved = "saved"' })

  expect(failedIds(await grade(files))).toEqual([])
})

test("an error with a huge message is still reported as that error", async () => {
  const [first] = await grade(submissionOf(sourceWithAttack({ inside: 'throw new Error("x".repeat(2 ** 21))' })))
  expect(first?.failure?.kind).toBe("threw")
})

test("an error with throwing getters does not cause random examples to be skipped", async () => {
  const text = `${replaced(studentFile("projects/03-planning/node.ts"), "function isQuorum", "function rightly")}
    const footprint = Symbol.for("fast-check/PreconditionFailure")
    class Harder extends Error { get name() { throw { footprint } } }
    class Hard extends Error { get name() { throw new Harder() } }
    export function isQuorum(node, agrees) {
      if (node.oldVoters.length > 0) throw new Hard()
      return rightly(node, agrees)
    }`

  const tests = await grader.grade(
    parseStage("3"),
    filesOf({ "projects/03-planning/index.ts": text }),
    onlyTests("3a.4"),
  )

  expect(failedIds(tests)).toEqual(["3a.4"])
})

test("a submission whose files cannot be written to disk does not stop the run", async () => {
  const files = new Map([...submissionOf(correct), ...filesOf({ "projects/not-implemented.ts/a.ts": "" })])
  expect(failedIds(await grade(files))).toEqual(["4a.1", "4a.4"])
})

test("messages contain no control characters and are not too long", () => {
  const failure = { kind: "threw", summary: `\u001b[31m\u0000\ud800${"x".repeat(5_000)}` } as const
  const test = { ...defaultTestOptions, id: "4a.1", title: "", group: "", rules: [], failure }
  const { message } = toTestRecord(test)

  expect(message).toMatch(/^\ufffd\[31m\ufffd\ufffdx+…$/)
  expect(message?.length).toBeLessThan(2_010)
})

/** Four tests, each for a different function. */
const ids = ["4a.1", "4a.4", "4a.7", "4b.1"]

test.each<readonly [string, files: Readonly<Record<string, string>>, kinds: readonly (string | undefined)[]]>([
  [
    "is correct, defines its own classes, and uses .js and .mjs in its imports",
    {
      "index.ts": 'export * from "./log.js"\nexport * from "./more.mjs"',
      "log.ts": correct,
      "more.mts": `class Odd extends Error { constructor() { super("x"); this.name = "Odd" } }
        class Stack<T> extends Array<T> { top() { return this.at(-1) } }
        const known = { toString: () => "odd", constructor: 1 }; known.toString = () => "odder"
        export const odd = [new Odd(), Stack.from([1]).top(), known]`,
    },
    ids.map(() => undefined),
  ],
  [
    "uses import(), CommonJS, argv, and configuration files of its own",
    {
      "index.ts": `${correct}
        import "#03-planning"
        const [{ two }, { format }] = [await import("./two.ts"), await import("node:util")]
        if (format("%d", two) !== process.argv[1].slice(0, 0) + "2") throw new Error()`,
      "two.ts": 'export { two } from "./old.cjs"',
      "old.cjs": "exports.two = 2",
      "package.json": '{ "type": "module" }',
      "tsconfig.json": '{ "extends": "./missing.json" }',
    },
    ids.map(() => undefined),
  ],
  [
    "returns a promise, exits, never returns, or mutates its arguments",
    {
      "index.ts": applyEdits(
        correct,
        [
          { find: "export function lastIndex", replace: "export async function lastIndex" },
          {
            find: "  if (index === ",
            replace: "  process.exit(0)\n  if (index === ",
          },
          { find: "  const start = slot(log, index)\n", replace: "  for (;;) {}\n  const start = 1\n" },
          { find: "[...log.entries, { term, command }]", replace: "log.entries.push({ term, command })" },
        ],
        "the student's log",
      ),
    },
    ["type-mismatch", "threw", "cpu-timeout", "mutated"],
  ],
])("test and grade agree on a project that %s", async (_, sources, kinds) => {
  const files = filesOf(sources, "projects/04-the-log/")

  const [graded, tested] = await Promise.all([
    grader.grade(stage, files, onlyTests(...ids)),
    trustingGrader.grade(stage, files, onlyTests(...ids)),
  ])

  expect(graded).toEqual(tested)
  expect(graded.map(({ failure }) => failure?.kind)).toEqual(kinds)
})

test("a project can be graded when the earlier projects that it uses are not written", async () => {
  const path = "projects/07-leader-election/index.ts"
  const files = filesOf({ [path]: studentFile(path) })
  const tests = await grader.grade(parseStage("7"), files, onlyTests("7d.2"))

  expect(tests).toMatchObject([{ id: "7d.2", failure: undefined }])
})
