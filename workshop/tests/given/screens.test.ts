/**
 * Pins what a project 11 server tells its operator. Here it refuses to start in the test's own process, and must leave
 * its folder as it is. The end-to-end tests follow the advice with real servers.
 */
import { once } from "node:events"
import { appendFileSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs"
import { createServer as createListener } from "node:net"
import { join } from "node:path"
import { describe, expect, onTestFinished, test } from "vitest"
import type { FullServerOptions } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { isLock } from "../../../projects/10-the-system/given/lock.ts"
import { adviceFor } from "../../../projects/11-the-rest-of-raft/given/internal/folder/advice.ts"
import { describeWait } from "../../../projects/11-the-rest-of-raft/given/internal/members/founding.ts"
import { extendedConsoleCommands } from "../../../projects/11-the-rest-of-raft/given/internal/server/console.ts"
import { freePort } from "../../lib/ports.ts"
import { makeFolder } from "../helpers/folder.ts"
import { inOrder, screen } from "../helpers/text.ts"
import { code, createServer, ownCluster } from "./members.ts"

/** With port 0, the system chooses a free port, and yet the messages are the same on every machine. */
function addresses({ raft = 0, client = 0 } = {}) {
  return { raft: { host: "127.0.0.1", port: raft }, client: { host: "127.0.0.1", port: client } }
}

const cluster = { n1: addresses(), n2: addresses() }

/** Returns a folder for `--data` in which a server has run and has been stopped. */
async function usedBy(id: string): Promise<string> {
  const data = makeFolder()
  const server = await code.startFullServer({ cluster, id, data, isNew: true })
  await server.close()
  return data
}

function contentsOf(data: string): ReadonlyMap<string, Buffer> {
  const entries = readdirSync(data, { recursive: true, withFileTypes: true })
  const files = entries.filter((entry) => entry.isFile() && !isLock(entry.name))
  return new Map(files.map(({ parentPath, name }) => [name, readFileSync(join(parentPath, name))]))
}

/**
 * Starts n1, which must refuse to run, and must change no file.
 * @returns its message. The advice that many messages share is abbreviated, so that it is pinned only once
 */
async function refusal(data: string, options: Partial<FullServerOptions> = {}): Promise<string> {
  const before = contentsOf(data)
  const outcome = await code.startFullServer({ cluster, id: "n1", data, ...options }).then(
    (server) => server.close(),
    (error: unknown) => error,
  )
  if (!(outcome instanceof Error)) return expect.fail("the server has started")
  expect(contentsOf(data)).toEqual(before)

  const message = outcome.message.replaceAll(data, "data").replaceAll("\\", "/")
  return screen(message.replace(adviceFor("n1"), "[advice]").split(/(?<=\.) /))
}

test("the advice for a folder that is lost or damaged", () => {
  expect(screen(adviceFor("n1"))).toMatchSnapshot()
})

describe("a server refuses", () => {
  test("a folder that is missing or empty, and names --new last", async () => {
    const data = makeFolder()
    const message = await refusal(data)
    expect(message).toMatchSnapshot()
    expect(message.split("--new")[0]).toMatch(inOrder(/--data/, /\[advice]/))

    mkdirSync(join(data, "n1/lost+found"), { recursive: true })
    expect(await refusal(data)).toBe(message)
  })

  test("a journal of project 10", async () => {
    expect(await refusal(makeFolder({ "n1.journal": "" }))).toMatchSnapshot()
  })

  test("a first start on a used folder, and names --join before a start without the option", async () => {
    const data = await usedBy("n1")
    const message = await refusal(data, { isNew: true })

    expect(message).toMatchSnapshot()
    expect(message).toMatch(inOrder(/--join/, /--new/))
    expect(await refusal(data, { voters: [] })).toBe(message.replaceAll("--new", "--join"))
  })

  test("a folder that is in use, even through a link", async () => {
    const first = makeFolder()
    const running = await code.startFullServer({ cluster, id: "n2", data: first, isNew: true })
    onTestFinished(() => running.close())

    const data = makeFolder()
    symlinkSync(join(first, "n2"), join(data, "n1"), "junction")
    expect(await refusal(data, { isNew: true })).toMatchSnapshot()
  })

  test("a folder that has lost its identity", async () => {
    const data = await usedBy("n1")
    rmSync(join(data, "n1/.identity")) // `cp n1/* elsewhere` leaves it behind

    expect(await refusal(data)).toMatchSnapshot()
  })

  test("an identity that is damaged or has an unknown format, whatever the options", async () => {
    const data = await usedBy("n1")
    writeFileSync(join(data, "n1/.identity"), "{")
    const message = await refusal(data)
    expect(message).toMatchSnapshot()

    const withoutAddresses = { member: "n1@0000aaaa", cluster: null, founders: ["n1"] }
    writeFileSync(join(data, "n1/.identity"), JSON.stringify(withoutAddresses))
    for (const options of [{}, { isNew: true }, { voters: [] }]) expect(await refusal(data, options)).toBe(message)
  })

  test("a log that ends earlier than at the last clean stop", async () => {
    const data = await usedBy("n1")
    writeFileSync(join(data, "n1/.log-end"), "entry 9 from term 1, and no vote in term 1")

    expect(await refusal(data)).toMatchSnapshot()
  })

  test.for(["raft", "client"])("a folder that belongs at another %s address", async (kind) => {
    const moved = { ...cluster, n1: addresses({ [kind]: 7001 }) }
    expect(await refusal(await usedBy("n1"), { cluster: moved })).toMatchSnapshot()
  })

  test("the old addresses, once a folder has moved", async () => {
    const data = await usedBy("n1")
    const moved = { ...cluster, n1: addresses({ client: await freePort() }) }
    const server = await code.startFullServer({ cluster: moved, id: "n1", data, hasMoved: true })
    await server.close()

    expect(await refusal(data)).toContain("--moved")
  })

  test("--moved at the same addresses", async () => {
    expect(await refusal(await usedBy("n1"), { hasMoved: true })).toMatchSnapshot()
  })

  test("a voter that is listed twice", async () => {
    expect(await refusal(makeFolder(), { isNew: true, voters: ["n1", "n1"] })).toMatchSnapshot()
  })

  test("to restore while another server has its folder", async () => {
    expect(await refusal(await usedBy("n2"), { restore: "store.backup" })).toMatchSnapshot()
  })

  test("to restore while another server runs", async () => {
    const client = await freePort()
    const other = createListener((socket) => socket.destroy()).listen(client, "127.0.0.1")
    onTestFinished(() => void other.close())
    await once(other, "listening")

    const options = { cluster: { ...cluster, n2: addresses({ client }) }, restore: "store.backup" }
    const [problem] = (await refusal(makeFolder(), options)).split("\n")
    expect(problem).toMatchSnapshot()
  })

  test("to restore what is not a backup", async () => {
    const data = makeFolder({ "store.backup": "raft backup 0\n{}", "folder/file": "" })

    expect(await refusal(data, { restore: join(data, "store.backup") })).toMatchSnapshot()
    expect(await refusal(data, { restore: join(data, "folder") })).toContain("data/folder")
  })
})

describe("a running server", () => {
  test("reports that it has dropped the torn end of its log", async () => {
    const data = await usedBy("n1")
    appendFileSync(join(data, "n1/wal"), "torn")

    const lines: string[] = []
    const server = await code.startFullServer({ cluster, id: "n1", data, log: (line) => lines.push(line) })
    await server.close()

    expect(lines[0]?.replace(data, "data").replaceAll("\\", "/")).toMatchSnapshot()
  })

  test("says whom it waits for before a new cluster begins", () => {
    const { gate, directory, node, hear } = createServer("n2", null)
    const lines = [describeWait(gate, directory, node)]

    for (const [from, theirCluster] of [
      ["n1", null],
      ["n3", ownCluster],
      ["n3", null],
    ] as const) {
      hear(from, theirCluster)
      lines.push(describeWait(gate, directory, node))
    }

    expect(screen(lines.map(String))).toMatchSnapshot()
  })

  test("reports a server of another cluster, and a voter that the cluster file lacks", () => {
    const { directory, hear, lines } = createServer("n1", ownCluster, ["n1@a", "n4@a"])
    hear("n3", { founder: "n3@b" })
    directory.greet()

    expect(screen(lines)).toMatchSnapshot()
  })

  test.for([
    ["twice", "n1 n2 n2"],
    ["that is not in the cluster file", "n1 n4"],
  ] as const)("refuses a member %s", async ([, names]) => {
    const { directory, node, hear } = createServer("n1", ownCluster, ["n1@a", "n2@a"])
    hear("n2", null)
    const { members } = extendedConsoleCommands({ node, request: () => expect.unreachable() }, directory)

    expect(await members?.run(names.split(" "))).toMatchSnapshot()
  })
})
