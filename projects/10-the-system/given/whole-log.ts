import type { Entry, Index, Log } from "../../03-planning/contract.ts"

/** Provided. Keeps all of a server's log, and follows changes to its end without copying the rest. */
export class WholeLog {
  /** Entries are only ever added to this array, since the logs that `update` has returned still read from it. */
  #entries: Entry[]

  constructor({ entries }: Log) {
    this.#entries = [...entries]
  }

  /** Returns an ordinary copy of the entries after `index` and up to `last`, as a compacted log. */
  between(index: Index, last: Index): Log {
    const term = this.#entries[index - 1]?.term ?? 0
    return { base: { index, term }, entries: this.#entries.slice(index, last) }
  }

  /** Takes over a new version of the log's end. Returns the whole log as it is now, which will never change. */
  update(end: Log): Log {
    const { base, entries } = end
    const length = base.index + entries.length

    // Two logs are identical up to any entry with the same index and term, so one comparison finds a conflict.
    const overlap = Math.min(length, this.#entries.length) - base.index
    const conflicts = overlap > 0 && entries[overlap - 1]?.term !== this.#entries[base.index + overlap - 1]?.term
    if (conflicts) this.#entries = this.#entries.slice(0, base.index)

    for (const entry of entries.slice(this.#entries.length - base.index)) this.#entries.push(entry)
    return base.index === 0 ? end : { base: { index: 0, term: 0 }, entries: prefixOf(this.#entries, length) }
  }
}

/** Behaves like `array.slice(0, length)`, but copies nothing. Those elements of the array must never change. */
function prefixOf<T>(array: readonly T[], length: number): readonly T[] {
  const isBeyond = (key: string | symbol): boolean => typeof key === "string" && Number(key) >= length

  return new Proxy(array, {
    get: (target, key): unknown => {
      if (key === "length") return length
      return isBeyond(key) ? undefined : Reflect.get(target, key)
    },
    has: (target, key) => !isBeyond(key) && Reflect.has(target, key),
    ownKeys: (target) => Reflect.ownKeys(target).filter((key) => !isBeyond(key)),
  })
}
