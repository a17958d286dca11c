/** Lets a test count how much of a log the code reads, since a measured time would depend on the machine. */

/** Returns a view of `items` that calls `onRead` whenever one of them is read. */
export function watchReads<T>(items: readonly T[], onRead: () => void): readonly T[] {
  return new Proxy(items, {
    get: (target, key): unknown => {
      const isIndex = typeof key === "string" && /^\d/.test(key)
      if (isIndex) onRead()
      return Reflect.get(target, key)
    },
  })
}
