/**
 * Follows docs/reference/operating.md with real servers, makes an operator's mistakes on the way, and counts the
 * acknowledged writes.
 */
import { once } from "node:events"
import { appendFileSync, cpSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs"
import { createConnection } from "node:net"
import { join } from "node:path"
import { expect, test } from "vitest"
import { makeTempFolder } from "#host/temp-folders"
import { adviceFor } from "../../../projects/11-the-rest-of-raft/given/internal/folder/advice.ts"
import { describeWait } from "../../../projects/11-the-rest-of-raft/given/internal/members/founding.ts"
import { isFree } from "../../lib/ports.ts"
import { LocalCluster } from "../../raft/cluster/local-cluster.ts"
import { pipeline, send } from "../../raft/cluster/status.ts"
import { pollUntil } from "../../raft/cluster/violation.ts"
import { backUp, hideFiles, rejoin, restore, stop } from "../../maintenance/soak/recipes.ts"
import { createServer, ownCluster } from "./members.ts"
import {
  afterTest,
  sendToLeader,
  catchUp,
  flipBit,
  expectAllWrites,
  followDocumentedSteps,
  makeLeader,
  programOf,
  expectRefusal,
  startCluster,
  waitForLine,
  waitForOtherCluster,
  waitUntil,
  writeKeys,
} from "./operator.ts"

const longTimeout = { timeout: 600_000 }

const pathIn = ({ options }: LocalCluster, ...names: readonly string[]): string => join(options.folder, ...names)

/**
 * Starts a cluster in which n2 leads, n1 and n2 have 20 acknowledged writes, and n3 is stopped and lacks those writes.
 */
async function startWithOneBehind(): Promise<LocalCluster> {
  const cluster = await startCluster(11)
  await makeLeader(cluster, "n2")
  for (const id of cluster.ids) await catchUp(cluster, id)

  await stop(cluster, "n3")
  await writeKeys(cluster)
  return cluster
}

test(
  "a folder that is lost or damaged after a clean stop: no start loses a write, and the documented steps repair it",
  longTimeout,
  async () => {
    const cluster = await startWithOneBehind()
    // Leave only n3 running. If n1 now started without its writes and voted for n3, the writes would be lost.
    for (const id of ["n2", "n1"]) await stop(cluster, id)
    cluster.start("n3")

    const folder = pathIn(cluster, "n1")
    const advice = adviceFor("n1")
    const wal = readFileSync(join(folder, "wal"))

    // `screens.test.ts` has the refusals that need no log.
    flipBit(join(folder, "wal"), "acknowledged") // the last write
    expect(await expectRefusal(cluster, "n1")).toContain(advice)

    writeFileSync(join(folder, "wal"), Buffer.from(wal).fill(0, 200, 210))
    expect(await expectRefusal(cluster, "n1")).toContain(advice)

    hideFiles(cluster, "n1")
    cluster.start("n1", ["--new"])

    const founder = createServer("n1", null)
    founder.hear("n3", ownCluster)
    await waitForLine(cluster, "n1", describeWait(founder.gate, founder.directory, founder.node) ?? expect.fail())
    expect(await pipeline(cluster.port("n1"), [["GET", "key0"]])).toEqual([expect.stringMatching(/^-CLUSTERDOWN /)])

    cluster.start("n2")
    await waitForLine(cluster, "n1", "RAFT members n1 n2 n3")

    await pollUntil("n2 to show both ids", async () => {
      const members = await cluster.console("n2", "members")
      return members?.match(/^n1@\w+, n2, n3; .* n1@\w+$/)
    })

    await stop(cluster, "n1")
    expect(await expectRefusal(cluster, "n1", "--backup", pathIn(cluster, "empty.backup"))).toContain("n1")
    expect(existsSync(pathIn(cluster, "empty.backup"))).toBe(false)

    await followDocumentedSteps(cluster, "A lost or damaged folder", () => rejoin(cluster, ["n1"]))
    const log = await cluster.console("n1", "log")
    expect(log).toMatch(/"voters":\["n1@\w+","n2","n3"\],"oldVoters":\["n1@\w+","n2","n3"\]/)
    expect(log).toContain('"voters":["n1","n2","n3"],"oldVoters":[]')

    await stop(cluster, "n2")
    await expectAllWrites(cluster)
  },
)

/** Opens a session, and returns its name. */
async function openSession(cluster: LocalCluster): Promise<string> {
  const [reply = ""] = await sendToLeader(cluster, ["SESSION", "OPEN"])
  const [, name = ""] = reply.split("\r\n")
  return name
}

test("backup and restore: every write is there, and no session's name is given out again", longTimeout, async () => {
  const cluster = await startWithOneBehind()
  const file = pathIn(cluster, "store.backup")
  expect(await expectRefusal(cluster, "n2", "--backup", file)).toContain(pathIn(cluster, "n2"))

  const draft = pathIn(cluster, "other.new")
  writeFileSync(draft, "somebody's file")
  expect(await expectRefusal(cluster, "n3", "--backup", pathIn(cluster, "other"))).toContain(draft)

  // The output of a backup tells an operator which folder is the latest.
  for (const id of cluster.ids) await stop(cluster, id)
  await followDocumentedSteps(cluster, "Recovering from the remaining folders", async () => {
    for (const id of cluster.ids) await backUp(cluster, id, pathIn(cluster, `${id}.backup`))
  })

  const lastIndexInBackup = (id: string) => Number(/entry (\d+)/.exec(cluster.linesOf(id).join())?.[1])
  expect(lastIndexInBackup("n2")).toBeGreaterThan(lastIndexInBackup("n3"))
  cluster.start("n1")

  let oldSession = ""
  await followDocumentedSteps(cluster, "Backup and restore", async () => {
    await backUp(cluster, "n2", file)
    expect(cluster.linesOf("n2").join()).toMatch(/entry \d\d+.* term [1-9]/)

    cluster.start("n2")
    oldSession = await openSession(cluster)
    await restore(cluster, file)
  })
  await expectAllWrites(cluster)

  const newSession = await openSession(cluster)
  await sendToLeader(cluster, ["SESSION", "ONCE", newSession, "1", "SET", "k", "new"])
  expect(await sendToLeader(cluster, ["SESSION", "ONCE", oldSession, "1", "SET", "k", "old"])).toEqual([
    expect.stringMatching(/^-NOSESSION/),
  ])

  await stop(cluster, "n3")
  rmSync(pathIn(cluster, "n3"), { recursive: true })
  renameSync(pathIn(cluster, "away-n3", "n3"), pathIn(cluster, "n3"))
  cluster.start("n3") // on its folder from before the restore
  await waitForOtherCluster(cluster)
  await expectAllWrites(cluster)

  for (const id of cluster.ids) await stop(cluster, id)
  flipBit(file, "acknowledged")
  expect(await expectRefusal(cluster, "n1", "--restore", file)).toContain(file)

  await followDocumentedSteps(cluster, "Starting over", () => {
    for (const id of cluster.ids) hideFiles(cluster, id)
    for (const id of cluster.ids) cluster.start(id, ["--new"])
  })
  expect(await sendToLeader(cluster, ["KEYS", "*"])).toEqual(["*0\r\n"])
})

test.for([
  { project: 10, name: "n1.journal" },
  { project: 11, name: "n1/wal" },
] as const)(
  "project $project: a follower answers PING and ECHO itself, and is repaired if it comes back with less",
  longTimeout,
  async ({ project, name }) => {
    const cluster = await startCluster(project)
    const leader = await cluster.leader()
    const [id = "", other = ""] = cluster.ids.filter((server) => server !== leader)
    const file = pathIn(cluster, name.replace("n1", id))

    expect(await pipeline(cluster.port(id), [["PING"], ["ECHO", "hi"]])).toEqual(["+PONG\r\n", "$2\r\nhi\r\n"])

    cpSync(file, pathIn(cluster, "old"))
    await writeKeys(cluster)
    await catchUp(cluster, id)

    cluster.kill(id)
    await waitUntil(`${id} to be gone`, () => isFree(cluster.port(id)))
    cpSync(pathIn(cluster, "old"), file)
    appendFileSync(file, "torn")
    cluster.start(id)

    await waitForLine(cluster, id, file) // it reports the torn end

    await catchUp(cluster, id)
    await stop(cluster, other)
    await expectAllWrites(cluster)
  },
)

test.for([10, 11] as const)(
  "project %i: HELLO and RESET change no earlier reply, and a server that stops answers its waiting clients",
  longTimeout,
  async (project) => {
    const cluster = await startCluster(project, { voters: 1 })
    await writeKeys(cluster)
    const mixed = await send(cluster.port("n1"), "GET none\r\nHELLO 3\r\nGET none\r\nRESET\r\nQUIT\r\n")
    expect(mixed).toMatch(/^\$-1\r\n%[^]*\n_\r\n\+RESET\r\n\+OK\r\n$/)

    const socket = createConnection(cluster.port("n1"), "127.0.0.1").setEncoding("latin1")
    afterTest(() => socket.destroy())

    let replies = ""
    socket.on("data", (text) => (replies += String(text)))
    const closed = once(socket, "close")

    await cluster.console("n1", "pause")
    socket.write("PING\r\nSET k v\r\n") // one packet, so the PONG shows that the SET has arrived
    await waitUntil("the PONG", () => replies.includes("PONG"))

    cluster.stop("n1")
    await closed

    expect(replies).toMatch(/^\+PONG\r\n-UNKNOWN /)
  },
)

test("a full store accepts writes again as soon as keys are deleted", longTimeout, async () => {
  const cluster = await startCluster(11, { voters: 1 })
  const value = "x".repeat(1_000_000)

  for (let i = 1; i <= 24; i++) {
    expect(await sendToLeader(cluster, ["SET", `k${i}`, value])).toEqual(["+OK\r\n"])
  }

  expect(await sendToLeader(cluster, ["SET", "k25", value])).toEqual([expect.stringMatching(/^-ERR /)])
  expect(await sendToLeader(cluster, ["DEL", "k1"], ["SET", "k25", value])).toEqual([":1\r\n", "+OK\r\n"])
})

test("with a secret, recorded packets are refused, also after their sender has restarted", longTimeout, async () => {
  const secret = join(makeTempFolder("operator-secret"), "secret")
  writeFileSync(secret, "sixteen characters or more")
  const program = [...(await programOf(11)), "--secret-file", secret]

  const cluster = await LocalCluster.open(afterTest, program, makeTempFolder("operator-data"), {
    ids: ["n1", "n2"],
    canBePartitioned: true,
  })

  const recorded: Buffer[] = []
  cluster.connection("n1", "n2").onData = (bytes) => recorded.push(bytes)
  cluster.heal()
  await writeKeys(cluster)
  const replay = Buffer.concat(recorded)

  await stop(cluster, "n1")
  cluster.start("n1")
  await expectAllWrites(cluster) // this needs both servers, so n2 has heard from the new process

  const raftPortOfN2 = cluster.options.ports[1]?.raft ?? 0
  const attacker = createConnection(raftPortOfN2, "127.0.0.1").on("error", () => undefined)
  afterTest(() => attacker.destroy())
  attacker.write(replay)
  await waitForLine(cluster, "n2", "packet from n1")
})
