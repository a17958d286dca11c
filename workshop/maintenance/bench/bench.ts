/**
 * `npm run bench`: benchmarks project 8's searches, project 9's hunts, real servers, and how well `test` explains a
 * failure; `npm run bench search hunts` runs only those two. To evaluate a change, run the benchmarks before and after
 * it, on the same machine.
 */
import { measureAllDiagnosis, measureDiagnosis, measureDiagnosisInStores } from "./diagnosis/diagnosis.ts"
import { measureHunts } from "./hunt-speed.ts"
import { measureSearch } from "./search-speed.ts"
import { measureVerdicts } from "./search-verdicts.ts"
import { measureServers } from "./server-speed.ts"

const benchmarks: Readonly<Record<string, () => Promise<void>>> = {
  search: measureSearch,
  hunts: measureHunts,
  servers: measureServers,
  diagnosis: measureDiagnosis,
}

/** These take too long to run unless they are asked for. */
const longBenchmarks: typeof benchmarks = {
  verdicts: measureVerdicts,
  "diagnosis-10-11": measureDiagnosisInStores,
  "diagnosis-all": measureAllDiagnosis,
}

const all = { ...benchmarks, ...longBenchmarks }

const names = process.argv.slice(2)
const unknown = names.find((name) => !Object.hasOwn(all, name))

if (unknown === undefined) {
  const chosen = names.length > 0 ? names : Object.keys(benchmarks)
  for (const name of chosen) await all[name]?.()
} else {
  process.stderr.write(`unknown benchmark ${unknown}; available: ${Object.keys(all).join(", ")}\n`)
  process.exitCode = 2
}
