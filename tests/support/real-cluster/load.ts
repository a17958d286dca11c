/** Client load for the tests with real servers, and the check of the clients' results. */
import type { After } from "#suite"
import type { Address } from "../../../projects/10-the-system/contract.ts"
import { LoadGenerator, type Connect } from "../../../workshop/raft/cluster/load-generator.ts"
import { awaitOrFail } from "./processes.ts"

/** The pause between a client's commands, in milliseconds: about as long as a command takes. */
const defaultPauseMs = 50

/**
 * Clients that send commands until `stopAndCheck` is called. They do not pause while a test is waiting for their
 * replies.
 */
export class TestLoad {
  readonly #load: LoadGenerator

  /**
   * @param after  registers clean-up for the end of the test
   * @param connect  creates the clients
   */
  constructor(after: After, addresses: readonly Address[], connect: Connect) {
    this.#load = new LoadGenerator(after, { connect, addresses, pause: defaultPauseMs })
  }

  /** Waits until the clients have received `more` additional replies. */
  async waitForReplies(more: number): Promise<void> {
    this.#load.pause = 0
    await awaitOrFail(`${more} more replies`, this.#load.progress(more))
    this.#load.pause = defaultPauseMs
  }

  /** Stops the clients, then checks that their history is linearizable and that no INCR was lost or applied twice. */
  async stopAndCheck(scenario: string): Promise<void> {
    await awaitOrFail("the clients to receive their last replies", this.#load.stop(), scenario)
    await awaitOrFail("the clients' results to be checked", this.#load.check(), scenario)
  }
}
