/** Tests that `workshop diff` reveals what the student asks for, and no other answer. */
import { rmSync } from "node:fs"
import { join } from "node:path"
import { expect, onTestFinished, test } from "vitest"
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

test("follows the student from step to step", async () => {
  clone.write("projects/06-consensus/commitment.ts", clone.read("solutions/06-consensus/commitment.ts"))
  await clone.expectFailure("test 6a --test 6f.1", "service.ts")

  expect(await revealedBy("diff")).toEqual(["service.ts"])
  expect(await revealedBy("diff commitment.ts")).toEqual([])
})

test("names the helpers of a file, and the files that a typo may mean", async () => {
  const helper = "solutions/04-the-log/made-up-helper.ts"
  const index = "solutions/04-the-log/index.ts"
  const solution = clone.read(index)
  onTestFinished(() => {
    clone.write(index, solution)
    rmSync(join(clone.path, helper))
  })
  clone.write(helper, "export const help = 1")
  clone.write(index, `import { help } from "./made-up-helper.ts"\n${solution}\nexport const helped = help`)

  await clone.expectSuccess("diff 4 --yes", / made-up-helper\.ts/)
  expect(await revealedBy("diff 4 made-up-helper.ts")).toEqual(["made-up-helper.ts"])
  await clone.expectUsageError("diff wrold.ts", "kv.ts")
})
