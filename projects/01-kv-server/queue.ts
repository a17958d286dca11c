// 1b. A queue whose `shift` method waits until an item is available.

import { notImplemented } from "../not-implemented.ts"
import type { AsyncQueue as Contract } from "./contract.ts"

/** Given: once the queue is closed, `push` throws this error and `shift` rejects with it. */
export class QueueClosed extends Error {
  override readonly name = "QueueClosed"
}

export class AsyncQueue<T> implements Contract<T> {
  // Later: what does `shift` do when there is no item yet?

  get size(): number {
    return notImplemented("AsyncQueue.size", "1, rule 12")
  }

  push(item: T): void {
    notImplemented("AsyncQueue.push", "1, rules 12 to 16")
  }

  shift(): Promise<T> {
    return notImplemented("AsyncQueue.shift", "1, rules 12 to 16")
  }

  close(): void {
    notImplemented("AsyncQueue.close", "1, rule 16")
  }

  [Symbol.asyncIterator](): AsyncIterator<T> {
    return notImplemented("AsyncQueue's async iterator", "1, rule 17")
  }
}
