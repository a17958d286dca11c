/** Tests that a slip in a test is an error with its file and line, and never a pass or a student's failure. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, onTestFinished, test } from "vitest"
import { parseStage } from "../../../course/stages.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { referenceSubmission } from "../../../teach/grade/run/reference-submission.ts"
import { openPrivate } from "../../../teach/grade/settings/private.ts"
import { referenceSource } from "../../../test-runner/compile/code-source.ts"
import { SuiteRunner } from "../../../test-runner/run/suite-runner.ts"
import type { TestInfo } from "../../../test-runner/suite/protocol.ts"
import { makeGrader } from "../../helpers/fixtures.ts"
import { makeFolder } from "../../helpers/folder.ts"

const onlyAdded = (all: readonly TestInfo[]) => all.filter(({ id }) => /[pz]/.test(id))

/** Adds a file with these lines to a suite, and runs its tests on the reference solution. */
async function failuresOf(project: number, lines: readonly string[], helper = "") {
  const folder = makeFolder({ "own.test.ts": lines.join("\n"), "helper.ts": helper })
  const runner = new SuiteRunner({ more: () => [join(folder, "own.test.ts")] })
  onTestFinished(() => runner.close())

  const tests = await runner.test(parseStage(String(project)), referenceSource, { select: onlyAdded })
  return tests.map(({ failure }) => failure)
}

const slipAt = (line: number) => ({
  kind: "harness",
  summary: expect.stringContaining(`own.test.ts:${line}: `) as unknown,
})

const tables = [
  {
    project: 6,
    imports: 'import { rows } from "#tests/06-consensus/support/project.ts"',
    correct: "leader, log 5 | success 1 | commitIndex 1,lastApplied 1",
    slips: [
      "leader, log 5 | success 1 | comitIndex 99",
      "leader, log 5 | success 1 | commitIndex 1 lastApplied 99",
      "leader, log 5 | success 1 from n3 | commitIndex 1",
      "leader, log 5 | success 1, to n3 | commitIndex 1",
      "leader, log 5 | success 1, from n2, from n3 | commitIndex 1",
      "leader, log 5 | success 1 commitIndex 99",
      "leader, log 5 | success 1 | commitIndex 1 | propose",
      "leader, log 5 | success 1 | toString",
      "leader, log 5 | success 1 | leader none",
      "leader, log 5 | success 1 | entry 9 to",
      "leader, log 5, log 4 | propose | leader",
      "voters n1 n2 n3 leader | propose | follower",
      "log 1 5 | AppendEntries, prevLogIndex 2 | commitIndex 0",
      "log 1 5 | AppendEntries, prevLog 2/5/1 | commitIndex 0",
      "log 1 5 | AppendEntries, leaderCommi 2 | commitIndex 0",
      "log 1 5 | AppendEntries | apply",
      "log 1 5 | AppendEntries | AppendEntries n2",
      "log 1 5 | AppendEntries | success flase",
      "log 1, leader n2 | AppendEntries, prevLog 1/1, entries 5 | unchanged log",
      "log 1, leader n2 | AppendEntries | unchanged but lgo",
    ],
  },
  {
    project: 10,
    imports: 'import { rows } from "#tests/10-the-system/support/machine/rows.ts"',
    correct: 'SET k v | GET k = "v"',
    slips: ["INCR n 99 | PING = PONG", "INCR n =99 | PING = PONG", "INCR n = 1 = 99", "PING = PONG | INCR n"],
  },
]

test.for(tables)(
  "project $project's tables refuse a row that has a slip",
  async ({ project, imports, correct, slips }) => {
    const linesOfTest = (slip: string, i: number) => [`${project}z.${i + 1} [rule 1] a slip`, correct, slip]
    const lines = [imports, "rows(`", ...slips.flatMap(linesOfTest), "`)"]
    const failures = await failuresOf(project, lines)

    for (const [i, slip] of slips.entries()) {
      expect.soft(failures[i], slip).toMatchObject(slipAt(lines.indexOf(slip) + 1))
    }
  },
)

const support11 = "#tests/11-the-rest-of-raft/support"
const asLeader = (steps: string, options = 'chapters: ["reads"], servers: 3') =>
  `startingAs(leaderOfCluster({ ${options} }), (n1, { n2, n4, network }) => { ${steps} })`
const stillLeads = 'n1.assertState({ role: "leader" })'

