/** Finds out whether a lookup scans the log. It counts reads, since a measured time would depend on the machine. */
import { assertTrue } from "#suite"
import type { Entry, Log } from "../../../projects/04-the-log/contract.ts"

const logLength = 1000

/** This leaves room for a binary search. */
const maxReads = 50

/** Fails if `lookUp` reads more than a few of a log's 1,000 entries. */
export function assertReadsFewEntries(description: string, lookUp: (log: Log) => unknown): void {
  // The suite skips what is frozen already. Otherwise, it would read every entry in order to freeze it.
  const entry = Object.freeze({ term: 1, command: "x" })
  const entries = Object.freeze(Array<Entry>(logLength).fill(entry))
  let reads = 0

  const get = (target: readonly Entry[], key: string | symbol): unknown => {
    if (key === "toJSON") return () => target // sending the log to a program in Python or Go does not count

    const isIndex = typeof key === "string" && /^\d/.test(key)
    if (isIndex) reads++
    return Reflect.get(target, key)
  }
  lookUp({ base: { index: 0, term: 0 }, entries: new Proxy(entries, { get }) })

  assertTrue(reads <= maxReads, {
    scenario: `a log with ${logLength} entries: ${description}`,
    expected: "a quick lookup, which neither scans nor copies the log",
    got: `${reads} reads of entries`,
  })
}
