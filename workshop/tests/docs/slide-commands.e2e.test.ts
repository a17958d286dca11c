/**
 * Tests those demonstrations in the slides' notes that need input or several terminals.
 * Demonstrations with a single command are run by `examples.e2e.test.ts`.
 */
import { readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { expect, test } from "vitest"
import { parseDocument } from "../../book/markdown.ts"
import { deckNames, decksFolder } from "../../teach/slides/decks.ts"
import { freePort } from "../../lib/ports.ts"
import { courseRoot } from "../../lib/roots.ts"
import { Clone, Terminal } from "../helpers/clone.ts"
import { freeClusterPort } from "../helpers/cluster-port.ts"
import { becameLeader } from "../helpers/text.ts"

const clone = new Clone()

const decks = deckNames().map((name) => {
  const path = `${decksFolder}/${name}.md`
  return parseDocument(path, readFileSync(join(courseRoot, path), "utf8"))
})

/** The commands in the notes, except those that `examples.e2e.test.ts` runs. */
const commands = decks
  .flatMap(({ fences }) => fences)
  .filter(({ language, comment }) => language === "console" && !comment?.startsWith("run"))
  .flatMap(({ lines }) => lines)
  .filter(({ text }) => text.startsWith("$ "))
  .map(({ text }) => text.slice("$ ".length))

/** Substrings that identify the commands run by these tests. */
const typedHere = [
  "run --subject reference 3",
  "run --subject reference 6",
  "run --subject reference 7",
  "workshop cluster",
  "workshop cli",
] as const

/** Returns the only command in the notes that contains `words`. */
function findCommand(words: (typeof typedHere)[number]): readonly string[] {
  const [found = "", ...others] = commands.filter((line) => line.includes(words))

  expect(found, words).not.toBe("")
  expect(others, words).toEqual([])

  return found.replace(/^npx workshop /, "").split(" ")
}

/** Opens a console for each server. It uses free ports instead of those in the notes. */
async function openConsoles(
  words: (typeof typedHere)[number],
  ids: readonly string[],
): Promise<(id: string) => Terminal> {
  const file = join(clone.path, "slide-commands.json")
  const address = async () => `127.0.0.1:${await freePort()}`
  const servers = ["n1", "n2", "n3"].map(async (id) => ({ id, raft: await address(), client: await address() }))
  writeFileSync(file, JSON.stringify(await Promise.all(servers)))

  const args = findCommand(words)
  const terminals = new Map<string, Terminal>()
  for (const id of ids) {
    const argsWithId = args.map((arg, i) => (args[i - 1] === "--id" ? id : arg))
    terminals.set(id, new Terminal(clone.start(...argsWithId, "--cluster", file)))
  }

  return (id) => terminals.get(id) ?? expect.fail(`unknown console ${id}`)
}

test("day 1: a console pings another and detects when it exits", async () => {
  const terminal = await openConsoles("run --subject reference 3", ["n1", "n2"])
  await terminal("n1").waitFor(/found n2/)

  terminal("n1").type("ping n2")
  await terminal("n1").waitFor(/n2 is alive/)

  await terminal("n2").end()
  await terminal("n1").waitFor(/lost n2/)
})

test("project 6: a follower applies a command only after the leader's tick", async () => {
  const terminal = await openConsoles("run --subject reference 6", ["n1", "n2"])
  await terminal("n1").waitFor(/found n2/)
  await terminal("n2").waitFor(/found n1/)

  terminal("n1").type("propose set x 1")
  await terminal("n1").waitFor(/applied 1: set x 1/)

  terminal("n2").type("state")
  await terminal("n2").waitFor(/committed 0/)

  terminal("n1").type("tick")
  await terminal("n2").waitFor(/applied 1: set x 1/)
})

test("project 7: three consoles elect a leader, then a new one after the first exits", async () => {
  const ids = ["n1", "n2", "n3"]
  const terminal = await openConsoles("run --subject reference 7", ids)
  const waitUntilLeader = async (id: string): Promise<string> => {
    await terminal(id).waitFor(becameLeader)
    return id
  }
  const leader = await Promise.any(ids.map(waitUntilLeader))

  terminal(leader).type("propose set x 1")
  const others = ids.filter((id) => id !== leader)
  for (const id of others) await terminal(id).waitFor(/applied \d+: set x 1/)

  await terminal(leader).end()
  await Promise.any(others.map(waitUntilLeader))
})

test("project 10: a numbered command is applied once, even if the leader is killed", async () => {
  const port = String(await freeClusterPort(3))
  const cluster = new Terminal(clone.start(...findCommand("workshop cluster"), "--port", port))
  await cluster.waitFor(becameLeader)

  // The notes have four commands for a client, which are sent in order.
  const clientCommands = commands.filter((line) => line.includes("workshop cli"))

  async function expectNextReply(reply: string): Promise<void> {
    const line = clientCommands.shift() ?? ""
    const words = line.replace("npx workshop ", "").replace("8001", port)
    await clone.expectSuccess(words, reply)
  }

  await expectNextReply("OK")
  await expectNextReply('"1"')
  await expectNextReply("(integer) 42")

  cluster.type("kill leader")
  const killed = await cluster.waitFor(/(n\d) +port \d+ +killed/)
  await cluster.waitFor(becameLeader)

  cluster.type("dance\nheal")
  await cluster.waitFor(/dance/)
  await cluster.waitFor(new RegExp(`${killed} +port \\d+ +(leader|follower)`))

  await expectNextReply("(integer) 42")
  cluster.type("quit")
})

test("every command in the notes is run by a test", () => {
  const elsewhere = [
    "npx workshop together ", // branches.e2e.test.ts
    "npx workshop lab --cluster ", // lab/traffic-light-and-cluster.e2e.test.ts
  ]
  const known = [...typedHere, ...elsewhere]

  expect(commands.filter((line) => !known.some((words) => line.includes(words)))).toEqual([])
})
