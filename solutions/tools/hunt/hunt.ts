/**
 * A *hunt* is a short simulation whose faults come from a nemesis: a function that watches every step, and injects a
 * fault at the right moment.
 */

import type { RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import { attackTime, type Nemesis, type Seen } from "../../../projects/09-simulation/given/attack.ts"
import { Broken } from "../../../projects/09-simulation/given/broken.ts"
import type { Happening, Hunted, HuntOptions } from "../../../projects/09-simulation/given/hunt.ts"
import type { SavedStep } from "../../../projects/09-simulation/given/incoming.ts"
import { resolveOptions } from "../../../projects/09-simulation/given/options.ts"
import { Tally } from "../../../projects/09-simulation/given/statistics.ts"
import { Clients } from "../../09-simulation/optional/clients.ts"
import { createClock } from "../../09-simulation/clock.ts"
import { createRandom } from "../../09-simulation/optional/random.ts"
import { Cluster, type Parts, type Reroute } from "../../09-simulation/optional/simulated-cluster.ts"
import { Attacker } from "./attacker.ts"
import { awaitRecovery } from "./recovery.ts"

/**
 * The step limit of a hunt, per server. A correct server takes a few hundred steps. An endless exchange of messages
 * could take millions, with too few in flight at once to count as a message storm.
 */
const maxStepsEach = 15_000

/** Runs one hunt: see `Hunting` in `given/hunt.ts`. A violation is returned, not thrown. */
export function hunt(options: HuntOptions): Hunted {
  return new Hunt(options).run()
}

class Hunt {
  readonly #happenings: Happening[] = []
  readonly #parts: Parts
  readonly #cluster: Cluster
  readonly #clients: Clients
  readonly #attacker: Attacker
  readonly #nemesis: Nemesis
  #lacksMajority = false

  constructor({ raft, nemesis, onEvent = () => undefined, ...options }: HuntOptions) {
    const settings = resolveOptions({
      ...options,
      node: raft,
      duration: attackTime,
      disk: { kind: "uniform", from: 1, to: 3 },
      // A leader may last for only a moment, so clients soon try elsewhere.
      workload: { clients: 2, timeoutMs: 100, think: { kind: "uniform", from: 20, to: 120 }, until: attackTime },
    })

    const random = createRandom(options.seed)
    this.#parts = { settings, random, clock: createClock(), trace: { write: onEvent }, tally: new Tally() }
    this.#cluster = new Cluster({ ...this.#parts, intercept: (step) => this.#intercept(step) })
    this.#clients = new Clients(this.#parts, this.#cluster)
    this.#attacker = new Attacker(this.#parts, this.#cluster, (type, { kind, server }) => {
      this.#happenings.push({ type, kind, server, ...this.#state() })
    })
    this.#nemesis = nemesis(random.fork("nemesis"))
  }

  run(): Hunted {
    const { settings, clock, trace, tally } = this.#parts
    const { seed, servers, duration, workload } = settings
    trace.write({ at: 0, type: "begin", version: 1, seed, servers, duration })
    if (workload) this.#clients.startAll(workload)
    const violation = this.#attackAndRecover()

    if (violation) trace.write({ type: "violation", ...violation })
    const statistics = tally.statistics(clock.now, this.#cluster.commits)
    trace.write({ at: clock.now, type: "end", statistics })

    return {
      violation,
      statistics,
      history: this.#clients.history,
      happenings: this.#happenings,
      lacksMajority: this.#lacksMajority,
    }
  }

  #attackAndRecover(): Hunted["violation"] {
    const { settings, clock } = this.#parts
    try {
      clock.run(attackTime)

      const state = this.#state()
      this.#happenings.push({ type: "attacksEnd", ...state })

      this.#lacksMajority = 2 * state.down.length >= settings.servers.length
      if (!this.#lacksMajority) awaitRecovery(this.#parts, this.#cluster, this.#clients)
      return null
    } catch (error) {
      if (!(error instanceof Broken)) throw error
      return { ...error.violation, at: clock.now }
    }
  }

  /** Shows a step to the nemesis, and carries out the attacks that it asks for. */
  #intercept({ incoming: { event }, before, stepped }: SavedStep): Reroute | undefined {
    const { now, nodes, down } = this.#state()
    if (this.#parts.tally.steps >= maxStepsEach * nodes.length) {
      throw new Broken(
        "Messages die down",
        `the servers have taken ${String(this.#parts.tally.steps)} steps, and keep going`,
      )
    }

    const sent = stepped.effects.filter((effect) => effect.type === "send").map(({ message }) => message)
    const others = nodes.filter(({ id }) => id !== before.id)
    const seen: Seen = { now, event, before, after: stepped.state, sent, others, down }

    const attacks = now < attackTime ? this.#nemesis(seen) : []
    this.#happenings.push({ type: "step", now, nodes, down, seen, attacks })
    if (attacks.length === 0) return undefined

    this.#attacker.attackServers(attacks)
    return (message, usual) => this.#attacker.arrivals(attacks, message, usual)
  }

  #state(): Pick<Happening, "now" | "nodes" | "down"> {
    const nodes: RaftNode[] = []
    const down: ServerId[] = []
    for (const { id, node, isDown } of this.#cluster.servers) {
      nodes.push(node)
      if (isDown) down.push(id)
    }
    return { now: this.#parts.clock.now, nodes, down }
  }
}
