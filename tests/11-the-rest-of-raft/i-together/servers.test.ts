/** Tests project 11's complete servers, which run in this process with real sockets, timers and folders. */
import { once } from "node:events"
import { mkdirSync, readdirSync, renameSync, rmSync } from "node:fs"
import { createConnection } from "node:net"
import { join } from "node:path"
import { awaiting, test, group, assertTrue, assertEqual, assertRejects, show, type After } from "#suite"
import type { Folder } from "../../../projects/10-the-system/contract.ts"
import { fullCodec } from "../../../projects/11-the-rest-of-raft/given/internal/server/codec.ts"
import { readIdentity } from "../../../projects/11-the-rest-of-raft/given/internal/members/identity.ts"
import { logEndName } from "../../../projects/11-the-rest-of-raft/given/internal/folder/log-end.ts"
import type { FullServerOptions } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { askStatus, type Status } from "../../../workshop/raft/cluster/status.ts"
import type { Files } from "../../support/disk/disk.ts"
import { frame } from "../../support/sockets/peers.ts"
import { freeAddresses, TestCluster, pollFor, pollUntil } from "../../support/real-cluster/cluster.ts"
import { startsWith } from "../support/disk/damaged-files.ts"
import { startLoad, changeMembers, repeatCommand } from "../support/together/operator.ts"
import { project } from "../support/project.ts"

/** Starts servers in this process, which is faster than starting separate processes. */
function startCluster(
  after: After,
  { servers = 3, ...more }: Partial<FullServerOptions> & { readonly servers?: number } = {},
): Promise<TestCluster> {
  return TestCluster.start(after, { servers }, (options) => project.startFullServer({ ...options, ...more }))
}

const statusOf = (cluster: TestCluster, id: string): Promise<Status | null> => askStatus(cluster.port(id), 1_000)

