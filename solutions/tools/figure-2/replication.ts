// Checks a step against the rules for log replication (section 5.3). The numbers passed to `breach` and its helpers are
// those of the rules in project 5's spec. `observe.ts` explains `during` and the other fields of a step.

import { isDeepStrictEqual as same } from "node:util"
import type {
  AppendEntries,
  AppendEntriesResponse,
  Effect,
  Entry,
  Index,
  RaftNode,
  ServerId,
} from "../../../projects/03-planning/contract.ts"
import { sameEntry } from "../../../projects/08-testing/given/entries.ts"
import { lastIndex } from "../../08-testing/log.ts"
import { formatLog } from "../../08-testing/format.ts"
import { formatMessage } from "../../08-testing/optional/format-steps.ts"
import { lastNew, others, type Observed } from "./observe.ts"
import { breachIn, formatSent, receivers, sent, type Breach, type Rule } from "./rule.ts"

const breach = breachIn(5)

const maxEntries = 100

export const replicationRules: readonly Rule[] = [
  changesLog,
  answersProposal,
  answersLeader,
  knowsLeader,
  sendsHeartbeats,
  boundsMessages,
  recordsMatchIndex,
  forEachFollower(nextIndexStaysAboveMatch),
  forEachFollower(nextIndexSkipsNothing),
  forEachFollower(nextIndexMovesBackForReason),
  forEachFollower(refusalMovesNextIndexBack),
]

/** A leader appends commands, and a follower copies the leader's log. */
function changesLog({ during, event, after, wins, fromLeader, merged }: Observed): Breach | null {
  const { entries } = during.log
  if (during.role === "leader" && event?.type === "propose") {
    return compareLog([8], after, [...entries, { term: during.currentTerm, command: event.command }])
  }
  if (fromLeader) return compareLog([16], after, merged ?? entries)

  // A new leader may append a no-op entry (section 8).
  const addsNoOp = wins && sameEntries(after.log.entries, [...entries, { term: after.currentTerm, command: null }])
  if (addsNoOp) return null

  if (event?.type === "propose") return compareLog([9], after, entries)
  return compareLog(event?.type === "AppendEntries" ? [18] : [20], after, entries)
}

function compareLog(rules: readonly number[], { log }: RaftNode, entries: readonly Entry[]): Breach | null {
  if (sameEntries(log.entries, entries)) return null

  const expected = formatLog({ ...log, entries })
  const got = formatLog(log)
  if (expected !== got) return breach(rules, expected, got)

  const at = entries.findIndex((entry, i) => !sameEntry(entry, log.entries[i]))
  const formatEntry = (entry?: Entry) => `entry ${String(log.base.index + 1 + at)} is ${JSON.stringify(entry)}`
  return breach(rules, formatEntry(entries[at]), formatEntry(log.entries[at]))
}

/** A leader accepts commands, and other servers redirect to the leader. */
function answersProposal({ during, event, after, effects }: Observed): Breach | null {
  const answers = effects.filter(({ type }) => type === "accepted" || type === "refused")
  const [answer] = answers
  const differsFrom = (rule: number, expected: readonly Effect[]): Breach =>
    breach([rule], `these answers to proposals: ${JSON.stringify(expected)}`, JSON.stringify(answers))

  if (event?.type !== "propose") return answer ? differsFrom(8, []) : null

  if (during.role !== "leader") {
    const isRefused = answers.length === 1 && answer?.type === "refused" && answer.leader === during.leader
    return isRefused ? null : differsFrom(9, [{ type: "refused", leader: during.leader }])
  }

  const index = lastIndex(after.log)
  const term = after.currentTerm
  const isAccepted =
    answers.length === 1 && answer?.type === "accepted" && answer.index === index && answer.term === term
  return isAccepted ? null : differsFrom(8, [{ type: "accepted", index, term }])
}

