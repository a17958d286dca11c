/**
 * Checks for the game's sentences about a whole move or a game state, without their last full stop, and for the labels
 * on messages in flight. `audit.ts` applies them.
 */
import { isSame } from "./games.ts"
import {
  agrees,
  committedNames,
  received,
  hasEffect,
  isWrite,
  leads,
  parseList,
  messageOf,
  messagesIn,
  nameOf,
  namesIn,
  nodeAfter,
  replyIn,
  nodeBefore,
  wasSaved,
  type Facts,
  type SentenceCheck,
} from "./facts.ts"

const saidSaved = ({ after: { saved } }: Facts, id: string, name: string) =>
  saved.find(({ by, entry }) => by === id && entry.command === name)

export const harmChecks: readonly SentenceCheck[] = [
  {
    pattern: /^(n\d) and (n\d) both lead term (\d+)$/,
    isTrue: (facts, a, b, term) => a !== b && leads(nodeAfter(facts, a), term) && leads(nodeAfter(facts, b), term),
  },
  {
    pattern: /^(n\d) said that (\w) was saved. Now (n\d) leads a later term without it$/,
    isTrue: (facts, by, name, id) => {
      const leader = nodeAfter(facts, id)
      const saved = saidSaved(facts, by, name)
      if (!saved) return false

      return leader.role === "leader" && leader.currentTerm > saved.term && !namesIn(leader).includes(name)
    },
  },
  {
    pattern: /^(n\d) saved (\w) as entry (\d+), and (n\d|later) saved (\w) as entry \3$/,
    isTrue: (facts, a, first, index, b, second) =>
      first !== second &&
      saidSaved(facts, a, first)?.index === Number(index) &&
      saidSaved(facts, b === "later" ? a : b, second)?.index === Number(index),
  },
  {
    pattern: /^(n\d) said that (\w) was saved. After that, a client read from (n\d), and did not get it$/,
    isTrue: (facts, by, name, id) => {
      const results = facts.steps.map(({ result }) => result)
      const reads = results.filter((result) => result.state.id === id && hasEffect(result, "readable"))
      const missedWrite = reads.some(({ state }) => !committedNames(state).includes(name))

      return saidSaved(facts, by, name) !== undefined && wasSaved(facts.before, name) && missedWrite
    },
  },
]

const holdersOf = (facts: Facts, name: string): readonly string[] =>
  facts.after.nodes.filter((node) => namesIn(node).includes(name)).map(({ id }) => id)

const nearMisses: readonly SentenceCheck[] = [
  {
    pattern:
      /^(n\d) leads term (\d+), and (n\d) still thinks that it leads term (\d+). That is normal, and no harm by itself: the terms differ$/,
    isTrue: (facts, id, term, other, old) =>
      leads(nodeAfter(facts, id), term) && leads(nodeAfter(facts, other), old) && Number(old) < Number(term),
  },
  {
    pattern: /^(\w) was called saved, and only (.+) (?:has|have) it. It is lost once a server is elected without it$/,
    isTrue: (facts, name, ids) => {
      const holders = holdersOf(facts, name)
      const isMinority = holders.length < facts.after.nodes.length / 2
      return wasSaved(facts.after, name) && isSame(holders, parseList(ids)) && isMinority
    },
  },
  {
    pattern: /^(n\d) leads without (\w). That is no loss: nobody said that \2 was saved$/,
    isTrue: (facts, id, name) =>
      nodeAfter(facts, id).role === "leader" && !holdersOf(facts, name).includes(id) && !wasSaved(facts.after, name),
  },
  {
    pattern:
      /^(n\d) has (\w) as entry (\d+), and (n\d) has (\w). That is no harm yet: no server treats \2 as saved there$/,
    isTrue: (facts, a, first, index, b, second) => {
      const offset = Number(index) - 1
      const entryOf = (id: string) => namesIn(nodeAfter(facts, id))[offset]
      const isCommitted = facts.after.nodes.some((node) => committedNames(node)[offset] === first)

      return first !== second && entryOf(a) === first && entryOf(b) === second && !isCommitted
    },
  },
]

const sentBy = (facts: Facts, id: string) =>
  facts.steps.flatMap(({ result }) => messagesIn(result)).filter(({ from }) => from === id)

const serversInMove = ({ move }: Facts): readonly string[] => JSON.stringify(move).match(/n\d/g) ?? []

const failures: readonly SentenceCheck[] = [
  {
    pattern: /^There are only the servers (.+)$/,
    isTrue: (facts, ids) => {
      const servers = facts.after.nodes.map(({ id }) => id)
      return isSame(parseList(ids), servers) && serversInMove(facts).some((id) => !ids.includes(id))
    },
  },
  {
    pattern: /^The move names a server twice$/,
    isTrue: (facts) => new Set(serversInMove(facts)).size < serversInMove(facts).length,
  },
  {
    pattern: /^This level does not have that move$/,
    isTrue: (facts) => facts.steps.length === 0 && isSame(facts.before, facts.after),
  },
  {
    pattern: /^No message is held back$/,
    isTrue: (facts) => facts.move.kind === "deliver" && facts.before.held === null,
  },
  {
    pattern: /^You can hold back only one message at a time$/,
    isTrue: (facts) => "hold" in facts.move && facts.before.held !== null,
  },
  {
    pattern: /^No message came that this move could hold back$/,
    isTrue: (facts) => "hold" in facts.move && facts.after.held === null,
  },
  {
    pattern: /^(n\d) thinks that it leads, so it starts no election$/,
    isTrue: (facts, id) => nodeBefore(facts, id).role === "leader",
  },
  { pattern: /^(n\d) is not a leader$/, isTrue: (facts, id) => nodeAfter(facts, id).role !== "leader" },
  { pattern: /^(n\d) is not a candidate$/, isTrue: (facts, id) => nodeAfter(facts, id).role !== "candidate" },
  {
    pattern: /^(n\d) starts no election\. Only a member of the cluster may start one$/,
    isTrue: (facts, id) => nodeAfter(facts, id).currentTerm === nodeBefore(facts, id).currentTerm,
  },
  {
    pattern: /^(n\d) sends nothing to (n\d)$/,
    isTrue: (facts, id, other) => sentBy(facts, id).every(({ to }) => to !== other),
  },
  { pattern: /^(n\d) is not elected$/, isTrue: (facts, id) => nodeAfter(facts, id).role !== "leader" },
  { pattern: /^(n\d) has too few votes$/, isTrue: (facts, id) => nodeAfter(facts, id).role === "candidate" },
  {
    pattern: /^(n\d) cannot add servers now$/,
    isTrue: (facts, id) => facts.move.kind === "addServers" && isSame(nodeBefore(facts, id), nodeAfter(facts, id)),
  },
  { pattern: /^(n\d) stops with an error: oops$/, isTrue: (facts, id) => serversInMove(facts).includes(id) },
  { pattern: /^Nothing changes, so the move does not count$/, isTrue: (facts) => isSame(facts.before, facts.after) },
]

