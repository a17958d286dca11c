// `names.ts` explains how a server's name (`n3`) differs from a member's id (`n3@5f0c2a91`).

import type { ServerId } from "../../../../03-planning/contract.ts"
import type { Addressed } from "../../../../10-the-system/contract.ts"
import type { FullMessage } from "../../../contract.ts"
import { areInDifferentClusters, type ClusterId, type Identity } from "./identity.ts"
import { nameOf } from "./names.ts"

/**
 * A header that is added to every packet. The network delivers a packet by the server names in its `from` and `to`,
 * whereas the stamp has the member ids that Raft uses.
 */
export interface Stamp {
  readonly cluster: ClusterId | null
  readonly from: ServerId
  /** The receiver's member id. It is null in a `Hello`, which is meant for whichever member runs under the name. */
  readonly to: ServerId | null
}

/**
 * Says which member runs under the sender's name (see `Directory`). `voters` is empty unless the sender is the leader.
 */
type Hello = Addressed & { readonly type: "Hello"; readonly voters: readonly ServerId[] }

/** A packet between servers, with its `Stamp`. */
export type Stamped = (FullMessage | Hello) & { readonly stamp: Stamp }

interface GateOptions {
  readonly identity: Identity
  /** Returns once the identity is on disk. */
  readonly save: (identity: Identity) => void
  readonly send: (packet: Stamped) => void
}

/**
 * Provided. Raft assumes that a server never forgets what it has saved. So a server that has lost its folder comes back
 * as another member, which is in no configuration, and whose vote nobody asks for. It still has the old member's name
 * and address. The gate therefore passes a packet to Raft only if it is for this member and from its cluster.
 */
export class Gate {
  readonly #options: GateOptions
  #identity: Identity

  constructor(options: GateOptions) {
    this.#options = options
    this.#identity = options.identity
  }

  get identity(): Identity {
    return this.#identity
  }

  /** Makes this member part of a cluster, permanently. */
  enter(cluster: ClusterId): void {
    const identity = { ...this.#identity, cluster }
    this.#options.save(identity)
    this.#identity = identity
  }

  send(message: FullMessage): void {
    const from = nameOf(message.from)
    const to = nameOf(message.to)
    if (to === from) return // the receiver is an earlier member with this server's name, so it cannot be running

    const stamp = { cluster: this.#identity.cluster, from: message.from, to: message.to }
    this.#options.send({ stamp, ...message, from, to }) // several times faster than with the spread first
  }

  /** @returns the message for Raft, if there is one */
  receive({ stamp, ...message }: Stamped): FullMessage | null {
    const { member, cluster } = this.#identity
    if (message.type === "Hello" || stamp.to !== member || areInDifferentClusters(cluster, stamp.cluster)) return null

    // A member that is in no cluster yet joins that of the first leader that sends it a log.
    const bringsLog = message.type === "AppendEntries" || message.type === "InstallSnapshot"
    if (cluster === null && stamp.cluster !== null && bringsLog) this.enter(stamp.cluster)

    return { ...message, from: stamp.from, to: member }
  }
}
