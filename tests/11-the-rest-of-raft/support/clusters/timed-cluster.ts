/** A simulated cluster with drifting clocks, for the tests of leases. All times are in milliseconds. */
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullEvent, FullMessage } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { createClock } from "../../../support/reference.ts"
import { servers } from "../../../support/raft/build.ts"
import { leadersOf } from "../../../support/simulated-cluster/schedule.ts"
import { Random } from "../../../../workshop/lib/random.ts"
import { FullCluster } from "./full-cluster.ts"
import { project, stepWith } from "../project.ts"

/** The shortest election timeout, by the server's own clock. */
const minTimeoutMs = 150
/** How much faster one clock may run than another. */
const drift = 0.1
const heartbeatMs = 40

/**
 * Drives a `FullCluster` by simulated time, because a lease is safe only if timers fire when they are due. Every
 * server's timers run on its own clock, whose rate varies by up to `drift`. Leaders are cut off, replaced and told to
 * transfer leadership while they receive a constant stream of reads.
 */
export class TimedCluster {
  readonly cluster: FullCluster
  /** Maps each read to the server that received it, except for reads lost in a crash. */
  readonly readReceivers = new Map<number, ServerId>()
  readonly #random: Random
  readonly #slowServer: ServerId
  /** The speed of each server's clock, where 1 is the speed of simulated time. */
  readonly #rates: ReadonlyMap<ServerId, number>
  /** The sequence number of each server's current timer. Restarting a timer cancels the earlier ones. */
  readonly #timers = new Map<ServerId, number>()
  readonly #clock = createClock()
  #isolated: readonly ServerId[] = []
  #haveFaultsEnded = false

