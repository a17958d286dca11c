/** States, logs and messages for the suites, built without any code from the project under test. */
import type {
  AppendEntries,
  AppendEntriesResponse,
  Entry,
  Envelope,
  Index,
  Json,
  Log,
  RaftEvent,
  RaftNode,
  RequestVote,
  RequestVoteResponse,
  ServerId,
  Term,
} from "../../../projects/03-planning/contract.ts"
import { lastIndex, termAt } from "../reference.ts"

/** The ids of `n` servers: n1, n2, … */
export function servers(n: number): readonly ServerId[] {
  return Array.from({ length: n }, (_, i) => `n${i + 1}`)
}

/**
 * JSON values that are falsy or empty. As commands, they are easily mistaken for a missing command. `null` is the
 * command of a leader's no-op entry, and no client proposes it. The others are ordinary commands.
 */
export const emptyJsonValues: readonly Json[] = [null, false, 0, "", [], {}]

const firstEmptyValueIndex = 20

/**
 * Makes an entry. Its command is computed from its index and term, such as `x=3.2` for index 3 and term 2, so two
 * entries with the same index and term are equal, as in any Raft cluster.
 *
 * The entries at indexes 20 to 31, 120 to 131 and so on have the `emptyJsonValues` as commands instead, each value
 * twice in a row. So every long log contains both empty and repeated commands, while short logs stay easy to read.
 * @param commandSelector  replaces the index in deciding whether the command is an empty value, and which one
 */
export function entryOf(index: Index, term: Term, commandSelector = index): Entry {
  const offset = (commandSelector % 100) - firstEmptyValueIndex
  const empty = offset < 0 ? undefined : emptyJsonValues[Math.floor(offset / 2)]
  return { term, command: empty === undefined ? `x=${index}.${term}` : empty }
}

/** Proposes the command that `entryOf` has for the server's next entry. */
export function proposalFor({ log, currentTerm }: RaftNode): RaftEvent {
  return { type: "propose", command: entryOf(lastIndex(log) + 1, currentTerm).command ?? "x" }
}

/** The same log or message, with `command` in every entry. */
export function withCommand<T extends { readonly entries: readonly Entry[] }>(holder: T, command: Json): T {
  return { ...holder, entries: holder.entries.map(({ term }) => ({ term, command })) }
}

/** Entries with the given terms. */
export function entries({ firstIndex, terms }: { firstIndex: Index; terms: readonly Term[] }): readonly Entry[] {
  if (firstIndex === undefined) throw new Error("expected entries({ firstIndex, terms })")
  return terms.map((term, i) => entryOf(firstIndex + i, term))
}

/** A log whose entries have the given terms, starting at index 1. */
export function logOf(...terms: readonly Term[]): Log {
  return { base: { index: 0, term: 0 }, entries: entries({ firstIndex: 1, terms }) }
}

/** A log compacted up to the base (`index`, `term`), followed by entries with the given terms. */
export function compacted({ index, term }: Log["base"], ...terms: readonly Term[]): Log {
  if (index === undefined || term === undefined) throw new Error("expected compacted({ index, term }, …terms)")
  return { base: { index, term }, entries: entries({ firstIndex: index + 1, terms }) }
}

/** A new follower, in a cluster of three unless `fields` says otherwise. */
export function server(id: ServerId, fields: Partial<RaftNode> = {}): RaftNode {
  return {
    id,
    voters: servers(3),
    oldVoters: [],
    currentTerm: 0,
    votedFor: null,
    log: logOf(),
    commitIndex: 0,
    lastApplied: 0,
    role: "follower",
    leader: null,
    votesGranted: [],
    nextIndex: {},
    matchIndex: {},
    ...fields,
  }
}

/** A leader. Unless `fields` says otherwise, each nextIndex is just after its last entry, and each matchIndex is 0. */
export function leader(id: ServerId, fields: Partial<RaftNode> = {}): RaftNode {
  const node = server(id, { currentTerm: 1, ...fields })
  const peers = [...new Set([...node.voters, ...node.oldVoters])].filter((peer) => peer !== id)
  const forPeers = (index: Index) => Object.fromEntries(peers.map((peer) => [peer, index]))

  return {
    ...node,
    role: "leader",
    leader: id,
    votedFor: id,
    votesGranted: node.voters,
    nextIndex: { ...forPeers(lastIndex(node.log) + 1), ...fields.nextIndex },
    matchIndex: { ...forPeers(0), ...fields.matchIndex },
  }
}

