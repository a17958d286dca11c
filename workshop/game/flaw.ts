/**
 * Finds the moments at which a flaw matters. A flawed and a correct Raft get the same state and the same input, and
 * their results are compared. Nothing here knows which flaw it is looking at.
 */
import type { RaftNode } from "../../projects/03-planning/contract.ts"
import { entryAt, lastIndexOf } from "../raft/scenes/replay.ts"
import { isYes } from "../raft/scenes/scene.ts"
import type { Step } from "./play.ts"
import { isReply, replyTo, respond, type GameRaft, type Input, type Result } from "./position.ts"
import { describeRefusal, describeUncounted, describeUnsaved, describeUnsure, describeWaiting } from "./reasons.ts"
import { entryNames } from "../raft/scenes/replies.ts"

export interface Difference {
  /** What the correct Raft does, as a clause. */
  readonly instead: string
  /**
   * `does`: its code takes another decision. `waits`: none of its code does what the flawed Raft does. `keeps`: the
   * disk decides.
   */
  readonly how: "does" | "waits" | "keeps"
}

/** What another Raft would have done in a step; `null` if it throws, as it may in a state that it would never reach. */
export function resultOn(raft: GameRaft, { before, input }: Step): Result | null {
  try {
    return respond(raft, before, input)
  } catch {
    return null
  }
}

/** What real Raft does in place of a step of the flawed Raft. */
export function flawIn(step: Step, real: GameRaft): Difference | null {
  const { state } = step.result
  // The decision to answer was taken unseen, in an earlier step. From that state on, real Raft would answer too.
  const isHasty = answersIn(step.result) > 0 && entryAt(state.log, state.commitIndex)?.term !== state.currentTerm
  if (isHasty) return { instead: describeUnsure(state), how: "waits" }
  return differenceIn(step, step.result, resultOn(real, step))
}

const answersIn = ({ effects }: Result): number => effects.filter(({ type }) => type === "readable").length

export function differenceIn(
  { before, input }: Step,
  flawed: Result | null,
  correct: Result | null,
): Difference | null {
  if (!flawed || !correct) return null
  const { id, votedFor, currentTerm } = before
  if (input.type === "restart") {
    const instead = `${id} still knows that it voted for ${votedFor === id ? "itself" : (votedFor ?? "")} in term ${currentTerm}`
    return flawed.state.votedFor === correct.state.votedFor ? null : { instead, how: "keeps" }
  }
  const does = otherReply(before, input, flawed, correct) ?? otherState(before, input, flawed.state, correct.state)
  if (does !== null) return { instead: does, how: "does" }
  const waits = otherPromise(flawed, correct)
  return waits === null ? null : { instead: waits, how: "waits" }
}

function otherReply(before: RaftNode, input: Input, flawed: Result, correct: Result): string | null {
  if (!("from" in input) || isReply(input)) return null
  const theirs = replyTo(input, flawed)
  const right = replyTo(input, correct)
  if (!right || (theirs && isYes(theirs) === isYes(right) && theirs.term === right.term)) return null
  if (!theirs) return `${before.id} tells ${input.from} that it is in term ${right.term}`
  if (!isYes(right)) return describeRefusal(before, input)
  return input.type === "RequestVote" ? `${before.id} votes for ${input.from}` : null
}

function otherState(before: RaftNode, input: Input, flawed: RaftNode, correct: RaftNode): string | null {
  const { id } = before
  if (input.type === "RequestVoteResponse" && flawed.votesGranted.length > correct.votesGranted.length) {
    return describeUncounted(before, input)
  }
  if (flawed.oldVoters.length < correct.oldVoters.length) {
    return `${id} needs a majority of the old members as well as of the new ones, until the change is saved`
  }
  if (input.type === "AppendEntries" && lastIndexOf(flawed.log) < lastIndexOf(correct.log)) {
    return `${id} keeps ${entryNames(correct.log.entries.slice(lastIndexOf(flawed.log)))}`
  }
  if (input.type !== "AppendEntriesResponse") return null
  const [believed = 0, confirmed = 0] = [flawed.matchIndex[input.from], correct.matchIndex[input.from]]
  const guessed = correct.log.entries.slice(confirmed, believed)
  return guessed.length > 0
    ? `${id} does not take this reply to mean that ${input.from} has ${entryNames(guessed)}`
    : null
}

/** What the flawed Raft tells a client too early. */
function otherPromise(flawed: Result, correct: Result): string | null {
  const index = flawed.state.commitIndex
  const entry = entryAt(correct.state.log, index)
  if (entry && index > correct.state.commitIndex && correct.state.role === "leader") {
    return describeUnsaved(correct.state, index, entry)
  }
  return answersIn(flawed) > answersIn(correct) ? describeWaiting(correct.state) : null
}
