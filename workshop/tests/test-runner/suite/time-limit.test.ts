/** Tests that `runWithin` still works if its module is loaded twice in one process. */
import { expect, test } from "vitest"

test("a module that VitePress loads twice runs the right code within its time limit", async () => {
  const again = "../../../test-runner/suite/time-limit.ts?again"
  const first = await import("../../../test-runner/suite/time-limit.ts")

  expect(await import(again)).not.toBe(first)
  expect(first.runWithin(() => "first", 1000)).toEqual({ value: "first" })
})
