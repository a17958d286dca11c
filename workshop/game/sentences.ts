/**
 * Writes the sentences that tell the player what happened in a move. They are derived only from the servers' states and
 * messages. This code does not know which level is played, so it describes what a flawed Raft really did.
 */
import type { RaftNode } from "../../projects/03-planning/contract.ts"
import { capitalize } from "../lib/text/capitalize.ts"
import { formatList } from "../lib/text/list.ts"
import { entryAt, majorityOf } from "../raft/scenes/replay.ts"
import { isYes, type AnyMessage } from "../raft/scenes/scene.ts"
import type { MoveFailure, PlayedMove, Step } from "./play.ts"
import { isReply, newReadAnswers, nodeIn, writesIn, type GameState, messagesIn } from "./game-state.ts"
import { copiesOf, describeRefusal, describeUncounted, describeUnsaved, describeWaiting } from "./reasons.ts"
import { describeMismatch, entryNames } from "../raft/scenes/replies.ts"
import { analyzeStep, type ServerStep } from "../raft/scenes/server-step.ts"

/**
 * Returns the sentences that describe one step of one server.
 * @param earlier  the game state before the step
 */
export function describeStep(step: Step, earlier: GameState): readonly string[] {
  const { input, before, result } = step
  const changes = analyzeStep({ before, after: result.state, event: input, sent: messagesIn(result) })

  const clauses = [
    describeRestart(step),
    describeAnswer(changes),
    describeRole(changes) ?? describeVoteCount(step),
    describeLog(changes),
    describeMembers(step),
    ...describeSaved(step, earlier),
    ...describeReads(step, earlier),
  ]
  return clauses.filter((clause) => clause !== null).map((clause) => `${clause}.`)
}

function describeRestart({ input, before, result: { state } }: Step): string | null {
  if (input.type !== "restart") return null

  const { id, currentTerm, votedFor } = state
  const candidate = votedFor === id ? "itself" : votedFor
  const vote = candidate === null ? "no vote" : `its vote for ${candidate}`
  const forgets = before.commitIndex > state.commitIndex ? ", but no longer knows what is saved" : ""
  return `${id} restarts as a follower in term ${currentTerm}, with its log and ${vote}${forgets}`
}

function describeAnswer({ received, accepts, before, after }: ServerStep): string | null {
  if (!received || isReply(received)) return null

  // The reference Raft ignores a Confirm from an older term, whereas it refuses an AppendEntries. Either is correct.
  if (accepts === undefined && received.type.startsWith("Confirm")) {
    return `${before.id} does not confirm: it is in term ${before.currentTerm}`
  }
  if (accepts === undefined) return `${before.id} does not reply`

  // A flawed server may adopt the request's older term. Then "the message is from an older term" would be a false
  // reason for its refusal, so none is given.
  const termWentBack = after.currentTerm < before.currentTerm
  if (!accepts) return termWentBack ? null : describeRefusal(before, received)
  if (received.type === "RequestVote") return `${before.id} votes for ${received.from}`

  const mismatch = describeMismatch(before, received)
  return mismatch === null ? null : `${before.id} says yes, although ${mismatch}`
}

function describeRole({ before, after: { id, currentTerm }, roleChange }: ServerStep): string | null {
  const andStops = roleChange === "stepped down" ? ", and stops leading" : ""
  if (currentTerm < before.currentTerm) return `${id} goes back to term ${currentTerm}${andStops}`

  switch (roleChange) {
    case "started election":
      return `${id} starts an election for term ${currentTerm}, and votes for itself`
    case "won":
      return `${id} has won the election, and leads term ${currentTerm}`
    case "stepped down":
      return `${id} hears of term ${currentTerm}${andStops}`
    case "gave up":
      return `${id} gives up its election`
    case "leads another term":
    case undefined:
      return null
  }
}

function describeVoteCount({ input, before, result: { state } }: Step): string | null {
  if (input.type !== "RequestVoteResponse" || !input.voteGranted) return null

  const { id, role, currentTerm, votesGranted, voters, oldVoters } = state
  const isCounted = votesGranted.length !== before.votesGranted.length
  if (!isCounted) {
    const hasAlreadyWon = role === "leader" && input.term === currentTerm
    return hasAlreadyWon ? null : describeUncounted(before, input)
  }

  const old = oldVoters.length === 0 ? "" : `, including a majority of the old ${oldVoters.length}`
  return `${id} counts ${votesGranted.length} votes, and needs ${majorityOf(state)} of ${voters.length}${old}`
}

function describeLog(step: ServerStep): string | null {
  const { id } = step.after
  const removed = entryNames(step.removed)
  const added = entryNames(step.added)

  if (removed && added) return `${id} replaces ${removed} with ${added}`
  if (removed) return `${id} deletes ${removed}`
  if (added) return `${id} adds ${added} to its log`
  return null
}

function describeMembers({ before, result: { state } }: Step): string | null {
  const { id, role, voters, oldVoters, nextIndex } = state
  if (role !== "leader") return null

  if (voters.length !== before.voters.length || oldVoters.length !== before.oldVoters.length) {
    const old = oldVoters.length === 0 ? "" : `, and also a majority of the old ${oldVoters.length}`
    return `${id} now needs ${majorityOf(state)} of ${voters.length} servers${old}`
  }

  const newcomers = Object.keys(nextIndex).filter((peer) => !voters.includes(peer) && !(peer in before.nextIndex))
  return newcomers.length === 0 ? null : `${id} will make ${formatList(newcomers)} members once they have its log`
}