export function candidate(id: ServerId, fields: Partial<RaftNode> = {}): RaftNode {
  const candidacy = { role: "candidate", currentTerm: 1, votedFor: id, votesGranted: [id] } as const
  return server(id, { ...candidacy, ...fields })
}

/** Returns the server as it would be after a crash, keeping only its persistent state (Figure 2). */
export function restarted({ id, voters, oldVoters, currentTerm, votedFor, log }: RaftNode): RaftNode {
  return server(id, { voters, oldVoters, currentTerm, votedFor, log })
}

// ---- Reading logs without using the project's own functions. ----

/** The commands that clients proposed. No-op entries, whose command is null, are skipped. */
export function commands(node: RaftNode): readonly unknown[] {
  return node.log.entries.map(({ command }) => command).filter((command) => command !== null)
}

// ---- Messages. ----

/** The AppendEntries in which the leader `from` sends `count` entries after `prevLogIndex`: by default, all of them. */
export function appendEntries(
  from: RaftNode,
  to: ServerId,
  prevLogIndex: Index,
  count = lastIndex(from.log) - prevLogIndex,
): AppendEntries {
  const first = prevLogIndex - from.log.base.index
  return {
    type: "AppendEntries",
    from: from.id,
    to,
    term: from.currentTerm,
    prevLogIndex,
    prevLogTerm: termAt(from.log, prevLogIndex) ?? 0,
    entries: from.log.entries.slice(first, first + count),
    leaderCommit: from.commitIndex,
  }
}

type Header = Omit<Envelope, "type">

/** Refuses a misspelt field, since a private test has no compiler, and the field's default would silently be used. */
function checked(header: Header): Header {
  const { from, to, term } = header
  const isRight = "from" in header && "to" in header && "term" in header && Object.keys(header).length === 3
  if (!isRight) throw new Error(`expected a message's { from, to, term, … }, but got ${JSON.stringify(header)}`)
  return { from, to, term }
}

/** A follower's reply to an AppendEntries that matched its log. */
export function successReply({ matchIndex, ...header }: Header & { matchIndex: Index }): AppendEntriesResponse {
  return { type: "AppendEntriesResponse", ...checked(header), success: true, matchIndex }
}

/** A follower's reply to an AppendEntries that it refuses. */
export function refusalReply(header: Header): AppendEntriesResponse {
  return { type: "AppendEntriesResponse", ...checked(header), success: false, matchIndex: 0 }
}

/** A RequestVote. By default, the candidate's log is empty. */
export function requestVote(fields: Header & { lastLogIndex?: Index; lastLogTerm?: Term }): RequestVote {
  const { lastLogIndex = 0, lastLogTerm = 0, ...header } = fields
  return { type: "RequestVote", ...checked(header), lastLogIndex, lastLogTerm }
}

/** The reply to a RequestVote. By default, the vote is granted. */
export function vote({ voteGranted = true, ...header }: Header & { voteGranted?: boolean }): RequestVoteResponse {
  return { type: "RequestVoteResponse", ...checked(header), voteGranted }
}

/** Effects from projects 5 to 7, or outputs from later ones, with messages of type `M`. */
type Effects<M> = readonly { readonly type: string; readonly message?: M }[]

/** The messages in `effects`. */
export function sent<M>(effects: Effects<M>): readonly M[] {
  const messages: M[] = []
  for (const effect of effects) if (effect.type === "send" && effect.message) messages.push(effect.message)
  return messages
}

/**
 * The messages of one type in `effects`.
 * @param to  if given, only messages to that server
 */
export function sentOfType<M extends Envelope, T extends M["type"]>(
  effects: Effects<M>,
  type: T,
  to?: ServerId,
): readonly Extract<M, { readonly type: T }>[] {
  return sent(effects).filter(
    (message): message is Extract<M, { readonly type: T }> =>
      message.type === type && (to === undefined || message.to === to),
  )
}

/** The types of the events in projects 3 to 7. Project 11 adds others, and so do a few tests. */
export const raftEvents: ReadonlySet<unknown> = new Set<RaftEvent["type"]>([
  "AppendEntries",
  "AppendEntriesResponse",
  "RequestVote",
  "RequestVoteResponse",
  "propose",
  "heartbeatTimeout",
  "electionTimeout",
])
