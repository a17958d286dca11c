// Counts to a thousand through your client.
import { setTimeout as wait } from "node:timers/promises"
import { connectCluster } from "#10-the-system"

const addresses = [8001, 8002, 8003].map((port) => ({ host: "127.0.0.1", port }))
const client = connectCluster({ addresses, timeoutMs: 60_000 })

try {
  await client.command("SET", "count", "0")
  for (let sent = 1; sent <= 1_000; sent++) {
    const reply = await client.command("INCR", "count")
    if (sent % 100 === 0) console.log(`${sent} sent:`, reply)
    await wait(30) // leaves you time to kill leaders
  }
} catch (error) {
  const hasGivenUp = error instanceof Error && ["OutcomeUnknown", "NotDone"].includes(error.name)
  if (!hasGivenUp) throw error
  console.log(`The client gave up with ${error.name}: ${error.message}`)
} finally {
  await client.close()
}
