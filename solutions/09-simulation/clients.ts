import type { Operation, Workload } from "../../projects/09-simulation/contract.ts"
import { Client } from "../../projects/09-simulation/given/client.ts"
import type { LivenessJudge } from "./judge.ts"
import type { Cluster, Parts } from "./simulated-cluster.ts"

/** Is told how each request ends. */
export type Listener = Pick<LivenessJudge, "answered" | "gaveUp">

/** A cluster's clients, and the history of their requests. */
export class Clients {
  readonly #parts: Parts
  readonly #cluster: Cluster
  readonly #history: Operation[] = []

  constructor(parts: Parts, cluster: Cluster) {
    this.#parts = parts
    this.#cluster = cluster
  }

  get history(): readonly Operation[] {
    return this.#history
  }

  start(name: string, workload: Workload, listener?: Listener): void {
    const { settings, clock, random } = this.#parts
    new Client(name, {
      clock,
      random: random.fork(name),
      workload,
      servers: settings.servers,
      latency: settings.network.latency,
      deliver: (server, proposal) => {
        this.#cluster.propose(server, proposal)
      },
      onInvoke: (operation) => this.#note(operation, listener),
    })
  }

  /** @returns a function to call with the operation's final outcome, as seen by the client */
  #note(asked: Operation, listener: Listener | undefined): (learned: Operation) => void {
    const { clock, trace, tally } = this.#parts
    const { client, key, invoked } = asked
    const place = this.#history.push(asked) - 1
    trace.write({ at: invoked, type: "invoke", client, key, what: asked.type })
    return (learned) => {
      const answered = learned.returned !== null
      this.#history[place] = learned
      trace.write({ at: clock.now, type: "return", client, key, answered })
      if (answered) tally.answered++
      else tally.gaveUp++
      if (answered) listener?.answered(client)
      else listener?.gaveUp(client, invoked)
    }
  }
}
