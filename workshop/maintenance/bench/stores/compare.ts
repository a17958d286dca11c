/** Measures several stores under the same loads, in turns, so that a change in the machine's speed hits them all. */
import { print } from "../../../lib/text/output.ts"
import { formatMeasurements, median } from "../statistics.ts"
import { measure, type Load, type Speed, type Store } from "./store.ts"

const rounds = 3

/** A store counts as old after this many further writes. */
const oldAfter = 100_000

/** Short enough to be repeated if an election interrupts it. */
const filling: Load = { operation: "write", clients: 64, count: 5_000 }

const loads = (["write", "read"] as const).flatMap((operation) =>
  [1, 16, 64, 256].map((clients): Load => ({ operation, clients, count: clients === 1 ? 300 : 1_500 })),
)

/** @param baseline  the store with which the others' rates are compared */
export async function compareStores(others: readonly Store[], baseline: Store | undefined): Promise<void> {
  const stores = baseline ? [...others, baseline] : others

  for (const store of stores) await measure(store, filling) // lets Node optimize the servers' code
  for (const load of loads) await compare("new store", stores, baseline, load)

  for (let written = 0; written < oldAfter; written += filling.count) {
    for (const store of stores) await measure(store, filling)
  }
  for (const load of loads) await compare("old store", stores, baseline, load)
}

async function compare(age: string, stores: readonly Store[], baseline: Store | undefined, load: Load): Promise<void> {
  const speeds = new Map<Store, Speed[]>(stores.map((store) => [store, []]))
  for (let round = 0; round < rounds; round++) {
    for (const [store, measured] of speeds) measured.push(await measure(store, load))
  }

  const ratesOf = (store: Store): readonly number[] => speeds.get(store)?.map(({ perSecond }) => perSecond) ?? []

  print(`${age}, ${load.operation}s, clients: ${load.clients}`)
  for (const [store, measured] of speeds) {
    const servers = median(measured.map(({ cpuMs }) => cpuMs)).toFixed(2)
    const client = median(measured.map(({ clientCpuMs }) => clientCpuMs)).toFixed(2)
    const figures = [
      formatMeasurements("a second", ratesOf(store)),
      `CPU for each: servers ${servers} ms, client ${client} ms`,
    ]

    if (baseline && store !== baseline) {
      const ratio = median(ratesOf(store)) / median(ratesOf(baseline))
      figures.push(`${ratio.toFixed(1)} times ${baseline.name}'s rate`)
    }
    print(`  ${store.name}: ${figures.join(", ")}`)
  }
}
