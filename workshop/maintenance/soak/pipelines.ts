import { setTimeout as wait } from "node:timers/promises"
import { Random } from "../../lib/random.ts"
import { pipeline } from "../../raft/cluster/status.ts"
import { ClusterViolation } from "../../raft/cluster/violation.ts"

type Words = readonly string[]

/** A counter that the soak's other clients increment. */
const counter = "total"

/**
 * A client that sends several commands on one connection without waiting for replies. Such commands overlap in time, so
 * a linearizable history allows any order among them. Redis promises more: they take effect in the order they were
 * sent.
 */
export class Pipelines {
  /** The number of replies that were checked. */
  checked = 0
  #isOver = false

  /**
   * Sends pipelines until `stop` is called.
   * @throws Violation
   */
  async run(ports: readonly number[], seed: number): Promise<void> {
    const random = new Random(seed)
    for (let [count, at] = [0, 0]; !this.#isOver; count++) {
      const key = `pipeline${count}`
      const choices = [["GET", key], ["GET", key], ["INCR", key], ["DEL", key], ["GET", counter]] // prettier-ignore
      const commands = [...Array.from({ length: 2 + random.below(8) }, () => random.pick(choices)), ["DEL", key]]
      const replies = await pipeline(ports[at % ports.length] ?? 0, commands, 2_000)
      const checked = checkPipeline(commands, replies)
      this.checked += checked
      if (checked < commands.length) at++
      await wait(checked === 0 ? 20 : 200)
    }
  }

  stop(): void {
    this.#isOver = true
  }
}

/**
 * Checks the replies to commands that were sent on one connection. They use one new key of their own, and read
 * `counter`.
 * @returns the number of replies that were checked
 * @throws Violation unless the commands took effect in order
 */
export function checkPipeline(commands: readonly Words[], replies: readonly string[]): number {
  let value = 0
  let total = 0
  let checked = 0
  for (const [i, reply] of replies.entries()) {
    if (/^-(MOVED|CLUSTERDOWN|TRYAGAIN) /.test(reply)) continue // not executed
    if (reply.startsWith("-UNKNOWN ")) break // it may take effect at any later time
    const [name, key] = commands[i] ?? []
    const got = reply === "$-1\r\n" ? 0 : Number(/^(?::|\$\d+\r\n)(\d+)\r\n$/.exec(reply)?.[1])
    const expected = name === "INCR" ? value + 1 : name === "DEL" ? Math.min(value, 1) : value
    if (key === counter ? !(got >= total) : got !== expected) {
      const lines = replies.map((each, j) => `${commands[j]?.join(" ") ?? ""}: ${JSON.stringify(each)}`)
      throw new ClusterViolation(`command ${i + 1} on a connection did not take effect in order:\n${lines.join("\n")}`)
    }
    if (key === counter) total = got
    else value = name === "DEL" ? 0 : got
    checked++
  }
  return checked
}
