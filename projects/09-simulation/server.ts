// 9e. One server: the shell around `step`. Everything that arrives from the network, from clients or from its own timers
// waits in one queue. The server handles one event at a time.

import type { RaftNode, ServerId } from "../03-planning/contract.ts"
import { notImplemented } from "../not-implemented.ts"
import type { Ground, Incoming } from "./given/incoming.ts"
import type { Distribution } from "./contract.ts"

export class Server {
  readonly id: ServerId

  constructor(node: RaftNode, ground: Ground) {
    this.id = node.id
    // When do the timers start?
  }

  get node(): RaftNode {
    return notImplemented("simulate (server)", "9, rules 26 and 27")
  }

  get isDown(): boolean {
    return notImplemented("simulate (crash)", "9, rule 33")
  }

  /** Whether this server is neither down nor paused. */
  get runs(): boolean {
    return notImplemented("simulate (crash, pause)", "9, rules 33 and 34")
  }

  receive(incoming: Incoming): void {
    // When can an event be handled immediately, and when must it wait? What does it wait for?
    // Once a step is saved, its effects go to `serve` from project 6 and to `onStep`. What if `step` or `serve` throws?
    notImplemented("simulate (server)", "9, rules 27, 32 and 34")
  }

  // Each method below starts a fault and returns a function that ends it. What if two faults of the same kind overlap?

  crash(): () => void {
    // What survives a crash, and which parts of the shell are lost? `restart` from project 8 does some of the work.
    return notImplemented("simulate (crash)", "9, rule 33")
  }

  pause(): () => void {
    return notImplemented("simulate (pause)", "9, rule 34")
  }

  slowDown(extra: Distribution): () => void {
    return notImplemented("simulate (slowDisk)", "9, rule 35")
  }

  drift(rate: number): () => void {
    return notImplemented("simulate (drift)", "9, rule 36")
  }
}
