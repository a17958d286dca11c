/**
 * Provided, and not needed for your project. A Raft that is built differently from project 7's can replace some
 * defaults of the reference solution. Project 11's Raft does so, as do the Rafts that `search --program` runs.
 */
import type { Index, Json, Message, RaftNode, ServerId } from "../../03-planning/contract.ts"
import type { Action, Transition, Raft, World } from "../contract.ts"

export interface ExtendedRaft extends Raft {
  /** Returns a server's state after a crash. By default, Figure 2's persistent state survives. */
  readonly restart?: (node: RaftNode) => RaftNode
  /**
   * Called once for each random schedule. The function that it returns chooses each next action, or returns `null` to
   * let the fuzzer choose.
   */
  readonly moreActions?: (seed: number) => (world: World) => Action | null
  /** Whether two messages that are not equal still mean the same. `shrink` then uses one in place of the other. */
  readonly isEquivalent?: (a: Message, b: Message) => boolean
  readonly wording?: Wording
}

/** Replaces some of the text that `explain` writes. Where a function returns `undefined`, the usual text is used. */
export interface Wording {
  /** In place of "A client proposes x to n1". */
  proposal?(server: ServerId, command: Json): string | undefined
  /** In place of a message's type. */
  messageName?(message: Message): string | undefined
  /** In place of "term 2, granted". */
  messageDetails?(message: Message): string | undefined
  /** In place of the clause "applies x, y". */
  applied?(transition: Transition): readonly string[] | undefined
  /** A sentence to follow what the server did. It replaces "Nothing changes.", even if it is empty. */
  remark?(transition: Transition): string | undefined
  /** In place of an entry's term, in a table of logs. */
  cell?(node: RaftNode, index: Index): string | undefined
  /** In place of "leader, term 2", in a table of logs. */
  status?(node: RaftNode): string | undefined
}
