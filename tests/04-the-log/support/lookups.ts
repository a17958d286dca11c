/** Finds out whether a lookup scans the log. */
import { assertTrue } from "#suite"
import type { Entry, Log } from "../../../projects/04-the-log/contract.ts"
import { watchReads } from "../../support/watch-reads.ts"

const logLength = 1000

/** This leaves room for a binary search. */
const maxReads = 50

/** Fails if `lookUp` reads more than a few of a log's 1,000 entries. */
export function assertReadsFewEntries(description: string, lookUp: (log: Log) => unknown): void {
  // The suite skips what is frozen already. Otherwise, it would read every entry in order to freeze it.
  const entry = Object.freeze({ term: 1, command: "x" })
  const plain = Array<Entry>(logLength).fill(entry)

  // Sending the log to a program in Python or Go does not count as reading it.
  const entries = Object.freeze(Object.defineProperty([...plain], "toJSON", { value: () => plain }))

  let reads = 0
  lookUp({ base: { index: 0, term: 0 }, entries: watchReads(entries, () => reads++) })

  assertTrue(reads <= maxReads, {
    scenario: `a log with ${logLength} entries: ${description}`,
    expected: "a quick lookup, which neither scans nor copies the log",
    got: `${reads} reads of entries`,
  })
}
