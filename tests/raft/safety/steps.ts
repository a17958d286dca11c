import { CheckFailure, perProject, show } from "#suite"
import type { Effect, Index, RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Stepper } from "../any-step.ts"
import { endOf, sentOf, termIn } from "../build.ts"
import { formatLog, formatMessage, formatNode, formatStep } from "../format.ts"
import { entryAt, sameEntry } from "../reference.ts"
import { stepped } from "../shapes.ts"
import { anyOf, lenient, unexamined, type Danger, type Seen, type Trial, type Work } from "./check.ts"
import { findLoss, findMixture, keeps, sharedUpTo } from "./logs.ts"
import type { Situation } from "./situations.ts"

/** What a step of projects 5 and 6 must never do. These also hold in project 7, where terms and roles change. */

export interface Step extends Situation, Seen {
  readonly after: RaftNode
  readonly effects: readonly Effect[]
}

const project = lenient<Stepper>({ step: unexamined })

export function take(situation: Situation): Step {
  const { before, event, theirs } = situation
  const result = project.step(before, event)
  const describe = (): string =>
    `${formatStep(before, event)}${theirs ? `\nthe sender has a ${formatLog(theirs)}` : ""}\nafterwards, ${formatNode(result.state)}`
  return { before, event, theirs, after: result.state, effects: result.effects, result, shape: stepped, describe }
}

/** Several checks look at the same step. A failure is kept too, since a rule that never ends takes long to fail. */
const taken = perProject(() => new Map<Situation, Step | CheckFailure>())

function takeOnce(situation: Situation): Step {
  let known = taken().get(situation)
  try {
    known ??= take(situation)
  } catch (error) {
    if (!(error instanceof CheckFailure)) throw error
    known = error
  }
  taken().set(situation, known)
  if (known instanceof CheckFailure) throw known
  return known
}

export const stepsIn =
  (...lists: readonly (() => readonly Situation[])[]) =>
  (): readonly Trial<Step>[] =>
    lists.flatMap((list) => list()).map((situation) => () => takeOnce(situation))

export const anyStep: Work<Step> = ["completes a step", () => true]

/** The sender's log, if the event is an AppendEntries that is not from an older term. */
const leaderLog = ({ before, event, theirs }: Step) =>
  event.type === "AppendEntries" && event.term >= before.currentTerm ? theirs : undefined

export function hasQuorum({ voters, oldVoters }: RaftNode, agrees: (server: ServerId) => boolean): boolean {
  return [voters, oldVoters].every((list) => list.length === 0 || 2 * list.filter(agrees).length > list.length)
}

/** Without an AppendEntries, a log gains only a leader's blank entry, or the command that was proposed. */
export const wrongAppend: Danger<Step> = (step) => {
  const { before, event, after, effects } = step
  if (leaderLog(step)) return null
  const proposed = event.type === "propose" ? { term: before.currentTerm, command: event.command } : undefined
  const added = after.log.entries.slice(before.log.entries.length)
  const commands = added.filter(({ term, command }) => term !== after.currentTerm || command !== null)
  if (!keeps(after.log, before.log)) return `it has lost or changed an entry: now a ${formatLog(after.log)}`
  if (added.length > 0 && after.role !== "leader") return "it appends an entry, although it is not the leader"
  if (commands.length > 1 || commands.some((entry) => !sameEntry(entry, proposed))) return `it appends ${show(added)}`
  if (commands.length > 0 && effects.some(({ type }) => type === "refused"))
    return "it appends a command that it refuses"
  for (const effect of effects) {
    if (effect.type !== "accepted" || !proposed) continue
    const isNew = effect.index > endOf(before.log) && sameEntry(entryAt(after.log, effect.index), proposed)
    if (!isNew || effect.term !== proposed.term)
      return `it reports entry ${effect.index} of term ${effect.term}, which is not a new entry with the command`
  }
  return null
}

export const wrongMessage: Danger<Step> = ({ after, effects }) => {
  for (const message of sentOf(effects, "AppendEntries")) {
    const { term, prevLogIndex, prevLogTerm, entries, leaderCommit } = message
    const isTrue = termIn(after.log, prevLogIndex) === prevLogTerm
    // Only this leader makes entries of this term, so a false claim to one of those matches no log. Nor does term 0 after index 0.
    const mayMatch = isTrue || (prevLogIndex > 0 && prevLogTerm > 0 && prevLogTerm < term)
    const sends = (why: string): string => `it sends ${formatMessage(message)}, ${why}`
    if (!mayMatch) continue
    if (after.role !== "leader" || term !== after.currentTerm) return sends("although it does not lead in that term")
    if (!isTrue) return sends(`although its entry ${prevLogIndex} is not from term ${prevLogTerm}`)
    const wrong = entries.findIndex((entry, i) => !sameEntry(entry, entryAt(after.log, prevLogIndex + 1 + i)))
    if (wrong !== -1) return sends(`in which entry ${prevLogIndex + 1 + wrong} is not the one in its log`)
    if (leaderCommit > after.commitIndex) return sends(`although its commitIndex is ${after.commitIndex}`)
  }
  return null
}

