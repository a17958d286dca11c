/** Tests that `verify` does not count a planted bug as caught when a busy machine has caused the timeout. */
import { expect, test } from "vitest"
import { referenceSource } from "../../../test-runner/compile/code-source.ts"
import { runPlantedBug } from "../../../teach/verify/run-jobs.ts"
import { defaultTestOptions } from "../../../test-runner/suite/protocol.ts"

test.each([
  { machine: "idle", isBusy: false, kind: "wait-timeout" },
  { machine: "busy", isBusy: true, kind: undefined },
])("$machine machine: a planted bug's timeout is compared with the reference", async ({ isBusy, kind }) => {
  const bug = { ...referenceSource, edits: {} }
  const test = { id: "1a.1", title: "", group: "", rules: [1], ...defaultTestOptions }

  // Under the usual time limits, the bug times out. On a busy machine, the reference solution times out too.
  const runSuite: Parameters<typeof runPlantedBug>[0] = (source, options) => {
    const hasUsualLimits = options?.config?.timeLimits === undefined
    const timesOut = hasUsualLimits && (isBusy || source === bug)
    return Promise.resolve([{ ...test, failure: timesOut ? { kind: "wait-timeout", summary: "" } : undefined }])
  }

  const [found] = await runPlantedBug(runSuite, bug, {})

  expect(found?.failure?.kind).toBe(kind)
})
