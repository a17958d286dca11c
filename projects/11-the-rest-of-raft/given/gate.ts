import type { Log, ServerId } from "../../03-planning/contract.ts"
import type { Addressed } from "../../10-the-system/contract.ts"
import type { FullMessage, FullNode } from "../contract.ts"
import { adviceFor } from "./advice.ts"
import { folderOf, type Identity, type Position } from "./identity.ts"
import { isTooEarly, learned, objection, type Introduction } from "./introduction.ts"

/** Who sent a packet, and whom the sender takes the receiver for. See `Identity`. */
export interface Stamp {
  readonly cluster: number | null
  readonly folder: string
  /** The name of the receiver's folder, as far as the sender knows. */
  readonly yours: string | null
}

/** `Hello` asks a server to introduce itself. It says nothing itself, since it may have waited for a long time to be sent. */
type Greeting = Addressed & ({ readonly type: "Hello" } | { readonly type: "Welcome"; readonly sender: Introduction })

export type Stamped = (FullMessage | Greeting) & { readonly stamp: Stamp }

interface GateOptions {
  readonly identity: Identity
  /** Returns once the identity is on disk. */
  readonly save: (identity: Identity) => void
  readonly servers: readonly ServerId[]
  readonly node: () => Pick<FullNode, "log" | "commitIndex" | "voters" | "oldVoters" | "role" | "nextIndex">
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
  /** The servers that this process has admitted, with the folders that they have now. */
  readonly #met = new Set<ServerId>()
  /** The operator hears about each problem only once. */
  readonly #reported = new Set<string>()

  constructor(options: GateOptions) {
    this.#options = options
    this.#identity = options.identity
  }

  /** Whether this server has joined, but still lacks entries that were committed by then. It must not start an election. */
  get isCatchingUp(): boolean {
    return isBefore(positionIn(this.#options.node().log), this.#identity.joinedAt)
  }

  send(message: FullMessage | Greeting): void {
    const { cluster, folder } = this.#identity
    const stamp = { cluster, folder, yours: folderOf(this.#identity, message.to) }
    this.#options.send({ stamp, ...message }) // several times faster than with the spread first
  }

  /** Call this regularly. Followers send each other nothing, but each must know the others before one of them loses its folder. */
  greet(): void {
    const { servers, node } = this.#options
    const [{ id }, { voters }] = [this.#identity, node()]
    for (const to of servers) if (to !== id && !this.#met.has(to)) this.send({ type: "Hello", from: id, to })
    if (this.isCatchingUp) return // its configuration is from the past
    for (const voter of voters.filter((each) => !servers.includes(each)))
      this.#report(`${voter} is a voter, but was not in the cluster file when ${id} started. Add it, and restart ${id}`)
  }

  /** @returns the message for Raft, if there is one  @throws Error if this server must stop */
  receive({ stamp, ...message }: Stamped): FullMessage | null {
    const back = { from: this.#identity.id, to: message.from }
    const isOfCluster = this.#isOfCluster(message.from, stamp)
    const isKnown = isOfCluster && stamp.folder === folderOf(this.#identity, message.from)
    if (!isKnown) this.#met.delete(message.from)
    if (message.type === "Hello") this.send({ type: "Welcome", ...back, sender: this.#introduction })
    else if (message.type === "Welcome") {
      if (isOfCluster) this.#meet(message.sender)
    } else if (!isKnown) this.send({ type: "Hello", ...back })
    else return this.#pass(message, stamp)
    return null
  }

  #pass(message: FullMessage, stamp: Stamp): FullMessage | null {
    const { folder, cluster, joinedAt } = this.#identity
    // A server that the sender has not admitted yet takes no entries. With entries, it would look like any other.
    if (stamp.yours !== folder && positionIn(this.#options.node().log).index === 0) return null
    // A candidate that has missed this server's removal takes it for the voter that it was, whose log would have refused it.
    const isAsking = message.type === "PreVote" || message.type === "RequestVote"
    if (isAsking && isBefore({ index: message.lastLogIndex, term: message.lastLogTerm }, joinedAt)) return null
    if (cluster === null && (message.type === "AppendEntries" || message.type === "InstallSnapshot"))
      this.#update({ cluster: stamp.cluster })
    return message
  }

  #isOfCluster(from: ServerId, stamp: Stamp): boolean {
    const { id, cluster } = this.#identity
    if (cluster === null || stamp.cluster === null || stamp.cluster === cluster) return true
    // The servers that are left over may be a majority of the old cluster. If they kept running, they would acknowledge writes.
    if (cluster < stamp.cluster) throw forOperator(leftOver(id, from))
    this.#report(leftOver(from, id))
    return false
  }

  /** Remembers the sender's folder, unless one of the two servers objects to the other. */
  #meet(sender: Introduction): void {
    const own = this.#introduction
    const toOwn = objection(sender, own)
    // A joining server waits instead: the sender may not have heard yet that it was removed.
    if (toOwn !== null && own.isBlank && own.voters.includes(own.id)) throw forOperator(toOwn)
    const isKnown = folderOf(own, sender.id) === sender.folder
    const why = toOwn ?? (isKnown ? null : objection(own, sender))
    if (why !== null) {
      this.#report(why)
      return
    }
    if (!isKnown) {
      if (isTooEarly(own, sender) || isTooEarly(sender, own)) return
      this.#update(learned(own, sender))
    }
    this.#met.add(sender.id)
  }

  get #introduction(): Introduction {
    const { log, commitIndex, voters, oldVoters, role, nextIndex } = this.#options.node()
    return {
      ...this.#identity,
      isBlank: positionIn(log).index === 0,
      voters: [...voters, ...oldVoters],
      followers: role === "leader" ? Object.keys(nextIndex) : [],
      committed: positionIn(log, commitIndex),
    }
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

/** The position of an entry that is in the log or at its base. By default, of the last one. */
function positionIn({ base, entries }: Log, index = base.index + entries.length): Position {
  return { index, term: (entries[index - base.index - 1] ?? base).term }
}

/** Whether a log that ends at `a` is less up to date than one that ends at `b` (section 5.4.1). */
const isBefore = (a: Position, b: Position): boolean => (a.term === b.term ? a.index < b.index : a.term < b.term)

/** A server that stops prints the error's stack, in which the advice would get lost. */
const forOperator = (why: string): Error => Object.assign(new Error(why), { stack: why })

const leftOver = (id: ServerId, restored: ServerId): string =>
  `${id} is not part of the cluster of ${restored}, which was restored from a backup. If you did not mean to restore, check the --data of ${restored}, and start ${id} again as it is. Otherwise: ${adviceFor(id)}`
