/**
 * Works out what a step did to a server, from its states before and after. The lab, the game and the timelines of
 * simulations each put this into their own words. The Raft may be flawed, so nothing here assumes that it keeps a rule.
 */
import type { Entry, Index, Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import { isSame } from "../../lib/is-same.ts"
import { entryAt, lastIndex } from "./replay.ts"
import { isProgramMessage, isYes, type AnyMessage } from "./scene.ts"

export type RoleChange =
  | "started election"
  | "won"
  /** A candidate has become a follower. */
  | "gave up"
  /** A leader has become a follower. */
  | "stepped down"
  /** A flawed leader has moved to another term, and still leads. */
  | "leads another term"

type RoleInTerm = Pick<RaftNode, "role" | "currentTerm">

/** Returns `undefined` if the server has kept its role. This needs only what a simulation's trace records. */
export function roleChangeBetween(before: RoleInTerm, after: RoleInTerm): RoleChange | undefined {
  const keepsRole = after.role === before.role

  switch (after.role) {
    case "leader":
      if (!keepsRole) return "won"
      return after.currentTerm === before.currentTerm ? undefined : "leads another term"
    case "candidate":
      return keepsRole ? undefined : "started election"
    case "follower":
      if (keepsRole) return undefined
      return before.role === "leader" ? "stepped down" : "gave up"
  }
}

/** What can be observed of one step. */
export interface StepObservation {
  readonly before: RaftNode
  readonly after: RaftNode
  /** What the server has reacted to: a message, another event of `step`, or `{ type: "restart" }`. */
  readonly event: AnyMessage | { readonly type: string }
  readonly sent: readonly Message[]
}

export interface ServerStep extends Omit<StepObservation, "event"> {
  /** The message that the server has received, if any. */
  readonly received: AnyMessage | null
  /** Whether its reply to `received` says yes; `undefined` if it has not replied, or if that is unknown. */
  readonly accepts: boolean | undefined
  /** A restart does not count, although it makes every server a follower. */
  readonly roleChange: RoleChange | undefined
  /** The index at which `removed` and `added` begin. */
  readonly firstChanged: Index
  /** The entries that have left its log (other than for a snapshot), come into it, and been committed. */
  readonly removed: readonly EntryWithIndex[]
  readonly added: readonly EntryWithIndex[]
  readonly committed: readonly EntryWithIndex[]
}

export interface EntryWithIndex extends Entry {
  readonly index: Index
}

export function analyzeStep(observation: StepObservation): ServerStep {
  const { before, after, event, sent } = observation
  const received = "from" in event ? event : null
  const reply = sent.find(({ to, type }) => to === received?.from && type === `${received.type}Response`)
  const firstChanged = firstChangedIndex(before, after)

  return {
    before,
    after,
    received,
    sent,
    accepts: reply && meaningOf(reply, observation),
    roleChange: roleChangeIn(observation),
    firstChanged,
    removed: entriesBetween(before, firstChanged, lastIndex(before.log)),
    added: entriesBetween(after, firstChanged, lastIndex(after.log)),
    committed: entriesBetween(after, before.commitIndex + 1, after.commitIndex),
  }
}

/** A reply from a Raft behind `--program` is opaque. Only a new vote shows in the server's state. */
function meaningOf(reply: Message, { before, after }: StepObservation): boolean | undefined {
  if (!isProgramMessage(reply)) return isYes(reply)

  const isNewVote = after.votedFor !== before.votedFor || after.currentTerm !== before.currentTerm
  return reply.type === "RequestVoteResponse" && isNewVote && after.votedFor === reply.to ? true : undefined
}

function roleChangeIn({ before, after, event, sent }: StepObservation): RoleChange | undefined {
  if (event.type === "restart") return undefined

  // A server can hold an election without ending in another role: a candidate tries again, or the only voter wins
  // again.
  const isNewTerm = after.currentTerm !== before.currentTerm
  const asksForVotes = sent.some(({ type }) => type === "RequestVote")
  const hasTimedOut = event.type === "electionTimeout"
  const triesAgain = hasTimedOut ? isNewTerm || asksForVotes : isNewTerm && asksForVotes
  if (after.role === "candidate" && triesAgain) return "started election"
  if (after.role === "leader" && hasTimedOut && isNewTerm) return "won"

  return roleChangeBetween(before, after)
}

/** A Raft in another language may return an entry with its fields in another order. */
const isSameEntry = (a: Entry | undefined, b: Entry | undefined): boolean =>
  a?.term === b?.term && isSame(a?.command, b?.command)

function firstChangedIndex({ log: old }: RaftNode, { log }: RaftNode): Index {
  if (log === old) return lastIndex(log) + 1

  let index = Math.max(old.base.index, log.base.index) + 1
  while (index <= lastIndex(old) && isSameEntry(entryAt(old, index), entryAt(log, index))) index++
  return index
}

/** Those of the entries from `first` to `last` that the server's log has. */
export function entriesBetween(
  { log: { base, entries } }: RaftNode,
  first: Index,
  last: Index,
): readonly EntryWithIndex[] {
  const start = Math.max(0, first - base.index - 1)
  const chosen = entries.slice(start, Math.max(0, last - base.index))
  return chosen.map((entry, i) => ({ ...entry, index: base.index + start + i + 1 }))
}
