/** Helpers for tests that treat real servers as an operator would. */
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, onTestFinished, vi } from "vitest"
import { makeTempFolder } from "#host/temp-folders"
import { parseStage } from "../../course/stages.ts"
import { memoize } from "../../lib/memoize.ts"
import { courseRoot } from "../../lib/roots.ts"
import { freePorts, LocalCluster, serverNames } from "../../raft/cluster/local-cluster.ts"
import { pipeline } from "../../raft/cluster/status.ts"
import { pollUntil } from "../../raft/cluster/violation.ts"
import { bundleProject } from "../../test-runner/bundle/bundle.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { createServer, ownCluster } from "./members.ts"

/** The command that starts a server of the reference solution. Without source maps, it starts sooner. */
export const programOf = memoize(async (project: 10 | 11): Promise<readonly string[]> => {
  const { server } = await bundleProject(
    parseStage(String(project)),
    referenceSource,
    makeTempFolder("operator-program"),
  )
  return server
})

export function afterTest(cleanUp: () => unknown): void {
  onTestFinished(async () => {
    await cleanUp()
  })
}

/** Polls until a condition holds. `description` says what is awaited, for the error after a timeout. */
export async function waitUntil(description: string, condition: () => boolean | Promise<boolean>): Promise<void> {
  await pollUntil(description, async () => ((await condition()) ? true : null))
}

/** Starts new servers, which are killed after the test. */
export async function startCluster(project: 10 | 11, { voters = 3 } = {}): Promise<LocalCluster> {
  const ids = serverNames(voters)
  const cluster = await LocalCluster.open(afterTest, await programOf(project), makeTempFolder("operator-data"), { ids })

  for (const id of ids) cluster.start(id, ["--new"])

  await cluster.leader()
  return cluster
}

/** Sends commands to the leader, again and again until no election interrupts them. */
export function sendToLeader(
  cluster: LocalCluster,
  ...commands: readonly (readonly string[])[]
): Promise<readonly string[]> {
  return pollUntil("replies from a leader", async () => {
    const leader = await cluster.currentLeader()
    return leader === undefined ? null : await sendIfLeader(cluster.port(leader), commands)
  })
}

/**
 * Sends commands to a port.
 * @returns the replies, or null unless that server was the leader for all of them
 */
export async function sendIfLeader(
  port: number,
  commands: readonly (readonly string[])[],
): Promise<readonly string[] | null> {
  const replies = await pipeline(port, commands)
  const isDisturbed = replies.some((reply) => /^-(MOVED|CLUSTERDOWN|TRYAGAIN|UNKNOWN) /.test(reply))
  return replies.length === commands.length && !isDisturbed ? replies : null
}

const keys = Array.from({ length: 20 }, (_, i) => `key${i}`)

/** Writes 20 keys, and checks that each write is acknowledged. */
export async function writeKeys(cluster: LocalCluster): Promise<void> {
  const replies = await sendToLeader(cluster, ...keys.map((key) => ["SET", key, "acknowledged"]))
  expect(new Set(replies)).toEqual(new Set(["+OK\r\n"]))
}

/** Checks that the cluster has all keys from `writeKeys`. */
export async function expectAllWrites(cluster: LocalCluster): Promise<void> {
  expect(await sendToLeader(cluster, ["EXISTS", ...keys])).toEqual([":20\r\n"])
}

export async function makeLeader(cluster: LocalCluster, id: string): Promise<void> {
  await waitUntil(`${id} to lead`, async () => {
    const leader = await cluster.currentLeader()
    if (leader !== undefined && leader !== id) await cluster.console(leader, "transfer", id)
    return leader === id
  })
}

/** Waits until a server has applied everything that the leader has now. */
export async function catchUp(cluster: LocalCluster, id: string): Promise<void> {
  async function statusOf(server = "") {
    const [inspected] = await cluster.inspect([server])
    return inspected?.status
  }

  const { commitIndex } = await pollUntil("a leader", async () => statusOf(await cluster.currentLeader()))

  await waitUntil(`${id} to catch up`, async () => {
    const status = await statusOf(id)
    return (status?.lastApplied ?? -1) >= commitIndex
  })
}

/**
 * Starts the server `id`, and checks that it refuses to run: it must exit with code 1. If a server with that id is
 * running already, the new one gets other ports.
 * @returns what the new server printed
 */
export async function expectRefusal(cluster: LocalCluster, id: string, ...flags: readonly string[]): Promise<string> {
  const { server, folder } = cluster.options
  const host =
    cluster.healthOf(id) === "running"
      ? new LocalCluster({ server, folder, ids: [id], ports: [await freePorts()], fresh: false })
      : cluster

  onTestFinished(() => host.close())
  host.start(id, flags)

  expect(await host.exited(id)).toBe(1)

  return host.linesOf(id).join("\n")
}

export async function waitForLine(cluster: LocalCluster, id: string, text: string): Promise<string> {
  return await pollUntil(`${id} to print "${text}"`, () => cluster.linesOf(id).find((line) => line.includes(text)))
}

/** Waits until every server has warned that n3 and the others are in different clusters. */
export async function waitForOtherCluster(cluster: LocalCluster): Promise<void> {
  for (const id of cluster.ids) {
    const { hear, lines } = createServer(id, ownCluster)
    hear(id === "n3" ? "n1" : "n3", { founder: "another" })
    await waitForLine(cluster, id, lines[0] ?? expect.fail())
  }
}

/** Flips a bit in the last occurrence of `text` in a file. */
export function flipBit(file: string, text: string): void {
  const bytes = readFileSync(file)
  const at = bytes.lastIndexOf(text)
  bytes.writeUInt8(bytes.readUInt8(at) ^ 1, at)
  writeFileSync(file, bytes)
}

/** Returns the commands in the numbered steps under a heading in docs/reference/operating.md. */
function documentedCommands(heading: string): readonly string[] {
  const page = readFileSync(join(courseRoot, "docs/reference/operating.md"), "utf8")
  const section = page.split("\n## ").find((text) => text.startsWith(`${heading}\n`))
  const steps = section?.match(/^\d+\. .*/gm) ?? []

  const matches = steps.join("\n").matchAll(/`(npx [^`]*|RAFT members [^`]*)`/g)
  return [...matches].map(([, command = ""]) => command)
}

/**
 * Runs `work`, which must start servers and change members exactly as the numbered steps under a heading in
 * docs/reference/operating.md say.
 */
export async function followDocumentedSteps(
  cluster: LocalCluster,
  heading: string,
  work: () => Promise<void> | void,
): Promise<void> {
  const typed: string[] = []
  const start = cluster.start.bind(cluster)
  const sendToConsole = cluster.console.bind(cluster)

  const record = (...words: readonly string[]): void => {
    const withoutFolders = words.map((word) => word.replace(/.*[\\/]/, ""))
    const line = withoutFolders.join(" ")
    if (typed.at(-1) !== line) typed.push(line) // after an election, a command may have to be repeated
  }

  const spies = [
    vi.spyOn(cluster, "start").mockImplementation((id, flags = []) => {
      record("npx workshop run 11 --id", id, ...flags)
      start(id, flags)
    }),
    vi.spyOn(cluster, "console").mockImplementation((id, ...words) => {
      if (words[0] === "members" && words.length > 1) record("RAFT", ...words)
      return sendToConsole(id, ...words)
    }),
  ]

  await work()
  for (const spy of spies) spy.mockRestore()

  expect(typed).toEqual(documentedCommands(heading))
}
