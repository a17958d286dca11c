/**
 * Pins the lab's words for a run: its trace, its tasks and its verdicts. Actions such as `t1` are explained in
 * `workshop/raft/scenes/notation.ts`.
 */
import { expect, test } from "vitest"
import { taskProgress } from "../../lab/free-play/tasks.ts"
import { explainStep } from "../../lab/trace/explanation.ts"
import { describeSection, sectionsOf } from "../../lab/trace/sections.ts"
import { findingsIn } from "../../lab/verdict/findings.ts"
import { describeMistake, describeViolation } from "../../lab/verdict/wording.ts"
import { loadRaft } from "../../raft/loader/loader.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { screen } from "../helpers/text.ts"
import { counterexampleOn, loadBug, Run } from "./runs.ts"

const reference = await loadRaft(referenceSource)

test("the trace has a line for each election, command, commit and fault, and idle heartbeats are folded", () => {
  const { states } = new Run(reference, 3).play().act("x1").play()
  const lines = sectionsOf(states, [], []).map((section) => describeSection(states, section))

  expect(screen(lines)).toMatchSnapshot()
})

test.each([
  ["it has voted", "t1 t2 V13 V23"],
  ["the message is from a stale term", "t1 V12 v21 t2 A12"],
  ["its log ends in a later term than the candidate's longer one", "t1 V13 v31 p1 p1 t2 t2 V23 v32 p2 c1 t1 t1 V12"],
])("a server refuses because %s", (_, actions) => {
  const { states } = new Run(reference, 3).act(actions)
  const { headline, reasons } = explainStep(states, states.length - 1)

  expect(screen([headline, ...reasons.map(({ text }) => text)])).toMatchSnapshot()
})

test("the four tasks, after each of the reader's actions", () => {
  const run = new Run(reference, 3)
  const lines = [taskProgress(run.states).instruction]

  for (const actions of ["", "x1", "x3", "p2", "u1 u3", "i2", "p2", "j2", "p1"]) {
    const { instruction, outcome } = taskProgress(run.act(actions).play().states)
    lines.push(`${actions.padEnd(6)} ${instruction} ${outcome ?? ""}`.trimEnd())
  }

  expect(screen(lines)).toMatchSnapshot()
})

test.each([
  ["a write before the first election", "p1"],
  ["a leader that is cut off before it commits", "t1 V12 v21 p1 i1"],
  ["a partition and then a stop", "t1 V12 v21 i3 x1"],
  ["stopping every server", "t1 V12 v21 x1 t2 V23 v32 x2 x3"],
])("%s is no dead end for the tasks", (_, actions) => {
  const { states } = new Run(reference, 3).act(actions).play()
  expect(screen(taskProgress(states).instruction)).toMatchSnapshot()
})

test.each(["commit-old-term", "log-truncate-always", "ae-heartbeat-unchecked", "count-old-votes"])(
  "the mistake, its reasons and the violation in a counterexample for %s",
  async (id) => {
    const states = counterexampleOn(await loadBug(id), id)
    const { mistake, violation } = findingsIn(states)
    if (!mistake || !violation) return expect.fail("something was not found")

    const reasons = explainStep(states, mistake.at).reasons.map(({ text }) => text)
    expect(
      screen([describeMistake(states, mistake), ...reasons, describeViolation(states, violation)]),
    ).toMatchSnapshot()
  },
)
