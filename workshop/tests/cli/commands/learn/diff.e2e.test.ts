/** Tests that `workshop diff` reveals what the student asks for, and no other answer. */
import { expect, test } from "vitest"
import { LightClone } from "../../../helpers/clone.ts"

const clone = new LightClone()

/** The files of the solution that a command prints. */
async function revealedBy(command: string): Promise<readonly string[]> {
  const output = await clone.expectSuccess(`${command} --yes`, "")
  return [...output.matchAll(/\+\+\+ b\/solutions\/[^/]+\/(\S+)/g)].map(([, file = ""]) => file)
}

test.each([
  ["diff 8", ["history.ts"]],
  ["diff 8 world.ts", ["world.ts"]],
  ["diff 8 log.ts", ["log.ts"]],
  ["diff shrink.ts", ["optional/shrink.ts"]],
  ["diff projects/10-the-system/replica.ts:18", ["replica.ts"]],
  ["diff 6f.2", ["service.ts"]],
  ["diff 7h", ["index.ts"]],
  ["diff 9e", ["server.ts"]],
  ["diff 10e", ["engine.ts"]],
  ["diff 11f", ["prevote.ts", "transfer.ts"]],
  ["diff 11", []],
  ["diff 2 --all", ["controller.ts", "crossing.ts", "index.ts", "optional/explore.ts"]],
])("in an untouched project, %s shows %j", async (command, files) => {
  expect(await revealedBy(command)).toEqual(files)
})

test("follows the student from step to step, and lets them choose at the end", async () => {
  clone.write("projects/06-consensus/commitment.ts", clone.read("solutions/06-consensus/commitment.ts"))
  await clone.expectFailure("test 6", "service.ts")
  expect(await revealedBy("diff")).toEqual(["service.ts"])

  clone.solve("06-consensus")
  await clone.expectSuccess("test 6", "")
  await clone.expectSuccess("diff 6", "Not shown: commitment.ts and service.ts")
  await clone.expectSuccess("diff 6f --yes", "is the same as")
})

test("names the helpers of a file", async () => {
  await clone.expectSuccess("diff properties.ts --yes", "has helpers in format.ts and log.ts")
})

test.each([
  ["diff 8 wrold.ts", "world.ts"],
  ["diff wrold.ts", "no such file"],
  ["diff 6z", "6a, 6b"],
  ["diff 6f.999", "unknown test"],
  ["diff 3g", "only provided code"],
  ["diff 6f --all", "expected only one of"],
])("%s is a usage error", async (command, message) => {
  await clone.expectUsageError(command, message)
})
