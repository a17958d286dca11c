/**
 * Tests servers that are new, have moved, or are started on the wrong folder, next to a cluster that has acknowledged
 * writes.
 */
import { renameSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { makeTempFolder } from "#host/temp-folders"
import { freePorts, LocalCluster, serverNames, type Ports } from "../../raft/cluster/local-cluster.ts"
import { pollUntil } from "../../raft/cluster/violation.ts"
import { backUp, hideFiles, rejoin, setMembers, stop } from "../../maintenance/soak/recipes.ts"
import {
  afterTest,
  sendToLeader,
  catchUp,
  expectAllWrites,
  followDocumentedSteps,
  makeLeader,
  programOf,
  expectRefusal,
  startCluster,
  waitForOtherCluster,
  waitUntil,
  writeKeys,
} from "./operator.ts"

const longTimeout = { timeout: 600_000 }

/**
 * Rewrites the cluster file with other ports, and returns a `LocalCluster` that starts servers with it. Servers that
 * are already running still belong to `old`, and have not read the new file.
 */
function withPorts(old: LocalCluster, ports: readonly Ports[]): LocalCluster {
  const cluster = new LocalCluster({ ...old.options, ports, ids: serverNames(ports.length), fresh: false })
  afterTest(() => cluster.close())
  return cluster
}

/** Restarts servers one at a time, with another cluster file. */
async function restart(
  ids: readonly string[],
  from: LocalCluster,
  to: LocalCluster,
  ...flags: readonly string[]
): Promise<void> {
  for (const id of ids) {
    await stop(from, id)
    to.start(id, flags)
    await to.ready(id)
  }
}

/**
 * Waits until a server has asked another for its vote five times, or some server leads. The cluster needs
 * `canBePartitioned`.
 */
async function waitForCampaign(cluster: LocalCluster, from: string, to: string): Promise<void> {
  let asked = 0
  cluster.connection(from, to).onData = (bytes) => {
    if (bytes.includes("PreVote")) asked++
  }

  await pollUntil(`${from} to ask ${to} five times`, async () => asked >= 5 || (await cluster.currentLeader()))
}

async function openCluster(): Promise<LocalCluster> {
  return await LocalCluster.open(afterTest, await programOf(11), makeTempFolder("operator-data"), {
    canBePartitioned: true,
  })
}

test("a wiped server that is started with --new does not vote for one that has never met it", longTimeout, async () => {
  const cluster = await openCluster()
  for (const id of ["n1", "n2"]) cluster.start(id, ["--new", "--voters", "n1,n2"])
  await cluster.leader(["n1", "n2"])

  // n3 joins without ever reaching n2.
  cluster.connection("n2", "n3").isPartitioned = true
  cluster.connection("n3", "n2").isPartitioned = true
  cluster.start("n3", ["--join"])

  await waitUntil("n2 to know that n3 is a voter", async () => {
    await makeLeader(cluster, "n1")
    const knownToN1 = await cluster.console("n1", "members")
    if (knownToN1 === "n1, n2") await cluster.console("n1", "members", ...cluster.ids)

    const knownToN2 = await cluster.console("n2", "members")
    return knownToN2 === "n1, n2, n3"
  })

  // Only n1 and n3 get the writes.
  await stop(cluster, "n2")
  await writeKeys(cluster)
  for (const id of ["n1", "n3"]) await stop(cluster, id)

  // n3 loses its folder, and n2 asks for its vote.
  hideFiles(cluster, "n3")
  cluster.isolate([])
  cluster.start("n3", ["--new"])
  await cluster.ready("n3")
  cluster.start("n2")
  await waitForCampaign(cluster, "n2", "n3")

  cluster.start("n1")
  await expectAllWrites(cluster)
})

test(
  "a server that is started on its former folder does not elect a log without the later writes",
  longTimeout,
  async () => {
    const cluster = await openCluster()
    cluster.heal()
    await cluster.leader()
    for (const id of cluster.ids) await catchUp(cluster, id)

    // n3 and then n2 move to new folders. n3's former folder is kept.
    await stop(cluster, "n3")
    const n3 = join(cluster.options.folder, "n3")
    const former = join(cluster.options.folder, "former")
    renameSync(n3, former)
    await rejoin(cluster, ["n3"])
    await makeLeader(cluster, "n3")
    await stop(cluster, "n2")
    await rejoin(cluster, ["n2"])
    await catchUp(cluster, "n1")

    // Only n1 and n3 get the writes.
    await stop(cluster, "n2")
    await writeKeys(cluster)
    for (const id of ["n1", "n3"]) await stop(cluster, id)

    // n3 is started on its former folder, and n2 asks for its vote.
    const bringBack = hideFiles(cluster, "n3")
    renameSync(former, n3)
    cluster.start("n3")
    await cluster.ready("n3")
    cluster.start("n2")
    await waitForCampaign(cluster, "n2", "n3")

    // n3 returns to its current folder.
    await stop(cluster, "n3")
    renameSync(n3, former)
    bringBack()
    cluster.start("n3")

    await expectAllWrites(cluster)
  },
)

test(
  "the folder of a trial restore is refused, and disturbs no other server if the operator insists",
  longTimeout,
  async () => {
    const cluster = await startCluster(11)
    await writeKeys(cluster)
    await catchUp(cluster, "n3")
    const file = join(cluster.options.folder, "store.backup")
    await stop(cluster, "n3")

    const trial = withPorts(cluster, await Promise.all(cluster.ids.map(freePorts)))
    await backUp(trial, "n3", file) // a backup works at any address
    const elsewhere = makeTempFolder("operator-trial")
    trial.start("n3", ["--restore", file, "--data", elsewhere]) // the last --data takes precedence
    await stop(trial, "n3")

    hideFiles(cluster, "n3")
    renameSync(join(elsewhere, "n3"), join(cluster.options.folder, "n3"))

    expect(await expectRefusal(cluster, "n3")).toContain("--moved")

    cluster.start("n3", ["--moved"])
    await waitForOtherCluster(cluster)
    await stop(cluster, "n3")

    await expectAllWrites(cluster)
  },
)

test(
  "a server changes its address and another is added: the cluster survives the loss of its leader",
  longTimeout,
  async () => {
    const old = await startCluster(11)
    await writeKeys(old)
    const three = withPorts(old, old.options.ports.with(2, await freePorts()))

    await followDocumentedSteps(three, "Changing an address", async () => {
      await restart(["n3"], old, three, "--moved")
      await restart(["n1", "n2"], old, three)
    })

    await makeLeader(three, "n3")
    const cluster = withPorts(three, [...three.options.ports, await freePorts()])
    const [reply] = await sendToLeader(three, ["RAFT", "members", ...cluster.ids])
    expect(reply).toMatch(/n4 .*n1, n2, n3/)

    await followDocumentedSteps(cluster, "Adding a server", async () => {
      await restart(three.ids, three, cluster)
      cluster.start("n4", ["--join"])
      await setMembers(cluster, cluster.ids)
    })

    await catchUp(cluster, "n4")
    await stop(cluster, await pollUntil("a leader", () => cluster.currentLeader()))
    await expectAllWrites(cluster)
  },
)
