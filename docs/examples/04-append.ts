import { appendEntries } from "#04-the-log"

const entries = (...terms: number[]) => terms.map((term) => ({ term, command: null }))
const log = { base: { index: 0, term: 0 }, entries: entries(1, 1, 2, 2, 2) }

const { success, log: after } = appendEntries(log, 2, 1, entries(3, 3))
console.log(success, after.entries.map((entry) => entry.term).join(" "))
