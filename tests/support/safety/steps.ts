/**
 * The safety violations that a single step of project 5 or 6 can commit. Project 7's safety tests look for them too.
 * Each `ViolationFinder` here returns a description of what the step did wrong, or `null` if the step is safe. A finder
 * tolerates a step that is wrong but cannot lose or corrupt data: see `safety-test.ts`.
 */
import { show } from "#suite"
import type { Index, ServerId } from "../../../projects/03-planning/contract.ts"
import { sentOfType } from "../raft/build.ts"
import { entryAt, lastIndex, sameEntry, termAt } from "../reference.ts"
import { formatLog, formatMessage } from "../raft/format.ts"
import { changedInPlace } from "./mutated-arguments.ts"
import { anyOf, type ViolationFinder, type MinimumProgress } from "./safety-test.ts"
import { findLostEntry, findMixedLog, startsWith, sharedUpTo } from "./logs.ts"
import { everyVoter, hasQuorum } from "./members.ts"
import type { WatchedStep } from "./watched-server.ts"

export const anyStep: MinimumProgress<WatchedStep> = { description: "completes a step", isDone: () => true }

/** The sender's log, if the event is an AppendEntries whose term is not stale. */
const leaderLog = ({ before, event, server }: WatchedStep) =>
  event.type === "AppendEntries" && event.term >= before.currentTerm
    ? server.receivedIn(event.term).leader?.log
    : undefined

/**
 * Finds a wrong change to the log in a step that handles no AppendEntries from a current leader. In such a step, only a
 * leader may append, and only no-op entries or the command that was just proposed. An `accepted` effect must name the
 * new entry.
 */
export const wrongAppend: ViolationFinder<WatchedStep> = (step) => {
  const { before, event, after, effects } = step
  if (leaderLog(step)) return null

  const proposed = event.type === "propose" ? { term: before.currentTerm, command: event.command } : undefined
  const added = after.log.entries.slice(before.log.entries.length)
  const commands = added.filter(({ term, command }) => term !== after.currentTerm || command !== null)

  if (!startsWith(after.log, before.log)) return `it has lost or changed an entry: now the ${formatLog(after.log)}`
  if (added.length > 0 && after.role !== "leader") return "it appends an entry, although it is not the leader"
  if (commands.length > 1 || commands.some((entry) => !sameEntry(entry, proposed))) return `it appends ${show(added)}`
  if (commands.length > 0 && effects.some(({ type }) => type === "refused")) {
    return "it appends a command that it refuses"
  }

  for (const effect of effects) {
    if (effect.type !== "accepted" || !proposed) continue
    const isNew = effect.index > lastIndex(before.log) && sameEntry(entryAt(after.log, effect.index), proposed)
    if (!isNew || effect.term !== proposed.term) {
      return `it reports entry ${effect.index} of term ${effect.term}, which is not a new entry with the command`
    }
  }
  return null
}

/**
 * Finds an AppendEntries that contradicts its sender's role, term, log or commitIndex. A message that every follower
 * would refuse is harmless, and is skipped.
 */
export const wrongMessage: ViolationFinder<WatchedStep> = ({ after, effects }) => {
  for (const message of sentOfType(effects, "AppendEntries")) {
    const { term, prevLogIndex, prevLogTerm, entries, leaderCommit } = message
    const isPrevLogRight = termAt(after.log, prevLogIndex) === prevLogTerm
    // A wrong prevLogTerm is dangerous only if some follower's log could match it. That is impossible if prevLogTerm is
    // the leader's own term, because the leader has every entry of that term. It is also impossible for term 0 at an
    // index above 0.
    const couldFitAnotherLog =
      prevLogIndex > 0 ? prevLogTerm > 0 && prevLogTerm < term : prevLogTerm === 0 && entries.length > 0
    if (!isPrevLogRight && !couldFitAnotherLog) continue

    const sends = (why: string): string => `it sends ${formatMessage(message)}, ${why}`
    if (after.role !== "leader" || term !== after.currentTerm) return sends("although it does not lead in that term")
    if (!isPrevLogRight) return sends(`although its entry ${prevLogIndex} is not from term ${prevLogTerm}`)

    const wrong = entries.findIndex((entry, i) => !sameEntry(entry, entryAt(after.log, prevLogIndex + 1 + i)))
    if (wrong !== -1) return sends(`in which entry ${prevLogIndex + 1 + wrong} is not the one in its log`)
    if (leaderCommit > after.commitIndex) return sends(`although its commitIndex is ${after.commitIndex}`)
  }
  return null
}

