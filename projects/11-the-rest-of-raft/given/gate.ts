import { lastIndex } from "#04-the-log"
import type { ServerId } from "../../03-planning/contract.ts"
import type { Addressed } from "../../10-the-system/contract.ts"
import type { FullMessage, FullNode } from "../contract.ts"
import { adviceFor } from "./advice.ts"
import type { Identity } from "./identity.ts"

/** Who sent a packet, and whom the sender takes the receiver for. See `Identity`. */
export interface Stamp {
  readonly cluster: number | null
  readonly folder: string
  /** Whether the sender's log has never had an entry. */
  readonly isBlank: boolean
  /** The name of the receiver's folder, as far as the sender knows. */
  readonly yours: string | null
}

/** `Hello` asks for a `Welcome`, so that two servers learn each other's stamps. `Refusal` turns a server away. */
type Greeting = Addressed & ({ readonly type: "Hello" } | { readonly type: "Welcome" } | { readonly type: "Refusal" })

export type Stamped = (FullMessage | Greeting) & { readonly stamp: Stamp }

interface GateOptions {
  readonly identity: Identity
  /** Returns once the identity is on disk. */
  readonly save: (identity: Identity) => void
  readonly servers: readonly ServerId[]
  readonly node: () => Pick<FullNode, "log" | "voters" | "oldVoters">
  readonly send: (packet: Stamped) => void
  readonly log: (line: string) => void
}

/**
 * Given. Raft assumes that a server never forgets what it has saved. A voter that is started on an empty folder has the right
 * id but has forgotten everything, and its vote could elect a leader that lacks acknowledged writes. Raft's messages do not
 * show this, so every packet names its sender's folder, and the gate keeps such a server's messages from Raft. A server that
 * is left over from before a restore is stopped.
 */
export class Gate {
  readonly #options: GateOptions
  #identity: Identity
  /** The operator hears about each folder that is turned away only once. */
  readonly #reported = new Set<string>()

  constructor(options: GateOptions) {
    this.#options = options
    this.#identity = options.identity
  }

  send(message: FullMessage | Greeting): void {
    const { cluster, folder } = this.#identity
    const stamp = { cluster, folder, isBlank: this.#isBlank, yours: this.#folderOf(message.to) }
    this.#options.send({ stamp, ...message }) // several times faster than with the spread first
  }

  /** Call this regularly. Followers send each other nothing, but each must know the others before one of them loses its folder. */
  greet(): void {
    const from = this.#identity.id
    for (const to of this.#options.servers)
      if (to !== from && (this.#isBlank || this.#folderOf(to) === null)) this.send({ type: "Hello", from, to })
  }

  /** @returns the message for Raft, if there is one  @throws Error if this server must stop */
  receive({ stamp, ...message }: Stamped): FullMessage | null {
    const { id, folder, cluster } = this.#identity
    const { from } = message
    if (!this.#admits(from, stamp)) return null
    if (stamp.folder !== this.#folderOf(from))
      this.#update({ peers: { ...this.#identity.peers, [from]: stamp.folder } })
    const isForOther = this.#isBlank && stamp.yours !== null && stamp.yours !== folder
    switch (message.type) {
      case "Hello":
        this.send({ type: "Welcome", from: id, to: from })
        return null
      case "Welcome":
        return null
      case "Refusal":
        if (isForOther) this.#turnedAway(from)
        return null
      default:
        // A server that the sender has not admitted yet takes no entries. With entries, it would look like any other.
        if (isForOther) return null
        // A joining server may have lost its folder, and a candidate that never knew that folder cannot tell.
        if (this.#isJoining && this.#isBlank && (message.type === "PreVote" || message.type === "RequestVote"))
          return null
        if (cluster === null && (message.type === "AppendEntries" || message.type === "InstallSnapshot"))
          this.#update({ cluster: stamp.cluster })
        return message
    }
  }

  #admits(from: ServerId, stamp: Stamp): boolean {
    const { id, cluster } = this.#identity
    if (cluster !== null && stamp.cluster !== null && stamp.cluster !== cluster) {
      // The servers that are left over may be a majority of the old cluster. If they kept running, they would acknowledge writes.
      if (cluster < stamp.cluster) throw new Error(leftOver(id))
      this.#report(stamp, leftOver(from))
      this.send({ type: "Refusal", from: id, to: from })
      return false
    }
    // A new folder that has entries was admitted by a leader, which may know of changes that this server has missed.
    if (!stamp.isBlank || (this.#folderOf(from) ?? stamp.folder) === stamp.folder) return true
    const { voters, oldVoters } = this.#options.node()
    if (!voters.includes(from) && !oldVoters.includes(from)) return true
    this.#report(stamp, `${from} has a new folder, so it is ignored as long as it is a voter. ${adviceFor(from)}`)
    this.send({ type: "Refusal", from: id, to: from })
    return false
  }

  /** A joining server waits: the sender may not have heard yet that it was removed. */
  #turnedAway(by: ServerId): void {
    const { id } = this.#identity
    const why = `${by} counts ${id} as a voter, but this is not the folder that ${id} had. ${adviceFor(id)}`
    if (!this.#isJoining) throw new Error(why)
    this.#report(this.#identity, why)
  }

  get #isJoining(): boolean {
    return this.#options.node().voters.length === 0
  }

  get #isBlank(): boolean {
    return lastIndex(this.#options.node().log) === 0
  }

  #folderOf(server: ServerId): string | null {
    const { peers } = this.#identity
    return Object.hasOwn(peers, server) ? (peers[server] ?? null) : null
  }

  #update(change: Partial<Identity>): void {
    this.#identity = { ...this.#identity, ...change }
    this.#options.save(this.#identity)
  }

  #report({ folder }: Pick<Stamp, "folder">, line: string): void {
    if (!this.#reported.has(folder)) this.#options.log(line)
    this.#reported.add(folder)
  }
}

const leftOver = (id: ServerId): string =>
  `${id} is not part of the cluster that was restored from a backup. ${adviceFor(id)}`
