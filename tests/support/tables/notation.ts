/** Parses servers and events from text, in the notation described in `rows.ts`. */
import type { Index, RaftEvent, RaftNode, ServerId, Term } from "../../../projects/03-planning/contract.ts"
import * as build from "../raft/build.ts"
import { lastIndex } from "../reference.ts"

/** One comma-separated item in a cell of a test's table. It has a name and values, such as `votedFor n3`. */
export interface Phrase {
  readonly name: string
  readonly values: readonly string[]
}

/** Splits a cell such as `leader, log 1 3` into phrases. `none` stands for no values. */
export function phrasesOf(text: string): readonly Phrase[] {
  return text.split(", ").map((phrase) => {
    const [name = "", ...values] = phrase.trim().split(" ")
    return { name, values: values.filter((value) => value !== "none") }
  })
}

/** Maps the name of each phrase to its values. */
export function valuesByName(phrases: readonly Phrase[]): ReadonlyMap<string, readonly string[]> {
  return new Map(phrases.map(({ name, values }) => [name, values]))
}

/** Parses a server, such as `leader, log 1 3, commitIndex 1`. */
export function serverOf(text: string): RaftNode {
  let given: Partial<RaftNode> = { currentTerm: 5 }
  for (const phrase of phrasesOf(text)) given = { ...given, ...fieldOf(phrase) }

  // Only committed entries are ever discarded.
  const { id = "n1", role = "follower", commitIndex = given.log?.base.index ?? 0 } = given
  const make = { follower: build.server, candidate: build.candidate, leader: build.leader }[role]
  return make(id, { commitIndex, lastApplied: commitIndex, ...given })
}

/** For each phrase that can describe a server, a function from the phrase's values to the fields that it sets. */
const fields: Readonly<Record<string, (values: readonly string[]) => Partial<RaftNode>>> = {
  id: ([id = ""]) => ({ id }),
  servers: ([count]) => ({ voters: build.servers(natural(count)) }),
  voters: (voters) => ({ voters }),
  oldVoters: (oldVoters) => ({ oldVoters }),
  currentTerm: ([term]) => ({ currentTerm: natural(term) }),
  votedFor: ([id = ""]) => ({ votedFor: orNull(id) }),
  log: ([first = "", ...more]) => {
    const base = /^\((.+)\)$/.exec(first)?.[1] // the `4/2` of `log (4/2) 3`
    const terms = base === undefined && first !== "" ? [first, ...more] : more
    return { log: build.compacted(...indexAndTermOf(base ?? "0/0"), ...terms.map(natural)) }
  },
  commitIndex: ([index]) => ({ commitIndex: natural(index) }),
  lastApplied: ([index]) => ({ lastApplied: natural(index) }),
  follower: () => ({ role: "follower" }),
  candidate: () => ({ role: "candidate" }),
  leader: ([id]) => (id === undefined ? { role: "leader" } : { leader: orNull(id) }),
  votesGranted: (votesGranted) => ({ votesGranted }),
  nextIndex: (values) => ({ nextIndex: indexes(values) }),
  matchIndex: (values) => ({ matchIndex: indexes(values) }),
}

/**
 * The fields that a phrase describes.
 * @param others  other valid phrases, to list in the error message
 */
export function fieldOf({ name, values }: Phrase, others: readonly string[] = []): Partial<RaftNode> {
  return fields[name]?.(values) ?? unreadable(name, [...Object.keys(fields), ...others].join(", "))
}

/** Parses an event for the given server, such as `AppendEntries, from n3, prevLog 2/1, entries 5`. */
export function eventOf(text: string, { id, log, currentTerm }: RaftNode): RaftEvent {
  const [head, ...details] = phrasesOf(text)
  const { name, values } = head ?? { name: "", values: [] }
  const given = valuesByName(details)
  const valueOf = (field: string, fallback = "0") => given.get(field)?.[0] ?? fallback

  const from = valueOf("from", "n2")
  const to = id
  const term = natural(valueOf("term", String(currentTerm)))

  const events: Readonly<Record<string, () => RaftEvent>> = {
    propose: () => ({ type: "propose", command: build.entryOf(lastIndex(log) + 1, currentTerm).command ?? "x" }),
    heartbeatTimeout: () => ({ type: "heartbeatTimeout" }),
    electionTimeout: () => ({ type: "electionTimeout" }),
    AppendEntries: () => {
      const [prevLogIndex, prevLogTerm] = indexAndTermOf(valueOf("prevLog", "0/0"))
      const entries = build.entries(prevLogIndex + 1, (given.get("entries") ?? []).map(natural))
      const leaderCommit = natural(valueOf("leaderCommit"))
      return { type: "AppendEntries", from, to, term, prevLogIndex, prevLogTerm, entries, leaderCommit }
    },
    success: () => ({ ...build.successReply(from, to, term, 0), ...successOf(values) }),
    RequestVote: () => build.requestVote(from, to, term, ...indexAndTermOf(valueOf("lastLog", "0/0"))),
    voteGranted: () => build.vote(from, to, term, values[0] !== "false"),
  }
  const event = events[name]?.() ?? unreadable(name, Object.keys(events).join(", "))

  for (const { name: field } of details) {
    // A prefix is enough, because `prevLog` stands for prevLogIndex and prevLogTerm.
    const isKnown = Object.keys(event).some((key) => key.startsWith(field))
    if (!isKnown) unreadable(field, `a field of ${event.type}`)
  }
  return event
}

/** Parses `success 4` (a success with matchIndex 4) or `success false`. */
export function successOf(values: readonly string[]): { success: boolean; matchIndex?: Index } {
  const success = !values.includes("false")
  const matchIndex = values.find((value) => value !== "false")
  return matchIndex ? { success, matchIndex: natural(matchIndex) } : { success }
}

/** Parses `7/3` as index 7 and term 3. */
export function indexAndTermOf(text: string): readonly [Index, Term] {
  const [index, term] = text.split("/")
  return [natural(index), natural(term)]
}

/** Parses per-server indexes, such as `n2=4 n3=1`. */
function indexes(values: readonly string[]): Readonly<Record<ServerId, Index>> {
  const pairs = values.map((value) => value.split("="))
  return Object.fromEntries(pairs.map(([id = "", index]) => [id, natural(index)]))
}

export const orNull = (text: string): string | null => (text === "null" ? null : text)

export function natural(text = ""): number {
  return /^\d+$/.test(text) ? Number(text) : unreadable(text, "a number")
}

/** Throws a SyntaxError for invalid notation. This indicates a bug in the suite. */
export function unreadable(text: string, expected: string): never {
  throw new SyntaxError(`"${text}" cannot be read: expected ${expected}`)
}
