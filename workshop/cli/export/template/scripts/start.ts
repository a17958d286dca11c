/** Provided: `npm start`, which runs the servers and reads commands to kill and restart them. */
import { createInterface } from "node:readline"
import { LocalCluster } from "./local-cluster.ts"

const help = "Commands: status, kill leader, kill <server>, start <server>, quit"

const cluster = new LocalCluster({ onLine: (id, line) => console.log(`${id} ${line}`) })

// No server may outlive this process.
process.on("exit", () => void cluster.killAll())
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => process.exit())

try {
  await cluster.startAll()
} catch (error) {
  const stopped = cluster.ids.filter((id) => !cluster.isRunning(id))
  console.error(`\n${String(error)}. Not running: ${stopped.join(", ")}.`)
  if (stopped.length === cluster.ids.length) process.exit(1)

  console.error("The others go on, and can serve clients if they are a majority. Keep their data, and see README.md.")
}

const ports = cluster.ids.flatMap((id, i) => (cluster.isRunning(id) ? [cluster.addresses[i]?.port] : []))
console.log(`\nThe servers are listening on ports ${ports.join(", ")}.`)
console.log(`In another terminal, try: npm run cli -- SET greeting hello\n${help}\n`)

for await (const line of createInterface({ input: process.stdin })) {
  const [command = "", target = ""] = line.trim().split(/\s+/)
  if (command === "quit") process.exit()

  console.log(await run(command, target).catch(String))
}

async function run(command: string, target: string): Promise<string> {
  if (command === "status") return (await Promise.all(cluster.ids.map(describeServer))).join("\n")
  if (command !== "kill" && command !== "start") return help

  const id = target === "leader" ? await cluster.leader() : target
  if (id === undefined) return "There is no leader at the moment."
  if (!cluster.ids.includes(id)) return `Expected one of these servers: ${cluster.ids.join(", ")}`

  await cluster[command](id)
  return await describeServer(id)
}

async function describeServer(id: string): Promise<string> {
  const status = await cluster.status(id)
  if (!status) return `${id} is down`
  return `${id} is a ${status.role} in term ${status.currentTerm}, with commitIndex ${status.commitIndex}`
}
