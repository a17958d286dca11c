/**
 * Provided: runs your server (`--serve`) or your client in a terminal. `npx workshop cli` runs this file with the
 * reference client.
 */
import { connect, startServer, type Client } from "#01-kv-server"
import { createInterface } from "node:readline/promises"
import { parseArgs } from "node:util"
import { formatReply, toBytes } from "./format-reply.ts"

const usage = "usage: npx workshop run 1 [--serve] [--port 6380] [--host 127.0.0.1] [command]"

/** The exit code that shells expect after Ctrl-C. */
const interrupted = 130

/** `MOVED 0 host:port`. An IPv6 host is in brackets. */
const movedReply = /^MOVED \d+ \[?(.+?)\]?:(\d+)$/

async function serve(host: string, port: number): Promise<void> {
  const server = await startServer({ host, port })
  console.log(`listening on ${host}:${String(server.port)}; press Ctrl-C to stop`)
  process.once("SIGINT", () => void server.close())
}

interface Connection {
  readonly address: string
  readonly client: Client
}

async function open(host: string, port: number): Promise<Connection> {
  return { address: `${host}:${String(port)}`, client: await connect({ host, port }) }
}

/**
 * Sends a command and prints the reply. In projects 10 and 11, a server may reply `MOVED` with the address of the one
 * to ask instead.
 * @returns the connection to the server that gave the final reply
 */
async function send(connection: Connection, words: readonly string[], redirects = 5): Promise<Connection> {
  const slowWarning = setTimeout(() => {
    console.error(`${connection.address} has not replied for 3 seconds. Still waiting; press Ctrl-C to give up.`)
  }, 3_000)
  const reply = await connection.client.command(...words.map(toBytes)).finally(() => {
    clearTimeout(slowWarning)
  })

  const moved = reply.type === "error" && redirects > 0 ? movedReply.exec(reply.value) : null
  if (moved === null) {
    console.log(formatReply(reply))
    return connection
  }

  const [, host = "", port] = moved
  const next = await open(host, Number(port))
  try {
    const last = await send(next, words, redirects - 1)
    await connection.client.close()
    return last
  } catch (error) {
    await next.client.close()
    throw error
  }
}

async function sendOne(host: string, port: number, words: readonly string[]): Promise<void> {
  let connection = await open(host, port)
  try {
    connection = await send(connection, words)
  } finally {
    await connection.client.close()
  }
}

async function repl(host: string, port: number): Promise<void> {
  let connection = await open(host, port)
  const terminal = createInterface({ input: process.stdin, output: process.stdout })
  const prompt = (): void => {
    if (!process.stdin.isTTY || process.stdin.readableEnded) return
    terminal.setPrompt(`${connection.address}> `)
    terminal.prompt()
  }
  terminal.on("SIGINT", () => process.exit(interrupted)) // also while a command waits for its reply

  prompt()
  for await (const line of terminal) {
    const words = split(line)
    if (words[0] === "quit" || words[0] === "exit") break
    try {
      if (words.length > 0) connection = await send(connection, words)
    } catch (error) {
      console.log(String(error))
    }
    prompt()
  }

  terminal.close()
  await connection.client.close()
}

/** Splits a line on spaces. A word in double quotes may contain spaces. */
function split(line: string): string[] {
  return [...line.matchAll(/"([^"]*)"|(\S+)/g)].map(([, quoted, bare]) => quoted ?? bare ?? "")
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error))

/** Reads the command line. Exits with 2 if it is wrong. */
function readOptions() {
  try {
    const { values, positionals: words } = parseArgs({
      allowPositionals: true,
      options: {
        serve: { type: "boolean", default: false },
        port: { type: "string", default: "6380" },
        host: { type: "string", default: "127.0.0.1" },
        help: { type: "boolean", short: "h" },
      },
    })

    const port = Number(values.port)
    if (!Number.isInteger(port) || port < 0 || port > 65_535) {
      throw new Error(`--port ${values.port}: expected a port between 0 and 65535`)
    }
    return { ...values, port, words }
  } catch (error) {
    console.error(`${messageOf(error)}\n${usage}`)
    return process.exit(2)
  }
}

try {
  const { host, port, words, ...flags } = readOptions()

  if (flags.help) console.log(usage)
  else if (flags.serve) await serve(host, port)
  else if (words.length > 0) await sendOne(host, port, words)
  else await repl(host, port)
} catch (error) {
  console.error(messageOf(error))
  process.exitCode = 1
}
