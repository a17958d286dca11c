import type { Index, RaftEvent, RaftNode, ServerId, Term } from "../../projects/03-planning/contract.ts"
import * as build from "./build.ts"

/** Parses servers and events from text, in the notation described in `rows.ts`. */

/** A name and its values, such as `votedFor n3`. */
export type Phrase = readonly [name: string, values: readonly string[]]

export function phrasesOf(text: string): readonly Phrase[] {
  return text.split(", ").map((phrase) => {
    const [name = "", ...values] = phrase.trim().split(" ")
    return [name, values.filter((value) => value !== "none")]
  })
}

export function serverOf(text: string): RaftNode {
  const start: Partial<RaftNode> = { currentTerm: 5 }
  const given = phrasesOf(text).reduce((all, phrase) => ({ ...all, ...fieldOf(phrase) }), start)
  const { id = "n1", role = "follower", commitIndex = 0 } = given
  const make = { follower: build.server, candidate: build.candidate, leader: build.leader }[role]
  return make(id, { lastApplied: commitIndex, ...given })
}

const fields: Readonly<Record<string, (values: readonly string[]) => Partial<RaftNode>>> = {
  id: ([id = ""]) => ({ id }),
  servers: ([count]) => ({ voters: build.servers(natural(count)) }),
  voters: (voters) => ({ voters }),
  oldVoters: (oldVoters) => ({ oldVoters }),
  currentTerm: ([term]) => ({ currentTerm: natural(term) }),
  votedFor: ([id = ""]) => ({ votedFor: orNull(id) }),
  log: ([first = "", ...more]) => {
    const base = /^\((.+)\)$/.exec(first)?.[1]
    const terms = base === undefined && first !== "" ? [first, ...more] : more
    return { log: build.compacted(...positionOf(base ?? "0/0"), ...terms.map(natural)) }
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
export function fieldOf([name, values]: Phrase, others: readonly string[] = []): Partial<RaftNode> {
  return fields[name]?.(values) ?? unreadable(name, [...Object.keys(fields), ...others].join(", "))
}

/** The event described by `text`. */
export function eventOf(text: string, { id, log, currentTerm }: RaftNode): RaftEvent {
  const [[name, values] = ["", []], ...more] = phrasesOf(text)
  const given = new Map(more)
  const one = (field: string, fallback = "0") => given.get(field)?.[0] ?? fallback
  const envelope = [one("from", "n2"), id, natural(one("term", String(currentTerm)))] as const
  const events: Readonly<Record<string, () => RaftEvent>> = {
    propose: () => ({ type: "propose", command: build.entryOf(build.endOf(log) + 1, currentTerm).command ?? "x" }),
    heartbeatTimeout: () => ({ type: "heartbeatTimeout" }),
    electionTimeout: () => ({ type: "electionTimeout" }),
    AppendEntries: () => {
      const [from, to, term] = envelope
      const [prevLogIndex, prevLogTerm] = positionOf(one("prevLog", "0/0"))
      const entries = build.entries(prevLogIndex + 1, (given.get("entries") ?? []).map(natural))
      const leaderCommit = natural(one("leaderCommit"))
      return { type: "AppendEntries", from, to, term, prevLogIndex, prevLogTerm, entries, leaderCommit }
    },
    success: () => ({ ...build.accepted(...envelope, 0), ...successOf(values) }),
    RequestVote: () => build.requestVote(...envelope, ...positionOf(one("lastLog", "0/0"))),
    voteGranted: () => build.vote(...envelope, values[0] !== "false"),
  }
  const event = events[name]?.() ?? unreadable(name, Object.keys(events).join(", "))
  // `prevLog` stands for prevLogIndex and prevLogTerm.
  const unknown = more.find(([field]) => !Object.keys(event).some((each) => each.startsWith(field)))
  return unknown ? unreadable(unknown[0], `a field of ${event.type}`) : event
}

/** Parses `success 4` (a success with matchIndex 4) or `success false`. */
export function successOf(values: readonly string[]): { success: boolean; matchIndex?: Index } {
  const [matchIndex] = values.filter((value) => value !== "false")
  return { success: !values.includes("false"), ...(matchIndex && { matchIndex: natural(matchIndex) }) }
}

/** Parses a position such as `7/3` (index 7, term 3). */
export function positionOf(text: string): readonly [Index, Term] {
  const [index, term] = text.split("/")
  return [natural(index), natural(term)]
}

/** Parses per-server indexes, such as `n2=4 n3=1`. */
function indexes(values: readonly string[]): Readonly<Record<ServerId, Index>> {
  return Object.fromEntries(values.map((value) => value.split("=")).map(([id = "", index]) => [id, natural(index)]))
}

export const orNull = (text: string): string | null => (text === "null" ? null : text)

export function natural(text = ""): number {
  return /^\d+$/.test(text) ? Number(text) : unreadable(text, "a number")
}

/** Throws a SyntaxError for invalid notation. This indicates a bug in the suite. */
export function unreadable(text: string, expected: string): never {
  throw new SyntaxError(`"${text}" cannot be read: expected ${expected}`)
}
