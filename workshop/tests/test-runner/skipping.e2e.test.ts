/** Tests when `workshop test` skips the slow tests of later steps. */
import { expect, test } from "vitest"
import { LightClone } from "../helpers/clone.ts"

const clone = new LightClone()

test("a failure in the first step skips the slow tests, unless they or all results are asked for", async () => {
  clone.copyStudentWork("04-the-log")
  clone.edit("projects/04-the-log/index.ts", "?.term ?? log.base.term", "?.term ?? 99")

  const screen = await clone.expectFailure("test 4", "npx workshop test 4h")
  expect(screen).not.toContain("4i.2")

  await clone.expectFailure("test 4a --test 4i", /✔ 4i\.2 .* npx workshop test 4a --test 4i --watch/)
  await clone.expectFailure("test 4 --json -", /"id": "4i\.2",[^}]*"status": "passed"/)
})

test("a chapter's run skips its own slow tests", async () => {
  clone.edit("projects/11-the-rest-of-raft/membership.ts", "notImplemented(", "undefined && $&")

  const screen = await clone.expectFailure("test 11d", "npx workshop test 11d --watch")
  const skipped = screen.match(/npx workshop test 11d\.\d+$/gm)?.[0] ?? expect.fail(screen)
  expect(screen).not.toContain(`✘ ${skipped.split(" ").at(-1)} `)
})
