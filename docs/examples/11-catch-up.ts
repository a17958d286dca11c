// For a running `npx workshop cluster --project 11` whose n3 is down: writes values, then watches n3 catch up.
import { setTimeout as wait } from "node:timers/promises"
import { connect, type Client } from "#01-kv-server"
import { connectCluster } from "#10-the-system"

const host = "127.0.0.1"
const writers = 20

const [count = NaN, size = NaN] = process.argv.slice(2).map(Number)
if (!(count > 0 && size > 0)) stop("expected how many values to write, and their size, such as: 3000 100")
if (await tryToConnect(8003)) stop("n3 is running. Type `kill n3` into the cluster, and try again")

const n1 = (await tryToConnect(8001)) ?? stop("n1 is not running. To start it: npx workshop cluster --project 11")

let written = 0
await Promise.all(Array.from({ length: writers }, writeValues))
const goal = await inspect(n1)
console.log(`n1: ${goal.text}`)
console.log("Now type `start n3` into the cluster.")

let n3: Client | undefined
while (!n3) {
  await wait(5)
  n3 = await tryToConnect(8003)
}

await watch(n3)
console.log("n3 has caught up.")
await Promise.all([n1.close(), n3.close()])

async function writeValues(): Promise<void> {
  const client = connectCluster({ addresses: [8001, 8002].map((port) => ({ host, port })), timeoutMs: 60_000 })

  while (written < count) {
    written++
    if (written % 500 === 0) console.log(`writing value ${written}`)

    const reply = await client.command("SET", `key${written}`, "x".repeat(size))
    if (reply.type === "error") stop(reply.value)
  }
  await client.close()
}

/** Prints each change, until the server's log is as long as n1's was. */
async function watch(server: Client): Promise<void> {
  let shown = ""

  for (;;) {
    const { lastIndex, text } = await inspect(server)
    if (text !== shown) console.log(`n3: ${text}`)
    if (lastIndex >= goal.lastIndex) return

    shown = text
    await wait(1)
  }
}

async function inspect(server: Client): Promise<{ lastIndex: number; text: string }> {
  const replies = await Promise.all([server.command("RAFT", "status"), server.command("RAFT", "snapshot")])
  const [status = "", snapshot = ""] = replies.map((reply) => {
    return reply.type === "bulk" ? reply.value : stop(`unexpected reply: ${JSON.stringify(reply)}`)
  })

  const { lastIndex } = JSON.parse(status) as { lastIndex: number }
  return { lastIndex, text: `log ends at ${lastIndex}; snapshot ${snapshot}` }
}

function tryToConnect(port: number): Promise<Client | undefined> {
  return connect({ host, port }).catch(() => undefined)
}

function stop(message: string): never {
  console.error(message)
  process.exit(1)
}