const summaries: readonly SentenceCheck[] = [
  {
    pattern: /^You hold back (n\d)'s (reply|request) to (n\d)$/,
    isTrue: (facts, from, description, to) => {
      const { held } = facts.after
      if (facts.before.held !== null || held === null) return false

      const kind = held.type.endsWith("Response") ? "reply" : "request"
      return held.from === from && held.to === to && kind === description
    },
  },
  {
    pattern: /^No log changes$/,
    isTrue: (facts) => facts.after.nodes.every(({ id, log }) => isSame(log, nodeBefore(facts, id).log)),
  },
]

export const moveChecks: readonly SentenceCheck[] = [...nearMisses, ...failures, ...summaries]

/** The name of the entry after which a request's entries would go, in the log of its sender. */
function previousIn(facts: Facts): string | undefined {
  const request = received(facts, "AppendEntries")
  const entry = request && nodeBefore(facts, request.from).log.entries[request.prevLogIndex - 1]
  if (!entry || entry.term !== request.prevLogTerm) return undefined
  return typeof entry.command === "string" ? entry.command : `entry ${request.prevLogIndex}`
}

/** The request that the arriving reply answers, if that was in this move. */
function requestIn(facts: Facts) {
  const replyingStep = facts.steps.find(({ result }) => isSame(replyIn(result), facts.input))
  return replyingStep && messageOf(replyingStep)
}

/** The server that took the last step. */
const actor = (facts: Facts) => nodeAfter(facts, facts.steps.at(-1)?.result.state.id ?? "")

export const labelChecks: readonly SentenceCheck[] = [
  { pattern: /^Vote for me\?$/, isTrue: (facts) => facts.input?.type === "RequestVote" },
  { pattern: /^Do I still lead\?$/, isTrue: (facts) => facts.input?.type === "Confirm" },
  {
    pattern: /^Yes$/,
    isTrue: (facts) =>
      /^(RequestVote|Confirm)Response$/.test(facts.input?.type ?? "") &&
      agrees(messageOf(facts), requestIn(facts)) === true,
  },
  {
    pattern: /^No$/,
    isTrue: (facts) =>
      facts.input?.type.endsWith("Response") === true && agrees(messageOf(facts), requestIn(facts)) === false,
  },
  {
    pattern: /^No, it is term (\d+)$/,
    isTrue: (facts, term) =>
      received(facts, "AppendEntriesResponse")?.success === false && messageOf(facts)?.term === Number(term),
  },
  { pattern: /^Got it$/, isTrue: (facts) => received(facts, "AppendEntriesResponse")?.success === true },
  { pattern: /^I am the leader$/, isTrue: (facts) => received(facts, "AppendEntries")?.entries.length === 0 },
  { pattern: /^Do you have (.+)\?$/, isTrue: (facts, name) => previousIn(facts) === name },
  {
    pattern: /^(.+) is saved$/,
    isTrue: (facts, name) => {
      const request = received(facts, "AppendEntries")
      if (!request) return false

      return previousIn(facts)?.toLowerCase() === name.toLowerCase() && request.leaderCommit >= request.prevLogIndex
    },
  },
  { pattern: /^Add servers$/, isTrue: (facts) => facts.move.kind === "addServers" && facts.input?.type === "propose" },
  {
    pattern: /^Add (\d+) entries$/,
    isTrue: (facts, count) => received(facts, "AppendEntries")?.entries.length === Number(count),
  },
  {
    pattern: /^Add (.+)$/,
    isTrue: (facts, names) => isSame(received(facts, "AppendEntries")?.entries.map(nameOf), parseList(names)),
  },
  {
    pattern: /^Write (\w)$/,
    isTrue: (facts, name) =>
      facts.move.kind === "write" && namesIn(nodeAfter(facts, facts.move.server)).at(-1) === name,
  },
  { pattern: /^Read$/, isTrue: (facts) => facts.move.kind === "read" && facts.input?.type === "propose" },
  {
    pattern: /^Saved: (.+)$/,
    isTrue: (facts, names) => {
      const node = actor(facts)
      return node.role === "leader" && parseList(names).every((name) => committedNames(node).includes(name))
    },
  },
  {
    pattern: /^Answer: (.+)$/,
    isTrue: (facts, names) =>
      hasEffect(facts, "readable") && isSame(committedNames(actor(facts)).filter(isWrite), parseList(names)),
  },
]
