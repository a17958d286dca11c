/** Plans the faults of a soak test from a seed, and runs the test. */
import { writeFileSync } from "node:fs"
import { join } from "node:path"
import { setTimeout as wait } from "node:timers/promises"
import fc from "fast-check"
import { withCleanUp, type After } from "../../lib/clean-up.ts"
import { referenceSource } from "../../test-runner/compile/code-source.ts"
import { clients, LoadGenerator } from "../../raft/cluster/load-generator.ts"
import { LocalCluster, serverNames } from "../../raft/cluster/local-cluster.ts"
import { ClusterViolation } from "../../raft/cluster/violation.ts"
import { loadClient } from "../../raft/loader/loader.ts"
import { allFaults, faults } from "./faults.ts"
import { Pipelines } from "./pipelines.ts"
import { backUp, restore, stop } from "./recipes.ts"
import { courseRoot } from "../../lib/roots.ts"
import { bundleReference } from "../../raft/loader/find-code.ts"

type Kind = keyof typeof allFaults

export interface PlannedFault {
  readonly kind: Kind
  /** The affected servers: 0 is the leader when the fault starts, and higher numbers are followers. */
  readonly on: readonly number[]
  /**
   * The number of requests answered between the start of the previous fault and the start of this one. Faults may
   * therefore overlap, but none starts while the cluster is unavailable.
   */
  readonly after: number
  /** In milliseconds. */
  readonly lasts: number
}

/** The approximate number of client requests per second. It is low because project 10's log is never compacted. */
const requestsPerSecond = 100

/**
 * An estimate of the requests between two faults, for deciding how many faults to plan. It is a little less than the
 * average of `PlannedFault.after`, so that the plan does not run out.
 */
const requestsPerFault = 100

/** The bits of a seed that choose how the cluster is set up. */
const seedBits = { lease: 1, secret: 2, fiveServers: 4 }

/** Plans more faults than fit into the given number of minutes. The same seed always gives the same list. */
export function planFaults(seed: number, project: number, minutes: number): readonly PlannedFault[] {
  const all = [...Array(serverCountFor(seed)).keys()]
  const largestMinority = Math.floor(all.length / 2)

  const fault = fc.record({
    kind: fc.constantFrom(...(Object.keys(project === 11 ? allFaults : faults) as Kind[])),
    on: fc.subarray(all, { minLength: 1, maxLength: largestMinority }),
    after: fc.integer({ min: 10, max: 200 }),
    lasts: fc.integer({ min: 200, max: 3_000 }),
  })

  const requests = minutes * 60 * requestsPerSecond
  const plan = fc.sample(fault, { seed, numRuns: Math.round(requests / requestsPerFault) })
  return plan.map((planned) => (planned.kind === "all at once" ? { ...planned, on: all } : planned))
}

export const serverCountFor = (seed: number): 3 | 5 => (seed & seedBits.fiveServers ? 5 : 3)

interface Soak {
  readonly project: number
  /** Determines the clients' requests, the number of servers and their options. */
  readonly seed: number
  readonly folder: string
  readonly faults: readonly PlannedFault[]
  /** No fault starts after this many minutes, so that a busy machine injects fewer faults instead of taking longer. */
  readonly minutes?: number
  /** A planted bug, used to verify that the soak test finds bugs. */
  readonly bug?: string | undefined
}

/**
 * Returns the command that starts a server. Project 11 servers compact often and, depending on the seed, use leases and
 * a secret.
 */
async function serverCommand({ project, seed, folder, bug }: Soak): Promise<readonly string[]> {
  const [node = "", ...program] = await bundleReference(project, bug, join(folder, "program"))
  const command = [node, "--import", join(courseRoot, "workshop/maintenance/soak/server-faults.js"), ...program]
  if (project !== 11) return command

  const secret = join(folder, "secret")
  writeFileSync(secret, "a secret of this cluster\n")

  command.push("--compact-at", "100")
  if (seed & seedBits.lease) command.push("--lease")
  if (seed & seedBits.secret) command.push("--secret-file", secret)
  return command
}

