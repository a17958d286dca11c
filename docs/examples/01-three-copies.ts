import { apply, AsyncQueue, emptyState } from "#01-kv-server"

const arrivals = { n1: ["SET x 1", "INCR x"], n2: ["SET x 1", "INCR x"], n3: ["INCR x", "SET x 1"] }

for (const [id, lines] of Object.entries(arrivals)) {
  const queue = new AsyncQueue<string[]>()
  for (const line of lines) queue.push(line.split(" "))
  queue.close()

  let state = emptyState
  for await (const [name = "", ...args] of queue) state = apply(state, { name, args }).state

  const { result } = apply(state, { name: "GET", args: ["x"] })
  console.log(`${id}: ${lines.join(", ")}: x is ${"value" in result ? result.value : "missing"}`)
}
