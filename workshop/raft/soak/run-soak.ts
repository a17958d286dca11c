import { setTimeout as wait } from "node:timers/promises"
import { withCleanUp } from "../../lib/clean-up.ts"
import { reference } from "../../run/code-source.ts"
import { clients, Load } from "../cluster/load.ts"
import { LocalCluster, serverNames } from "../cluster/local.ts"
import { Violation } from "../cluster/violation.ts"
import { linkClient } from "../link/link.ts"
import { allFaults, restore } from "./faults.ts"
import { rate, type PlannedFault } from "./fault-list.ts"
import { serversOf, type Setup } from "./setup.ts"

export interface Outcome {
  readonly violation: Violation | null
  readonly begun: readonly PlannedFault[]
  readonly load: Load
}

/**
 * Runs servers under load, injects these faults, and checks what clients observe. At the end, all servers are killed, and
 * restored from a copy of the leader's files.
 */
export function run(
  { server, seed, folder }: Setup,
  list: readonly PlannedFault[],
  say: (line: string) => void,
): Promise<Outcome> {
  return withCleanUp(async (after) => {
    const ids = serverNames(serversOf(seed))
    const cluster = await LocalCluster.open(after, server, folder, { ids, canBeCut: true })
    cluster.heal()
    const { connectCluster: connect } = await linkClient(reference)
    const load = new Load(after, { connect, addresses: cluster.addresses, pause: (1000 * clients) / rate, seed })
    const begun: PlannedFault[] = []
    /** The servers that a fault is affecting at the moment. */
    const busy = new Set<string>()

    const inject = async (planned: PlannedFault): Promise<void> => {
      const { kind, on, lasts } = planned
      for (const id of ids) if (!busy.has(id)) cluster.requireAlive(id)
      const leader = await cluster.currentLeader()
      const leaderFirst = ids.toSorted((a, b) => Number(b === leader) - Number(a === leader))
      const victims = leaderFirst.filter((id, rank) => on.includes(rank) && !busy.has(id)) // the others are already affected by another fault
      if (victims.length === 0) return
      const log = (what: string): void => {
        say(`${String(Math.round(process.uptime())).padStart(6)} s  ${kind} ${what}: ${victims.join(", ")}`)
      }
      begun.push(planned)
      log("begins")
      for (const id of victims) busy.add(id)
      await allFaults[kind]({ cluster, after, victims, lasting: wait(lasts) })
      for (const id of victims) busy.delete(id)
      log("ends")
    }

    /** Injects each fault once enough requests have been answered since the previous one, and waits until all faults are over. */
    const injectAll = async ([next, ...later]: readonly PlannedFault[]): Promise<void> => {
      if (!next) return
      await load.progress(next.after)
      await Promise.all([inject(next), injectAll(later)])
    }

    try {
      await load.checkDuring(injectAll(list))
      await cluster.leader()
      await restore(cluster)
      await cluster.leader()
      await load.check()
      return { violation: null, begun, load }
    } catch (violation) {
      if (!(violation instanceof Violation)) throw violation
      for (const id of ids) say(`Last output of ${id}:\n${cluster.linesOf(id).join("\n")}`)
      return { violation, begun, load }
    }
  })
}