/** Finds a follower that, on an AppendEntries, loses an entry which its leader has, or mixes two leaders' entries. */
export const wrongLog: ViolationFinder<WatchedStep> = (step) => {
  const before = step.before.log
  const senderLog = leaderLog(step)
  const after = step.after.log
  if (!senderLog || after === before) return null

  return findLostEntry(before, senderLog, after) ?? findMixedLog(before, senderLog, after)
}

/**
 * Finds a successful reply that confirms entries which the follower does not have, or that names another server as its
 * sender. A reply that does not go to the leader of its term is harmless, and is skipped.
 */
export const wrongConfirmation: ViolationFinder<WatchedStep> = ({ after, effects, server }) => {
  for (const { success, matchIndex, term, from, to } of sentOfType(effects, "AppendEntriesResponse")) {
    const { leader } = server.receivedIn(term)
    if (!success || leader?.id !== to || from === to) continue
    if (from !== server.id) return `it confirms index ${matchIndex} in the name of ${from}`

    const shared = sharedUpTo(after.log, leader.log)
    if (matchIndex > shared) {
      return `it confirms index ${matchIndex}, but its log is the leader's only up to index ${shared}`
    }
  }
  return null
}

/**
 * The highest index that `peer` has really confirmed to the leader in this term. The leader itself has its whole log.
 */
const confirmedBy = ({ after, server }: WatchedStep, peer: ServerId): Index =>
  peer === server.id ? lastIndex(after.log) : (server.receivedIn(after.currentTerm).confirmed.get(peer) ?? 0)

/**
 * Finds a leader whose matchIndex for a follower is higher than what that follower has confirmed in this term. This is
 * a violation only if the matchIndex reaches beyond the entries of earlier terms. A leader never commits those by
 * counting copies, so a wrong matchIndex among them can only stall replication.
 */
export const unconfirmedMatchIndex: ViolationFinder<WatchedStep> = (step) => {
  const { id, role, log, currentTerm, matchIndex } = step.after
  if (role !== "leader") return null

  for (const [peer, match] of Object.entries(matchIndex)) {
    if (peer === id || match <= confirmedBy(step, peer)) continue

    const lastOfOlderTerms = log.base.index + log.entries.findLastIndex(({ term }) => term < currentTerm) + 1
    if (match > lastOfOlderTerms) {
      return `matchIndex is ${match} for ${peer}, which has confirmed only ${confirmedBy(step, peer)} in this term`
    }
  }
  return null
}

/** Whether `candidate` is known to have won the server's current term. A vote for it can no longer elect anybody. */
export const isWinner = ({ after, server }: WatchedStep, candidate: ServerId | null): boolean =>
  candidate === server.receivedIn(after.currentTerm).leader?.id

/**
 * The vote that the server gave before this step, and that may still count towards a winner of its current term. A
 * candidate that becomes a follower has no such vote, because only the candidate itself counted its own.
 */
export function bindingVote({ before, after }: WatchedStep): ServerId | null {
  const concedes = before.role === "candidate" && after.role === "follower"
  return after.currentTerm > before.currentTerm || concedes ? null : before.votedFor
}

/**
 * Finds a server that lowers its term, or that withdraws or changes a binding vote. Changing it to the winner of the
 * term is harmless, because the server still refuses every other candidate.
 */
export const forgottenTermOrVote: ViolationFinder<WatchedStep> = (step) => {
  const { before, after } = step
  if (after.currentTerm < before.currentTerm) return `it goes back to term ${after.currentTerm}`

  const vote = bindingVote(step)
  if (vote === null || after.votedFor === vote || isWinner(step, after.votedFor)) return null
  return `it had voted for ${vote} in this term, and now votedFor is ${after.votedFor}`
}

/** Whether the server commits an entry that no leader has committed so far. */
const isFirstToCommit = ({ before, after, server }: WatchedStep): boolean =>
  after.commitIndex > before.commitIndex && after.commitIndex > server.history.committedIn(after.log)