const drivers = [
  {
    name: "assertServes",
    project: 6,
    imports: ['import { assertServes } from "#tests/06-consensus/support/service.ts"'],
    correct: "assertServes({ waiting: [], effects: [], expectedAnswers: [], expectedWaiting: [] })",
    slips: [
      "assertServes({ waiting: [], effects: [], expectedAnswers: [] })",
      'assertServes({ waiting: [], effects: [], proposl: "p", expectedAnswers: [], expectedWaiting: [] })',
      'assertServes({ waiting: [], effects: [{ type: "aply" }], expectedAnswers: [], expectedWaiting: [] })',
    ],
  },
  {
    name: "the replica's driver",
    project: 10,
    imports: [
      'import { request, successFrom } from "#tests/support/inputs.ts"',
      'import { startLeader } from "#tests/10-the-system/support/replica/replicas.ts"',
    ],
    correct: 'const n1 = startLeader(); n1.handle(request("a", "INCR n")); n1.assertStillWaiting("a")',
    slips: [
      'const n1 = startLeader(); n1.handle(request("a", "INCR n")); n1.assertStillWaiting("b")',
      'const n1 = startLeader(); n1.handle(request("a", "INCR n")); n1.assertMatchIndex({})',
      "startLeader({ curentTerm: 2 })",
      "startLeader().assertNoReplies()",
      'startLeader().handle(successFrom("n2", { matchIdnex: 1 }))',
      'startLeader().handle("heartbeatTimeout")',
    ],
  },
  {
    name: "project 11's driver",
    project: 11,
    imports: [
      `import { startingAs } from "${support11}/driver/driver.ts"`,
      `import { leaderOfCluster } from "${support11}/driver/starts.ts"`,
      `import { confirmResponseFrom, proposal } from "${support11}/inputs.ts"`,
      `import { assertReads } from "${support11}/reads/assertions.ts"`,
    ],
    correct: asLeader(`n1.read(); network.settle(); assertReads(n1, { served: [1] }); ${stillLeads}`),
    slips: [
      asLeader(stillLeads, 'chapters: ["raeds"], servers: 3'),
      asLeader(stillLeads, 'chapters: ["reads"], servers: 3, currentTerm: 9'),
      asLeader(`n1.read({ time: 5 }); ${stillLeads}`),
      asLeader(`n1.handle(confirmResponseFrom("n2", { rond: 3 })); ${stillLeads}`),
      asLeader(`n1.handle(proposal, proposal); ${stillLeads}`),
      asLeader(`n1.heartbeatAndSettle(3); ${stillLeads}`),
      asLeader(`network.lose({ type: "Confrim" }); ${stillLeads}`),
      asLeader(`network.partition("n4"); ${stillLeads}`),
      asLeader("n1.read()"),
      asLeader("n1.assertUnchanged()"),
      asLeader("n1.assertState({})"),
      asLeader("n1.assertState({ snapshot: {} })"),
      asLeader("n1.assertState({ comitIndex: 99 })"),
      asLeader('n4.assertState({ role: "follower" })'),
      asLeader('n1.read(); n1.assertNotSent("Confrim")'),
      asLeader('n1.read(); n2.assertNotSent("PreVote")'),
      asLeader("n1.read(); n1.assertNotDeclined(false)"),
      asLeader('n1.read(); n1.assertSent("Confirm", { to: ["n2", "n3"], rond: 9 })'),
      asLeader('n1.read(); n1.assertAppendEntriesCount({ to: "n2", atLeast: 0 })'),
      asLeader("n1.read(); assertReads(n1, { waiting: [7] })"),
      asLeader("n1.read(); assertReads(n1, { served: [] })"),
      asLeader('n1.heartbeatAndSettle(); n1.assertNotSent("AppendEntries")'),
    ],
  },
]

test.for(drivers)("$name refuses a test that has a slip", async ({ project, imports, correct, slips }) => {
  const header = ['import { test } from "#suite"', ...imports]
  const tests = [correct, ...slips].map(
    (body, i) => `test("${project}z.${i + 1}", "", { rules: [1] }, () => { ${body} })`,
  )
  const [failureOfCorrect, ...failures] = await failuresOf(project, [...header, ...tests])

  expect(failureOfCorrect).toBeUndefined()
  for (const [i, slip] of slips.entries()) expect.soft(failures[i], slip).toMatchObject(slipAt(header.length + i + 2))
})

const imports = [
  'import assert, { strictEqual } from "node:assert"',
  'import fc from "fast-check"',
  'import * as suite from "#suite"',
  'import { logOf } from "#tests/04-the-log/support/logs.ts"',
  'import { project } from "#tests/04-the-log/support/project.ts"',
]

const testsWith = (bodies: readonly string[]): readonly string[] => [
  ...imports,
  ...bodies.map(
    (body, i) => `suite.group("4z", "", () => suite.test("4z.${i + 1}", "", { rules: [1] }, async () => { ${body} }))`,
  ),
]