function describeSaved({ result: { state, effects }, after }: Step, earlier: GameState): readonly string[] {
  const appliedEntries = effects.filter((effect) => effect.type === "apply").map(({ entry }) => entry)
  const newlySaved = after.saved.slice(earlier.saved.length).map(({ entry }) => entry.command)
  const savedEarlier = writesIn(appliedEntries).filter((write) => !newlySaved.includes(write))

  const clauses: string[] = []
  if (savedEarlier.length > 0) clauses.push(`${state.id} learns that ${formatSaved(savedEarlier)}`)
  if (newlySaved.length > 0) {
    const verb = state.role === "leader" ? "says" : "believes"
    clauses.push(`${state.id} ${verb} that ${formatSaved(newlySaved)}`)
  }
  return clauses
}

const formatSaved = (writes: readonly string[]): string =>
  `${formatList(writes)} ${writes.length > 1 ? "are" : "is"} saved`

export const formatReadAnswer = (writes: readonly string[]): string =>
  writes.length === 0 ? "an empty list" : formatList(writes)

function describeReads({ result: { state, effects }, after }: Step, earlier: GameState): readonly string[] {
  const answers = newReadAnswers(earlier, after)
  const clauses = answers.map((answer) => `${state.id} answers the read with ${formatReadAnswer(answer)}`)

  const refusesRead = effects.some(({ type }) => type === "notReadable")
  if (refusesRead) clauses.push(`${state.id} turns the read away`)
  return clauses
}

/**
 * Returns the sentences that close a move's narration: which message is now held back, or what the leader still waits
 * for.
 */
export function describeOutcome({ move, before, after, steps }: PlayedMove): readonly string[] {
  if (after.held && !before.held) {
    const kind = isReply(after.held) ? "reply" : "request"
    return [`You hold back ${after.held.from}'s ${kind} to ${after.held.to}.`]
  }

  const leader = "server" in move ? nodeIn(after, move.server) : steps.at(-1)?.result.state
  if (leader?.role !== "leader") return []

  if (move.kind === "read") {
    const isWaiting = after.reads.at(-1)?.answer === null
    return isWaiting ? [`${describeWaiting(leader)}.`] : []
  }
  if (move.kind !== "write" && move.kind !== "replicate" && move.kind !== "deliver") return []

  // Explain why the write that the player expects to be committed is not. After `write`, that is the new write.
  // Otherwise it is the last uncommitted write on a majority, or else the first uncommitted write.
  const unsaved = unsavedWrites(leader, after)
  const lastOnMajority = unsaved.findLast(({ index }) => copiesOf(leader, index) >= majorityOf(leader))
  const expected = move.kind === "write" ? unsaved.at(-1) : (lastOnMajority ?? unsaved[0])
  return expected ? [`${describeUnsaved(leader, expected.index, expected.entry)}.`] : []
}

/** The writes in a leader's log that neither it nor any other server treats as saved. */
function unsavedWrites({ log, commitIndex }: RaftNode, { saved }: GameState) {
  const savedWrites = saved.map(({ entry }) => entry.command)
  return log.entries
    .map((entry, i) => ({ entry, index: i + 1 }))
    .filter(({ index }) => index > commitIndex)
    .filter(({ entry }) => typeof entry.command === "string" && !savedWrites.includes(entry.command))
}

export function describeMoveFailure(failure: MoveFailure, after: GameState): string {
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
      return `${failure.server} starts no election. Only a member of the cluster may start one.`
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
 * Returns the short label that the board shows on a travelling message.
 * @param gameState  the state before the message arrives
 */
export function formatMessageLabel(message: AnyMessage, gameState: GameState): string {
  switch (message.type) {
    case "RequestVote":
      return "Vote for me?"
    case "AppendEntries":
      return formatRequest(message, gameState)
    case "AppendEntriesResponse":
      if (message.success) return "Got it"
      return message.term > nodeIn(gameState, message.to).currentTerm ? `No, it is term ${message.term}` : "No"
    case "Confirm":
      return "Do I still lead?"
    case "ConfirmResponse":
      return "Yes"
    default:
      return isYes(message) ? "Yes" : "No"
  }
}

function formatRequest(message: Extract<AnyMessage, { type: "AppendEntries" }>, gameState: GameState): string {
  const { from, to, entries, prevLogIndex, prevLogTerm, leaderCommit } = message
  if (entries.length > 2) return `Add ${entries.length} entries`
  if (entries.length > 0) return `Add ${entryNames(entries)}`

  // A heartbeat either asks about the previous entry, or brings the news that this entry is committed.
  const previous = entryAt(nodeIn(gameState, from).log, prevLogIndex)
  if (previous?.term !== prevLogTerm) return "I am the leader"

  const name = typeof previous.command === "string" ? previous.command : `entry ${prevLogIndex}`
  const receiver = nodeIn(gameState, to)
  const hasEntry = entryAt(receiver.log, prevLogIndex)?.term === prevLogTerm
  const learnsOfCommit = leaderCommit >= prevLogIndex && receiver.commitIndex < prevLogIndex
  if (!hasEntry || !learnsOfCommit) return `Do you have ${name}?`

  return `${capitalize(name)} is saved`
}
