import type { Operation, Workload } from "../../../projects/09-simulation/contract.ts"
import { Client } from "../../../projects/09-simulation/given/client.ts"
import type { LivenessJudge } from "./judge.ts"
import type { Cluster, Parts } from "./simulated-cluster.ts"

/** The callbacks that report whether each request was answered or given up. */
type Listener = Pick<LivenessJudge, "answered" | "gaveUp">

/** A cluster's clients, and the client history: every request and its outcome. */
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

  /** Starts the clients c1, c2 and so on. */
  startAll(workload: Workload, listener?: Listener): void {
    for (let i = 1; i <= workload.clients; i++) this.start(`c${String(i)}`, workload, listener)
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
      onInvoke: (operation) => this.#record(operation, listener),
    })
  }

  /**
   * Adds a new request to the history and the trace.
   * @returns a function to call with the operation's final outcome, as seen by the client
   */
  #record(request: Operation, listener: Listener | undefined): (outcome: Operation) => void {
    const { clock, trace, tally } = this.#parts
    const { client, key, invoked } = request
    const position = this.#history.length
    this.#history.push(request)
    trace.write({ at: invoked, type: "invoke", client, key, what: request.type })

    return (outcome) => {
      const answered = outcome.returned !== null
      this.#history[position] = outcome
      trace.write({ at: clock.now, type: "return", client, key, answered })

      if (answered) {
        tally.answered++
        listener?.answered(client)
      } else {
        tally.gaveUp++
        listener?.gaveUp(client, invoked)
      }
    }
  }
}
