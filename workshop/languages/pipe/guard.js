// Provided. Kills the programs that thread.js started if their parent dies, even in a way that lets it run no more
// code. Each line of input is the id of a process group, or its negative once that group is gone.

import { createInterface } from "node:readline"
import { setTimeout } from "node:timers/promises"

/** @type {Set<number>} */
const groups = new Set()
for await (const line of createInterface({ input: process.stdin })) {
  const id = Number(line)
  if (groups.has(-id)) groups.delete(-id)
  else groups.add(id)
}

/**
 * Sends a signal to every group, and forgets the groups that no longer exist.
 * @param {"SIGKILL" | 0} signal  0 only tests whether a group exists
 */
function send(signal) {
  for (const group of groups) {
    try {
      process.kill(-group, signal)
    } catch {
      groups.delete(group)
    }
  }
}

// The programs' input has ended too. Within half a second, most exit by themselves and remove their temporary files.
for (let tries = 0; tries < 10 && groups.size > 0; tries++) {
  await setTimeout(50)
  send(0)
}
send("SIGKILL")
