/**
 * Makes typical mistakes in a student's work, and reads the evidence of the failure. The real suites run, since only
 * they can show which of the student's functions took part.
 */
import { afterAll, expect, test } from "vitest"
import { evidenceOf } from "../../../cli/report/evidence.ts"
import { groupOf } from "../../../course/required.ts"
import { parseStage } from "../../../course/stages.ts"
import { runAsStudent } from "../../../maintenance/bench/diagnosis/judge.ts"
import { subjectFromFiles } from "../../../test-runner/compile/code-source.ts"
import { functionsRunIn } from "../../../test-runner/diagnosis/functions-run.ts"
import { locationToFix } from "../../../test-runner/diagnosis/location-to-fix.ts"
import { brokenRules, nextToFix } from "../../../test-runner/run/outcome.ts"
import { SuiteRunner } from "../../../test-runner/run/suite-runner.ts"
import type { Edit } from "../../../test-runner/suite/mutants.ts"
import type { TestInfo } from "../../../test-runner/suite/protocol.ts"
import { editedStudentFiles, solutionWithBug } from "../../helpers/student-work.ts"

const runner = new SuiteRunner({ reuse: true })
afterAll(() => runner.close())

/** Some of the mistakes are infinite loops. The limit is on CPU time, so a busy machine does not reach it. */
const config = { timeLimits: { computing: 800, waiting: 4000 } }

/**
 * Runs some groups or tests on a project with one mistake.
 * @param mistake  an edit of the student's work, or the name of a planted bug
 * @returns the failure to show, its evidence by label, and what "Next" names: a line's source, or a file
 */
async function failureOf(selection: readonly string[], mistake: Edit | string) {
  const stage = parseStage(String(parseInt(selection[0] ?? "", 10)))
  const sources = typeof mistake === "string" ? solutionWithBug(mistake) : editedStudentFiles(stage, [mistake])
  const subject = subjectFromFiles("mine", stage, sources)

  const isSelected = (each: TestInfo) => selection.includes(each.id) || selection.includes(groupOf(each))
  const outcome = await runAsStudent(runner, stage, { subject }, isSelected, config)
  const first = nextToFix(outcome) ?? expect.fail("no test has failed")

  const { file, line } = locationToFix(outcome, first, subject.sourceRoot)
  const source = sources.get(file)?.split("\n") ?? []
  return {
    first,
    rules: brokenRules(outcome, first),
    evidence: Object.fromEntries(evidenceOf(first)),
    named: line === undefined ? file : source[line - 1],
  }
}

const namesOf = (functions: readonly { readonly name: string }[]): readonly string[] =>
  functions.map(({ name }) => name)

test("a failed step has its server, its event and advice", async () => {
  const { evidence } = await failureOf(["5b.7"], { find: "if (prevLogTerm === null)", replace: "if (!prevLogTerm)" })

  expect(evidence.server).toContain("n1: leader")
  expect(evidence.event).toBe("heartbeatTimeout")
  expect(evidence.advice).toContain("needSnapshot")
})

test("a wrong result names the helpers that ran and the step's file, but no line", async () => {
  const mistake = { find: "prevLogIndex: next - 1,", replace: "prevLogIndex: next," }
  const { first, evidence, named } = await failureOf(["5a", "5b", "5c", "5d", "5e"], mistake)

  expect(namesOf(functionsRunIn(first).active)).toEqual(["onHeartbeat", "syncAll", "syncPeer"])
  expect(named).toBe("projects/05-log-replication/index.ts")
  expect(evidence.ran).toMatchSnapshot()
})

test("a trigger that is not registered is told apart from one that returns nothing", async () => {
  const { first, evidence, named } = await failureOf(["6c.1"], {
    file: "commitment.ts",
    find: "{ advanceCommitIndex, applyCommitted }",
    replace: "{ advanceCommitIndex }",
  })
  const { idle, unused } = functionsRunIn(first)

  expect([namesOf(idle), namesOf(unused)]).toEqual([["advanceCommitIndex"], ["applyCommitted"]])
  expect(named).toBe("projects/06-consensus/commitment.ts")
  expect(evidence.unused).toContain("applyCommitted")
  expect(evidence.ran).toMatchSnapshot()
})

