import { expect, test } from "vitest"
import type { Log, RaftNode } from "../../../../projects/03-planning/contract.ts"
import { loadRaft } from "../../../raft/loader/loader.ts"
import { analyzeStep } from "../../../raft/scenes/server-step.ts"
import { referenceSource } from "../../../test-runner/compile/code-source.ts"

const raft = await loadRaft(referenceSource)
const node = raft.initialNode("n1", ["n1", "n2", "n3"])

function stepBetween(before: Partial<RaftNode>, after: Partial<RaftNode>, type = "other") {
  return analyzeStep({ before: { ...node, ...before }, after: { ...node, ...after }, event: { type }, sent: [] })
}

test.each([
  ["follower", "electionTimeout", "candidate", "started election"],
  ["candidate", "electionTimeout", "candidate", "started election"],
  ["candidate", "other", "candidate", undefined],
  ["candidate", "other", "follower", "gave up"],
  ["leader", "other", "follower", "stepped down"],
  ["leader", "restart", "follower", undefined],
  ["leader", "electionTimeout", "leader", "won"],
  ["leader", "other", "leader", "leads another term"],
] as const)("a %s whose event %s makes it a %s in a new term: %s", (before, event, after, change) => {
  expect(stepBetween({ role: before }, { role: after, currentTerm: 1 }, event).roleChange).toBe(change)
})

test("entries are compared by their indexes, so a snapshot removes none", () => {
  const logAfter = (index: number, ...commands: readonly string[]): Log => ({
    base: { index, term: 1 },
    entries: commands.map((command) => ({ term: 1, command })),
  })

  expect(stepBetween({ log: logAfter(1, "a", "b", "c") }, { log: logAfter(2, "b", "d") })).toMatchObject({
    firstChanged: 4,
    removed: [{ command: "c" }],
    added: [{ command: "d" }],
  })
})