/** A follower's reply says whether the message matches its log, and up to which index. */
function answersLeader({ during, messages, fromLeader, merged }: Observed): Breach | null {
  const answers = sent(messages, "AppendEntriesResponse")
  if (!fromLeader) {
    const confirmation = answers.find(({ success }) => success)
    return confirmation ? breach([18], "no reply with success", formatMessage(confirmation)) : null
  }

  const success = merged !== null
  const wrong = answers.find((answer) => answer.to !== fromLeader.from || answer.success !== success)
  if (answers.length === 0 || wrong) {
    const got = wrong ? `a reply to ${wrong.to} with success ${String(wrong.success)}` : "no reply"
    return breach([16], `a reply to ${fromLeader.from} with success ${String(success)}`, got)
  }

  // A follower may also report its commitIndex, since every leader has the committed entries.
  const proven = success ? lastNew(fromLeader) : 0
  const allowed = success ? [proven, Math.max(proven, during.commitIndex)] : [proven]
  const untrue = answers.find(({ matchIndex }) => !allowed.includes(matchIndex))
  if (!untrue) return null
  return breach([19], `a reply with matchIndex ${String(proven)}`, `matchIndex ${String(untrue.matchIndex)}`)
}

/** A leader's message tells a server who the leader is. */
function knowsLeader({ during, after, startsElection, fromLeader }: Observed): Breach | null {
  const compare = (rule: number, leader: ServerId | null): Breach | null =>
    after.leader === leader ? null : breach([rule], `leader ${String(leader)}`, `leader ${String(after.leader)}`)

  if (after.role === "leader") return compare(during.role === "leader" ? 18 : 1, after.id)
  if (fromLeader) return compare(17, fromLeader.from)
  return compare(20, startsElection ? null : during.leader)
}

/** A leader sends AppendEntries to all other servers when it is elected, and on every heartbeat. */
function sendsHeartbeats({ during, event, after, effects, messages, wins }: Observed): Breach | null {
  const isDue = after.role === "leader" && (wins || event?.type === "heartbeatTimeout")
  if (after.role === "leader" && !isDue) return null

  const reached = receivers(messages, "AppendEntries")
  const differs = (rule: number, expected: string): Breach =>
    breach([rule], expected, formatSent("AppendEntries", reached))

  if (!isDue) return reached.length === 0 ? null : differs(5, `no AppendEntries from a ${after.role}`)
  if (wins) {
    const all = others(during).toSorted()
    return same(reached, all) ? null : differs(4, formatSent("AppendEntries", all))
  }

  const needSnapshots = effects.filter((effect) => effect.type === "needSnapshot").map(({ to }) => to)
  for (const [peer, next] of peersIn(during.nextIndex, during)) {
    if (next > during.log.base.index) {
      if (!reached.includes(peer)) return differs(5, `AppendEntries to ${peer}`)
    } else if (!needSnapshots.includes(peer)) {
      return breach([7], `needSnapshot to ${peer}`, formatSent("needSnapshot", needSnapshots))
    }
  }
  return null
}

function boundsMessages({ messages }: Observed): Breach | null {
  const large = sent(messages, "AppendEntries").find(({ entries }) => entries.length > maxEntries)
  if (!large) return null

  const got = `${String(large.entries.length)} entries to ${large.to}`
  return breach([3], `at most ${String(maxEntries)} entries in a message`, got)
}

/** matchIndex is the highest index that the follower has confirmed. */
function recordsMatchIndex({ during, after, reply }: Observed): Breach | null {
  if (after.role !== "leader") return null

  const known = peersIn(during.matchIndex, during)
  const kept = peersIn(after.matchIndex, after)
  if (kept.length !== known.length) {
    const formatPeers = (peers: typeof known): string => `a matchIndex for ${peers.map(([peer]) => peer).join(" ")}`
    return breach(reply ? [10, 14] : [20], formatPeers(known), formatPeers(kept))
  }

  for (const [peer, match] of known) {
    const confirms = reply?.success && reply.from === peer
    const expected = confirms ? Math.max(match, reply.matchIndex) : match
    if (after.matchIndex[peer] === expected) continue

    const got = `matchIndex ${String(after.matchIndex[peer])}`
    return breach(rulesForReply(reply, peer, match), `matchIndex ${String(expected)} for ${peer}`, got)
  }
  return null
}

