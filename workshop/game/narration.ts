/** Says what happened in a move. Every sentence is read from the servers' states and messages, never from the level. */
import type { RaftNode } from "../../projects/03-planning/contract.ts"
import { formatList } from "../lib/text/list.ts"
import { commonPrefixLength } from "../raft/scenes/action-tree.ts"
import { entryAt, lastIndexOf } from "../raft/scenes/replay.ts"
import { isYes, type AnyMessage } from "../raft/scenes/scene.ts"
import type { Failure, Played, Step } from "./play.ts"
import { isReply, nodeIn, replyTo, writesIn, type Position } from "./position.ts"
import {
  copiesOf,
  describeRefusal,
  describeUncounted,
  describeUnsaved,
  describeWaiting,
  majorityOf,
} from "./reasons.ts"
import { describeMismatch, entryName, entryNames } from "../raft/scenes/replies.ts"

/**
 * The sentences on one step.
 * @param earlier  the position before it
 */
export function describeStep(step: Step, earlier: Position): readonly string[] {
  return [
    describeRestart(step),
    describeAnswer(step),
    describeRole(step),
    describeLog(step),
    describeMembers(step),
    ...describeSaved(step, earlier),
    ...describeReads(step, earlier),
  ].flatMap((clause) => (clause === null ? [] : [`${clause}.`]))
}

function describeRestart({ input, before, result: { state } }: Step): string | null {
  if (input.type !== "restart") return null
  const { id, currentTerm, votedFor } = state
  const vote = votedFor === null ? "no vote" : `its vote for ${votedFor === id ? "itself" : votedFor}`
  const forgets = before.commitIndex > state.commitIndex ? ", but no longer knows what is saved" : ""
  return `${id} restarts as a follower in term ${currentTerm}, with its log and ${vote}${forgets}`
}

function describeAnswer({ input, before, result }: Step): string | null {
  if (!("from" in input) || isReply(input)) return null
  const reply = replyTo(input, result)
  // Unlike entries, a read's question from an older term gets no refusal in our Raft. Either is correct.
  if (!reply && input.type.startsWith("Confirm")) {
    return `${before.id} does not confirm: it is in term ${before.currentTerm}`
  }
  if (!reply) return `${before.id} does not reply`
  if (!isYes(reply)) return result.state.currentTerm < before.currentTerm ? null : describeRefusal(before, input)
  if (input.type === "RequestVote") return `${before.id} votes for ${input.from}`
  const mismatch = describeMismatch(before, input)
  return mismatch === null ? null : `${before.id} says yes, although ${mismatch}`
}

function describeRole({ input, before, result: { state } }: Step): string | null {
  const { id, role, currentTerm, votesGranted, voters, oldVoters } = state
  if (input.type === "restart") return null
  const stops = role !== "leader" && before.role === "leader" ? ", and stops leading" : ""
  if (currentTerm < before.currentTerm) return `${id} goes back to term ${currentTerm}${stops}`
  if (role === "candidate" && currentTerm > before.currentTerm) {
    return `${id} starts an election for term ${currentTerm}, and votes for itself`
  }
  if (role === "leader" && before.role !== "leader") return `${id} has won the election, and leads term ${currentTerm}`
  if (stops !== "") return `${id} hears of term ${currentTerm}${stops}`
  if (role === "follower" && before.role === "candidate") return `${id} gives up its election`
  if (input.type !== "RequestVoteResponse" || !input.voteGranted) return null
  if (votesGranted.length === before.votesGranted.length) {
    return role === "leader" && input.term === currentTerm ? null : describeUncounted(before, input)
  }
  const old = oldVoters.length === 0 ? "" : `, including a majority of the old ${oldVoters.length}`
  return `${id} counts ${votesGranted.length} votes, and needs ${majorityOf(state)} of ${voters.length}${old}`
}

function describeLog({ before, result: { state } }: Step): string | null {
  const keys = ({ log }: RaftNode): readonly string[] => log.entries.map((entry) => JSON.stringify(entry))
  const kept = commonPrefixLength(keys(before), keys(state))
  const removed = entryNames(before.log.entries.slice(kept))
  const added = entryNames(state.log.entries.slice(kept))
  if (removed === "") return added === "" ? null : `${state.id} adds ${added} to its log`
  return added === "" ? `${state.id} deletes ${removed}` : `${state.id} replaces ${removed} with ${added}`
}

function describeMembers({ before, result: { state } }: Step): string | null {
  const { id, role, voters, oldVoters, nextIndex } = state
  if (role !== "leader") return null
  if (voters.length !== before.voters.length || oldVoters.length !== before.oldVoters.length) {
    const old = oldVoters.length === 0 ? "" : `, and also a majority of the old ${oldVoters.length}`
    return `${id} now needs ${majorityOf(state)} of ${voters.length} servers${old}`
  }
  const newcomers = Object.keys(nextIndex).filter((each) => !voters.includes(each) && !(each in before.nextIndex))
  return newcomers.length === 0 ? null : `${id} will make ${formatList(newcomers)} members once they have its log`
}

