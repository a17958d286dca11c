/** Tests `onRecentEntries`, which keeps long simulations fast by showing a property only the ends of the logs. */
import { expect, test } from "vitest"
import { findBug } from "../../../raft/loader/changed-rafts.ts"
import { loadMutantRaft, loadRaft, loadSimulation, loadTesting } from "../../../raft/loader/loader.ts"
import { onRecentEntries } from "../../../raft/simulation/recent.ts"
import { referenceSource } from "../../../test-runner/compile/code-source.ts"
import type { Property } from "../../../../projects/08-testing/contract.ts"

const { search, properties } = await loadTesting(referenceSource)

test.each([
  ["Log Matching", "vote-twice"],
  ["Leader Completeness", "vote-any-log"],
  ["State Machine Safety", "vote-any-log"],
])("%s is broken in the same step, and in the same words, by %s", async (name, id) => {
  const { stage, bug } = findBug(id)
  const raft = await loadMutantRaft(stage, bug)
  const selected = properties.filter((property) => property.name === name)

  function findings(wanted: readonly Property[]) {
    const results = []
    for (let seed = 0; seed < 80; seed++) {
      const { found, actions } = search({ raft, servers: 3, seed, schedules: 1, properties: wanted })
      if (found) results.push({ seed: found.seed, actions, violation: found.violation })
    }
    return results
  }

  const expected = findings(selected)

  expect(expected.length).toBeGreaterThan(0)
  expect(findings(onRecentEntries(selected))).toEqual(expected)
})

test("a property reads no more entries as the logs grow", async () => {
  const raft = await loadRaft(referenceSource)
  let longestLogSeen = 0

  const reader: Property = {
    kind: "always",
    name: "Log Matching",
    of: "state",
    broken: ({ nodes }) => {
      longestLogSeen = Math.max(longestLogSeen, ...nodes.map(({ log }) => log.entries.length))
      return null
    },
  }

  const { simulate } = await loadSimulation(referenceSource, raft)
  const { statistics } = simulate({
    seed: 1,
    servers: 3,
    duration: 10_000,
    node: raft,
    properties: onRecentEntries([reader]),
  })

  expect(statistics.commits).toBeGreaterThan(100)
  expect(longestLogSeen).toBeLessThan(15)
})
