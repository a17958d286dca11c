/**
 * Tests the provided `Handshake` (Redis's connection commands, such as HELLO), and what the reference servers do in
 * cases that the specs leave open.
 */
import { once } from "node:events"
import { createServer } from "node:net"
import { beforeAll, describe, expect, onTestFinished, test } from "vitest"
import { makeTempFolder } from "#host/temp-folders"
import type { Project as KvServer } from "../../../projects/01-kv-server/contract.ts"
import type { Project as System } from "../../../projects/10-the-system/contract.ts"
import { freePort } from "../../lib/ports.ts"
import { parseStage } from "../../course/stages.ts"
import { send } from "../../raft/cluster/status.ts"
import { bundleProject } from "../../test-runner/bundle/bundle.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"

async function load(project: string): Promise<unknown> {
  const { module } = await bundleProject(parseStage(project), referenceSource, makeTempFolder(`handshake-${project}`))
  return await import(module)
}

interface ListeningServer {
  readonly port: number
  close(): Promise<void>
}

async function startKvServer(): Promise<ListeningServer> {
  const { startServer } = (await load("1")) as KvServer
  return await startServer({ port: 0 })
}

async function startListener(): Promise<ListeningServer> {
  const { listen } = (await load("10")) as Pick<System, "listen">
  const port = await freePort()

  const listener = await listen(
    { host: "127.0.0.1", port },
    (_, answer) => {
      answer({ type: "simple", value: "PONG" })
    },
    () => undefined,
  )

  return { port, close: () => listener.close() }
}

/**
 * Each example has inline commands, separated by `|`, and the expected replies in RESP, with a space for each line
 * break. Errors are shortened to `-ERR`.
 */
const examples: readonly (readonly [commands: string, replies: string | RegExp])[] = [
  ["QUIT|$x", "+OK"],
  ["MULTI|PING|QUIT|PING", "-ERR -ERR +OK"],
  ["MULTI|POST / HTTP/1.1|EXEC|PING", "-ERR -ERR"],
  ["MULTI|PING|EXEC|PING|QUIT", "-ERR -ERR -ERR +PONG +OK"],
  ["HELLO 3|MULTI|RESET|PING|CLIENT GETNAME|QUIT", / -ERR \+RESET \+PONG \$-1 \+OK$/],
  ["CLIENT SETNAME Ann|CLIENT GETNAME|RESET|CLIENT GETNAME|QUIT", "+OK $3 Ann +RESET $-1 +OK"],
  [`CLIENT SETNAME|CLIENT SETNAME \u00ff|CLIENT SETNAME ${"x".repeat(1_001)}|QUIT`, "-ERR -ERR -ERR +OK"],
  ["HELLO 2 SETNAME Ann|CLIENT GETNAME|QUIT", / \$3 Ann \+OK$/],
  ["HELLO 2 AUTH setname secret setname Ann|CLIENT GETNAME|QUIT", / \$3 Ann \+OK$/],
  ["HELLO 3|CLIENT GETNAME|COMMAND INFO nope|QUIT", / _ \*1 _ \+OK$/],
  [
    "COMMAND INFO set constructor GET|QUIT",
    "*3 *10 $3 set :3 *0 :1 :1 :1 *0 *0 *0 *0 $-1 *10 $3 get :2 *0 :1 :1 :1 *0 *0 *0 *0 +OK",
  ],
  ["COMMAND|COMMAND INFO|COMMAND LIST|COMMAND COUNT|QUIT", /^\*10 \*10 .* \*10 \*10 .* \*10 \$4 ping .* :10 \+OK$/],
  ["COMMAND GETKEYS set a b|COMMAND GETKEYS DEL a b|QUIT", "*1 $1 a *2 $1 a $1 b +OK"],
  ["COMMAND GETKEYS nope a|COMMAND GETKEYS echo a|COMMAND GETKEYS get a b|QUIT", "-ERR -ERR -ERR +OK"],
  ["COMMAND nope|COMMAND \u00ff|QUIT", "-ERR -ERR +OK"],
]

describe.each([
  ["project 1's server", startKvServer],
  ["project 10's listener", startListener],
])("%s", (_, start) => {
  let server: ListeningServer
  beforeAll(async () => {
    server = await start()
    return () => server.close()
  })

  test.each(examples)("replies to example %#", async (commands, expected) => {
    const received = await send(server.port, `${commands.replaceAll("|", "\r\n")}\r\n`)
    const replies = received
      .replace(/^-ERR.*/gm, "-ERR")
      .replaceAll("\r\n", " ")
      .trim()

    if (typeof expected === "string") expect(replies).toBe(expected)
    else expect(replies).toMatch(expected)
  })
})

test("a name that is SESSION only in Unicode's upper case is a plain command", async () => {
  const { toRequest } = (await load("10")) as Pick<System, "toRequest">
  const command = { name: "SE\u00dfION", args: ["OPEN"] }

  expect(toRequest(command)).toEqual({ type: "plain", command })
})

test("the reference client takes a reply with more items than a decoder accepts by default", async () => {
  const port = await freePort()
  const itemCount = 65_537
  const reply = `*${itemCount}\r\n` + "$1\r\nk\r\n".repeat(itemCount)

  const server = createServer((socket) => socket.once("data", () => socket.end(reply)))
  await once(server.listen(port, "127.0.0.1"), "listening")
  onTestFinished(() => {
    server.close()
  })

  const { connect } = (await load("1")) as KvServer
  const client = await connect({ port })
  onTestFinished(() => client.close())

  expect(await client.command("KEYS", "*")).toHaveProperty("items.length", itemCount)
})
