/** The soak test's check that pipelined commands take effect in the order in which they were sent. */
import { setTimeout as wait } from "node:timers/promises"
import { Random } from "../../lib/random.ts"
import { pipeline } from "../../raft/cluster/status.ts"
import { ClusterViolation } from "../../raft/cluster/violation.ts"

type Words = readonly string[]

/** A counter that the soak's other clients increment. */
const counter = "total"

const replyTimeoutMs = 2_000
const pauseMs = 200
const retryPauseMs = 20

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
   * @throws ClusterViolation
   */
  async run(ports: readonly number[], seed: number): Promise<void> {
    const random = new Random(seed)
    let server = 0

    for (let count = 0; !this.#isOver; count++) {
      const commands = randomCommands(`pipeline${count}`, random)
      const replies = await pipeline(ports[server % ports.length] ?? 0, commands, replyTimeoutMs)
      const checked = checkPipeline(commands, replies)
      this.checked += checked

      if (checked < commands.length) server++ // this server may not be the leader
      await wait(checked === 0 ? retryPauseMs : pauseMs)
    }
  }

  stop(): void {
    this.#isOver = true
  }
}

/** Returns two to nine random commands, and a last one that deletes the key. */
function randomCommands(key: string, random: Random): readonly Words[] {
  const choices = [["GET", key], ["GET", key], ["INCR", key], ["DEL", key], ["GET", counter]] // prettier-ignore
  const commands = Array.from({ length: 2 + random.below(8) }, () => random.pick(choices))
  return [...commands, ["DEL", key]]
}

/** The number in an integer or bulk reply: 0 for a missing key, and NaN for anything else. */
function numberIn(reply: string): number {
  if (reply === "$-1\r\n") return 0
  return Number(/^(?::|\$\d+\r\n)(\d+)\r\n$/.exec(reply)?.[1])
}

/**
 * The number that a GET, INCR or DEL must return.
 * @param value  the value of the pipeline's own key before the command, or 0 if it is missing
 */
function expectedReply(command: string | undefined, value: number): number {
  if (command === "INCR") return value + 1
  if (command === "DEL") return value === 0 ? 0 : 1
  return value
}

/**
 * Checks the replies to commands that were sent on one connection. They use one new key of their own, and read
 * `counter`.
 * @returns the number of replies that were checked
 * @throws ClusterViolation unless the commands took effect in order
 */
export function checkPipeline(commands: readonly Words[], replies: readonly string[]): number {
  let value = 0
  let total = 0
  let checked = 0

  for (const [i, reply] of replies.entries()) {
    if (/^-(MOVED|CLUSTERDOWN|TRYAGAIN) /.test(reply)) continue // not executed
    if (reply.startsWith("-UNKNOWN ")) break // it may take effect at any later time

    const [name, key] = commands[i] ?? []
    const got = numberIn(reply)
    const isInOrder = key === counter ? got >= total : got === expectedReply(name, value)
    if (!isInOrder) {
      const lines = replies.map((each, j) => `${commands[j]?.join(" ") ?? ""}: ${JSON.stringify(each)}`)
      throw new ClusterViolation(`command ${i + 1} on a connection did not take effect in order:\n${lines.join("\n")}`)
    }

    if (key === counter) total = got
    else value = name === "DEL" ? 0 : got
    checked++
  }

  return checked
}
