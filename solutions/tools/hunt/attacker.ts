import type { Message, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Fault, Millis } from "../../../projects/09-simulation/contract.ts"
import { attackTime, type Attack, type ServerAttack } from "../../../projects/09-simulation/given/attack.ts"
import type { Cluster, Parts } from "../../09-simulation/optional/simulated-cluster.ts"

/**
 * The maximum number of messages that a run duplicates. Every copy of a refusal causes another request, so without a
 * limit, copies could flood a correct Raft.
 */
const maxCopies = 300

/** A callback for when a server enters or leaves the state that an attack causes. */
type Report = (type: "begins" | "ends", attack: ServerAttack) => void

/** Carries out a nemesis's attacks, as faults of the cluster and as changes to arrival times. */
export class Attacker {
  readonly #parts: Parts
  readonly #cluster: Cluster
  readonly #report: Report
  /** The faults that are active, by kind and server, with the time at which each will end. */
  readonly #active = new Map<string, { until: Millis }>()
  #copies = 0

  constructor(parts: Parts, cluster: Cluster, report: Report) {
    this.#parts = parts
    this.#cluster = cluster
    this.#report = report
  }

  /** Schedules the attacks on servers. They begin at the current time, but only after the current step has finished. */
  attackServers(attacks: readonly Attack[]): void {
    const { clock } = this.#parts
    for (const attack of attacks) {
      if (!("server" in attack)) continue
      clock.at(clock.now, () => {
        this.#begin(attack)
      })
    }
  }

  /**
   * Returns when a message arrives.
   * @param usual  when it would have arrived
   */
  arrivals(attacks: readonly Attack[], message: Message, usual: readonly Millis[]): readonly Millis[] {
    const own = attacks.filter((attack) => "message" in attack && attack.message === message)
    if (own.length === 0) return usual
    if (own.some(({ kind }) => kind === "drop")) return []

    const delay = own.reduce((sum, attack) => sum + (attack.kind === "delay" ? attack.by : 0), 0)
    const copy = own.find((attack) => attack.kind === "duplicate")
    const lags = [delay]
    if (copy && this.#copies < maxCopies) {
      this.#copies++
      lags.push(delay + copy.after)
    }

    // Recovery is judged on a healthy network, so a message that would arrive after the attacks have ended is lost.
    return usual.flatMap((time) => lags.map((lag) => time + lag)).filter((time) => time < attackTime)
  }

  /**
   * Starts an attack, and schedules its end. If the same kind of attack is already active on that server, the active
   * one is extended instead. Otherwise, repeated `hurry` attacks would make a clock faster and faster.
   */
  #begin(attack: ServerAttack): void {
    const { clock, trace } = this.#parts
    const key = `${attack.kind} ${attack.server}`
    const until = endOf(attack, clock.now)
    const running = this.#active.get(key)
    if (running) {
      running.until = Math.max(running.until, until)
      return
    }

    const active = { until }
    this.#active.set(key, active)
    const fault = faultOf(attack.kind, attack.server, clock.now, until)
    trace.write({ at: clock.now, type: "fault", begins: true, fault })

    let undo: () => void
    try {
      undo = this.#cluster.begin(fault)
    } finally {
      this.#report("begins", attack) // if a crash itself breaks a property, the trace needs it
    }

    const end = (): void => {
      if (active.until > clock.now) {
        clock.at(active.until, end)
        return
      }

      this.#active.delete(key)
      trace.write({ at: clock.now, type: "fault", begins: false, fault })
      undo()
      this.#report("ends", attack)
    }
    clock.at(until, end)
  }
}

/** Later than the end of any hunt. A trace is JSON, which has no `Infinity`. */
const farFuture: Millis = 3_600_000

/**
 * Returns when an attack ends: at `attackTime` at the latest. The exception is a `crash` or a `hurry` whose duration
 * exceeds `attackTime`, which is permanent.
 */
function endOf(attack: ServerAttack, now: Millis): Millis {
  const isPermanent = attack.for > attackTime && attack.kind !== "isolate"
  return isPermanent ? farFuture : Math.min(now + attack.for, attackTime)
}

function faultOf(kind: ServerAttack["kind"], server: ServerId, at: Millis, until: Millis): Fault {
  const time = { at, for: until - at }
  switch (kind) {
    case "crash":
      return { ...time, kind: "crash", server }
    case "isolate":
      return { ...time, kind: "partition", inside: [server] }
    case "hurry":
      return { ...time, kind: "drift", server, rate: 2 }
  }
}