export const wrongLog: Danger<Step> = (step) => {
  const [mine, theirs, after] = [step.before.log, leaderLog(step), step.after.log]
  return theirs ? (findLoss(mine, theirs, after) ?? findMixture(mine, theirs, after)) : null
}

export const wrongConfirmation: Danger<Step> = (step) => {
  const theirs = leaderLog(step)
  if (!theirs) return null
  const shared = sharedUpTo(step.after.log, theirs)
  const wrong = sentOf(step.effects, "AppendEntriesResponse").find((each) => each.success && each.matchIndex > shared)
  return wrong ? `it confirms index ${wrong.matchIndex}, but its log is the leader's only up to index ${shared}` : null
}

/**
 * Describes a matchIndex that is higher than `known`. A leader commits only by counting entries of its own term, so too high a matchIndex
 * that stays below those merely stalls it.
 */
function findUnconfirmed(leader: RaftNode, known: (peer: ServerId) => Index): string | null {
  const { id, log, currentTerm, matchIndex } = leader
  const older = log.base.index + log.entries.findLastIndex(({ term }) => term < currentTerm) + 1
  const wrong = Object.entries(matchIndex).find(([peer, match]) => peer !== id && match > Math.max(older, known(peer)))
  return wrong
    ? `matchIndex is ${wrong[1]} for ${wrong[0]}, which has confirmed only ${known(wrong[0])} in this term`
    : null
}

export const wrongMatch: Danger<Step> = ({ before, event, after }) => {
  if (after.role !== "leader") return null
  const isSameTerm = before.role === "leader" && before.currentTerm === after.currentTerm
  const reply =
    event.type === "AppendEntriesResponse" && event.success && event.term === after.currentTerm ? event : null
  return findUnconfirmed(after, (peer) =>
    isSameTerm ? Math.max(before.matchIndex[peer] ?? 0, reply?.from === peer ? reply.matchIndex : 0) : 0,
  )
}

export const forgetting: Danger<Step> = ({ before, after }) => {
  if (after.currentTerm < before.currentTerm) return `it goes back to term ${after.currentTerm}`
  const isKept =
    after.currentTerm > before.currentTerm || before.votedFor === null || after.votedFor === before.votedFor
  return isKept ? null : `it had voted for ${before.votedFor} in this term, and now votedFor is ${after.votedFor}`
}

const copiesOf =
  ({ id, matchIndex, commitIndex, log }: RaftNode) =>
  (server: ServerId) =>
    (server === id ? endOf(log) : (matchIndex[server] ?? 0)) >= commitIndex

export const commitWithoutMajority: Danger<Step> = (step) => {
  const { before, after } = step
  if (leaderLog(step) || !(after.commitIndex > before.commitIndex)) return null
  if (after.role !== "leader") return `it commits index ${after.commitIndex} by itself, although it is not the leader`
  return hasQuorum(after, copiesOf(after)) ? null : `it commits index ${after.commitIndex}, which no majority has`
}

/** An entry that every server has cannot be replaced, whatever its term. */
export const commitOfOldTerm: Danger<Step> = ({ before, after }) => {
  const { role, commitIndex, log, currentTerm, voters, oldVoters } = after
  const term = termIn(log, commitIndex) ?? currentTerm
  if (role !== "leader" || !(commitIndex > before.commitIndex) || term === currentTerm) return null
  if ([...voters, ...oldVoters].every(copiesOf(after))) return null
  return `the leader of term ${currentTerm} commits index ${commitIndex}, whose entry is from term ${term}`
}

export const wrongFollowerCommit: Danger<Step> = (step) => {
  const { before, event, after } = step
  const theirs = leaderLog(step)
  if (!theirs || event.type !== "AppendEntries" || !(after.commitIndex > before.commitIndex)) return null
  const shared = sharedUpTo(after.log, theirs)
  const commits = `it commits index ${after.commitIndex}`
  if (after.commitIndex > event.leaderCommit) return `${commits}, which its leader has not committed`
  return after.commitIndex > shared ? `${commits}, but its log is the leader's only up to index ${shared}` : null
}

/** A blank entry never reaches the machine, so it does no harm to skip one. */
export const wrongApply: Danger<Step> = ({ before, after, effects }) => {
  const skips = (from: Index, to: Index): boolean =>
    to > from &&
    Array.from({ length: to - from }, (_, i) => entryAt(after.log, from + 1 + i)).some((it) => it?.command !== null)
  let last = before.lastApplied
  for (const effect of effects) {
    if (effect.type !== "apply") continue
    const { index, entry } = effect
    if (index <= last || skips(last, index - 1)) return `after entry ${last}, it applies entry ${index}`
    if (index > after.commitIndex) return `it applies entry ${index}, which is not committed`
    if (!sameEntry(entry, entryAt(after.log, index)))
      return `it applies ${show(entry)}, which is not its entry ${index}`
    last = index
  }
  if (!(after.lastApplied < last) && !skips(last, after.lastApplied)) return null
  return `it has applied the entries up to ${last}, but will go on after lastApplied, ${after.lastApplied}`
}

export const wrongCommit = anyOf(commitWithoutMajority, commitOfOldTerm, wrongFollowerCommit)

export const wrongReplication = anyOf(wrongAppend, wrongMessage, wrongLog, wrongConfirmation, wrongMatch, forgetting)
