// The simulated network. It carries no messages: it only decides when each one arrives, if at all, and how often.

import type { Link, Millis, Network, NetworkOptions, Random } from "../../../projects/09-simulation/contract.ts"
import type { ServerId } from "../../../projects/03-planning/contract.ts"
import { requireLink } from "../../../projects/09-simulation/given/check.ts"
import { sample } from "./distribution.ts"

/** Optional, rules 32 to 38. */
export function createNetwork(options: NetworkOptions, random: Random): Network {
  const { links = {}, ...everywhere } = options
  requireLink("", everywhere)
  for (const [name, own] of Object.entries(links)) requireLink(`links.${name}.`, { ...everywhere, ...own })
  return new SimulatedNetwork(options, random)
}

class SimulatedNetwork implements Network {
  readonly #options: NetworkOptions
  readonly #random: Random
  /** Keyed by sender and receiver. */
  readonly #channels = new Map<ServerId, Map<ServerId, Channel>>()

  constructor(options: NetworkOptions, random: Random) {
    this.#options = options
    this.#random = random
  }

  send(from: ServerId, to: ServerId, now: Millis): readonly Millis[] {
    return this.#channel(from, to).travel(now)
  }

  partition(from: readonly ServerId[], to: readonly ServerId[]): () => void {
    let channels = from.flatMap((a) => to.map((b) => this.#channel(a, b)))
    for (const channel of channels) channel.partitions++
    return () => {
      for (const channel of channels) channel.partitions--
      channels = [] // a second call does nothing
    }
  }

  isPartitioned(from: ServerId, to: ServerId): boolean {
    return this.#channel(from, to).partitions > 0
  }

  #channel(from: ServerId, to: ServerId): Channel {
    let channels = this.#channels.get(from)
    if (!channels) {
      channels = new Map<ServerId, Channel>()
      this.#channels.set(from, channels)
    }

    let channel = channels.get(to)
    if (!channel) {
      const name = `${from}>${to}`
      channel = new Channel({ ...this.#options, ...this.#options.links?.[name] }, this.#random.fork(name))
      channels.set(to, channel)
    }
    return channel
  }
}

/**
 * The link from one server to another. It has its own random stream, so that traffic on other links does not affect it.
 */
class Channel {
  /** The number of active partitions that include this link. */
  partitions = 0
  readonly #link: Link
  readonly #random: Random
  /** The latest arrival time so far among messages that were not reordered. */
  #last: Millis = 0

  constructor(link: Link, random: Random) {
    this.#link = link
    this.#random = random
  }

  /** Returns the arrival times of a message that is sent now: none if it is lost, and two if it is duplicated. */
  travel(now: Millis): readonly Millis[] {
    const last = this.#last
    const arrivals = this.#arrivals(now)
    if (this.partitions === 0) return arrivals

    // The random numbers are drawn anyway, so that a partition does not change what happens to later messages. A lost
    // message must not delay them either, so `#last` is restored.
    this.#last = last
    return []
  }

  #arrivals(now: Millis): readonly Millis[] {
    const { loss, duplicate } = this.#link
    if (this.#random.chance(loss)) return []
    return this.#random.chance(duplicate) ? [this.#arrival(now), this.#arrival(now)] : [this.#arrival(now)]
  }

  #arrival(now: Millis): Millis {
    const time = now + sample(this.#link.latency, this.#random)
    if (this.#random.chance(this.#link.reorder)) return time

    this.#last = Math.max(this.#last, time)
    return this.#last
  }
}
