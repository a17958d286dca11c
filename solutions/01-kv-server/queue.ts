import type { AsyncQueue as Contract } from "../../projects/01-kv-server/contract.ts"

/** Once the queue is closed, `push` throws this error, and `shift` rejects with it when no item is left. */
export class QueueClosed extends Error {
  override readonly name = "QueueClosed"
}

interface Waiter<T> {
  readonly resolve: (item: T) => void
  readonly reject: (error: Error) => void
}

/**
 * A queue whose consumers wait for items. At any given time, either the list of items or the list of waiting consumers
 * is empty.
 */
export class AsyncQueue<T> implements Contract<T> {
  readonly #items: T[] = []
  readonly #waiters: Waiter<T>[] = []
  #closed = false

  get size(): number {
    return this.#items.length
  }

  /** Step 4, rules 11 and 13 to 15. */
  push(item: T): void {
    if (this.#closed) throw new QueueClosed("push after close")

    const waiter = this.#waiters.shift()
    if (waiter) waiter.resolve(item)
    else this.#items.push(item)
  }

  /** Step 4, rules 11 to 15. */
  shift(): Promise<T> {
    // An item may be `undefined`, so check the length instead of the item.
    if (this.#items.length > 0) return Promise.resolve(this.#items.shift() as T)
    if (this.#closed) return Promise.reject(new QueueClosed("the queue is closed and empty"))
    return new Promise<T>((resolve, reject) => this.#waiters.push({ resolve, reject }))
  }

  close(): void {
    this.#closed = true
    for (const { reject } of this.#waiters.splice(0)) reject(new QueueClosed("the queue was closed"))
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<T, void> {
    for (;;) {
      let item: T
      try {
        item = await this.shift()
      } catch (error) {
        if (error instanceof QueueClosed) return
        throw error
      }
      yield item
    }
  }
}
