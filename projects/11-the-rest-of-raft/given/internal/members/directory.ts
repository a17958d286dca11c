// `names.ts` explains how a server's name (`n3`) differs from a member's id (`n3@5f0c2a91`).

import type { Cluster, ServerId } from "../../../../03-planning/contract.ts"
import type { FullNode } from "../../../contract.ts"
import type { Gate, Stamp, Stamped } from "./gate.ts"
import { areInDifferentClusters } from "./identity.ts"
import { nameOf } from "./names.ts"

interface DirectoryOptions {
  readonly gate: Pick<Gate, "identity">
  readonly clusterFile: Cluster
  readonly node: () => Pick<FullNode, "role" | "voters">
  readonly send: (packet: Stamped) => void
  readonly log: (line: string) => void
}

/**
 * Provided. Knows which member runs under each name in the cluster file, so that an operator can type names, and tells
 * the operator about servers that run on the wrong folder. Raft's messages do not depend on it.
 */
export class Directory {
  readonly #options: DirectoryOptions
  /** For each name, the header (`Stamp`) of its last packet, which has the sender's id and cluster. */
  readonly #heard = new Map<string, Stamp>()
  readonly #reported = new Set<string>()
  #addresses: Cluster = {}

  constructor(options: DirectoryOptions) {
    this.#options = options
    this.#addAddress(options.gate.identity.member)
  }

  get names(): readonly string[] {
    return Object.keys(this.#options.clusterFile)
  }

  /**
   * The addresses from the cluster file, keyed by member id as the replica needs them. They cover every member that
   * this server has heard from or has looked up.
   */
  get addresses(): Cluster {
    return this.#addresses
  }

  lastHeardFrom(name: string): Stamp | undefined {
    return this.#heard.get(name)
  }

  /**
   * Returns the member that an operator means. A name stands for the member that last ran under it, unless that one is
   * from another cluster, and otherwise for the voter with that name. An id stands for itself.
   */
  find(word: string): ServerId | undefined {
    const { gate, node } = this.#options
    const { member, cluster } = gate.identity
    const heard = [...this.#heard.values()].filter((stamp) => !areInDifferentClusters(cluster, stamp.cluster))
    const known = [member, ...heard.map(({ from }) => from), ...node().voters]

    const found = known.find((each) => each === word || nameOf(each) === word)
    if (found === undefined) return undefined

    const hasAddress = this.#addAddress(found)
    return hasAddress ? found : undefined
  }

  /**
   * Tells all other servers which member runs here. Call this regularly: followers send each other nothing else, and
   * nobody sends anything to a server that is no member yet.
   */
  greet(): void {
    const { gate, node, send } = this.#options
    const { member, cluster } = gate.identity
    const { role, voters } = node()

    const from = nameOf(member)
    const stamp = { cluster, from: member, to: null }
    for (const to of this.names) {
      if (to !== from) send({ type: "Hello", from, to, stamp, voters: role === "leader" ? voters : [] })
    }

    for (const name of voters.map(nameOf).filter((each) => !this.names.includes(each))) {
      this.report(
        `${name} is a voter, but was not in the cluster file when ${from} started. Add it, and restart ${from}`,
      )
    }
  }

  /**
   * Records which member sent a packet, and reports to the operator if the sender is in another cluster, or is a leader
   * for which this server is not a voter. Call this with every packet.
   */
  hear(packet: Stamped): void {
    const { member, cluster } = this.#options.gate.identity
    const { from, to, stamp } = packet
    this.#heard.set(from, stamp)
    this.#addAddress(stamp.from)

    if (areInDifferentClusters(cluster, stamp.cluster)) {
      this.report(describeDifferentClusters(to, from))
    } else if (packet.type === "Hello" && packet.voters.length > 0 && !packet.voters.includes(member)) {
      this.report(describeNonVoter(to, packet.voters.map(nameOf)))
    }
  }

  /** Tells the operator about a problem, but only once. */
  report(line: string): void {
    if (!this.#reported.has(line)) this.#options.log(line)
    this.#reported.add(line)
  }

  /**
   * Adds a member to `addresses`.
   * @returns whether its name is in the cluster file
   */
  #addAddress(member: ServerId): boolean {
    if (Object.hasOwn(this.#addresses, member)) return true

    const [, address] = Object.entries(this.#options.clusterFile).find(([name]) => name === nameOf(member)) ?? []
    if (address) this.#addresses = { ...this.#addresses, [member]: address }
    return address !== undefined
  }
}

function describeNonVoter(name: string, voters: readonly string[]): string {
  if (!voters.includes(name)) {
    return `${name} is not a voter. To make it one, send this to the leader: RAFT members ${[...voters, name].join(" ")}`
  }
  return (
    `${name} has no vote, because the voter ${name} has another folder. Check --data. ` +
    `If that folder is lost, send this to the leader: RAFT members ${voters.join(" ")}`
  )
}

/**
 * Returns the warning for two servers from different clusters. Neither server stops, because only the operator knows
 * which cluster is the right one.
 */
function describeDifferentClusters(name: string, other: string): string {
  return (
    `${name} and ${other} are from different clusters, so they ignore each other, but clients can reach both. ` +
    "Check the --data of both, and stop the one on the wrong folder. " +
    "If that folder is from before a restore, move it out of the way, and start its server with --join"
  )
}
