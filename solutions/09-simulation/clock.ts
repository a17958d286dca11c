// A virtual clock. It never waits: `run` jumps from one scheduled callback to the next.

import type { Millis, VirtualClock } from "../../projects/09-simulation/contract.ts"

/** Step 1, rules 1 to 5. */
export function createClock(): VirtualClock {
  return new Clock()
}

class Clock implements VirtualClock {
  // The heap is optional (rule 24): any list that yields the earliest callback first works here.
  readonly #due = new Heap()
  #now: Millis = 0
  #scheduledCount = 0

  get now(): Millis {
    return this.#now
  }

  at(time: Millis, callback: () => void): () => void {
    this.#requireFuture("time", time)
    const due: Due = { time, order: this.#scheduledCount++, callback }
    this.#due.push(due)

    // A cancelled callback stays in the heap until it is due, because finding and removing it would be slower.
    return () => {
      due.callback = null
    }
  }

  run(until: Millis): void {
    this.#requireFuture("until", until)

    for (let due = this.#due.first; due && due.time <= until; due = this.#due.first) {
      this.#due.pop()
      const { callback } = due
      if (callback === null) continue

      due.callback = null
      this.#now = due.time
      callback()
    }
    this.#now = until
  }

  #requireFuture(name: string, time: Millis): void {
    if (time >= this.#now) return // false for NaN
    throw new RangeError(`${name} must not be in the past: got ${String(time)}, but it is already ${String(this.#now)}`)
  }
}

interface Due {
  readonly time: Millis
  readonly order: number
  /** `null` once it has been called or cancelled. */
  callback: (() => void) | null
}

/**
 * Whether `a` runs before `b`. Callbacks due at the same time run in the order they were scheduled. Without `order`,
 * ties would depend on the heap's layout.
 */
function isBefore(a: Due, b: Due): boolean {
  return a.time < b.time || (a.time === b.time && a.order < b.order)
}

// ---- Optional: many callbacks (rule 24). Without it, an array sorted by `isBefore` will do. ----

/** A binary heap: the item at i comes before those at 2i + 1 and 2i + 2, so the earliest is at 0. */
class Heap {
  readonly #items: Due[] = []

  get first(): Due | undefined {
    return this.#items[0]
  }

  /** Adds the item at the end, then moves it up past any items that are due later. */
  push(item: Due): void {
    const items = this.#items
    let index = items.length
    while (index > 0) {
      const parentIndex = (index - 1) >> 1
      const parent = items[parentIndex]
      if (!parent || isBefore(parent, item)) break

      items[index] = parent
      index = parentIndex
    }
    items[index] = item
  }

  /** Replaces the first item with the last, then moves that item down past any items that are due earlier. */
  pop(): void {
    const items = this.#items
    const item = items.pop()
    if (!item || items.length === 0) return

    let index = 0
    for (;;) {
      const left = 2 * index + 1
      const childIndex = this.#earlierOf(left, left + 1)
      const child = items[childIndex]
      if (!child) break
      if (isBefore(item, child)) break

      items[index] = child
      index = childIndex
    }
    items[index] = item
  }

  /**
   * Of two neighbouring positions, returns the one whose item is due first. If the second is empty, returns the first.
   */
  #earlierOf(left: number, right: number): number {
    const a = this.#items[left]
    const b = this.#items[right]
    return a && b && isBefore(b, a) ? right : left
  }
}
