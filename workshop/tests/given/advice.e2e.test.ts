/**
 * Tests the advice in a server's error messages. After an operator's mistake, the server's data must be unchanged, and
 * following the first advice in the message must lose nothing.
 */
import { once } from "node:events"
import { readdirSync, readFileSync, truncateSync } from "node:fs"
import { createServer } from "node:net"
import { join } from "node:path"
import { expect, test } from "vitest"
import { makeTempFolder } from "#host/temp-folders"
import { isFree } from "../../lib/ports.ts"
import { backUp, hideFiles, rejoin, stop } from "../../maintenance/soak/recipes.ts"
import { freePorts, LocalCluster } from "../../raft/cluster/local-cluster.ts"
import { inOrder } from "../helpers/text.ts"
import {
  afterTest,
  catchUp,
  expectAllWrites,
  expectRefusal,
  makeLeader,
  programOf,
  sendToLeader,
  startCluster,
  waitForLine,
  waitUntil,
  writeKeys,
} from "./operator.ts"

const longTimeout = { timeout: 600_000 }

/** Returns a cluster of one server, with the same data folder and new ports. */
async function atOtherPorts(old: LocalCluster): Promise<LocalCluster> {
  const cluster = new LocalCluster({ ...old.options, ports: [await freePorts()], fresh: false })
  afterTest(() => cluster.close())
  return cluster
}

/** Starts n1 while another program has one of its ports, and checks that no file appears or disappears. */
async function startOnBusyPort(
  cluster: LocalCluster,
  kind: "raft" | "client",
  ...flags: readonly string[]
): Promise<void> {
  const port = cluster.options.ports[0]?.[kind]
  const other = createServer().listen(port, "127.0.0.1")
  afterTest(() => other.close())
  await once(other, "listening")

  const listFiles = () => readdirSync(cluster.options.folder, { recursive: true })
  const before = listFiles()

  expect(await expectRefusal(cluster, "n1", ...flags)).toContain(`127.0.0.1:${port}`)
  expect(listFiles()).toEqual(before)
}

test.for([
  { project: 10, kind: "raft" },
  { project: 11, kind: "client" },
] as const)(
  "project $project: --new can be repeated after a busy $kind port",
  longTimeout,
  async ({ project, kind }) => {
    const first = await LocalCluster.open(afterTest, await programOf(project), makeTempFolder("operator-data"), {
      ids: ["n1"],
    })
    await startOnBusyPort(first, kind, "--new")

    const second = await atOtherPorts(first)
    second.start("n1", ["--new"])
    await writeKeys(second)
  },
)

test("--moved and --restore record nothing on a busy port", longTimeout, async () => {
  const first = await startCluster(11, { voters: 1 })
  const file = join(first.options.folder, "store.backup")
  await writeKeys(first)
  await backUp(first, "n1", file)

  const busy = await atOtherPorts(first)
  await startOnBusyPort(busy, "client", "--moved")
  hideFiles(first, "n1")
  await startOnBusyPort(busy, "raft", "--restore", file)

  first.start("n1", ["--restore", file])
  await expectAllWrites(first)
})

test("a restore that forgets the other folders does not lead to two clusters", longTimeout, async () => {
  const cluster = await startCluster(11)
  const file = join(cluster.options.folder, "store.backup")
  await makeLeader(cluster, "n1")
  await writeKeys(cluster)
  for (const id of ["n2", "n3"]) await stop(cluster, id)
  await backUp(cluster, "n1", file)

  hideFiles(cluster, "n1")

  // Hide the folders of n2 and n3. In a real cluster they would be on other machines, where n1 cannot see them.
  const bringBack = ["n2", "n3"].map((id) => hideFiles(cluster, id))
  cluster.start("n1", ["--restore", file])
  await cluster.leader(["n1"])
  for (const undo of bringBack) undo()

  // The advice to join comes before that to leave out the option.
  expect(await expectRefusal(cluster, "n2", "--restore", file)).toMatch(inOrder(/--restore/, /--join/, /--restore/))

  await rejoin(cluster, ["n2", "n3"])
  await stop(cluster, "n1")
  await expectAllWrites(cluster)
})

test("after a crash, the damaged end of a log is reported, and the advice loses nothing", longTimeout, async () => {
  const cluster = await startCluster(11)
  await makeLeader(cluster, "n2")
  await catchUp(cluster, "n3")
  await stop(cluster, "n3")
  await writeKeys(cluster)

  // Only n1 and n2 have the writes, and n1 loses the last of them.
  for (const id of ["n1", "n2"]) cluster.kill(id)
  await waitUntil("n1 to be gone", () => isFree(cluster.port("n1")))
  const wal = join(cluster.options.folder, "n1", "wal")
  truncateSync(wal, readFileSync(wal).lastIndexOf("acknowledged"))

  cluster.start("n1") // on its own, so that it cannot help to elect anybody
  expect(await waitForLine(cluster, "n1", wal)).toContain("docs/reference/operating.md")
  await stop(cluster, "n1")

  for (const id of ["n2", "n3"]) cluster.start(id)
  expect(await sendToLeader(cluster, ["SET", "any", "key"])).toEqual(["+OK\r\n"])
  await rejoin(cluster, ["n1"])

  await stop(cluster, "n2")
  await expectAllWrites(cluster)
})

test("project 10: without data, --new is the last advice", longTimeout, async () => {
  const cluster = await LocalCluster.open(afterTest, await programOf(10), makeTempFolder("operator-data"))
  const [beforeNew] = (await expectRefusal(cluster, "n1")).split("--new")

  expect(beforeNew).toContain("--data")
})