/** The rule that says what an event does to a follower's matchIndex. */
function rulesForReply(reply: AppendEntriesResponse | null, peer: ServerId, match: Index): readonly number[] {
  if (!reply) return [20]
  if (!reply.success) return [11]
  return reply.from === peer && reply.matchIndex < match ? [12] : [10]
}

/** What one step of a leader did about one follower. */
interface Progress {
  readonly peer: ServerId
  /** The follower's nextIndex before the step. */
  readonly oldNext: Index
  /** Its nextIndex and matchIndex after the step. */
  readonly next: Index
  readonly match: Index
  /** The messages that the step sent to it. */
  readonly requests: readonly AppendEntries[]
  /** The step's event, if that is a reply from this follower. */
  readonly reply: AppendEntriesResponse | null
}

function forEachFollower(rule: (progress: Progress, step: Observed) => Breach | null): Rule {
  return (step) => {
    const { during, after, messages, reply } = step
    if (after.role !== "leader") return null

    for (const [peer, match] of peersIn(after.matchIndex, after)) {
      const requests = sent(messages, "AppendEntries").filter(({ to }) => to === peer)
      const oldNext = during.nextIndex[peer] ?? 0
      const next = after.nextIndex[peer] ?? 0
      const broken = rule({ peer, oldNext, next, match, requests, reply: reply?.from === peer ? reply : null }, step)
      if (broken) return broken
    }
    return null
  }
}

function wrongNextIndex(rules: readonly number[], { peer, next }: Progress, bound: string, index: Index): Breach {
  return breach(rules, `a nextIndex ${bound} ${String(index)} for ${peer}`, `nextIndex ${String(next)}`)
}

function nextIndexStaysAboveMatch(progress: Progress): Breach | null {
  const { next, match, reply } = progress
  return next > match ? null : wrongNextIndex(reply?.success ? [10, 13] : [13], progress, "above matchIndex", match)
}

/** nextIndex moves forward only past entries that the follower has confirmed, or that are sent in this step. */
function nextIndexSkipsNothing(progress: Progress): Breach | null {
  const { next, oldNext, match, requests } = progress
  const afterSent = requests.map((message) => lastNew(message) + 1)
  const highest = Math.max(oldNext, match + 1, ...afterSent)
  return next <= highest ? null : wrongNextIndex([10], progress, "of at most", highest)
}

/** nextIndex moves back only after that follower's reply, or with a heartbeat, which may send entries again. */
function nextIndexMovesBackForReason(progress: Progress, { event }: Observed): Breach | null {
  const { next, oldNext, reply } = progress
  if (reply !== null || next >= oldNext || event?.type === "heartbeatTimeout") return null
  return wrongNextIndex([10, 11], progress, "that stays at", oldNext)
}

function refusalMovesNextIndexBack(progress: Progress): Breach | null {
  const { next, oldNext, match, requests, reply } = progress
  const isLate = oldNext === match + 1 // a stale refusal of entries that the follower has since accepted
  if (!reply || reply.success || isLate) return null

  // A leader that retries at once may already have moved nextIndex forward again.
  const retriedFrom = requests.map(({ prevLogIndex }) => prevLogIndex + 1)
  return Math.min(next, ...retriedFrom) < oldNext ? null : wrongNextIndex([11], progress, "below", oldNext)
}

function sameEntries(a: readonly Entry[], b: readonly Entry[]): boolean {
  return a === b || (a.length === b.length && a.every((entry, i) => sameEntry(entry, b[i])))
}

/** A leader's `nextIndex` or `matchIndex` for the other servers. The leader's own value, if any, is omitted. */
function peersIn(indexes: RaftNode["nextIndex"], { id }: RaftNode): readonly [ServerId, Index][] {
  return Object.entries(indexes).filter(([peer]) => peer !== id)
}
