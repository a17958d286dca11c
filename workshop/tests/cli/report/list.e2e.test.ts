/** Reads the list of tests that a student sees in the middle of a chapter. */
import { expect, test } from "vitest"
import { LightClone } from "../../helpers/clone.ts"

const clone = new LightClone()

const reads = "projects/11-the-rest-of-raft/reads.ts"

test("only the earliest step's failures are explained, and an optional test waits until it is asked for", async () => {
  // This student's leader answers every read at once, so steps 2 to 6 are still to do.
  const atOnce =
    '(node.role === "leader" ? { effects: [{ type: "readable", read: event.read }] } : refuse(node, event))'
  const refuse =
    'const refuse = (node, { read }) => ({ effects: [{ type: "notReadable", read, leader: node.leader }] })'
  clone.write(reads, clone.read(reads).replace(/notImplemented\("reads: read".*\)/, atOnce) + refuse)

  const list = await clone.expectFailure("test 11e", "(step 2)")
  expect(list).toMatch(/✘ 11e\.3 [^✘✔·]*expected/)
  expect(list).toMatch(/✘ 11e\.19 /)
  expect(list).not.toMatch(/✘ 11e\.19 [^✘✔·]*(expected|same as)/)
  expect(list).toMatch(/· 11e\.35 /)

  await clone.expectSuccess("test 11e.1 --test 11e.35", /✘ 11e\.35 [^✘✔·]*expected/)
})
