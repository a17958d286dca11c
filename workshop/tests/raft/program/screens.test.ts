/** Pins what a verdict on a Raft behind `--program` says was tested, and what was not. */
import { expect, test } from "vitest"
import { Coverage } from "../../../raft/program/coverage.ts"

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
