/**
 * `npm run bench`: benchmarks project 8's searches, project 9's hunts, the lab and real servers;
 * `npm run bench -- search lab` runs only those two. To evaluate a change, run the benchmarks before and after it, on
 * the same machine.
 */
import { measureHunts, measureTickets } from "./hunt-speed.ts"
import { measureLab } from "./lab-speed.ts"
import { measureSearch } from "./search-speed.ts"
import { measureServers, measureSnapshots } from "./server-speed.ts"

const benchmarks: Readonly<Record<string, () => Promise<void>>> = {
  search: measureSearch,
  tickets: measureTickets,
  hunts: measureHunts,
  lab: measureLab,
  servers: measureServers,
  snapshots: measureSnapshots,
}

const names = process.argv.slice(2)
const unknown = names.find((name) => !Object.hasOwn(benchmarks, name))

if (unknown === undefined) {
  const chosen = names.length > 0 ? names : Object.keys(benchmarks)
  for (const name of chosen) await benchmarks[name]?.()
} else {
  process.stderr.write(`unknown benchmark ${unknown}; available: ${Object.keys(benchmarks).join(", ")}\n`)
  process.exitCode = 2
}
