/** Provided: `npm run cli`, which sends one command to whichever server is the leader. */
import { connectCluster } from "#10-the-system"
import { formatReply, toBytes } from "../../../../../projects/01-kv-server/given/format-reply.ts"
import { LocalCluster } from "./local-cluster.ts"

const words = process.argv.slice(2)
if (words.length === 0) {
  console.error("Expected a command, as in: npm run cli -- GET greeting")
  process.exit(2)
}

const client = connectCluster({ addresses: new LocalCluster().addresses })

try {
  const reply = await client.command(...words.map(toBytes))
  console.log(formatReply(reply))
  if (reply.type === "error") process.exitCode = 1
} catch (error) {
  console.error(`${String(error)}\nA majority of the servers must be running: see npm start.`)
  process.exitCode = 1
} finally {
  await client.close()
}
