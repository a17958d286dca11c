import type { After } from "#suite"
import type { Address } from "../../projects/10-the-system/contract.ts"
import { Load, type Connect } from "../../workshop/raft/cluster/load.ts"
import { eventually } from "./processes.ts"
import { project } from "./project.ts"

/** The pause between two commands of a client, in milliseconds: about as long as a command takes. */
const usualPause = 50

/** Clients that send commands until `judge` is called. While a check waits for their answers, they do not pause. */
export class SuiteLoad {
  readonly #load: Load

  /** @param connect  creates the clients; by default, those of the project under test */
  constructor(
    after: After,
    addresses: readonly Address[],
    connect: Connect = (options) => project.connectCluster(options),
  ) {
    this.#load = new Load(after, { connect, addresses, pause: usualPause })
  }

  /** Waits for this many more answers to the clients. */
  async progress(more: number): Promise<void> {
    this.#load.pause = 0
    await eventually(`${more} more answers`, this.#load.progress(more))
    this.#load.pause = usualPause
  }

  /** Stops the clients, and checks that what they saw is linearizable, and that no INCR was lost or done twice. */
  async judge(scenario: string): Promise<void> {
    await eventually("the clients to have their last answers", this.#load.stop(), scenario)
    await eventually("the clients' results to be checked", this.#load.check(), scenario)
  }
}
