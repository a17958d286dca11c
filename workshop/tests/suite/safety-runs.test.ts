/**
 * A safety check ends a run that throws, and blames nobody. So a fault in a generator would only make the checks blind.
 */
import { join } from "node:path"
import { expect, test } from "vitest"
import { oneService } from "../../../tests/06-consensus/service-runs.ts"
import type { Run } from "../../../tests/raft/safety/check.ts"
import { Choices } from "../../../tests/raft/safety/choices.ts"
import { oneServer } from "../../../tests/raft/safety/one-server.ts"
import { wholeCluster } from "../../../tests/raft/safety/whole-cluster.ts"
import { whyImpossible } from "../../../tests/raft/reference.ts"
import { parseStage } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"
import { makeTree } from "../../lib/trees.ts"
import { bundleProject } from "../../run/bundle.ts"
import { reference } from "../../run/code-source.ts"
import { loadProject } from "../../suite/load-project.ts"
import { defaultConfig } from "../../suite/protocol.ts"

async function stepsOf<T>(stage: number, run: Run<T>, seeds: number): Promise<readonly T[]> {
  const build = await bundleProject(parseStage(String(stage)), reference, join(makeTree("bundles"), "ours"))
  await loadProject({ ...defaultConfig, ...build, byCheck: {}, stage, tree: root, kind: "solutions" })
  return Array.from({ length: seeds }, (_, seed) => [...run(new Choices(seed), [])]).flat()
}

test("every role gets every kind of message, from an older, its own and a newer term", async () => {
  const kinds = (await stepsOf(7, oneServer, 500)).flatMap(({ before, event }) =>
    "term" in event ? [`${before.role} ${event.type} ${Math.sign(event.term - before.currentTerm)}`] : [],
  )

  expect(kinds).not.toContain("leader AppendEntries 0")
  expect(new Set(kinds).size).toBe(3 * 4 * 3 - 1)
})

test.each([5, 6, 7])("in project %i, no run throws, or has a step that correct servers cannot cause", async (stage) => {
  const steps = [...(await stepsOf(stage, oneServer, 500)), ...(await stepsOf(stage, wholeCluster, 40))]
  expect(
    steps.flatMap(({ before, event }) => (event.type === "lead" ? [] : (whyImpossible(before, event) ?? []))),
  ).toEqual([])
})

test("a service gives every kind of answer", async () => {
  const types = (await stepsOf(6, oneService, 500)).flatMap(({ answers }) => answers.map(({ type }) => type))
  expect(new Set(types)).toEqual(new Set(["applied", "overwritten", "refused"]))
})
