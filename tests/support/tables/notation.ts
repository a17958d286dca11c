/** Parses servers and events from text, in the notation described in `rows.ts`. */
import type { Index, Log, RaftEvent, RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import * as build from "../raft/build.ts"
import {
  indexAndTermOf,
  lookUp,
  natural,
  phrasesOf,
  readDetails,
  readWords,
  requireDistinct,
  serverId,
  serverIdOrNull,
  unreadable,
  type Detail,
  type Phrase,
  type Words,
} from "./words.ts"

/** Parses a server, such as `leader, log 1 3, commitIndex 1`. */
export function serverOf(text: string): RaftNode {
  const parts = phrasesOf(text).map((phrase) => fieldOf(phrase))
  requireDistinct(parts.flatMap((part) => Object.keys(part)))

  let given: Partial<RaftNode> = { currentTerm: 5 }
  for (const part of parts) given = { ...given, ...part }

  const fixedForLeader = ["leader", "votedFor", "votesGranted"].find((field) => field in given)
  if (given.role === "leader" && fixedForLeader) unreadable(fixedForLeader, "a field that a row can set for a leader")

  // Only committed entries are ever discarded.
  const { id = "n1", role = "follower", commitIndex = given.log?.base.index ?? 0 } = given
  const make = { follower: build.server, candidate: build.candidate, leader: build.leader }[role]
  return make(id, { commitIndex, lastApplied: commitIndex, ...given })
}

/** For each phrase that can describe a server, a function from the phrase's words to the field that it sets. */
const fields: Readonly<Record<string, (words: Words) => Partial<RaftNode>>> = {
  id: (words) => ({ id: words.take(serverId) }),
  servers: (words) => ({ voters: build.servers(words.take(natural)) }),
  voters: (words) => ({ voters: words.takeList(serverId) }),
  oldVoters: (words) => ({ oldVoters: words.takeList(serverId) }),
  currentTerm: (words) => ({ currentTerm: words.take(natural) }),
  votedFor: (words) => ({ votedFor: words.take(serverIdOrNull) }),
  log: (words) => ({ log: logOf(words) }),
  commitIndex: (words) => ({ commitIndex: words.take(natural) }),
  lastApplied: (words) => ({ lastApplied: words.take(natural) }),
  follower: () => ({ role: "follower" }),
  candidate: () => ({ role: "candidate" }),
  leader: (words) => (words.next === undefined ? { role: "leader" } : { leader: words.take(serverIdOrNull) }),
  votesGranted: (words) => ({ votesGranted: words.takeList(serverId) }),
  nextIndex: (words) => ({ nextIndex: indexesOf(words) }),
  matchIndex: (words) => ({ matchIndex: indexesOf(words) }),
}

/**
 * The field that a phrase describes.
 * @param others  other valid phrases, to list in the error message
 */
export function fieldOf(phrase: Phrase, others: readonly string[] = []): Partial<RaftNode> {
  const read = lookUp(fields, phrase.name) ?? unreadable(phrase.name, [...Object.keys(fields), ...others].join(", "))
  return readWords(phrase, read)
}

/** Parses `1 3`, or `(4/2) 3` for a compacted log. */
function logOf(words: Words): Log {
  const hasBase = /^\(.*\)$/.test(words.next ?? "")
  const [index, term] = hasBase ? words.take((word) => indexAndTermOf(word.slice(1, -1))) : [0, 0]
  const terms = hasBase && words.next === undefined ? [] : words.takeList(natural)
  return build.compacted({ index, term }, ...terms)
}

/** Parses an index for each server, such as `n2=4 n3=1`. */
function indexesOf(words: Words): Readonly<Record<ServerId, Index>> {
  const pairs = words.takeList((word) => {
    const [, id = "", index] = /^(.+)=(\d+)$/.exec(word) ?? unreadable(word, "a server's index, such as n2=4")
    return [serverId(id), Number(index)] as const
  })

  requireDistinct(pairs.map(([id]) => id))
  return Object.fromEntries(pairs)
}

/** Parses an event for the given server, such as `AppendEntries, from n3, prevLog 2/1, entries 5`. */
export function eventOf(text: string, receiver: RaftNode): RaftEvent {
  const [head = { name: "", values: [] }, ...details] = phrasesOf(text)
  const read = lookUp(events, head.name) ?? unreadable(head.name, Object.keys(events).join(", "))
  return readWords(head, (words) => readDetails(details, (detail) => read({ words, detail, receiver })))
}

interface EventText {
  /** The words after the event's name: `4` in `success 4, from n3`. */
  readonly words: Words
  /** Reads one of the phrases after that, such as `from n3`. */
  readonly detail: Detail
  readonly receiver: RaftNode
}

/** A parser for each event, by its first word. */
const events: Readonly<Record<string, (text: EventText) => RaftEvent>> = {
  propose: ({ receiver }) => build.proposalFor(receiver),
  heartbeatTimeout: () => ({ type: "heartbeatTimeout" }),
  electionTimeout: () => ({ type: "electionTimeout" }),

  AppendEntries: (text) => {
    const [prevLogIndex, prevLogTerm] = text.detail("prevLog", (words) => words.take(indexAndTermOf)) ?? [0, 0]
    const entries = build.entries({
      firstIndex: prevLogIndex + 1,
      terms: text.detail("entries", (words) => words.takeList(natural)) ?? [],
    })
    const leaderCommit = text.detail("leaderCommit", (words) => words.take(natural)) ?? 0
    return { type: "AppendEntries", ...envelopeOf(text), prevLogIndex, prevLogTerm, entries, leaderCommit }
  },
  success: (text) => {
    const { success, matchIndex = 0 } = successOf(text.words)
    return { type: "AppendEntriesResponse", ...envelopeOf(text), success, matchIndex }
  },

  RequestVote: (text) => {
    const [lastLogIndex, lastLogTerm] = text.detail("lastLog", (words) => words.take(indexAndTermOf)) ?? [0, 0]
    return { type: "RequestVote", ...envelopeOf(text), lastLogIndex, lastLogTerm }
  },
  voteGranted: (text) => ({ type: "RequestVoteResponse", ...envelopeOf(text), voteGranted: text.words.takeBoolean() }),
}

function envelopeOf({ detail, receiver }: EventText) {
  return {
    from: detail("from", (words) => words.take(serverId)) ?? "n2",
    to: receiver.id,
    term: detail("term", (words) => words.take(natural)) ?? receiver.currentTerm,
  }
}

/** Parses the words of `success 4` (a success with matchIndex 4), `success false` or `success false 0`. */
export function successOf(words: Words): { readonly success: boolean; readonly matchIndex?: Index } {
  const success = words.takeBoolean()
  const matchIndex = words.takeOptional(natural)
  return matchIndex === undefined ? { success } : { success, matchIndex }
}