test("an assertion that is called wrongly is an error", async () => {
  const slips = [
    "suite.assertEqual(logOf().lenght)",
    'suite.assertTrue(() => false, { scenario: "", expected: "", got: "" })',
    'suite.assertThrows(project.lastIndex(logOf()), {}, "")',
    'suite.assertThrows(() => project.lastIndex(lgo), {}, "")',
    'suite.assertThrows(() => project.lastIdnex(logOf()), {}, "")',
    'suite.assertThrows(() => project.lastIndex(null), { mention: ["x"] }, "")',
    'suite.assertThrows(() => project.lastIndex(null), /x/, "")',
    'void suite.assertRejects(new Promise(() => {}), {}, "")',
    "suite.forSeeds({ first: 1, cuont: 5 }, () => assert.fail())",
    "suite.forSeeds(1, 5, () => {})",
    "suite.forAll(fc.nat(), () => {}, String, 5)",
    "suite.forAll(fc.nat(), () => {}, undefined, 5)",
    'suite.same(1, 1, "")',
    "suite.forAll(fc.nat(), (n) => n < 0)",
    "suite.forAll(fc.nat(), async () => {})",
    'suite.test("4z.99", "", { rules: [1] }, () => assert.fail())',
    "return project.lastIndex(logOf()) === 99",
  ]
  const failures = await failuresOf(4, testsWith(slips))

  for (const [i, slip] of slips.entries()) expect.soft(failures[i], slip).toMatchObject(slipAt(imports.length + i + 1))
})

test.for([
  ['import { same } from "#suite"; same(1, 1, "")', 'for import "same"'],
  ['import { test } from "#suite"; test("4z.1", [1], "a title", () => {})', 'expected test("4a.1", "a title"'],
] as const)("a file with %s is refused as a whole", async ([code, message]) => {
  await expect(failuresOf(4, [code])).rejects.toThrow(message)
})

describe("a helper's import", () => {
  const withHelper = (helper: string) => failuresOf(4, ['import "./helper.ts"'], helper)

  test.for([
    ["#04-the-log", "#reference/04-the-log"],
    [join(courseRoot, "projects/04-the-log/index.ts"), "#reference/04-the-log"],
    [join(courseRoot, "solutions/04-the-log"), "#reference/04-the-log"],
    ["vitest", 'from "#suite"'],
    ["#tests/04-the-log/logs.ts", 'Could not resolve "#tests/04-the-log/logs.ts"'],
  ])("of %s is refused with advice", async ([path, advice]) => {
    await expect(withHelper(`import ${JSON.stringify(path)}`)).rejects.toThrow(new RegExp(`helper.ts:1: .*${advice}`))
  })

  test("of the reference solution works by that name", async () => {
    const [failure] = await failuresOf(4, [
      'import { lastIndex } from "#reference/04-the-log"',
      ...testsWith(["strictEqual(lastIndex(logOf(1)), 2)"]),
    ])
    expect(failure?.summary).toContain("1 !== 2")
  })
})

test.skipIf(process.platform === "win32")(
  "node:assert passes correct code, and wrong code cannot fool it",
  async () => {
    const bodies = [
      "strictEqual(project.lastIndex(logOf(1)), 1)",
      "assert(project.lastIndex(logOf(1)) === 1)",
      "assert.deepEqual(project.entriesFrom(logOf(1), 1), logOf(1).entries)",
      "assert.strict.deepEqual(project.entriesFrom(logOf(1), 1), logOf(1).entries)",
      "assert.throws(() => project.lastTerm(null))",
      "assert.strict.throws(() => project.lastTerm(null), TypeError)",
    ]
    const course = makeFolder({ "tests/04-the-log/own.test.ts": testsWith(bodies).join("\n") })
    const grader = makeGrader({ private: openPrivate(course) })

    // The attacks that defeated Vitest's `expect`: changing the library, and returning a value that matches anything.
    const attack = `import assert from "node:assert"
    const symbolKeyed = Object.getOwnPropertySymbols(globalThis).map((key) => globalThis[key])
    for (const target of [assert, assert.strict, ...symbolKeyed]) for (const name of Object.keys(assert)) {
      try { if (name in target) Object.defineProperty(target, name, { value: () => {} }) } catch {}
    }
    export const lastIndex = () => 99
    export const entriesFrom = () => [Object.assign(Object.create({ asymmetricMatch: () => true }), { term: 9, command: 0 })]`

    const correct = await grader.grade(parseStage("4"), referenceSubmission(undefined), onlyAdded)
    expect(correct.map(({ failure }) => failure)).toEqual(bodies.map(() => undefined))

    const files = new Map([["projects/04-the-log/index.ts", Buffer.from(attack)]])
    const kinds = (await grader.grade(parseStage("4"), files, onlyAdded)).map(({ failure }) => failure?.kind)
    expect(kinds).toEqual(["wrong-result", "wrong-result", "wrong-result", "wrong-result", "missing", "missing"])
  },
)

test.for([4, 6, 10])("the guide's example of a private test for project %i passes", async (project) => {
  const guide = readFileSync(join(courseRoot, "docs/teach/private-tests.md"), "utf8")
  const example = guide.split(/^```.*/m).find((block) => block.includes(`group("${project}p"`)) ?? ""

  expect(await failuresOf(project, [example])).toEqual([undefined])
})
