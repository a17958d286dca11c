import { renameSync } from "node:fs"
import { join } from "node:path"
import { describe, expect, test } from "vitest"
import type { ServerId } from "../../projects/03-planning/contract.ts"
import { adviceFor } from "../../projects/11-the-rest-of-raft/given/advice.ts"
import { Gate, type Stamped } from "../../projects/11-the-rest-of-raft/given/gate.ts"
import { makeTree } from "../lib/trees.ts"
import { freePorts, LocalCluster, serverNames } from "../raft/cluster/local-cluster.ts"
import { until } from "../raft/cluster/violation.ts"
import { hideFiles, rejoin, setMembers, stop } from "../raft/soak/recipes.ts"
import {
  afterTest,
  ask,
  catchUp,
  expectAllWrites,
  followRecipe,
  makeLeader,
  programOf,
  refusal,
  startCluster,
  waitForLine,
  write,
} from "./operator.ts"

/** Servers that are started with the wrong folder or the wrong option, next to a cluster that has acknowledged writes. */

const long = { timeout: 600_000 }

/** Rewrites the cluster file with `more` servers. The servers that are running belong to the old object, and have not read it. */
async function grown(old: LocalCluster, more: number): Promise<LocalCluster> {
  const ports = [...old.options.ports, ...(await Promise.all(Array.from({ length: more }, freePorts)))]
  const cluster = new LocalCluster({ ...old.options, ports, ids: serverNames(ports.length), fresh: false })
  afterTest(() => cluster.close())
  return cluster
}

test("a server on another cluster's folder is ignored, although its log is from a later term", long, async () => {
  const trial = await startCluster(11)
  for (const id of ["n1", "n2", "n3", "n2", "n3", "n1"]) await makeLeader(trial, id)
  await ask(trial, ["SET", "trial", "1"])
  await trial.close()
  const cluster = await startCluster(11)
  await write(cluster)
  for (const id of cluster.ids) await catchUp(cluster, id)
  for (const id of cluster.ids) await stop(cluster, id)
  hideFiles(cluster, "n1")
  renameSync(join(trial.options.folder, "n1"), join(cluster.options.folder, "n1"))
  for (const id of ["n1", "n2"]) cluster.start(id)
  for (const id of ["n1", "n2"]) await waitForLine(cluster, id, "are from different clusters")
  cluster.start("n3")
  await expectAllWrites(cluster)
})

test("servers that are added with --new stop, before they can elect a leader of their own", long, async () => {
  const single = await startCluster(11, 1)
  await write(single)
  await stop(single, "n1")
  const cluster = await grown(single, 2)
  cluster.start("n1")
  for (const id of ["n2", "n3"]) expect(await refusal(cluster, id, "--new")).toContain("start it with --join")
  await expectAllWrites(cluster)
})

test("a voter whose first start is with --join says what to do, and then it can lead", long, async () => {
  const cluster = await LocalCluster.open(afterTest, await programOf(11), makeTree("operator-data"))
  for (const id of ["n1", "n2"]) cluster.start(id)
  cluster.start("n3", ["--join"])
  await write(cluster)
  expect(await waitForLine(cluster, "n3", "was started as a non-voter")).toContain(adviceFor("n3"))
  await stop(cluster, "n3")
  await rejoin(cluster, ["n3"])
  await makeLeader(cluster, "n3")
  await expectAllWrites(cluster)
})

test("adding a server: the cluster then survives the loss of its leader", long, async () => {
  const three = await startCluster(11)
  await write(three)
  const cluster = await grown(three, 1)
  expect((await ask(three, ["RAFT", "members", ...cluster.ids]))[0]).toContain("restart every server")
  await followRecipe(cluster, "Adding a server", async () => {
    for (const id of three.ids) {
      await stop(three, id)
      cluster.start(id)
      await cluster.ready(id)
    }
    cluster.start("n4", ["--join"])
    await setMembers(cluster, cluster.ids)
  })
  await catchUp(cluster, "n4")
  await stop(cluster, await until("a leader", () => cluster.currentLeader()))
  await expectAllWrites(cluster)
})

