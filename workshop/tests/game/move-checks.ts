/**
 * Checks for the game's sentences about a whole move or a position, without their last full stop, and for the labels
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
  type Moment,
  type SentenceCheck,
} from "./moment.ts"

const saidSaved = ({ after: { saved } }: Moment, id: string, name: string) =>
  saved.find(({ by, entry }) => by === id && entry.command === name)

export const harmChecks: readonly SentenceCheck[] = [
  {
    pattern: /^(n\d) and (n\d) both lead term (\d+)$/,
    isTrue: (moment, a, b, term) => a !== b && leads(nodeAfter(moment, a), term) && leads(nodeAfter(moment, b), term),
  },
  {
    pattern: /^(n\d) said that (\w) was saved. Now (n\d) leads a later term without it$/,
    isTrue: (moment, by, name, id) => {
      const leader = nodeAfter(moment, id)
      const saved = saidSaved(moment, by, name)
      if (!saved) return false

      return leader.role === "leader" && leader.currentTerm > saved.term && !namesIn(leader).includes(name)
    },
  },
  {
    pattern: /^(n\d) saved (\w) as entry (\d+), and (n\d|later) saved (\w) as entry \3$/,
    isTrue: (moment, a, first, index, b, second) =>
      first !== second &&
      saidSaved(moment, a, first)?.index === Number(index) &&
      saidSaved(moment, b === "later" ? a : b, second)?.index === Number(index),
  },
  {
    pattern: /^(n\d) said that (\w) was saved. After that, a client read from (n\d), and did not get it$/,
    isTrue: (moment, by, name, id) => {
      const results = moment.steps.map(({ result }) => result)
      const reads = results.filter((result) => result.state.id === id && hasEffect(result, "readable"))
      const missedWrite = reads.some(({ state }) => !committedNames(state).includes(name))

      return saidSaved(moment, by, name) !== undefined && wasSaved(moment.before, name) && missedWrite
    },
  },
]

const holdersOf = (moment: Moment, name: string): readonly string[] =>
  moment.after.nodes.filter((node) => namesIn(node).includes(name)).map(({ id }) => id)

const nearMisses: readonly SentenceCheck[] = [
  {
    pattern:
      /^(n\d) leads term (\d+), and (n\d) still thinks that it leads term (\d+). That is normal, and no harm by itself: the terms differ$/,
    isTrue: (moment, id, term, other, old) =>
      leads(nodeAfter(moment, id), term) && leads(nodeAfter(moment, other), old) && Number(old) < Number(term),
  },
  {
    pattern: /^(\w) was called saved, and only (.+) (?:has|have) it. It is lost once a server is elected without it$/,
    isTrue: (moment, name, ids) => {
      const holders = holdersOf(moment, name)
      const isMinority = holders.length < moment.after.nodes.length / 2
      return wasSaved(moment.after, name) && isSame(holders, parseList(ids)) && isMinority
    },
  },
  {
    pattern: /^(n\d) leads without (\w). That is no loss: nobody said that \2 was saved$/,
    isTrue: (moment, id, name) =>
      nodeAfter(moment, id).role === "leader" && !holdersOf(moment, name).includes(id) && !wasSaved(moment.after, name),
  },
  {
    pattern:
      /^(n\d) has (\w) as entry (\d+), and (n\d) has (\w). That is no harm yet: no server treats \2 as saved there$/,
    isTrue: (moment, a, first, index, b, second) => {
      const offset = Number(index) - 1
      const entryOf = (id: string) => namesIn(nodeAfter(moment, id))[offset]
      const isCommitted = moment.after.nodes.some((node) => committedNames(node)[offset] === first)

      return first !== second && entryOf(a) === first && entryOf(b) === second && !isCommitted
    },
  },
]

const sentBy = (moment: Moment, id: string) =>
  moment.steps.flatMap(({ result }) => messagesIn(result)).filter(({ from }) => from === id)

const serversInMove = ({ move }: Moment): readonly string[] => JSON.stringify(move).match(/n\d/g) ?? []

const failures: readonly SentenceCheck[] = [
  {
    pattern: /^There are only the servers (.+)$/,
    isTrue: (moment, ids) => {
      const servers = moment.after.nodes.map(({ id }) => id)
      return isSame(parseList(ids), servers) && serversInMove(moment).some((id) => !ids.includes(id))
    },
  },
  {
    pattern: /^The move names a server twice$/,
    isTrue: (moment) => new Set(serversInMove(moment)).size < serversInMove(moment).length,
  },
  {
    pattern: /^This level does not have that move$/,
    isTrue: (moment) => moment.steps.length === 0 && isSame(moment.before, moment.after),
  },
  {
    pattern: /^No message is held back$/,
    isTrue: (moment) => moment.move.kind === "deliver" && moment.before.held === null,
  },
  {
    pattern: /^You can hold back only one message at a time$/,
    isTrue: (moment) => "hold" in moment.move && moment.before.held !== null,
  },
  {
    pattern: /^No message came that this move could hold back$/,
    isTrue: (moment) => "hold" in moment.move && moment.after.held === null,
  },
  {
    pattern: /^(n\d) thinks that it leads, so it starts no election$/,
    isTrue: (moment, id) => nodeBefore(moment, id).role === "leader",
  },
  { pattern: /^(n\d) is not a leader$/, isTrue: (moment, id) => nodeAfter(moment, id).role !== "leader" },
  { pattern: /^(n\d) is not a candidate$/, isTrue: (moment, id) => nodeAfter(moment, id).role !== "candidate" },
  {
    pattern: /^(n\d) starts no election$/,
    isTrue: (moment, id) => nodeAfter(moment, id).currentTerm === nodeBefore(moment, id).currentTerm,
  },
  {
    pattern: /^(n\d) sends nothing to (n\d)$/,
    isTrue: (moment, id, other) => sentBy(moment, id).every(({ to }) => to !== other),
  },
  { pattern: /^(n\d) is not elected$/, isTrue: (moment, id) => nodeAfter(moment, id).role !== "leader" },
  { pattern: /^(n\d) has too few votes$/, isTrue: (moment, id) => nodeAfter(moment, id).role === "candidate" },
  {
    pattern: /^(n\d) cannot add servers now$/,
    isTrue: (moment, id) => moment.move.kind === "grow" && isSame(nodeBefore(moment, id), nodeAfter(moment, id)),
  },
  { pattern: /^(n\d) stops with an error: oops$/, isTrue: (moment, id) => serversInMove(moment).includes(id) },
  { pattern: /^Nothing changes, so the move does not count$/, isTrue: (moment) => isSame(moment.before, moment.after) },
]

const summaries: readonly SentenceCheck[] = [
  {
    pattern: /^You hold back (n\d)'s (reply|request) to (n\d)$/,
    isTrue: (moment, from, what, to) => {
      const { held } = moment.after
      if (moment.before.held !== null || held === null) return false

      const kind = held.type.endsWith("Response") ? "reply" : "request"
      return held.from === from && held.to === to && kind === what
    },
  },
  {
    pattern: /^No log changes$/,
    isTrue: (moment) => moment.after.nodes.every(({ id, log }) => isSame(log, nodeBefore(moment, id).log)),
  },
]

export const moveChecks: readonly SentenceCheck[] = [...nearMisses, ...failures, ...summaries]

/** The name of the entry after which a request's entries would go, in the log of its sender. */
function previousIn(moment: Moment): string | undefined {
  const request = received(moment, "AppendEntries")
  const entry = request && nodeBefore(moment, request.from).log.entries[request.prevLogIndex - 1]
  if (!entry || entry.term !== request.prevLogTerm) return undefined
  return typeof entry.command === "string" ? entry.command : `entry ${request.prevLogIndex}`
}