group("11i", "Everything at once", { timeFactor: 4, expensive: true }, () => {
  test(
    "11i.12",
    "a server that was down for a long time catches up from a snapshot",
    { rules: [71] },
    async ({ after }) => {
      const cluster = await startCluster(after, { compactAt: 40 })
      const leader = await cluster.leader()
      const away = cluster.runningIds.find((id) => id !== leader) ?? ""
      await cluster.stop(away)

      const clients = startLoad(after, cluster)
      const before = (await statusOf(cluster, leader))?.lastIndex ?? 0
      await clients.waitForReplies(200)

      await cluster.start(away)
      await pollUntil(`${away} to catch up`, async () => {
        const state = await statusOf(cluster, away)
        return state !== null && state.lastApplied > before + 100
      })

      const text = await cluster.console(away, "snapshot")
      const scenario = `${away} was down while clients received 200 replies, and was then restarted`
      assertTrue(!text.startsWith("up to entry 0 "), {
        scenario: `${scenario}: its snapshot`,
        expected: "a non-empty snapshot",
        got: show(text),
      })
      await clients.stopAndCheck(scenario)
    },
  )

  test("11i.13", "a cluster moves to other servers under load", { rules: [71] }, async ({ after }) => {
    const cluster = await startCluster(after, { servers: 5, compactAt: 60, voters: ["n1", "n2", "n3"] })
    const clients = startLoad(after, cluster)
    await clients.waitForReplies(40)

    await changeMembers(cluster, "n1", "n2", "n3", "n4", "n5")
    await clients.waitForReplies(20)

    await repeatCommand(cluster, ["transfer", "n4"], async (leader) => Promise.resolve(leader === "n4"))
    await changeMembers(cluster, "n3", "n4", "n5")
    await clients.waitForReplies(40)

    for (const gone of ["n1", "n2"]) await cluster.stop(gone)
    await cluster.stop("n3")
    await clients.waitForReplies(40)
    const isNew = ["n4", "n5"].includes(await cluster.leader())
    assertEqual(isNew, true, "n1 and n2 are removed, and n3 is stopped: whether n4 or n5 is the leader")

    await cluster.start("n3")
    await clients.stopAndCheck(
      "n4 and n5 are added, n4 is made leader, n1 and n2 are removed and stopped, and n3 is stopped",
    )
  })

  test("11i.14", "with a secret, servers accept messages only from each other", { rules: [72] }, async ({ after }) => {
    const cluster = await startCluster(after, { secret: "a secret of this cluster" })
    const leader = await cluster.leader()
    const other = cluster.runningIds.find((id) => id !== leader) ?? ""

    // Packets are not encrypted, so an outsider can read the members' ids.
    const memberIdOf = (id: string): string => readIdentity(join(cluster.data, id))?.member ?? ""
    const stamp = { cluster: null, from: memberIdOf(other), to: memberIdOf(leader) }
    const forged = { from: other, to: leader, term: 99, stamp }
    const messages = [
      { type: "RequestVote", ...forged, lastLogIndex: 99, lastLogTerm: 99 },
      { type: "AppendEntriesResponse", ...forged, success: false, matchIndex: 0 },
      { type: "TimeoutNow", ...forged },
    ] as const

    for (const message of messages) {
      const body = fullCodec().encode(message)
      const forgeries = {
        unsigned: body,
        wronglySigned: Buffer.concat([Buffer.alloc(32, 7), body]),
        shorterThanSignature: Buffer.alloc(8),
      }
      for (const bytes of Object.values(forgeries)) {
        await sendBytes(cluster.cluster[leader]?.raft.port ?? 0, frame(bytes))
      }
    }

    const state = await statusOf(cluster, leader)
    assertTrue(state !== null && state.currentTerm < 99, {
      scenario: "the leader's status after outsiders send it forged messages with term 99",
      expected: "it still responds, and its term is below 99",
      got: show(state),
    })

    const clients = startLoad(after, cluster)
    await clients.waitForReplies(20)
    await clients.stopAndCheck("outsiders send forged messages to the leader")
  })

  test(
    "11i.15",
    "a server that lost its folder cannot start but can be added back",
    { rules: [73] },
    async ({ after }) => {
      const cluster = await startCluster(after, { compactAt: 40 })
      const clients = startLoad(after, cluster)
      await clients.waitForReplies(60)

      const leader = await cluster.leader()
      const [lost = "", other = ""] = cluster.runningIds.filter((id) => id !== leader)
      await cluster.stop(lost)
      rmSync(join(cluster.data, lost), { recursive: true })
      const output = await cluster.start(lost).then(() => "it starts", String)
      const scenario = `${lost} loses its folder and is restarted`
      assertTrue(output.includes("is empty"), {
        scenario,
        expected: "an error saying why it cannot start",
        got: show(output),
      })

      await changeMembers(cluster, ...cluster.runningIds.filter((id) => id !== lost))
      await cluster.start(lost, { voters: [] })
      await changeMembers(cluster, ...cluster.runningIds)
      await clients.waitForReplies(20)

      await cluster.stop(other)
      await clients.waitForReplies(40)
      await clients.stopAndCheck(`${lost} loses its folder and is added as a new member; then ${other} stops`)
    },
  )

  test(
    "11i.16",
    "a leader being removed hands over first and redirects its clients",
    { rules: [68] },
    async ({ after }) => {
      const cluster = await startCluster(after)
      const first = await cluster.leader()
      const others = cluster.runningIds.filter((id) => id !== first)
      await changeMembers(cluster, ...others)

      const wire = await cluster.connect(first)
      const moved = await pollFor(`${first} to know the new leader`, async () => {
        const reply = await wire.command("SET", "k", "v")
        return reply.startsWith("-MOVED") ? reply : undefined
      })

      const port = cluster.port(await cluster.leader())
      assertEqual(
        moved.replace(/MOVED \d+/, "MOVED"),
        `-MOVED 127.0.0.1:${port}\r\n`,
        `SET k v at ${first}, the former leader, after its removal`,
      )
    },
  )

  test(
    "11i.17",
    "a leader being removed does not hand over to a server that is down",
    { rules: [68] },
    async ({ after }) => {
      const cluster = await startCluster(after, { servers: 4 })
      const first = await cluster.leader()
      const gone = cluster.runningIds.find((id) => id !== first) ?? ""
      await cluster.stop(gone)

      await pollUntil(`a handover after RAFT members omits the leader and lists ${gone} first`, async () => {
        // On a busy machine, the leader may change on its own.
        const leader = await cluster.leader()
        const running = cluster.runningIds.filter((id) => id !== leader)
        const output = await cluster.console(leader, "members", gone, ...running)
        if (output.startsWith("refused")) return false

        assertTrue(running.some((id) => output.includes(id)) && !output.includes(gone), {
          scenario: `${leader} is the leader, and ${gone} is stopped; RAFT members ${gone} ${running.join(" ")}`,
          expected: `${running.join(" or ")} to take over`,
          got: show(output),
        })
        return true
      })
    },
  )

  test(
    "11i.18",
    "a server does not start on a folder without a log, or on another's",
    { rules: [73] },
    async ({ after }) => {
      const cluster = await startCluster(after, { servers: 2 })
      await cluster.stopAll()
      const n1 = join(cluster.data, "n1")
      const n2 = join(cluster.data, "n2")

      const files = project.openFolder(n1)
      for (const name of files.list()) files.remove(name)
      await assertRejects(cluster.start("n1"), { mentions: [n1, "--join"] }, "n1's log is deleted, but not its folder")

      for (const name of readdirSync(n1)) rmSync(join(n1, name))
      mkdirSync(join(n1, "lost+found"))
      await assertRejects(cluster.start("n1"), { mentions: [n1, "--join"] }, "n1's folder holds only lost+found")

      rmSync(n1, { recursive: true })
      renameSync(n2, n1)
      // "n2" alone would not do, since the temporary folder's random name may contain it.
      await assertRejects(cluster.start("n1"), { mentions: [n1, "of n2"] }, "n1 is started on n2's folder")
    },
  )

  test("11i.19", "a second server does not start on a folder that is in use", { rules: [74] }, async ({ after }) => {
    const { data } = await startCluster(after, { servers: 1 })
    const second = project.startFullServer({ cluster: await freeAddresses(1), id: "n1", data })
    after(() => second.then((server) => server.close(), String))
    await assertRejects(
      second,
      { mentions: ["in use"] },
      "n1 is running; another n1 starts on its folder, with other ports",
    )
  })

  test("11i.20", "a server says what it drops from the end of its log", { rules: [75] }, async ({ after }) => {
    const lines: string[] = []
    const cluster = await startCluster(after, { servers: 1, log: (line) => lines.push(line) })
    const set = async (value: string) => {
      const wire = await cluster.connect(await cluster.leader())
      await wire.command("SET", "k", value)
    }

    await set("1")
    const files = project.openFolder(join(cluster.data, "n1"))
    after(() => files.close())
    const beforeSave = new Map(files.list().map((name) => [name, files.read(name)]))
    await set("2")

    await cluster.stop("n1")
    rmSync(join(cluster.data, "n1", logEndName)) // only a clean stop leaves this file, so it now looks like a crash
    const isTorn = tearSave(files, beforeSave)

    await cluster.start("n1")
    await cluster.leader()
    // A storage that writes a new file for each save has nothing to drop, and only has to start.
    assertTrue(!isTorn || lines.some((line) => line.includes("dropped")), {
      scenario: "a server starts with three bytes of its last save",
      expected: "a line with `dropped`",
      got: show(lines),
    })
  })
})

/**
 * Puts a folder back as it was before a save, except for the first three bytes that the save has appended to a file.
 * @returns whether there is such a file
 */
function tearSave(folder: Folder, before: Files): boolean {
  const after = new Map(folder.list().map((name) => [name, folder.read(name)]))
  for (const name of after.keys()) folder.remove(name)

  let isTorn = false
  for (const [name, old] of before) {
    const bytes = after.get(name) ?? old
    const canBeTorn = startsWith(bytes, old) && bytes.length > old.length + 3
    folder.write(name, canBeTorn ? bytes.subarray(0, old.length + 3) : old)
    isTorn ||= canBeTorn
  }
  return isTorn
}

/** Sends `bytes` to a port and waits until the server closes the connection. */
async function sendBytes(port: number, bytes: Uint8Array): Promise<void> {
  const socket = createConnection({ port, host: "127.0.0.1" })
  socket.on("error", () => undefined)
  const closed = once(socket, "close")
  socket.end(bytes)
  socket.resume()
  await awaiting("an outsider's connection to be closed", closed)
}
