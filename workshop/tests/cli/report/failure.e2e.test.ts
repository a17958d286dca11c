/** Makes typical mistakes in a student's copy of the reference solution, and reads the failure. */
import { stripVTControlCharacters } from "node:util"
import { afterAll, expect, test } from "vitest"
import { formatFailure } from "../../../cli/report/failure.ts"
import { groupOf } from "../../../course/required.ts"
import { parseStage } from "../../../course/stages.ts"
import { runAsStudent } from "../../../maintenance/bench/diagnosis/judge.ts"
import { plant } from "../../../maintenance/bench/diagnosis/planted-work.ts"
import { locationToFix } from "../../../test-runner/diagnosis/location-to-fix.ts"
import { nextToFix } from "../../../test-runner/run/outcome.ts"
import { SuiteRunner } from "../../../test-runner/run/suite-runner.ts"
import type { Edit } from "../../../test-runner/suite/mutants.ts"

const runner = new SuiteRunner({ reuse: true })
afterAll(() => runner.close())

/**
 * Runs some groups or tests on the reference solution with one mistake.
 * @returns the failure as it is shown, without line breaks, and what "Next" names: a line's source, or a file
 */
async function failureOf(selection: readonly string[], mistake: Edit) {
  const stage = parseStage(String(parseInt(selection[0] ?? "", 10)))
  const work = plant(stage, { edits: [mistake] })

  const outcome = await runAsStudent(
    runner,
    stage,
    work,
    (each) => selection.includes(each.id) || selection.includes(groupOf(each)),
  )
  const first = nextToFix(outcome)
  if (!first) throw new Error("no test has failed")

  const lines = formatFailure(first, outcome, "named")
  const { file, line } = locationToFix(outcome, first, work.subject.sourceRoot)
  const source = work.sources.get(file)?.split("\n") ?? []
  return {
    screen: stripVTControlCharacters(lines.join(" ")).replaceAll(/ +/g, " "),
    named: line === undefined ? file : source[line - 1],
  }
}

test("a failure that only names its rules still has the event and the advice", async () => {
  const { screen } = await failureOf(["5b.7"], { find: "if (prevLogTerm === null)", replace: "if (!prevLogTerm)" })

  expect(screen).toMatch(/rules 5\. Send heartbeats; 6\. [^.]* server n1: leader/)
  expect(screen).toContain("event heartbeatTimeout")
  expect(screen).toMatch(/advice it returns needSnapshot.* or not a number ran /)
})

test("a wrong result names the helpers that ran and the step's file, but no line", async () => {
  const mistake = { find: "prevLogIndex: next - 1,", replace: "prevLogIndex: next," }
  const { screen, named } = await failureOf(["5a", "5b", "5c", "5d", "5e"], mistake)

  expect(screen).toMatch(/ran heartbeatTimeout:\d+, heartbeats:\d+, sendEntries:\d+/)
  expect(screen).not.toContain("entriesFrom")
  expect(named).toBe("projects/05-log-replication/index.ts")
})

test("a trigger that is not registered is told apart from one that returns nothing", async () => {
  const { screen, named } = await failureOf(["6c.1"], {
    file: "commitment.ts",
    find: "{ advanceCommitIndex, applyCommitted }",
    replace: "{ advanceCommitIndex }",
  })

  expect(screen).toMatch(/returned nothing: advanceCommitIndex:\d+ /)
  expect(screen).toMatch(/nothing calls or registers it: applyCommitted:\d+/)
  expect(named).toBe("projects/06-consensus/commitment.ts")
})

test("a journal's failure shows the line that was saved last", async () => {
  const { screen } = await failureOf(["10c.3"], { file: "journal.ts", find: "from: same + 1", replace: "from: 1" })

  expect(screen).toContain("expected log.entries[")
  expect(screen).toMatch(/files n1\.journal has \d+ bytes.* 3│ \{"currentTerm":1,"votedFor":"n2","from":1,/)
})

test("a client's failure shows its traffic", async () => {
  const { screen } = await failureOf(["10f.4"], { file: "client.ts", find: ' || word === "TRYAGAIN"', replace: "" })

  expect(screen).toMatch(/traffic to port \d+: SESSION OPEN → 7 .* INCR n → -TRYAGAIN overwritten called /)
})

test("a trigger that makes the log grow for ever is named, with the step that started it", async () => {
  const { screen, named } = await failureOf(["11d.10"], {
    file: "membership.ts",
    find: "change.voters, voters), change: null }",
    replace: "change.voters, voters) }",
  })

  expect(screen).toContain("event AppendEntriesResponse from n3 to n1")
  expect(screen).toContain("these triggers keep firing: membership.enterJoint")
  expect(named).toContain("function enterJoint")
})

test("an infinite loop has its scenario and its line, although the function that it calls is busier", async () => {
  const mistake = {
    find: "  const next = node.nextIndex[peer] ?? 1\n",
    replace:
      "  let next = 0\n  while (next < 1) next *= [0, 0, 0].flatMap(() => heartbeats({ ...node, nextIndex: {} })).length\n",
  }
  const { screen, named } = await failureOf(["5b.7"], mistake)

  expect(screen).toMatch(/event heartbeatTimeout .*did not return/)
  expect(screen).not.toContain("returned nothing")
  expect(named).toContain("while (next < 1)")
})

test("an error whose message is JSON shows more than its opening bracket", async () => {
  const mistake = { file: "machine.ts", find: "requestSchema.safeParse(json)", replace: "requestSchema.parse(null)" }
  const { screen } = await failureOf(["10a.1"], mistake)

  expect(screen).toMatch(/threw ZodError: \[ \{.*expected object, received null/)
})

test("a change that is wrongly accepted breaks the rule for requests, not the one for its entry", async () => {
  const { screen } = await failureOf(["11d.14"], {
    file: "membership.ts",
    find: "if (oldVoters.length > 0 || !isCommitted(node)) return",
    replace: "if (false) return",
  })

  expect(screen).toContain("26. Allow one change at a time")
  expect(screen).not.toContain("rule 23")
})

test("a chapter's failure is a hand-written test, with one server and the chapter's fields", async () => {
  const { screen } = await failureOf(["11e"], {
    file: "reads.ts",
    find: "round, acks: [id], began",
    replace: "round, acks: [...reading.acks, id], began",
  })

  expect(screen).toContain("replies to an earlier round do not count")
  expect(screen).toMatch(/server n1: leader.* reading \{ round 1, confirmed 1, acks \[n1, n2\]/)
  expect(screen).not.toContain("n2: follower")
})