/** The request that the arriving reply answers, if that was in this move. */
function requestIn(moment: Moment) {
  const replyingStep = moment.steps.find(({ result }) => isSame(replyIn(result), moment.input))
  return replyingStep && messageOf(replyingStep)
}

/** The server that took the last step. */
const actor = (moment: Moment) => nodeAfter(moment, moment.steps.at(-1)?.result.state.id ?? "")

export const labelChecks: readonly SentenceCheck[] = [
  { pattern: /^Vote for me\?$/, isTrue: (moment) => moment.input?.type === "RequestVote" },
  { pattern: /^Do I still lead\?$/, isTrue: (moment) => moment.input?.type === "Confirm" },
  {
    pattern: /^Yes$/,
    isTrue: (moment) =>
      /^(RequestVote|Confirm)Response$/.test(moment.input?.type ?? "") &&
      agrees(messageOf(moment), requestIn(moment)) === true,
  },
  {
    pattern: /^No$/,
    isTrue: (moment) =>
      moment.input?.type.endsWith("Response") === true && agrees(messageOf(moment), requestIn(moment)) === false,
  },
  {
    pattern: /^No, it is term (\d+)$/,
    isTrue: (moment, term) =>
      received(moment, "AppendEntriesResponse")?.success === false && messageOf(moment)?.term === Number(term),
  },
  { pattern: /^Got it$/, isTrue: (moment) => received(moment, "AppendEntriesResponse")?.success === true },
  { pattern: /^I am the leader$/, isTrue: (moment) => received(moment, "AppendEntries")?.entries.length === 0 },
  { pattern: /^Do you have (.+)\?$/, isTrue: (moment, name) => previousIn(moment) === name },
  {
    pattern: /^(.+) is saved$/,
    isTrue: (moment, name) => {
      const request = received(moment, "AppendEntries")
      if (!request) return false

      return previousIn(moment)?.toLowerCase() === name.toLowerCase() && request.leaderCommit >= request.prevLogIndex
    },
  },
  { pattern: /^Add servers$/, isTrue: (moment) => moment.move.kind === "grow" && moment.input?.type === "propose" },
  {
    pattern: /^Add (\d+) entries$/,
    isTrue: (moment, count) => received(moment, "AppendEntries")?.entries.length === Number(count),
  },
  {
    pattern: /^Add (.+)$/,
    isTrue: (moment, names) => isSame(received(moment, "AppendEntries")?.entries.map(nameOf), parseList(names)),
  },
  {
    pattern: /^Write (\w)$/,
    isTrue: (moment, name) =>
      moment.move.kind === "write" && namesIn(nodeAfter(moment, moment.move.server)).at(-1) === name,
  },
  { pattern: /^Read$/, isTrue: (moment) => moment.move.kind === "read" && moment.input?.type === "propose" },
  {
    pattern: /^Saved: (.+)$/,
    isTrue: (moment, names) => {
      const node = actor(moment)
      return node.role === "leader" && parseList(names).every((name) => committedNames(node).includes(name))
    },
  },
  {
    pattern: /^Answer: (.+)$/,
    isTrue: (moment, names) =>
      hasEffect(moment, "readable") && isSame(committedNames(actor(moment)).filter(isWrite), parseList(names)),
  },
]
