/** Tests when `workshop test` skips the slow tests of later steps, and what it then says and suggests. */
import { expect, test } from "vitest"
import { LightClone } from "../helpers/clone.ts"

const clone = new LightClone()

test("a failure in the first step skips the slow tests, unless they or all results are asked for", async () => {
  const index = "projects/04-the-log/index.ts"
  clone.solve("04-the-log")
  const solution = clone.read(index)
  await clone.expectSuccess("test 4", "Project 4 is done")

  clone.write(index, solution.replace("?.term ?? base.term", "?.term ?? 99"))
  const screen = await clone.expectFailure("test 4", /Skipped 10 slow tests of later steps\. Run some: \S+ \S+ test 4h/)
  expect(screen).toMatch(/✘ 4a.* no longer pass/)
  expect(screen).not.toMatch(/4i.* no longer pass/)

  // The skipped tests have passed on the solution, but not on this code.
  const [count = "no count"] = /\d+ of 57 tests/.exec(screen) ?? []
  await clone.expectSuccess("", count)

  await clone.expectFailure("test 4a --test 4i", /✔ 4i\.2 .* rerun on save: npx workshop test 4a --test 4i --watch/)
  await clone.expectFailure("test 4 --json -", /"id": "4i\.2",[^}]*"status": "passed"/)

  clone.write(index, solution)
  await clone.expectSuccess("test 4", /57 of 57 tests pass Project 4 is done/)
})

test("a chapter's run skips its own slow tests, and the suggestions keep the chapter", async () => {
  const file = "projects/11-the-rest-of-raft/membership.ts"
  clone.write(file, clone.read(file).replace("notImplemented(", "undefined && notImplemented("))

  await clone.expectFailure(
    "test 11d",
    /11d Membership changes .* Skipped 5 slow tests .* rerun on save: npx workshop test 11d --watch/,
  )
  await clone.expectSuccess("", "with npx workshop test 11d --watch")
  await clone.expectSuccess("hint 11c", /hint 1 of \d+ for 11c\)/)
})
