/**
 * Returns a function that calls `compute` only once for each key.
 * @param maxSize  how many results to keep. Beyond that, the oldest is forgotten
 */
export function memoize<Key, Value>(compute: (key: Key) => Value, maxSize = Infinity): (key: Key) => Value {
  const cache = new Map<Key, Value>()

  return (key) => {
    const value = cache.get(key) ?? compute(key)
    cache.set(key, value)

    if (cache.size > maxSize) {
      const [oldest = key] = cache.keys()
      cache.delete(oldest)
    }
    return value
  }
}
