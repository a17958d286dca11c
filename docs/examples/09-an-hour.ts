import { setTimeout as wait } from "node:timers/promises"
import { createClock } from "#09-simulation"

const heartbeat = 50
const hour = 3_600_000

let start = performance.now()
for (let i = 0; i < 40; i++) await wait(heartbeat)
console.log(`real time: 40 heartbeats in ${Math.round(performance.now() - start)} ms`)

const clock = createClock()
let beats = 0

function beat(): void {
  beats++
  clock.at(clock.now + heartbeat, beat)
}

start = performance.now()
clock.at(heartbeat, beat)
clock.run(hour)
console.log(`virtual time: ${beats} heartbeats, a whole hour, in ${Math.round(performance.now() - start)} ms`)
