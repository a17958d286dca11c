/** Tests that the checklist is fair and sharp, and that a milestone's exit code says whether it is reached. */
import { expect, onTestFinished, test } from "vitest"
import { explainStep } from "../../../lab/trace/explanation.ts"
import { findingsIn } from "../../../lab/verdict/findings.ts"
import { describeViolation } from "../../../lab/verdict/wording.ts"
import { scenarios } from "../../../raft/program/checklist/scenarios.ts"
import { milestones } from "../../../raft/program/milestones.ts"
import { openProgram } from "../../../raft/program/index.ts"
import { loadProgram } from "../../../raft/scenes/load-raft.ts"
import { parseActions } from "../../../raft/scenes/notation.ts"
import { statesFromRecords } from "../../../raft/scenes/replay.ts"
import { findScene } from "../../../raft/scenes/saved-scenes.ts"
import { exitCodes, expectUsageError } from "../../helpers/run-here.ts"
import { unwrap } from "../../helpers/text.ts"
import { expectNothingFound, runWithProgram } from "./adapters.ts"
import {
  answerWith,
  commitsOldEntry,
  correctDesigns,
  countsOldReply,
  demandsLongerLog,
  followersNeverCommit,
  mistakes,
} from "./designs.ts"

const { success, failure } = exitCodes

/** The scenarios that a run has not reached, with the reasons. */
const notReachedIn = (out: string): readonly string[] => out.match(/^· .*\n.*/gm)?.map(unwrap) ?? []

test.for(Object.entries(correctDesigns))("no scenario fails a Raft that %s", async ([, edits]) => {
  const out = await expectNothingFound(answerWith(...edits), "search --schedules 1", "1 schedule")
  expect(notReachedIn(out)).toMatchSnapshot()
})

test.for(mistakes)("a Raft that $behaviour fails, and the lab shows it", async ({ milestone, scenario, edits }) => {
  const program = answerWith(...edits)

  // The run below shows that the earlier scenarios pass, so one mistake for each milestone is enough here. But from
  // milestone 4 on, those scenarios have another network.
  const isFirst = mistakes.find((each) => each.milestone === milestone)?.edits === edits
  if (isFirst || milestone === milestones.network.n) {
    const earlier = `search --milestone ${milestone - 1} --schedules 1`
    if (milestone - 1 === milestones.adapter.n) await runWithProgram(program, earlier, success, "is reached")
    else await expectNothingFound(program, earlier, "no violation")
  }

  const out = await runWithProgram(program, `search --milestone ${milestone}`, failure, `lab ${scenario} --program`)
  const opened = openProgram({ program, milestone })
  onTestFinished(() => opened?.close())

  const scene = findScene(scenario)
  const { stepRecords } = (await loadProgram(opened)).replay(scene)
  expect(stepRecords.filter(({ possible }) => !possible)).toEqual([])

  // The lab finds a violation by itself. If nothing has happened, a note at the last step says what should have.
  const last = stepRecords.at(-1)
  const note = scene.notes.find(({ at }) => at === stepRecords.length)
  const shown = (last?.broken ?? last?.brokenInvariant)?.what ?? note?.text ?? expect.fail(out)
  expect(unwrap(out)).toContain(shown.split(". ")[0])
  expect(shown).toMatchSnapshot()
})

test("a stuck election shows the last round of each candidate, in the terminal and in the lab", async () => {
  const out = await runWithProgram(answerWith(demandsLongerLog), "search --milestone 3", failure, "lab catch-up")
  const { actions, notes } = findScene("catch-up")

  // n3 is the one that should win, and n1 is the last to try.
  expect(out.match(/n\d receives RequestVote from n\d/g)).toEqual([
    "n1 receives RequestVote from n3",
    "n3 receives RequestVote from n1",
  ])
  expect(notes.slice(0, -1).map(({ at }) => actions[at - 1])).toMatchObject([
    { type: "timeout", server: "n3" },
    { type: "timeout", server: "n1" },
  ])
  expect(out.slice(out.indexOf("The run has been cut"), out.indexOf("To see it"))).toMatchSnapshot()
})

test("the lab names one of several no-op entries by its index and term", async () => {
  const program = answerWith(commitsOldEntry)
  await runWithProgram(program, "search --milestone 3", failure, "lab old-term")
  const opened = openProgram({ program, milestone: 3 })
  onTestFinished(() => opened?.close())

  const scene = findScene("old-term")
  const { initial, stepRecords } = (await loadProgram(opened)).replay(scene)
  const states = statesFromRecords(initial, stepRecords, scene.actions)
  const headlines = scene.actions.map((_, i) => explainStep(states, i + 1).headline).join("\n")

  expect(describeViolation(states, findingsIn(states).violation ?? expect.fail())).toContain("entry 1 of term 1")
  expect(headlines).toContain("commits entry 1 of term 1")
})

test("the lab says no more about an opaque reply than the server's state shows", async () => {
  const opened = openProgram({ program: answerWith() })
  onTestFinished(() => opened?.close())

  // n1 is elected and replicates its no-op entry. See `raft/scenes/notation.ts`.
  const actions = parseActions("t1 V12 V13 v21 v31 A12 a21 h1 A12")
  const { initial, stepRecords } = (await loadProgram(opened)).replay({ servers: 3, actions })
  const states = statesFromRecords(initial, stepRecords, actions)
  const headlines = actions.map((_, i) => explainStep(states, i + 1).headline).join("\n")

  expect(headlines).toContain("n2 votes for n1")
  expect(headlines).not.toMatch(/refus/)
})

test("every scenario is needed for some mistake", () => {
  expect(new Set(mistakes.map(({ scenario }) => scenario))).toEqual(new Set(scenarios.map(({ id }) => id)))
})

test.for([1, 2, 4, 7])("--servers %i is the size of every cluster", async (servers) => {
  const out = await expectNothingFound(answerWith(), `search --servers ${servers} --schedules 1`, "1 schedule")
  const otherReasons = notReachedIn(out).filter((line) => !/at least \d servers/.test(line))

  expect(otherReasons).toEqual([])
  expect(out.includes("at least 5 servers")).toBe(servers < 5)
})

test("a scenario finds its mistake in a larger cluster too", async () => {
  await runWithProgram(answerWith(countsOldReply), "search --servers 6", failure, "in a cluster of 6")
})

test("simulate does not call a Raft live that is stuck, and --keep-going goes on to the fuzzer", async () => {
  const program = answerWith(followersNeverCommit)

  expect(await runWithProgram(program, "simulate --seconds 14", failure, "but not by n2 and n3")).not.toContain("live")
  await runWithProgram(program, "search --keep-going --schedules 2", failure, /✘ .* ✘ .* 2 schedules/)
})

test("a milestone is reached only with all its tries, and by its own command", async () => {
  const program = answerWith()

  await runWithProgram(program, "search --milestone 2 --servers 1", success, /2 is reached.* --milestone 3/)
  await expectNothingFound(
    program,
    "search --milestone 5 --schedules 1",
    /1 had 5.* With --schedules 200.* not reached/,
  )
  await expectNothingFound(program, "simulate --milestone 6 --seeds 1", /With --seeds 50.* not reached/)

  await expectUsageError("search --milestone 6", "npx workshop simulate --milestone 6")
  await expectUsageError("simulate --milestone 3", "npx workshop search --milestone 3")
  await expectUsageError("search --milestone 3 --no-restarts", "--no-restarts")
  await expectUsageError("search --milestone 7", "1 to 6")
})
