// Measures a fuzzer: in how many of its schedules does each `sometimes` property come true?
// Its argument is the number of schedules to try, which is 500 if you give none.
import { initialNode } from "#03-planning"
import { step } from "#07-leader-election"
import { properties, search } from "#08-testing"
import type { Log, RaftNode } from "../../projects/03-planning/contract.ts"
import type { Sometimes } from "../../projects/08-testing/contract.ts"
import { lacks, withIndexes } from "../../projects/08-testing/given/entries.ts"

/** Whether some entry is on a majority of the servers, and yet not in this log. */
function lacksMajorityEntry(log: Log, nodes: readonly RaftNode[]): boolean {
  return nodes
    .flatMap((node) => withIndexes(node.log))
    .filter(([index, entry]) => lacks(log, index, entry))
    .some(([index, entry]) => nodes.filter((node) => !lacks(node.log, index, entry)).length > nodes.length / 2)
}

/** The last election of Figure 8. It does no harm in a correct Raft, which has not committed that entry. */
const figure8: Sometimes = {
  kind: "sometimes",
  name: "a leader is elected without an entry that a majority has",
  of: "state",
  happens: ({ before, after, nodes }) => {
    const isElected = before.role !== "leader" && after.role === "leader"
    return isElected && lacksMajorityEntry(after.log, nodes)
  },
}

const schedules = Number(process.argv[2] ?? 500)
if (!Number.isSafeInteger(schedules) || schedules < 1) {
  console.error(`Give a number of schedules, such as 2000, and not "${process.argv[2] ?? ""}".`)
  process.exit(2)
}

const raft = { initialNode, step }
const watched = [...properties, figure8]
const seeds = Array.from({ length: schedules }, (_, i) => i + 1)
const results = seeds.map((seed) => search({ raft, servers: 3, seed, schedules: 1, properties: watched }))

console.log(`Of ${seeds.length} schedules:`)
for (const { kind, name } of watched) {
  if (kind !== "sometimes") continue

  const reached = results.filter(({ never }) => !never.includes(name))
  console.log(`${String(reached.length).padStart(5)}  ${name}`)
}

const violations = results.filter(({ found }) => found !== null)
console.log(`${String(violations.length).padStart(5)}  a property is violated`)