interface SoakResult {
  readonly violation: ClusterViolation | null
  readonly load: LoadGenerator
  readonly pipelines: Pipelines
}

/**
 * Runs servers under load, injects the given faults, and checks what clients observe. At the end, all servers are
 * started again: in project 10 from their write-ahead logs, and in project 11 from a backup.
 */
export function runSoak(soak: Soak, printLine: (line: string) => void): Promise<SoakResult> {
  const { seed, folder } = soak

  return withCleanUp(async (after) => {
    const ids = serverNames(serverCountFor(seed))
    const command = await serverCommand(soak)
    const cluster = await LocalCluster.open(after, command, join(folder, "data"), { ids, canBePartitioned: true })
    cluster.heal()

    const { connectCluster: connect } = await loadClient(referenceSource)
    const load = new LoadGenerator(after, {
      connect,
      addresses: cluster.addresses,
      pause: (1000 * clients) / requestsPerSecond,
      seed,
    })
    const pipelines = new Pipelines()
    after(() => pipelines.stop())

    const inject = createInjector(after, cluster, printLine)
    const end = performance.now() + 60_000 * (soak.minutes ?? Number.POSITIVE_INFINITY)

    /**
     * Injects each fault once enough requests have been answered since the previous one, and waits until all faults are
     * over.
     */
    const injectAll = async ([next, ...later]: readonly PlannedFault[]): Promise<void> => {
      if (!next || performance.now() > end) return
      await load.progress(next.after)
      await Promise.all([inject(next), injectAll(later)])
    }

    try {
      await cluster.leader()
      const injected = injectAll(soak.faults).then(() => pipelines.stop())
      const ports = ids.map((id) => cluster.port(id))
      await load.checkDuring(Promise.all([injected, pipelines.run(ports, seed)]))

      await startAgain(after, cluster, soak)
      await load.check()
      return { violation: null, load, pipelines }
    } catch (violation) {
      if (!(violation instanceof ClusterViolation)) throw violation
      for (const id of ids) printLine(`Last output of ${id}:\n${cluster.linesOf(id).join("\n")}`)
      return { violation, load, pipelines }
    }
  })
}

/**
 * Returns a function that injects a fault and waits for its end. It spares servers that another fault still affects.
 */
function createInjector(after: After, cluster: LocalCluster, printLine: (line: string) => void) {
  const { ids } = cluster
  const busy = new Set<string>()

  return async ({ kind, on, lasts }: PlannedFault): Promise<void> => {
    for (const id of ids) {
      if (!busy.has(id)) cluster.requireAlive(id)
    }

    const leader = await cluster.currentLeader()
    const leaderFirst = ids.toSorted((a, b) => Number(b === leader) - Number(a === leader))
    const victims = leaderFirst.filter((id, rank) => on.includes(rank) && !busy.has(id))
    if (victims.length === 0) return

    const log = (event: string): void => {
      printLine(`${String(Math.round(process.uptime())).padStart(6)} s  ${kind} ${event}: ${victims.join(", ")}`)
    }

    log("starts")
    for (const id of victims) busy.add(id)
    await allFaults[kind]({ cluster, after, victims, lasting: wait(lasts) })
    for (const id of victims) busy.delete(id)
    log("ends")
  }
}

async function startAgain(after: After, cluster: LocalCluster, { project, folder, bug }: Soak): Promise<void> {
  const leader = await cluster.leader()

  if (project === 11) {
    await stop(cluster, leader)
    // `--backup` refuses a server's settings, such as `--lease`.
    const server = await bundleReference(project, bug, join(folder, "backup-program"))
    const plain = new LocalCluster({ ...cluster.options, server, fresh: false })
    after(() => plain.close())
    await backUp(plain, leader, join(folder, "backup"))
    await restore(cluster, join(folder, "backup"))
  } else {
    for (const id of cluster.ids) cluster.kill(id)
    cluster.heal()
  }

  await cluster.leader()
}