/** A gate with just enough of a server around it. Packets arrive at once, at the server that it last talked to. */
class Host {
  readonly id: ServerId
  readonly lines: string[] = []
  readonly #gate: Gate
  voters: readonly ServerId[]
  followers: readonly ServerId[] = []
  hasEntries = false
  #other: Host | undefined
  #heard = 0

  constructor(id: ServerId, folder: string, voters: readonly ServerId[] = serverNames(3)) {
    this.id = id
    this.voters = voters
    this.#gate = new Gate({
      identity: { id, folder, cluster: 0, peers: {}, replaced: [] },
      save: () => undefined,
      servers: serverNames(4),
      node: () => ({
        log: { base: { index: Number(this.hasEntries), term: 1 }, entries: [] },
        voters: this.voters,
        oldVoters: [],
        role: this.followers.length > 0 ? "leader" : "follower",
        nextIndex: Object.fromEntries(this.followers.map((follower) => [follower, 1])),
      }),
      send: (packet) => {
        if (this.#other?.id === packet.to) this.#other.#receive(packet)
      },
      log: (line) => this.lines.push(line),
    })
  }

  /** Whether Raft on `other` gets this server's messages, once the two have had a chance to introduce themselves. */
  reaches(other: Host): boolean {
    this.#other = other
    other.#other = this
    other.#heard = 0
    for (const host of [this, other]) host.#gate.greet()
    for (let i = 0; i < 2; i++) this.#gate.send({ type: "TimeoutNow", from: this.id, to: other.id, term: 1 })
    return other.#heard > 0
  }

  #receive(packet: Stamped): void {
    if (this.#gate.receive(packet)) this.#heard++
  }
}

/** Three voters with entries. n1 leads and knows the others, which have never met. */
function founded(name: string): readonly [Host, Host, Host] {
  const host = (id: ServerId): Host => new Host(id, `${name}-${id}`)
  const [n1, n2, n3] = [host("n1"), host("n2"), host("n3")]
  for (const other of [n2, n3]) expect(n1.reaches(other)).toBe(true)
  for (const each of [n1, n2, n3]) each.hasEntries = true
  n1.followers = ["n2", "n3"]
  return [n1, n2, n3]
}

describe("the gate", () => {
  test("admits a server of its own cluster that it has never met, but none of another", () => {
    const [, n2, n3] = founded("real")
    const [, , trial] = founded("trial")
    expect([trial.reaches(n2), n2.reaches(trial), n3.reaches(n2)]).toEqual([false, false, true])
  })

  test("does not take two clusters for one after a joining server has heard from both", () => {
    const [n1, n2] = founded("real")
    const [, , trial] = founded("trial")
    const n4 = new Host("n4", "real-n4", [])
    expect([trial.reaches(n4), n1.reaches(n4)]).toEqual([false, false])
    n1.followers = ["n2", "n3", "n4"]
    expect(n1.reaches(n4)).toBe(true)
    n4.hasEntries = true
    expect([n4.reaches(n2), trial.reaches(n4), trial.reaches(n2)]).toEqual([true, false, false])
  })

  test("ignores a folder that has been replaced", () => {
    const [n1, , old] = founded("real")
    const n3 = new Host("n3", "later", [])
    expect(n1.reaches(n3)).toBe(false)
    n1.voters = ["n1", "n2"]
    expect([n1.reaches(n3), old.reaches(n1)]).toEqual([true, false])
    expect(old.lines).toEqual([expect.stringContaining("n3 has had a newer folder")])
  })

  test("says once that a voter is missing from the cluster file", () => {
    const [n1, n2] = founded("real")
    n2.voters = ["n1", "n2", "n5"]
    n1.reaches(n2)
    n1.reaches(n2)
    expect(n2.lines).toEqual([expect.stringContaining("n5 is a voter, but was not in the cluster file")])
  })
})
