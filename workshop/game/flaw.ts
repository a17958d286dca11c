/**
 * Finds the steps in which a level's flaw (its planted bug) matters. A flawed and a correct Raft get the same state and
 * the same input, and their results are compared. Nothing here knows which flaw it is looking at.
 */
import type { RaftNode } from "../../projects/03-planning/contract.ts"
import { entryAt, lastIndex } from "../raft/scenes/replay.ts"
import { isYes } from "../raft/scenes/scene.ts"
import type { Step } from "./play.ts"
import { isReply, replyTo, respond, type GameRaft, type Input, type StepResult } from "./game-state.ts"
import {
  describeRefusal,
  describeUncounted,
  describeUnsaved,
  describeNoCommitInTerm,
  describeWaiting,
} from "./reasons.ts"
import { entryNames } from "../raft/scenes/replies.ts"

export interface FlawDifference {
  /** What the correct Raft does instead, as a clause such as "n2 keeps B". */
  readonly instead: string
  /**
   * - `does`: the correct Raft's code takes another decision.
   * - `waits`: it does not yet commit or answer, where the flawed Raft does.
   * - `keeps`: it remembers something over a restart.
   */
  readonly how: "does" | "waits" | "keeps"
}

/**
 * Repeats a step on another Raft, with the same state and input. Returns `null` if that Raft throws, as it may in a
 * state that it would never reach by itself.
 */
export function resultOn(raft: GameRaft, { before, input }: Step): StepResult | null {
  try {
    return respond(raft, before, input)
  } catch {
    return null
  }
}

/**
 * Says what the correct Raft would do differently in a step of the flawed Raft; `null` if the flaw makes no difference
 * there.
 */
export function flawIn(step: Step, real: GameRaft): FlawDifference | null {
  const { state } = step.result

  // A read may be answered only once an entry of the leader's term is committed. Comparing this step would not show
  // that flaw: the wrong decision was taken in an earlier step, and from that state on, real Raft would answer too.
  const hasCommittedInTerm = entryAt(state.log, state.commitIndex)?.term === state.currentTerm
  if (countReadAnswers(step.result) > 0 && !hasCommittedInTerm) {
    return { instead: describeNoCommitInTerm(state), how: "waits" }
  }

  return differenceIn(step, step.result, resultOn(real, step))
}

const countReadAnswers = ({ effects }: StepResult): number => effects.filter(({ type }) => type === "readable").length

/** Compares two results of the same step. Returns `null` if they agree in all that a player can see. */
export function differenceIn(
  { before, input }: Step,
  flawed: StepResult | null,
  correct: StepResult | null,
): FlawDifference | null {
  if (!flawed || !correct) return null

  if (input.type === "restart") {
    if (flawed.state.votedFor === correct.state.votedFor) return null

    const { id, votedFor, currentTerm } = before
    const candidate = votedFor === id ? "itself" : (votedFor ?? "")
    return { instead: `${id} still knows that it voted for ${candidate} in term ${currentTerm}`, how: "keeps" }
  }

  const decision =
    describeReplyDifference(before, input, flawed, correct) ??
    describeStateDifference(before, input, flawed.state, correct.state)
  if (decision !== null) return { instead: decision, how: "does" }

  const reasonToWait = describeEarlyCommitOrRead(flawed, correct)
  return reasonToWait === null ? null : { instead: reasonToWait, how: "waits" }
}

function describeReplyDifference(
  before: RaftNode,
  input: Input,
  flawed: StepResult,
  correct: StepResult,
): string | null {
  if (!("from" in input) || isReply(input)) return null

  const flawedReply = replyTo(input, flawed)
  const correctReply = replyTo(input, correct)
  if (!correctReply) return null
  if (!flawedReply) return `${before.id} tells ${input.from} that it is in term ${correctReply.term}`

  const isSameReply = isYes(flawedReply) === isYes(correctReply) && flawedReply.term === correctReply.term
  if (isSameReply) return null
  if (!isYes(correctReply)) return describeRefusal(before, input)
  return input.type === "RequestVote" ? `${before.id} votes for ${input.from}` : null
}

function describeStateDifference(before: RaftNode, input: Input, flawed: RaftNode, correct: RaftNode): string | null {
  const { id } = before
  if (input.type === "RequestVoteResponse" && flawed.votesGranted.length > correct.votesGranted.length) {
    return describeUncounted(before, input)
  }

  if (flawed.oldVoters.length < correct.oldVoters.length) {
    return `${id} needs a majority of the old members as well as of the new ones, until the change is saved`
  }

  if (input.type === "AppendEntries" && lastIndex(flawed.log) < lastIndex(correct.log)) {
    const deleted = correct.log.entries.slice(lastIndex(flawed.log))
    return `${id} keeps ${entryNames(deleted)}`
  }

  if (input.type !== "AppendEntriesResponse") return null
  const believed = flawed.matchIndex[input.from] ?? 0
  const confirmed = correct.matchIndex[input.from] ?? 0
  const guessed = correct.log.entries.slice(confirmed, believed)
  if (guessed.length === 0) return null
  return `${id} does not take this reply to mean that ${input.from} has ${entryNames(guessed)}`
}

/** If the flawed Raft commits an entry or answers a read too early, says why the correct one waits. */
function describeEarlyCommitOrRead(flawed: StepResult, correct: StepResult): string | null {
  const index = flawed.state.commitIndex
  const entry = entryAt(correct.state.log, index)
  if (entry && index > correct.state.commitIndex && correct.state.role === "leader") {
    return describeUnsaved(correct.state, index, entry)
  }

  return countReadAnswers(flawed) > countReadAnswers(correct) ? describeWaiting(correct.state) : null
}
