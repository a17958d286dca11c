/** Pins what a verdict on a Raft behind `--program` says was tested, and how the capstone ends. */
import { expect, test } from "vitest"
import { printMilestone } from "../../../cli/commands/find-bugs/milestone.ts"
import { Coverage } from "../../../raft/program/coverage.ts"
import { milestones } from "../../../raft/program/milestones.ts"
import { capture } from "../../helpers/run-here.ts"
import { screen } from "../../helpers/text.ts"

const usual = { ordered: false, duplicates: true, restarts: true }

test("if nothing has happened, and the adapter reports no optional field", () => {
  expect(new Coverage().summarize({ ordered: true, duplicates: false, restarts: false })).toMatchSnapshot()
})

test("if the adapter reports every field, and the runs have reached only some situations", () => {
  const coverage = new Coverage()
  const fields = ["vote", "save", "apply", "reset", "base", "choices"] as const
  const situations = ["commit", "restart", "leader change", "snapshot", "unknown entries"] as const
  for (const occurrence of [...fields, ...situations]) coverage.occurred.add(occurrence)
  coverage.givenUpVote = "n1 in term 2"

  expect(coverage.summarize(usual)).toMatchSnapshot()
})

test("the last milestone says what has been achieved, and leads to the lab and to three processes", async () => {
  const { out } = await capture(() => {
    printMilestone(milestones.clients, true, { milestone: milestones.clients.n })
    return Promise.resolve()
  })

  expect(out).toContain("npx workshop lab --milestone 6")
  expect(screen(out)).toMatchSnapshot()
})
