import { setTimeout as pause } from "node:timers/promises"

let visits = 0

async function visit() {
  const seen = visits
  await pause(10)
  visits = seen + 1
}

await Promise.all([visit(), visit()])
console.log(visits)
