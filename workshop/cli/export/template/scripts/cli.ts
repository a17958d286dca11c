/** Provided: `npm run cli`, which sends one command to whichever server is the leader. */
import { connectCluster } from "#10-the-system"
import { formatReply, toBytes } from "../../../../../projects/01-kv-server/given/format-reply.ts"
import { LocalCluster } from "./local-cluster.ts"

const words = process.argv.slice(2)
const example = "npm run cli -- GET greeting"
if (words[0] === "--help" || words[0] === "-h") {
  console.log(`Sends one command to the leader, as in: ${example}`)
  process.exit(0)
}
if (words.length === 0) {
  console.error(`Expected a command, as in: ${example}`)
  process.exit(2)
}

const cluster = new LocalCluster()

// A server answers these commands itself, so they cannot be sent in a session, which goes through the log.
if (words[0]?.toUpperCase() === "RAFT") {
  const leader = await cluster.leader()
  const answer = leader && (await cluster.console(leader, words.slice(1)))
  console.log(answer ?? "There is no leader at the moment.")
  process.exit(answer === undefined ? 1 : 0)
}

const client = connectCluster({ addresses: cluster.addresses })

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
