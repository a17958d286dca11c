import { setTimeout as wait } from "node:timers/promises"
import { createClock } from "#09-simulation"

const heartbeatMs = 50
const hour = 3_600_000

let start = performance.now()
for (let i = 0; i < 40; i++) await wait(heartbeatMs)
console.log(`real time: 40 heartbeats in ${Math.round(performance.now() - start)} ms`)

const clock = createClock()
let heartbeats = 0

function sendHeartbeat(): void {
  heartbeats++
  clock.at(clock.now + heartbeatMs, sendHeartbeat)
}

start = performance.now()
clock.at(heartbeatMs, sendHeartbeat)
clock.run(hour)
console.log(`virtual time: ${heartbeats} heartbeats, a whole hour, in ${Math.round(performance.now() - start)} ms`)
