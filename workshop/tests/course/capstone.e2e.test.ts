/** Tests what the commands do with a student's files for the capstone, and that our answer runs. */
import { spawn } from "node:child_process"
import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { capstone } from "../../course/capstone.ts"
import { parseStage } from "../../course/stages.ts"
import { freePort } from "../../lib/ports.ts"
import { courseRoot } from "../../lib/roots.ts"
import { readSubmission } from "../../teach/grade/collect/read-submission.ts"
import { childEnvironment, Clone, Terminal } from "../helpers/clone.ts"
import { commit } from "../helpers/own-servers.ts"

const clone = new Clone()

const read = (path: string): string => readFileSync(join(courseRoot, path), "utf8")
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
  await clone.expectFailure("search --milestone 3 --schedules 1", /✔ Every server commits.* too few/)
})

test("reset keeps the files, and grade does not read them", async () => {
  writeAnswer()
  clone.solve("04-the-log")
  clone.solve("07-leader-election")
  await clone.expectSuccess("reset 7 --yes", "has been reset")

  for (const [name, text] of Object.entries(answer)) expect(clone.read(`${capstone.folder}/${name}`)).toBe(text)

  const graded = [...readSubmission({ folder: clone.path }, [parseStage("4")]).files.keys()]
  expect(graded).toContain("projects/04-the-log/index.ts")
  expect(graded.filter((path) => path.startsWith(capstone.folder))).toEqual([])
})

test("the answer's three processes outlive their leader, which catches up, and then all survive a restart", async () => {
  const ids = ["n1", "n2", "n3"]
  const port = String(await freePort())
  const start = (id: string): Terminal => {
    const args = ["--import", "tsx", `${capstone.solution}/serve.ts`, id, port]
    return new Terminal(spawn(process.execPath, args, { cwd: clone.path, env: childEnvironment() }))
  }

  await start("n4").waitFor(/usage/)
  const servers = new Map(ids.map((id) => [id, start(id)]))
  await commit([...servers.values()], "one")

  // Leaders can change at any moment on a busy machine, so this takes any server that has been the leader.
  const [leaderId, leader] = [...servers].find(([, { history }]) => history.includes("leader in term")) ?? expect.fail()
  await leader.end()
  servers.delete(leaderId)
  await commit([...servers.values()], "two")

  const returned = start(leaderId)
  await returned.waitFor(/applied "one"[^]*applied "two"/)

  await Promise.all([...servers.values(), returned].map((server) => server.end()))
  for (const restarted of ids.map(start)) await restarted.waitFor(/applied "one"[^]*applied "two"/)
})
