/** The faults that a soak test injects into a cluster of real servers. */
import type { After } from "../../lib/clean-up.ts"
import { createQueue } from "../../lib/concurrency.ts"
import { freePorts, LocalCluster, type Ports } from "../../raft/cluster/local-cluster.ts"
import { encodeCommand, send } from "../../raft/cluster/status.ts"
import { pollUntil, ClusterViolation } from "../../raft/cluster/violation.ts"
import { hideFiles, rejoin, setMembers } from "./recipes.ts"

interface Context {
  readonly cluster: LocalCluster
  readonly after: After
  /** The servers affected by the fault, leader first. */
  readonly victims: readonly string[]
  /** Resolves when the fault should end. */
  readonly lasting: Promise<unknown>
}

/**
 * Injects a fault, awaits `lasting`, and then repairs the fault. Afterwards, all victims are running and connected.
 * @throws ClusterViolation if servers react incorrectly
 */
type Fault = (context: Context) => Promise<void>

/** Applies a fault to each victim separately. */
function perVictim(fault: (id: string, context: Context) => Promise<void> | void): Fault {
  return async (context) => {
    await Promise.all(context.victims.map(async (id) => fault(id, context)))
  }
}

const writesDuringAbsence = 5_000
const writesTimeoutMs = 10_000

/** Faults for project 10 and 11 servers. */
export const faults = {
  kill: perVictim(async (id, { cluster, lasting }) => {
    cluster.kill(id)
    await lasting
    cluster.start(id)
  }),

  pause: perVictim(async (id, { cluster, lasting }) => {
    cluster.pause(id)
    await lasting
    cluster.start(id)
  }),

  /**
   * Followers crash during a write, and then all servers are killed. The leader restarts last. By then, the others may
   * have elected a new leader, which must have all acknowledged entries.
   */
  "all at once": async ({ cluster, victims: [leader = "", ...followers], lasting }) => {
    await Promise.all(followers.map((id) => trigger(cluster, id, "SIGXFSZ")))
    await lasting

    const order = [...followers, leader]
    for (const id of order) cluster.kill(id)
    for (const id of order) {
      cluster.start(id)
      await cluster.ready(id)
    }
  },

  "cut off": (context) => partition(context, "isPartitioned"),

  /** The victims can send but not receive. */
  "one-way partition": (context) => partition(context, "isPartitioned", { bothWays: false }),

  silence: (context) => partition(context, "isSilent"),

  "second start": perVictim(async (id, context) => {
    await context.cluster.ready(id) // after a restart, the server may not have locked its files yet
    const output = await mustRefuse(id, context, `${id} is running`)
    // The second server has other ports, which project 11 would refuse even without a lock.
    if (!output.includes("in use")) {
      throw new ClusterViolation(`${id} is running, but its files are not locked:\n${output}`)
    }
  }),

  /** A follower misses thousands of entries. */
  "long absence": async ({ cluster, victims, lasting }) => {
    // Not `cluster.leader`, which needs every server: another fault may just have stopped one.
    const leader = await pollUntil("a leader", () => cluster.currentLeader())
    const away = victims.filter((id) => id !== leader)
    for (const id of away) cluster.kill(id)

    const writes = encodeCommand("SET", " odd", "1").repeat(writesDuringAbsence)
    const areAllAnswered = (replies: string): boolean => replies.split("\r\n").length > writesDuringAbsence
    await send(cluster.port(leader), writes, areAllAnswered, writesTimeoutMs)

    await lasting
    for (const id of away) cluster.start(id)
  },

  "missing files": perVictim(async (id, context) => {
    context.cluster.kill(id)
    const bringBack = hideFiles(context.cluster, id)
    await mustRefuse(id, context, `${id}'s files are missing`)

    await context.lasting
    bringBack()
    context.cluster.start(id)
  }),

  "full disk": perVictim((id, context) => failDisk(id, "SIGXFSZ", context)),
  "failing disk": perVictim((id, context) => failDisk(id, "SIGIO", context)),
  "wrong clock": perVictim((id, { cluster }) => trigger(cluster, id, "SIGALRM")),
} satisfies Record<string, Fault>

