/** Tests what the commands do with a student's files for the capstone. */
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { capstone } from "../../course/capstone.ts"
import { parseStage } from "../../course/stages.ts"
import { root } from "../../lib/root.ts"
import { readSubmission } from "../../teach/grade/collect/read-submission.ts"
import { Clone } from "../helpers/clone.ts"
import { Exported } from "../helpers/exported.ts"

const clone = new Clone()

const read = (path: string): string => readFileSync(join(root, path), "utf8")
const answer = {
  "adapter.ts": read(`${capstone.solution}/adapter.ts`),
  "raft.ts": read(`${capstone.solution}/raft.ts`),
}

function writeAnswer(): void {
  for (const [name, text] of Object.entries(answer)) clone.write(`${capstone.folder}/${name}`, text)
}

test("a milestone tests the adapter in the capstone's folder", async () => {
  await clone.expectUsageError("search --milestone 1", capstone.emptyAdapter)

  clone.write(capstone.adapter, read(capstone.emptyAdapter))
  await clone.expectSuccess("search --milestone 1", "Milestone 1 is reached")
  await clone.expectFailure("search --milestone 2", "npx workshop lab failover --milestone 2")

  writeAnswer()
  await clone.expectSuccess("search --milestone 3 --schedules 1", "✔ Every server commits")
})

test("reset and export keep the files, and grade does not read them", async () => {
  writeAnswer()
  clone.solve("04-the-log")
  clone.solve("07-leader-election")
  await clone.expectSuccess("reset 7 --yes", "has been reset")

  const exported = new Exported()
  await clone.expectSuccess(`export ${exported.path}`, "Exported")
  for (const [name, text] of Object.entries(answer)) expect(exported.read(`${capstone.folder}/${name}`)).toBe(text)

  const graded = [...readSubmission({ folder: clone.path }, [parseStage("4")]).files.keys()]
  expect(graded).toContain("projects/04-the-log/index.ts")
  expect(graded.filter((path) => path.startsWith(capstone.folder))).toEqual([])
})
