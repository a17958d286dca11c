import { expect, test } from "vitest"
import { findBug } from "../../../raft/link/changed-rafts.ts"
import { linkMutant, linkRaft, linkSimulation, linkTesting } from "../../../raft/link/link.ts"
import { onRecentEntries } from "../../../raft/simulation/recent.ts"
import { reference } from "../../../run/code-source.ts"
import type { Property } from "../../../../projects/08-testing/contract.ts"

const { search, properties } = await linkTesting(reference)

test.each([
  ["Log Matching", "vote-twice"],
  ["Leader Completeness", "vote-any-log"],
  ["State Machine Safety", "vote-any-log"],
])("%s is broken in the same step, and in the same words, by %s", async (name, id) => {
  const { stage, bug } = findBug(id)
  const raft = await linkMutant(stage, bug)
  const one = properties.filter((each) => each.name === name)

  const findings = (wanted: readonly Property[]) =>
    Array.from({ length: 80 }, (_, seed) =>
      search({ raft, servers: 3, seed, schedules: 1, properties: wanted }),
    ).flatMap(({ found, actions }) => (found ? [[found.seed, actions, found.violation]] : []))

  const expected = findings(one)

  expect(expected.length).toBeGreaterThan(0)
  expect(findings(onRecentEntries(one))).toEqual(expected)
})

test("a property reads no more entries as the logs grow", async () => {
  const raft = await linkRaft(reference)
  let most = 0

  const reader: Property = {
    kind: "always",
    name: "Log Matching",
    of: "state",
    broken: ({ nodes }) => {
      most = Math.max(most, ...nodes.map(({ log }) => log.entries.length))
      return null
    },
  }

  const { simulate } = await linkSimulation(reference, raft)
  const { statistics } = simulate({
    seed: 1,
    servers: 3,
    duration: 10_000,
    node: raft,
    properties: onRecentEntries([reader]),
  })

  expect(statistics.commits).toBeGreaterThan(100)
  expect(most).toBeLessThan(15)
})