  constructor(n: number, seed: number) {
    this.#random = new Random(seed)
    const ids = servers(n)
    const lease = project.leaseFor(minTimeoutMs, drift)
    this.cluster = new FullCluster(ids, { step: stepWith(project.chapters, lease) })

    // One clock is slow, and most of the others are fast, which exposes a lease that is too long.
    this.#slowServer = this.#random.pick(ids)
    const rate = (id: ServerId): number => (id === this.#slowServer ? 1 : 1 + drift * this.#random.pick([0.8, 1, 1]))
    this.#rates = new Map(ids.map((id) => [id, rate(id)]))

    for (const id of ids) this.#start(id)
    this.#every(3, () => {
      this.#read()
    })
    this.#every(9, () => {
      this.cluster.propose(this.#someLeader(), "write")
      this.#sendAll()
    })
    this.#every(90, () => {
      this.#injectFault()
    })
  }

  /** Runs for `duration` milliseconds of simulated time. */
  run(duration: number): void {
    this.#clock.run(this.#clock.now + duration)
  }

  /** Ends all faults and stops sending reads. */
  endFaults(): void {
    this.#haveFaultsEnded = true
    this.#isolated = []
  }

  #after(delay: number, callback: () => void): void {
    this.#clock.at(this.#clock.now + delay, callback)
  }

  /** Calls `callback` after `delay` milliseconds on the server's own clock. */
  #afterOnClockOf(id: ServerId, delay: number, callback: () => void): void {
    this.#after(delay / this.#rate(id), callback)
  }

  /** Calls `callback` at random intervals that average `interval`, until the faults end. */
  #every(interval: number, callback: () => void): void {
    this.#after(interval * (0.5 + this.#random.next()), () => {
      if (this.#haveFaultsEnded) return
      callback()
      this.#every(interval, callback)
    })
  }

  #rate(id: ServerId): number {
    return this.#rates.get(id) ?? 1
  }

  #start(id: ServerId): void {
    const sendHeartbeat = (): void => {
      this.#handle(id, { type: "heartbeatTimeout" })
      this.#afterOnClockOf(id, heartbeatMs, sendHeartbeat)
    }
    this.#restartTimer(id)
    this.#afterOnClockOf(id, heartbeatMs * this.#random.next(), sendHeartbeat)
  }

  #restartTimer(id: ServerId): void {
    const timer = (this.#timers.get(id) ?? 0) + 1
    this.#timers.set(id, timer)
    const fire = (delay: number, type: "minimumElectionTimeout" | "electionTimeout"): void => {
      this.#afterOnClockOf(id, delay, () => {
        if (this.#timers.get(id) !== timer) return
        if (type === "electionTimeout") fire(this.#randomElectionTimeout(), type)
        this.#handle(id, { type })
      })
    }

    fire(minTimeoutMs, "minimumElectionTimeout")
    fire(this.#randomElectionTimeout(), "electionTimeout")
  }

  /** Most timeouts are barely above the minimum, which is the worst case for a lease. */
  #randomElectionTimeout(): number {
    return minTimeoutMs + 0.01 + this.#random.next() * this.#random.pick([2, 2, 60])
  }

  #handle(id: ServerId, event: FullEvent): void {
    const effects = this.cluster.handle(id, event)
    if (effects.some(({ type }) => type === "resetElectionTimer")) this.#restartTimer(id)
    this.#sendAll()
  }

  /** Gives each new message an arrival time. */
  #sendAll(): void {
    const messages = this.cluster.inFlight
    this.cluster.inFlight = []
    for (const message of messages) this.#send(message)
  }

  #send(message: FullMessage): void {
    const isLost = !this.#haveFaultsEnded && this.#random.chance(0.01)
    if (isLost) return

    const maxDelayMs = this.#random.chance(0.05) ? 60 : 1.5
    this.#after(maxDelayMs * this.#random.next(), () => {
      const crossesPartition = this.#isolated.includes(message.from) !== this.#isolated.includes(message.to)
      if (crossesPartition) return

      this.#handle(message.to, message)
      this.#isolateAtWorstTime(message)
    })
  }

  /**
   * With some probability, cuts a leader off after the given message has been delivered, if the message may have
   * started the leader's lease, or has told another server to take over.
   */
  #isolateAtWorstTime({ type, from, to }: FullMessage): void {
    if (this.#haveFaultsEnded || this.#isolated.length > 0 || !this.#random.chance(0.4)) return
    if (type === "ConfirmResponse") this.#cutOff(to)
    if (type === "TimeoutNow") this.#cutOff(from)
  }

  /** Cuts a server off for a little longer than the others need to elect a leader. */
  #cutOff(id: ServerId): void {
    this.#isolated = [id]
    this.#after(160 + 40 * this.#random.next(), () => (this.#isolated = []))
  }

  /** Sends a read to every server that believes it is the leader, with the time on that server's clock. */
  #read(): void {
    for (const { id, role } of this.cluster.nodes) {
      if (role !== "leader") continue

      const now = this.#clock.now * this.#rate(id)
      this.cluster.read(id, this.#random.chance(0.95) ? now : undefined)
      this.readReceivers.set(this.cluster.reads, id)
      this.#sendAll()
    }
  }

  #someLeader(): ServerId {
    return this.#random.pick(leadersOf(this.cluster))
  }

  #injectFault(): void {
    const leader = this.#someLeader()
    const roll = this.#random.below(10)
    if (roll < 2) this.#cutOff(leader)
    else if (roll < 9) this.#handOver(leader)
    else this.#crash(this.#random.pick(this.cluster.ids))
  }

  /**
   * Transfers leadership, usually to the slow server, which would otherwise rarely lead because fast servers time out
   * first.
   */
  #handOver(leader: ServerId): void {
    const to = this.#random.chance(0.8) ? this.#slowServer : this.#random.pick(this.cluster.ids)
    this.#handle(leader, { type: "transferLeadership", to })
  }

  #crash(id: ServerId): void {
    this.cluster.restart(id)
    this.#restartTimer(id)
    for (const [read, server] of this.readReceivers) if (server === id) this.readReceivers.delete(read)
  }
}
