import type { EngineOptions, RespValue, WaitingClient } from "../contract.ts"
import { error } from "./error-reply.ts"

type LifecycleOptions = Pick<EngineOptions<never, never, never>, "timers" | "timeoutMs" | "onBroken">

/**
 * Provided: rules 30 and 31.
 * Knows whether an engine is running, paused or closed, so that the engine's own code never has to ask. It lets the
 * engine's loop take a turn only while the engine is running, and sees to it that every client gets exactly one reply.
 */
export class Lifecycle {
  readonly #options: LifecycleOptions
  readonly #turn: () => void
  /** The clients that are still waiting for a reply. */
  readonly #open = new Set<WaitingClient>()
  #state: "running" | "paused" | "over" = "running"
  /** Whether a turn is already scheduled. */
  #isWoken = false

  /**
   * Starts Raft's timers.
   * @param turn  one turn of the engine's loop. If it throws, the engine is closed, and `onBroken` gets the error
   */
  constructor(options: LifecycleOptions, turn: () => void) {
    this.#options = options
    this.#turn = turn
    options.timers.start()
  }

  /**
   * Schedules a turn of the loop, unless one is scheduled already. The turn comes once the current callback has
   * returned, and Node has looked at its sockets and timers.
   */
  wake(): void {
    if (this.#isWoken) return
    this.#isWoken = true
    setImmediate(() => {
      this.#isWoken = false
      this.#work()
    })
  }

  /**
   * Returns the record of a client that has just sent a request. Only the first call of the record's `answer` reaches
   * the client. If the engine is closed, the client gets an error at once.
   * @param onDeadline  called if the client is still waiting after `timeoutMs`
   */
  admit(answer: (reply: RespValue) => void, onDeadline: () => void): WaitingClient {
    const client: WaitingClient = {
      deadline: setTimeout(onDeadline, this.#options.timeoutMs),
      answer: (reply) => {
        if (!this.#open.delete(client)) return // an earlier reply's callback has closed the engine
        clearTimeout(client.deadline)
        answer(reply)
      },
    }
    this.#open.add(client)

    if (this.#state === "over") client.answer(error("CLUSTERDOWN this server is stopping"))
    return client
  }

  /** Stops Raft's timers, and lets the loop take no turn until `resume` is called. */
  pause(): void {
    if (this.#state !== "running") return
    this.#state = "paused"
    this.#options.timers.stop()
  }

  /** Ends a pause, and lets the loop handle what has been queued meanwhile. */
  resume(): void {
    if (this.#state !== "paused") return
    this.#state = "running"
    this.#options.timers.start()
    this.wake()
  }

  /** Stops for good. A waiting client gets `UNKNOWN`, because the other servers may still commit its entry. */
  close(): void {
    if (this.#state === "over") return
    this.#state = "over"
    this.#options.timers.stop()
    for (const waitingClient of this.#open) {
      waitingClient.answer(error("UNKNOWN this server is stopping; the command may still be applied later"))
    }
  }

  #work(): void {
    if (this.#state !== "running") return

    try {
      this.#turn()
    } catch (broken) {
      // A server that cannot save must not go on, since it would make promises that it cannot keep.
      this.close()
      this.#options.onBroken(broken)
    }
  }
}
