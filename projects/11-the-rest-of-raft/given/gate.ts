import type { Log, ServerId } from "../../03-planning/contract.ts"
import type { Addressed } from "../../10-the-system/contract.ts"
import type { FullMessage, FullNode } from "../contract.ts"
import { adviceFor } from "./advice.ts"
import type { Identity } from "./identity.ts"
import { folderOf, isTooEarly, objection, type Introduction } from "./introduction.ts"

/** Who sent a packet, and whom the sender takes the receiver for. See `Identity`. */
export interface Stamp {
  readonly cluster: number | null
  readonly folder: string
  /** The name of the receiver's folder, as far as the sender knows. */
  readonly yours: string | null
}

/** `Hello` asks for a `Welcome`, so that two servers learn about each other. */
type Greeting = Addressed & { readonly sender: Introduction } & (
    { readonly type: "Hello" } | { readonly type: "Welcome" }
  )

export type Stamped = (FullMessage | Greeting) & { readonly stamp: Stamp }

interface GateOptions {
  readonly identity: Identity
  /** Returns once the identity is on disk. */
  readonly save: (identity: Identity) => void
  readonly servers: readonly ServerId[]
  readonly node: () => Pick<FullNode, "log" | "voters" | "oldVoters" | "role" | "nextIndex">
  readonly send: (packet: Stamped) => void
  readonly log: (line: string) => void
}

/**
 * Given. Raft assumes that a server never forgets what it has saved. A voter that is started on an empty folder, or on one from
 * another cluster, has the right id but the wrong log, and could help to overwrite acknowledged writes. Raft's messages do not
 * show this. So every packet names its sender's folder, and reaches Raft only if that folder was introduced without an
 * `objection`. A server that is left over from before a restore is stopped.
 */
export class Gate {
  readonly #options: GateOptions
  #identity: Identity
  /** The operator hears about each problem only once. */
  readonly #reported = new Set<string>()

  constructor(options: GateOptions) {
    this.#options = options
    this.#identity = options.identity
  }

  send(message: FullMessage | Greeting): void {
    const { cluster, folder } = this.#identity
    const stamp = { cluster, folder, yours: folderOf(this.#identity, message.to) }
    this.#options.send({ stamp, ...message }) // several times faster than with the spread first
  }

  /** Call this regularly. Followers send each other nothing, but each must know the others before one of them loses its folder. */
  greet(): void {
    const { servers } = this.#options
    const own = this.#introduction
    for (const to of servers) if (to !== own.id && (own.isBlank || folderOf(own, to) === null)) this.#say("Hello", to)
    for (const voter of own.voters.filter((id) => !servers.includes(id)))
      this.#report(
        `${voter} is a voter, but was not in the cluster file when ${own.id} started. Add it, and restart ${own.id}`,
      )
  }

  /** @returns the message for Raft, if there is one  @throws Error if this server must stop */
  receive({ stamp, ...message }: Stamped): FullMessage | null {
    const { folder, cluster } = this.#identity
    const isOfCluster = this.#isOfCluster(message.from, stamp)
    if (message.type === "Hello" || message.type === "Welcome") {
      if (message.type === "Hello") this.#say("Welcome", message.from)
      if (isOfCluster) this.#meet(message.sender)
      return null
    }
    if (!isOfCluster || stamp.folder !== folderOf(this.#identity, message.from)) {
      this.#say("Hello", message.from)
      return null
    }
    const { log, voters } = this.#options.node()
    if (isBlank(log)) {
      // A server that the sender has not admitted yet takes no entries. With entries, it would look like any other.
      if (stamp.yours !== folder) return null
      // A joining server may have lost its folder, and a candidate that never knew that folder cannot tell.
      if (voters.length === 0 && (message.type === "PreVote" || message.type === "RequestVote")) return null
    }
    if (cluster === null && (message.type === "AppendEntries" || message.type === "InstallSnapshot"))
      this.#update({ cluster: stamp.cluster })
    return message
  }

  #isOfCluster(from: ServerId, stamp: Stamp): boolean {
    const { id, cluster } = this.#identity
    if (cluster === null || stamp.cluster === null || stamp.cluster === cluster) return true
    // The servers that are left over may be a majority of the old cluster. If they kept running, they would acknowledge writes.
    if (cluster < stamp.cluster) throw new Error(leftOver(id))
    this.#report(leftOver(from))
    return false
  }

  /** Remembers the sender's folder, unless one of the two servers objects to the other. */
  #meet(sender: Introduction): void {
    const own = this.#introduction
    const toOwn = objection(sender, own)
    // A joining server waits instead: the sender may not have heard yet that it was removed.
    if (toOwn !== null && own.isBlank && own.voters.includes(own.id)) throw new Error(toOwn)
    const before = folderOf(own, sender.id)
    const isNew = before !== sender.folder
    const why = toOwn ?? (isNew ? objection(own, sender) : null)
    if (why !== null) this.#report(why)
    else if (isNew && !isTooEarly(own, sender) && !isTooEarly(sender, own))
      this.#update({
        peers: { ...own.peers, [sender.id]: sender.folder },
        replaced: before === null ? own.replaced : [...own.replaced, before],
      })
  }

  #say(type: Greeting["type"], to: ServerId): void {
    this.send({ type, from: this.#identity.id, to, sender: this.#introduction })
  }

  get #introduction(): Introduction {
    const { log, voters, oldVoters, role, nextIndex } = this.#options.node()
    const followers = role === "leader" ? Object.keys(nextIndex) : []
    return { ...this.#identity, isBlank: isBlank(log), voters: [...voters, ...oldVoters], followers }
  }

  #update(change: Partial<Identity>): void {
    this.#identity = { ...this.#identity, ...change }
    this.#options.save(this.#identity)
  }

  #report(line: string): void {
    if (!this.#reported.has(line)) this.#options.log(line)
    this.#reported.add(line)
  }
}

const isBlank = ({ base, entries }: Log): boolean => base.index + entries.length === 0

const leftOver = (id: ServerId): string =>
  `${id} is not part of the cluster that was restored from a backup. ${adviceFor(id)}`