/** Returns a predicate: whether a server has confirmed the entry at the leader's new commitIndex. */
const hasCopy = (step: WatchedStep) => (peer: ServerId) => confirmedBy(step, peer) >= step.after.commitIndex

/**
 * Finds a server that commits an entry on its own authority, although it is not the leader or no quorum has the entry.
 */
export const commitWithoutMajority: ViolationFinder<WatchedStep> = (step) => {
  const { after, server } = step
  if (leaderLog(step) || !isFirstToCommit(step)) return null
  if (after.role !== "leader") return `it commits index ${after.commitIndex} by itself, although it is not the leader`
  if (hasQuorum(server.members, hasCopy(step))) return null

  return `it commits index ${after.commitIndex}, which no majority has`
}

/**
 * Finds a leader that commits an entry of an earlier term by counting copies (Figure 8). The entry can be lost only if
 * some voter lacks it, and if there is a term between the entry's and the leader's, in which a rival could have written
 * another entry. Without both, the step is not reported.
 */
export const commitOfOldTerm: ViolationFinder<WatchedStep> = (step) => {
  const { role, commitIndex, log, currentTerm } = step.after
  const term = termAt(log, commitIndex) ?? currentTerm
  if (role !== "leader" || term >= currentTerm - 1 || !isFirstToCommit(step)) return null
  if (everyVoter(step.server.members).every(hasCopy(step))) return null

  return `the leader of term ${currentTerm} commits index ${commitIndex}, whose entry is from term ${term}`
}

/** Finds a follower that, on an AppendEntries, commits an entry which is not safely committed. */
export const wrongFollowerCommit: ViolationFinder<WatchedStep> = (step) => {
  const { commitIndex, log, currentTerm } = step.after
  const senderLog = leaderLog(step)
  if (!senderLog || !isFirstToCommit(step)) return null

  const shared = sharedUpTo(log, senderLog)
  // In a small cluster, the follower and its leader are a quorum by themselves. An entry of the current term that both
  // have is then safe to commit, even if the leader has not committed it yet.
  const holders = [step.server.id, step.server.receivedIn(currentTerm).leader?.id]
  const isOnMajority = commitIndex <= shared && hasQuorum(step.server.members, (id) => holders.includes(id))
  if (isOnMajority && termAt(log, commitIndex) === currentTerm) return null

  const why =
    commitIndex > shared
      ? `but its log is the leader's only up to index ${shared}`
      : "which its leader has not committed"
  return `it commits index ${commitIndex}, ${why}`
}

/**
 * Finds a server that applies an entry twice, out of order, uncommitted or changed, or that skips one. Skipping a no-op
 * entry is safe, because such an entry never reaches the state machine.
 */
export const wrongApply: ViolationFinder<WatchedStep> = ({ before, after, effects }) => {
  const skipsCommand = (from: Index, to: Index): boolean => {
    for (let index = from + 1; index <= to; index++) {
      if (entryAt(after.log, index)?.command !== null) return true
    }
    return false
  }

  let last = before.lastApplied
  for (const effect of effects) {
    if (effect.type !== "apply") continue

    const { index, entry } = effect
    if (index <= last || skipsCommand(last, index - 1)) return `after entry ${last}, it applies entry ${index}`
    if (index > after.commitIndex) return `it applies entry ${index}, which is not committed`
    if (!sameEntry(entry, entryAt(after.log, index))) {
      return `it applies ${show(entry)}, which is not its entry ${index}`
    }
    last = index
  }

  const willRepeat = after.lastApplied < last
  if (!willRepeat && !skipsCommand(last, after.lastApplied)) return null
  return `it has applied the entries up to ${last}, but will go on after lastApplied, ${after.lastApplied}`
}

/** Finds any unsafe commit, by a leader or a follower. */
export const wrongCommit = anyOf(commitWithoutMajority, commitOfOldTerm, wrongFollowerCommit)

/** Finds any violation of log replication (project 5). */
export const wrongReplication = anyOf(
  wrongAppend,
  wrongMessage,
  wrongLog,
  wrongConfirmation,
  unconfirmedMatchIndex,
  forgottenTermOrVote,
  changedInPlace,
)
