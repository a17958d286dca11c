/**
 * Tests the two exercises, project 3's roll call and project 7's own server. The commands must offer them at the right
 * time, and an unfinished exercise must not affect other projects.
 */
import { rmSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { skeletonOf } from "../../../../course/skeletons.ts"
import { freePort } from "../../../../lib/ports.ts"
import { hangTimeoutMs, LightClone, Terminal } from "../../../helpers/clone.ts"

const clone = new LightClone()

const node = "projects/03-planning/node.ts"
const rollCall = "projects/03-planning/roll-call.ts"
const ownServer = "projects/07-leader-election/own-server.ts"

test("the roll call is required in project 3, but no later project waits for it", async () => {
  clone.write(node, clone.read("solutions/03-planning/node.ts"))
  await clone.expectFailure("test 3", `Next: make 3b.1 pass (step 2), in ${rollCall}:`)
  await clone.expectSuccess("", "▶ 3 Planning")

  clone.write(rollCall, "export export")
  clone.solve("05-log-replication")
  expect(await clone.expectSuccess("test 5a", "tests pass")).not.toMatch(/projects? 3/)

  clone.write(rollCall, clone.read("solutions/03-planning/roll-call.ts"))
  await clone.expectSuccess("test 3b", "tests pass")
  await clone.expectSuccess("", "✔ 3 Planning")

  const { out } = await clone.inSubprocess("run", "docs/examples/03-roll-call.ts")
  expect(out).toMatch(/round 1 +-> nothing[^]*present: n1 n2, the meeting opens/)
})

test("a roll call whose file is missing counts as not written", async () => {
  clone.write(node, clone.read("solutions/03-planning/node.ts"))
  rmSync(join(clone.path, rollCall))

  await clone.expectFailure("test 3", /`rollCall \(Who\)` is not written yet.* Next: make 3b\.1 pass/)

  clone.solve("05-log-replication")
  await clone.expectSuccess("test 5a", "tests pass")
})

test("the server is offered after project 7 on both routes, and can be skipped, even if it is broken", async () => {
  const offer = "npx workshop start 7j It is optional. To skip it: npx workshop start"
  clone.solve("07-leader-election")
  clone.write(ownServer, skeletonOf(ownServer))

  await clone.expectSuccess("test 7", `${offer} 8`)
  await clone.expectSuccess("", `${offer} 8`)
  await clone.expectSuccess("start 7j --route raft-first", "Test 7j.1 should pass")
  await clone.expectSuccess("", `${offer} 5`)

  clone.write(ownServer, "export export")
  await clone.expectSuccess("test 7a", "tests pass")
  await clone.expectFailure("test 7j", `Next: fix ${ownServer}:1`)
  await clone.expectSuccess(
    "",
    /Leader election day 3 done .* test 7j --watch It is optional\. To skip it: npx workshop start 5/,
  )

  // The error is thrown inside `step`, but the mistake is in the server.
  const solution = clone.read("solutions/07-leader-election/own-server.ts")
  clone.write(ownServer, solution.replace("JSON.parse(bytes.toString())", "bytes.toString()"))
  await clone.expectFailure("test 7j.1", `(step 1), in ${ownServer}:`)

  clone.solve("07-leader-election")
  await clone.expectSuccess("test 7j", "Next: npx workshop run 7j --id n1")
  await clone.expectSuccess("", "Your first step in project 5")
})

test("three real servers keep their log when the leader is killed, and when all are", async () => {
  const ids = ["n1", "n2", "n3"]
  const port = String(await freePort())

  const start = (id: string) => new Terminal(clone.start("run", "7j", "--id", id, "--port", port))
  const unwritten = start("n1")
  await unwritten.waitFor(/`startServer` is not written yet/)
  await unwritten.end()

  clone.solve("07-leader-election")
  const servers = ids.map(start)
  await commit(servers, "one")
  await start("n1").waitFor(/Is n1 running in another terminal\?/)

  // Leaders can change at any moment on a busy machine, so this takes any server that has been the leader.
  const leader = servers.find(({ history }) => history.includes("leader in term"))
  await leader?.end()
  const survivors = servers.filter((server) => server !== leader)
  expect(survivors).toHaveLength(2)
  await commit(survivors, "two")

  await Promise.all(survivors.map((server) => server.end()))
  const restarted = ids.map(start)
  await commit(restarted, "three")
  for (const { history } of restarted) expect(history).toMatch(/applied 1 "one"[^]*"two"[^]*"three"/)
})

/** Types a command into every server, again and again, until all have applied it. Only a leader accepts it. */
async function commit(servers: readonly Terminal[], command: string): Promise<void> {
  const tryOnce = (): boolean => {
    const waiting = servers.filter(({ history }) => !history.includes(`"${command}"`))
    if (waiting.length === 0) return true

    for (const server of servers) server.type(command)
    return false
  }
  await expect.poll(tryOnce, { timeout: hangTimeoutMs, interval: 200 }).toBe(true)
}
