/** Helpers for testing the project's simulated network. */
import { assertEqual, show } from "#suite"
import type { Millis, Network, NetworkOptions } from "../../../projects/09-simulation/contract.ts"
import { project } from "./project.ts"
import { constant } from "./runs.ts"

/** A network without faults, except for the given options. Messages take 5 ms. */
export function network(options: Partial<NetworkOptions> = {}, seed = 1): Network {
  return project.createNetwork(
    { latency: constant(5), loss: 0, duplicate: 0, reorder: 0, ...options },
    project.createRandom(seed),
  )
}

/**
 * A network that records its partitions, for failure messages. For example, `assertSend("n1", "n2", [5, 5])` sends a
 * message at time 0, which must arrive twice at time 5.
 */
export class RecordingNetwork {
  readonly #network: Network
  readonly #trace: string[]
  #partitions = 0

  constructor(options: Partial<NetworkOptions> = {}) {
    this.#network = network(options)
    const hasOptions = Object.keys(options).length > 0
    this.#trace = [hasOptions ? `latency 5 ms, but ${show(options)}` : "latency 5 ms"]
  }

  /** Blocks the links in one direction, and returns a function that undoes the partition. */
  partition(from: readonly string[], to: readonly string[]): () => void {
    this.#partitions++
    const name = `partition ${this.#partitions}`
    this.#trace.push(`${name}: from ${from.join(" and ")} to ${to.join(" and ")}`)

    const undo = this.#network.partition(from, to)
    return () => {
      this.#trace.push(`undo ${name}`)
      undo()
    }
  }

  /**
   * Sends a message at time 0.
   * @param arrivals  empty if it must be lost, and `partitioned` if that direction must be partitioned
   */
  assertSend(from: string, to: string, arrivals: readonly Millis[] | "partitioned"): void {
    const scenario = `${this.#trace.join("\n")}\nfrom ${from} to ${to}`
    assertEqual(this.#network.isPartitioned(from, to), arrivals === "partitioned", `${scenario}: isPartitioned`)
    assertEqual(
      this.#network.send(from, to, 0),
      arrivals === "partitioned" ? [] : arrivals,
      `${scenario}, sent at 0: arrival times`,
    )
  }
}