/** Runs the faults that change the membership one at a time, because membership changes must not overlap. */
const enqueueChange = createQueue()

/** Faults that need commands from project 11. Servers are repaired as described in docs/reference/operating.md. */
const faultsOf11 = {
  /** These faults run one at a time, since only a minority of servers may lose their files. */
  "lost folder": (context) =>
    enqueueChange(async () => {
      const { cluster, victims } = context
      for (const id of victims) {
        cluster.kill(id)
        hideFiles(cluster, id)
        await mustRefuse(id, context, `${id}'s files are lost`)
      }
      await rejoin(cluster, victims)
    }),

  members: ({ cluster, victims, lasting }) =>
    enqueueChange(async () => {
      const remaining = cluster.ids.filter((id) => !victims.includes(id))
      await setMembers(cluster, remaining)
      await lasting
      await setMembers(cluster, cluster.ids)
    }),

  transfer: async ({ cluster, victims }) => {
    const leader = await cluster.currentLeader()
    const to = [...victims, ...cluster.ids].find((id) => id !== leader)
    if (leader !== undefined && to !== undefined) await cluster.console(leader, "transfer", to)
  },
} satisfies Record<string, Fault>

export const allFaults = { ...faults, ...faultsOf11 }

/** Interrupts the connections between victims and other servers, but not those among victims. */
async function partition(
  { cluster, victims, lasting }: Context,
  how: "isPartitioned" | "isSilent",
  { bothWays = true } = {},
): Promise<void> {
  const others = cluster.ids.filter((id) => !victims.includes(id))

  const connections = []
  for (const other of others) {
    for (const victim of victims) {
      connections.push(cluster.connection(other, victim))
      if (bothWays) connections.push(cluster.connection(victim, other))
    }
  }

  for (const connection of connections) connection[how] = true
  await lasting
  for (const connection of connections) connection[how] = false
}

/**
 * Triggers a fault defined in `server-faults.js`. Waits for the server to respond first, which shows that it has loaded
 * that file.
 */
async function trigger(cluster: LocalCluster, id: string, signal: "SIGALRM" | "SIGXFSZ" | "SIGIO"): Promise<void> {
  await cluster.ready(id)
  cluster.signal(id, signal)
}

/** Makes a server's disk fail. The server must stop and print the reason. Then it is restarted on a working disk. */
async function failDisk(id: string, signal: "SIGXFSZ" | "SIGIO", { cluster, lasting }: Context): Promise<void> {
  await trigger(cluster, id, signal)
  await cluster.exited(id)
  if (!cluster.linesOf(id).some((line) => line.startsWith("# stops: "))) {
    throw new ClusterViolation(`${id} stopped after a disk failure without printing a reason`)
  }

  await lasting
  cluster.start(id)
}

/**
 * Starts a second server that uses `id`'s files.
 * @returns what it printed
 * @throws ClusterViolation unless it refuses to start
 */
async function mustRefuse(id: string, { cluster, after }: Context, why: string): Promise<string> {
  const { server, folder } = cluster.options
  const another = new LocalCluster({ server, folder, ids: [id], ports: [await otherPorts(cluster)], fresh: false })
  after(() => another.close())
  another.start(id, [])

  const exitsWithError = async (): Promise<boolean> => (await another.exited(id)) === 1
  const hasRefused = await another.ready(id).then(() => false, exitsWithError)
  if (!hasRefused) {
    throw new ClusterViolation(`${why}, but another server with this id started`)
  }

  return another.linesOf(id).join("\n")
}

/**
 * Returns free ports that are not the cluster's. In a long soak, `freePorts` may offer those of a server that is down.
 */
async function otherPorts(cluster: LocalCluster): Promise<Ports> {
  const taken = cluster.options.ports.flatMap(({ client, raft }) => [client, raft])
  for (;;) {
    const ports = await freePorts()
    if (!taken.includes(ports.client) && !taken.includes(ports.raft)) return ports
  }
}
