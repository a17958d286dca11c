// Turns a fault plan, which says how often each kind of fault happens, into a random list of faults with their times.

import type { ServerId } from "../../../projects/03-planning/contract.ts"
import type { Distribution, Fault, FaultPlan, Random } from "../../../projects/09-simulation/contract.ts"
import { requireFaultPlan } from "../../../projects/09-simulation/given/check.ts"
import { sample } from "./distribution.ts"

/** Optional, rules 39 to 43. */
export function scheduleFaults(plan: FaultPlan, servers: readonly ServerId[], random: Random): readonly Fault[] {
  requireFaultPlan("", plan)
  // Each kind has its own random stream, so that adding crashes does not change the partitions.
  const faults = kinds.flatMap((kind) => drawAll(kind, plan, servers, random.fork(kind)))
  return faults.toSorted((a, b) => a.at - b.at)
}

type Kind = Fault["kind"]

const kinds: readonly Kind[] = ["partition", "oneWay", "pause", "crash", "slowDisk", "drift"]

function drawAll(
  kind: Kind,
  { from, until, perMinute, lasting }: FaultPlan,
  servers: readonly ServerId[],
  random: Random,
): readonly Fault[] {
  const minServers = kind === "partition" || kind === "oneWay" ? 2 : 1
  if (servers.length < minServers) return []

  // If 2.3 faults are expected, there are two, and a third with a probability of 0.3.
  const expected = ((perMinute[kind] ?? 0) * (until - from)) / 60_000
  const whole = Math.floor(expected)
  const count = whole + (random.chance(expected - whole) ? 1 : 0)

  return Array.from({ length: count }, () => {
    const at = Math.min(until, from + random.next() * (until - from))
    const time = { at, for: Math.min(sample(lasting, random), until - at) }
    return { ...time, ...drawDetails(kind, servers, random) }
  })
}

/** A fault without its timing. The condition makes `Omit` apply to each kind of fault separately. */
type FaultDetails<F = Fault> = F extends Fault ? Omit<F, "at" | "for"> : never

function drawDetails(kind: Kind, servers: readonly ServerId[], random: Random): FaultDetails {
  switch (kind) {
    case "partition":
      return { kind, inside: drawSubset(servers, random) }
    case "oneWay": {
      const from = drawSubset(servers, random)
      const others = servers.filter((server) => !from.includes(server))
      return { kind, from, to: random.chance(0.5) ? others : [random.pick(others)] }
    }
    case "pause":
    case "crash":
      return { kind, server: random.pick(servers) }
    case "slowDisk":
      return { kind, server: random.pick(servers), extra: slowness }
    case "drift":
      // From half to twice the true speed.
      return { kind, server: random.pick(servers), rate: 0.5 + 1.5 * random.next() }
  }
}

/**
 * The extra delay of a slow disk: up to about one election timeout, so that a server sometimes just misses a deadline.
 */
const slowness: Distribution = { kind: "uniform", from: 10, to: 200 }

/** Picks at least one server, but not all of them. Every subset size is equally likely. */
function drawSubset(servers: readonly ServerId[], random: Random): readonly ServerId[] {
  const size = 1 + random.below(servers.length - 1)
  const chosen = new Set<ServerId>()
  while (chosen.size < size) chosen.add(random.pick(servers))
  return servers.filter((server) => chosen.has(server))
}
