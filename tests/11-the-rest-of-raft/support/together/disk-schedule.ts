/** Random schedules for whole servers, with clients, simulated disks and power failures. */
import { assertEqual } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullInput } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { servers } from "../../../support/raft/build.ts"
import { recover } from "../../../support/simulated-cluster/schedule.ts"
import { Random } from "../../../../workshop/lib/random.ts"
import { CountingClients } from "./counting-clients.ts"
import { DiskCluster } from "../clusters/disk-cluster.ts"
import { timeOutFirst } from "../clusters/full-cluster.ts"

interface Size {
  readonly voters: number
  /** The number of servers that have no vote at first, and may be added. */
  readonly spare: number
  readonly steps: number
}

const clients = ["ann", "bob", "cyd", "dan"]

/** Runs a random schedule with clients and power failures. Then all servers restart, and no increment may be lost. */
export function runOnDisks(seed: number, { voters, spare, steps }: Size): void {
  const random = new Random(seed)
  const names = servers(voters + spare)
  let haveFaultsEnded = false
  const cluster = new DiskCluster(names, {
    voters: servers(voters),
    compactAt: random.pick([4, 8, 16]),
    sendsFirst: seed % 2 === 0,
    shouldCrash: () => !haveFaultsEnded && random.chance(0.004),
    filesAfterCrash: (disk) => disk.randomOutcome(random).files,
  })

  const counting = new CountingClients()
  cluster.onReply = (client, reply) => {
    counting.handleReply(client, reply)
  }
  cluster.onCrash = (server) => {
    counting.handleCrash(server)
  }

  const rates = {
    loss: random.pick([0.02, 0.1]),
    crashes: random.pick([1, 3, 6]),
    changes: spare > 0 ? 3 : 0,
  }
  for (let step = 0; step < steps; step++) takeRandomStep(cluster, counting, random, rates)

  haveFaultsEnded = true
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
  /** The probability that a message is lost. */
  readonly loss: number
  /** The percentage of steps that schedule a power failure. */
  readonly crashes: number
  /** The percentage of a leader's steps with a change of membership. Transfers are half as frequent. */
  readonly changes: number
}

/**
 * Takes one step of the schedule. Servers that are down may restart. Then one server gets a random batch of messages,
 * timeouts and requests, and its power may be set to fail soon.
 */
function takeRandomStep(cluster: DiskCluster, counting: CountingClients, random: Random, rates: FaultRates): void {
  for (const id of cluster.down) {
    if (!random.chance(0.15)) continue
    // Sometimes the power fails again, within the first few disk operations of the restart.
    const crashAt = random.chance(0.2) ? random.below(3) : undefined
    cluster.boot(id, crashAt)
  }
  if (cluster.up.length === 0) return

  const leading = cluster.nodes.filter(({ role }) => role === "leader").map(({ id }) => id)
  const id = leading.length > 0 && random.chance(0.4) ? random.pick(leading) : random.pick(cluster.up)
  if (random.below(100) < rates.crashes) {
    const { disk } = cluster.process(id)
    disk.crashAt = disk.changes + random.below(5)
  }

  const overtaken = random.chance(0.1) ? random.below(4) : 0
  const messages = cluster.takeMessagesTo(id, 1 + random.below(5), overtaken)
  const inputs: FullInput<string>[] = messages.filter(() => !random.chance(rates.loss))

  const isLeading = leading.includes(id)
  if (random.chance(isLeading ? 0.3 : 0)) inputs.push({ type: "heartbeatTimeout" })
  if (random.chance(isLeading ? 0.02 : 0.25)) inputs.push({ type: "minimumElectionTimeout" })
  const followerTimeoutChance = leading.length > 0 ? 0.03 : 0.2
  if (random.chance(isLeading ? 0.02 : followerTimeoutChance)) inputs.push({ type: "electionTimeout" })

  if (isLeading || random.chance(0.1)) inputs.push(...randomClientInputs(counting, random, id))
  if (isLeading && random.below(100) < rates.changes) {
    const chosen = cluster.ids.filter(() => random.chance(0.7))
    inputs.push({ type: "changeMembership", voters: chosen.length > 0 ? chosen : cluster.ids })
  }
  if (isLeading && random.below(200) < rates.changes) {
    inputs.push({ type: "transferLeadership", to: random.pick(cluster.ids) })
  }

  if (inputs.length > 0) cluster.handle(id, ...inputs)
}

/** Returns random client inputs for the given server: requests, and `giveUp` from some waiting clients. */
function randomClientInputs(counting: CountingClients, random: Random, id: ServerId): readonly FullInput<string>[] {
  const inputs: FullInput<string>[] = []
  for (const client of clients) {
    if (!random.chance(0.4)) continue

    const attempt = counting.currentAttempt(client)
    if (attempt?.at === id && random.chance(0.1)) {
      inputs.push({ type: "giveUp", client: attempt.name })
    } else if (attempt === null || random.chance(0.1)) {
      const prefersReading = random.chance(0.3)
      inputs.push(counting.nextRequest(client, id, prefersReading))
    }
  }
  return inputs
}

/** Has the current leader execute all pending requests, then has one client read the counter. */
function finish(cluster: DiskCluster, counting: CountingClients): boolean {
  const finalReader = "eve"
  for (let round = 0; round < 12; round++) {
    const leader = cluster.leader()
    if (!leader) return false

    const unanswered = clients.filter((client) => counting.hasPending(client))
    for (const client of unanswered) cluster.handle(leader.id, counting.nextRequest(client, leader.id, false))
    cluster.heartbeatRounds(leader.id, 3)
    if (clients.some((client) => counting.hasPending(client))) continue
    if (!cluster.isUp(leader.id) || cluster.node(leader.id).role !== "leader") return false

    cluster.handle(leader.id, counting.nextRequest(finalReader, leader.id, true))
    cluster.heartbeatRounds(leader.id, 3)
    if (counting.hasPending(finalReader)) continue

    assertEqual(counting.seen, counting.begun, `${cluster.trace()}\nthe final count, once every request has a reply`)
    return true
  }
  return false
}
