/** Given: runs your server (`--serve`) or your client in a terminal. */
import { connect, startServer, type RespValue } from "#01-kv-server"
import { createInterface } from "node:readline/promises"
import { parseArgs } from "node:util"

const usage = "usage: npx workshop run 1 [--serve] [--port 6380] [--host 127.0.0.1]"

/** Converts between the text that the user types and the bytes that the protocol carries. */
const toBytes = (text: string): string => Buffer.from(text, "utf8").toString("latin1")
const toText = (bytes: string): string => Buffer.from(bytes, "latin1").toString("utf8")

async function serve(host: string, port: number): Promise<void> {
  const server = await startServer({ host, port })
  console.log(`listening on ${host}:${String(server.port)}; press Ctrl-C to stop`)
  process.once("SIGINT", () => void server.close())
}

async function repl(host: string, port: number): Promise<void> {
  const client = await connect({ host, port })
  const terminal = createInterface({
    input: process.stdin,
    output: process.stdout,
    prompt: `${host}:${String(port)}> `,
  })
  terminal.prompt()
  for await (const line of terminal) {
    const words = split(line)
    if (words[0] === "quit" || words[0] === "exit") break
    if (words.length > 0) {
      console.log(await client.command(...words.map(toBytes)).then((reply) => show(reply), String))
    }
    terminal.prompt()
  }
  terminal.close()
  await client.close()
}

/** Splits a line on spaces. A word in double quotes may contain spaces. */
function split(line: string): string[] {
  return [...line.matchAll(/"([^"]*)"|(\S+)/g)].map(([, quoted, bare]) => quoted ?? bare ?? "")
}

function show(reply: RespValue, indent = ""): string {
  switch (reply.type) {
    case "simple":
      return toText(reply.value)
    case "error":
      return `(error) ${toText(reply.value)}`
    case "integer":
      return `(integer) ${reply.value}`
    case "bulk":
      return JSON.stringify(toText(reply.value))
    case "null":
      return "(nil)"
    case "array":
      if (reply.items.length === 0) return "(empty array)"
      return reply.items
        .map((item, i) => `${i === 0 ? "" : indent}${String(i + 1)}) ${show(item, indent + "   ")}`)
        .join("\n")
  }
}

try {
  const { values } = parseArgs({
    options: {
      serve: { type: "boolean", default: false },
      port: { type: "string", default: "6380" },
      host: { type: "string", default: "127.0.0.1" },
    },
  })
  const port = Number(values.port)
  if (!Number.isInteger(port) || port < 0 || port > 65_535)
    throw new TypeError(`--port ${values.port}: expected a port between 0 and 65535`)
  await (values.serve ? serve(values.host, port) : repl(values.host, port))
} catch (error) {
  console.error(error instanceof Error ? error.message : String(error))
  if (error instanceof TypeError) console.error(usage)
  process.exitCode = 1
}