function describeSaved({ result: { state, effects }, after }: Step, earlier: Position): readonly string[] {
  const applied = writesIn(effects.flatMap((effect) => (effect.type === "apply" ? [effect.entry] : [])))
  const first = writesIn(after.saved.slice(earlier.saved.length).map(({ entry }) => entry))
  const known = applied.filter((write) => !first.includes(write))
  const saved = (writes: readonly string[]): string => `${formatList(writes)} ${writes.length > 1 ? "are" : "is"} saved`
  return [
    ...(known.length > 0 ? [`${state.id} learns that ${saved(known)}`] : []),
    ...(first.length > 0 ? [`${state.id} ${state.role === "leader" ? "says" : "believes"} that ${saved(first)}`] : []),
  ]
}

function describeReads({ result: { state, effects }, after }: Step, earlier: Position): readonly string[] {
  const answers = after.reads.flatMap(({ answer }, i) => (answer && !earlier.reads[i]?.answer ? [answer] : []))
  return [
    ...answers.map(
      (answer) => `${state.id} answers the read with ${answer.length === 0 ? "an empty list" : formatList(answer)}`,
    ),
    ...(effects.some(({ type }) => type === "notReadable") ? [`${state.id} turns the read away`] : []),
  ]
}

/** The sentences on the position after a move: what is held, and what a leader still waits for. */
export function describeOutcome({ move, before, after, steps }: Played): readonly string[] {
  if (after.held && !before.held) {
    return [`You hold back ${after.held.from}'s ${isReply(after.held) ? "reply" : "request"} to ${after.held.to}.`]
  }
  const leader = "server" in move ? nodeIn(after, move.server) : steps.at(-1)?.result.state
  if (leader?.role !== "leader") return []
  if (move.kind === "read") return after.reads.at(-1)?.answer === null ? [`${describeWaiting(leader)}.`] : []
  if (move.kind !== "write" && move.kind !== "copy" && move.kind !== "deliver") return []
  // A player expects the write with the most copies to be saved next.
  const waiting = leader.log.entries
    .map((entry, i) => ({ entry, index: i + 1 }))
    .filter(({ entry, index }) => typeof entry.command === "string" && index > leader.commitIndex)
    .filter(({ entry }) => !after.saved.some((each) => each.entry.command === entry.command))
  const next =
    move.kind === "write"
      ? waiting.at(-1)
      : (waiting.findLast(({ index }) => copiesOf(leader, index) >= majorityOf(leader)) ?? waiting[0])
  return next ? [`${describeUnsaved(leader, next.index, next.entry)}.`] : []
}

export function describeFailure(failure: Failure, after: Position): string {
  switch (failure.kind) {
    case "no such server":
      return `There are only the servers ${formatList(after.nodes.map(({ id }) => id))}.`
    case "named twice":
      return "The move names a server twice."
    case "not in this level":
      return "This level does not have that move."
    case "nothing held":
      return "No message is held back."
    case "already holding":
      return "You can hold back only one message at a time."
    case "nothing to hold":
      return "No message came that this move could hold back."
    case "leads":
      return `${failure.server} thinks that it leads, so it starts no election.`
    case "not leader":
      return `${failure.server} is not a leader.`
    case "not candidate":
      return `${failure.server} is not a candidate.`
    case "not member":
      return `${failure.server} starts no election.`
    case "unknown to":
      return `${failure.server} sends nothing to ${failure.other}.`
    case "no vote":
      return `${failure.server} is not elected.`
    case "too few votes":
      return `${failure.server} has too few votes.`
    case "no change of members":
      return `${failure.server} cannot add servers now.`
    case "throws":
      return `${failure.server} stops with an error: ${failure.error}`
  }
}

/**
 * A few words for a message on its way.
 * @param position  before it arrives
 */
export function formatMessage(message: AnyMessage, position: Position): string {
  switch (message.type) {
    case "RequestVote":
      return "Vote for me?"
    case "AppendEntries":
      return formatRequest(message, position)
    case "AppendEntriesResponse":
      if (message.success) return "Got it"
      return message.term > nodeIn(position, message.to).currentTerm ? `No, it is term ${message.term}` : "No"
    case "Confirm":
      return "Do I still lead?"
    case "ConfirmResponse":
      return "Yes"
    default:
      return isYes(message) ? "Yes" : "No"
  }
}

function formatRequest(message: Extract<AnyMessage, { type: "AppendEntries" }>, position: Position): string {
  const { from, to, entries, prevLogIndex, prevLogTerm, leaderCommit } = message
  if (entries.length > 0) return `Add ${entries.length > 2 ? `${entries.length} entries` : entryNames(entries)}`
  const previous = entryAt(nodeIn(position, from).log, prevLogIndex)
  if (previous?.term !== prevLogTerm) return "I am the leader"
  const { log, commitIndex } = nodeIn(position, to)
  const name = typeof previous.command === "string" ? entryName(previous) : `entry ${prevLogIndex}`
  const isNews = leaderCommit >= prevLogIndex && commitIndex < prevLogIndex && prevLogIndex <= lastIndexOf(log)
  return isNews && entryAt(log, prevLogIndex)?.term === prevLogTerm
    ? `${name[0]?.toUpperCase() ?? ""}${name.slice(1)} is saved`
    : `Do you have ${name}?`
}
