/** Drives servers that take their commands from a terminal, as in "Your own server" and the capstone. */
import { expect } from "vitest"
import { hangTimeoutMs, type Terminal } from "./clone.ts"

/** Types a command into every server, again and again, until all have applied it. Only a leader accepts it. */
export async function commit(servers: readonly Terminal[], command: string): Promise<void> {
  const tryOnce = (): boolean => {
    const waiting = servers.filter(({ history }) => !history.includes(`"${command}"`))
    if (waiting.length === 0) return true

    for (const server of servers) server.type(command)
    return false
  }
  await expect.poll(tryOnce, { timeout: hangTimeoutMs, interval: 200 }).toBe(true)
}
