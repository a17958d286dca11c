import { same } from "#suite"
import type { ServerId } from "../../../projects/03-planning/contract.ts"
import type { FullInput } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { servers } from "../../raft/build.ts"
import { recover } from "../../raft/schedule.ts"
import { Random } from "../../../workshop/lib/random.ts"
import { CountingClients } from "./counting-clients.ts"
import { DiskCluster } from "../clusters/disk-cluster.ts"
import { timeOutFirst } from "../clusters/full-cluster.ts"

interface Size {
  readonly voters: number
  readonly spare: number
  readonly steps: number
}

const clients = ["ann", "bob", "cyd", "dan"]

export function runOnDisks(seed: number, { voters, spare, steps }: Size): void {
  const random = new Random(seed)
  const names = servers(voters + spare)
  let isCalm = false
  const cluster = new DiskCluster(names, {
    voters: servers(voters),
    compactAt: random.pick([4, 8, 16]),
    sendsFirst: seed % 2 === 0,
    dies: () => !isCalm && random.chance(0.004),
    left: (disk) => disk.outcome(random).files,
  })
  const counting = new CountingClients()
  cluster.onReply = (client, reply) => {
    counting.answer(client, reply)
  }
  cluster.onCrash = (server) => {
    counting.crashed(server)
  }
  const rates = {
    loss: random.pick([0.02, 0.1]),
    crashes: random.pick([1, 3, 6]),
    changes: spare > 0 ? 3 : 0,
  }
  for (let step = 0; step < steps; step++) act(cluster, counting, random, rates)
  isCalm = true
  for (const id of cluster.up) cluster.crash(id)
  for (const id of names) cluster.boot(id)
  recover(
    cluster,
    (id) => timeOutFirst(cluster, id),
    () => finish(cluster, counting),
    "a leader, and a reply for each client",
  )
}

interface FaultRates {
  readonly loss: number
  readonly crashes: number
  readonly changes: number
}

/** Delivers one server's pending messages, or injects a fault. */
function act(cluster: DiskCluster, counting: CountingClients, random: Random, rates: FaultRates): void {
  for (const id of cluster.down) {
    if (random.chance(0.15)) cluster.boot(id, random.chance(0.2) ? random.below(3) : undefined)
  }
  if (cluster.up.length === 0) return
  const leading = cluster.nodes.filter(({ role }) => role === "leader").map(({ id }) => id)
  const id = leading.length > 0 && random.chance(0.4) ? random.pick(leading) : random.pick(cluster.up)
  if (random.below(100) < rates.crashes) {
    const { disk } = cluster.process(id)
    disk.crashAt = disk.changes + random.below(5)
  }
  const late = random.chance(0.1) ? random.below(4) : 0
  const arriving = cluster.take(id, 1 + random.below(5), late).filter(() => !random.chance(rates.loss))
  const inputs: FullInput<string>[] = [...arriving]
  const isLeading = leading.includes(id)
  if (random.chance(isLeading ? 0.3 : 0)) inputs.push({ type: "heartbeatTimeout" })
  if (random.chance(isLeading ? 0.02 : 0.25)) inputs.push({ type: "minimumElectionTimeout" })
  if (random.chance(isLeading ? 0.02 : leading.length > 0 ? 0.03 : 0.2)) inputs.push({ type: "electionTimeout" })
  if (isLeading || random.chance(0.1)) inputs.push(...asked(counting, random, id))
  if (isLeading && random.below(100) < rates.changes) {
    const some = cluster.ids.filter(() => random.chance(0.7))
    inputs.push({ type: "changeMembership", voters: some.length > 0 ? some : cluster.ids })
  }
  if (isLeading && random.below(200) < rates.changes) {
    inputs.push({ type: "transferLeadership", to: random.pick(cluster.ids) })
  }
  if (inputs.length > 0) cluster.handle(id, ...inputs)
}

/** Returns random client inputs for the given server: requests, and `giveUp` from some waiting clients. */
function asked(counting: CountingClients, random: Random, id: ServerId): readonly FullInput<string>[] {
  return clients.flatMap((client): readonly FullInput<string>[] => {
    if (!random.chance(0.4)) return []
    const waits = counting.waits(client)
    if (waits?.at === id && random.chance(0.1)) return [{ type: "giveUp", client: waits.name }]
    if (waits !== null && !random.chance(0.1)) return []
    return [counting.ask(client, id, random.chance(0.3))]
  })
}

/** Has the current leader execute all pending requests, then has one client read the counter. */
function finish(cluster: DiskCluster, counting: CountingClients): boolean {
  const last = "eve"
  for (let round = 0; round < 12; round++) {
    const first = cluster.leader()
    if (!first) return false
    const wanting = clients.filter((client) => counting.wants(client))
    for (const client of wanting) cluster.handle(first.id, counting.ask(client, first.id, false))
    cluster.beat(first.id, 3)
    if (clients.some((client) => counting.wants(client))) continue
    if (!cluster.isUp(first.id) || cluster.node(first.id).role !== "leader") return false
    cluster.handle(first.id, counting.ask(last, first.id, true))
    cluster.beat(first.id, 3)
    if (counting.wants(last)) continue
    same(counting.seen, counting.begun, `${cluster.story()}\nthe final count, once every request has a reply`)
    return true
  }
  return false
}