test("a journal's failure shows the line that was saved last", async () => {
  const { evidence } = await failureOf(["10c.3"], {
    file: "journal.ts",
    find: "vote: after.votedFor, from,",
    replace: "vote: after.votedFor, from: 1,",
  })

  expect(evidence.files).toMatch(/n1\.journal[^]*\n3│ \{"term":1,"vote":"n2","from":1,/)
})

test("a client's failure shows its traffic", async () => {
  const { evidence } = await failureOf(["10f.4"], "client-tryagain-is-an-answer")

  expect(evidence.traffic).toMatch(/SESSION OPEN → 7[^]* INCR n → -TRYAGAIN/)
})

test("a trigger that never stops firing is named, with the step that started it, and is about no rule", async () => {
  const { first, rules, evidence, named } = await failureOf(["6a.1"], {
    file: "commitment.ts",
    find: "  if (todo <= 0) return\n",
    replace: "",
  })

  expect(first.failure?.faultyParts).toEqual(["commitment.applyCommitted"])
  expect(evidence.event).toContain("AppendEntriesResponse")
  expect(Object.values(evidence).join()).not.toContain("kernel.ts")
  expect(named).toContain("function applyCommitted")
  expect(rules).toEqual([])
})

test("a trigger that makes the log grow for ever is named too", async () => {
  const { first, named } = await failureOf(["5c.2"], {
    find: 'name: "replication",',
    replace: `name: "replication",
      triggers: { grow: (node) => ({ set: { log: appendNewCommand(node.log, node.currentTerm, null) } }) },`,
  })

  expect(first.failure?.faultyParts).toEqual(["replication.grow"])
  expect(named).toContain("grow:")
})

test("an infinite loop has its scenario and its line, although the function that it calls is busier", async () => {
  const { first, evidence, named } = await failureOf(["5b.7"], {
    find: "  const next = node.nextIndex[peer]!\n",
    replace:
      "  let next = 0\n  while (next < 1) next *= [0, 0, 0].flatMap(() => syncAll({ ...node, nextIndex: {} })).length\n",
  })

  expect(first.failure?.kind).toBe("cpu-timeout")
  expect(evidence.event).toBe("heartbeatTimeout")
  expect(functionsRunIn(first).idle).toEqual([])
  expect(named).toContain("while (next < 1)")
})

test("an infinite loop is not put down to a function that it calls, which had also run before it", async () => {
  const { named } = await failureOf(["4a.3"], {
    find: "  return log.base.index + log.entries.length\n",
    replace: "  const one = () => 1\n  one()\n  while (one() > 0) continue\n",
  })

  expect(named).toContain("while (one() > 0)")
})

test.each([
  ["tries to exit", "process.exit(0)"],
  ["kills its process", 'process.kill(process.pid, "SIGKILL")'],
])("a function that %s", async (_, replace) => {
  const { first } = await failureOf(["4a.3"], { find: "  return log.base.index + log.entries.length\n", replace })
  expect(first.failure?.summary).toMatchSnapshot()
})

test("an error whose message is JSON shows more than its opening bracket", async () => {
  const mistake = { file: "machine.ts", find: "requestSchema.safeParse(json)", replace: "requestSchema.parse(null)" }
  const { evidence } = await failureOf(["10a.1"], mistake)

  expect(evidence.what).toMatch(/ZodError: \[ \{.*expected object, received null/)
})

test("a change that is wrongly accepted breaks the rule for requests, not the one for its entry", async () => {
  const { rules } = await failureOf(["11d.14"], "cfg-overlap")

  expect(rules).toEqual([26])
})

test("a chapter's failure is a hand-written test, with one server and the chapter's fields", async () => {
  const { first, evidence } = await failureOf(["11e"], "reads-acks-kept")

  expect(first.failure?.isGenerated).not.toBe(true)
  expect(evidence.server).toMatch(/^n1: leader[^]*reading \{ round 1, confirmed 1, acks \[n1, n2\]/)
  expect(evidence.server).not.toContain("n2: follower")
})
