/**
 * Tests the generators and scripts of the runs that the safety tests use. Those tests silently end a run that throws,
 * so a faulty generator would fail nothing, and only make them find less.
 */
import { join } from "node:path"
import { expect, test } from "vitest"
import { makeTempFolder } from "#host/temp-folders"
import { serviceRun } from "../../../../tests/06-consensus/support/service-runs.ts"
import type { RunGenerator } from "../../../../tests/support/safety/safety-test.ts"
import { Choices } from "../../../../tests/support/safety/choices.ts"
import { oneServerRun } from "../../../../tests/support/safety/one-server.ts"
import { scriptedRuns } from "../../../../tests/support/safety/scripted-runs.ts"
import { wholeClusterRun } from "../../../../tests/support/safety/whole-cluster.ts"
import { whyImpossible } from "../../../../tests/support/reference.ts"
import { parseStage } from "../../../course/stages.ts"
import { courseRoot } from "../../../lib/roots.ts"
import { bundleProject } from "../../../test-runner/bundle/bundle.ts"
import { referenceSource } from "../../../test-runner/compile/code-source.ts"
import { loadProject } from "../../../test-runner/suite/load-project.ts"
import { defaultConfig } from "../../../test-runner/suite/protocol.ts"

/** Returns the steps of as many runs as there are `seeds`, on the reference solution to a project. */
async function stepsOf<T>(
  run: RunGenerator<T>,
  { stage, seeds }: { stage: number; seeds: number },
): Promise<readonly T[]> {
  const build = await bundleProject(
    parseStage(String(stage)),
    referenceSource,
    join(makeTempFolder("bundles"), "reference"),
  )
  await loadProject({ ...defaultConfig, ...build, byTest: {}, stage, sourceRoot: courseRoot, kind: "solutions" })

  return Array.from({ length: seeds }, (_, seed) => [...run(new Choices(seed), [])]).flat()
}

test("every role gets every kind of message, from an older, its own and a newer term", async () => {
  const steps = await stepsOf(oneServerRun, { stage: 7, seeds: 500 })

  const kinds = new Set<string>()
  for (const { before, event } of steps) {
    if (!("term" in event)) continue

    const relativeTerm = Math.sign(event.term - before.currentTerm)
    kinds.add(`${before.role} ${event.type} ${relativeTerm}`)
  }

  // Three roles, four messages and three terms, except that a term never has a second leader.
  expect(kinds).not.toContain("leader AppendEntries 0")
  expect(kinds.size).toBe(3 * 4 * 3 - 1)
})

test.each([5, 6, 7])("in project %i, no run throws, or has a step that correct servers cannot cause", async (stage) => {
  const ofOneServer = await stepsOf(oneServerRun, { stage, seeds: 500 })
  const ofCluster = await stepsOf(wholeClusterRun, { stage, seeds: 40 })

  const scripted = scriptedRuns().flatMap(({ script }) => [...script([])])

  const problems: string[] = []
  for (const { before, event } of [...ofOneServer, ...ofCluster, ...scripted]) {
    if (event.type === "lead") continue

    const problem = whyImpossible(before, event)
    if (typeof problem === "string") problems.push(problem)
  }

  expect(problems).toEqual([])
})

test("a service gives every kind of answer", async () => {
  const steps = await stepsOf(serviceRun, { stage: 6, seeds: 500 })

  const types = steps.flatMap(({ answers }) => answers.map(({ type }) => type))
  expect(new Set(types)).toEqual(new Set(["applied", "overwritten", "refused"]))
})
