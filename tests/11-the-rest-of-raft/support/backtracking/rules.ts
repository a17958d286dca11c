/**
 * Checks single steps against the rules of chapter 2 (fast backtracking). Every scenario, random schedule and random
 * walk that includes the chapter calls `checkBacktracking` after each step.
 */
import type { AppendEntries, Conflict, Index, Log, ServerId, Term } from "../../../../projects/03-planning/contract.ts"
import { sentOfType } from "../../../support/raft/build.ts"
import { lastIndex, termAt } from "../../../support/reference.ts"
import { failProperty } from "../../../support/simulated-cluster/safety-monitor.ts"
import type { ObservedStep } from "../configurations.ts"

/** Fails if the step violates one of rules 8 to 10. */
export function checkBacktracking(step: ObservedStep): void {
  const { before, event } = step
  if (event.type === "AppendEntries" && event.term >= before.currentTerm) checkConflict(step, event)

  const isCurrent = event.type === "AppendEntriesResponse" && event.term === before.currentTerm
  if (!isCurrent || !event.conflict || before.role !== "leader") return

  // With chapter 7 (flow control), a leader may ignore a refusal as stale, unless it answers the latest attempt.
  const refusesLatestAttempt =
    event.refusedIndex === undefined || event.refusedIndex + 1 === before.nextIndex[event.from]
  if (refusesLatestAttempt) checkAttempt(step, event.from, event.conflict)
}

/** Checks the `conflict` in a follower's reply to an AppendEntries (rules 8 and 9). */
function checkConflict({ before: { id, log }, effects }: ObservedStep, { prevLogIndex }: AppendEntries): void {
  for (const { success, conflict } of sentOfType(effects, "AppendEntriesResponse")) {
    const got = `${id}'s reply has ${conflict ? formatConflict(conflict) : "no conflict"}`
    if (success && conflict) failProperty("A success has no conflict (rule 9)", got)
    if (success || prevLogIndex <= log.base.index) continue

    const term = termAt(log, prevLogIndex) ?? null
    const index = term === null ? lastIndex(log) + 1 : firstIndexOfTerm(log, term)
    // If the term began among the compacted entries, the follower cannot know where. It may then report the log's base.
    const isRight = conflict?.index === index || (term === log.base.term && conflict?.index === log.base.index)
    if (conflict?.term !== term || !isRight) {
      failProperty(`The refusal has ${formatConflict({ term, index })} (rule 8)`, got)
    }
  }
}

const formatConflict = ({ term, index }: Conflict): string => `a conflict with term ${term} and index ${index}`

const firstIndexOfTerm = ({ base, entries }: Log, term: Term): Index =>
  base.index + 1 + entries.findIndex((entry) => entry.term === term)

/** Checks where the leader's next AppendEntries to `peer` starts, after a refusal with this conflict (rule 10). */
function checkAttempt({ before, effects }: ObservedStep, peer: ServerId, { term, index }: Conflict): void {
  const { id, log, nextIndex, matchIndex } = before
  const lastArrayIndex = log.entries.findLastIndex((entry) => entry.term === term)
  const hasTerm = lastArrayIndex >= 0 || term === log.base.term
  // If no entry in the log has the term, `lastArrayIndex` is -1, so `lastOfTerm` is the index of the log's base.
  const lastOfTerm = log.base.index + lastArrayIndex + 1
  const start = hasTerm ? lastOfTerm + 1 : index

  const isLateRefusal = start >= (nextIndex[peer] ?? 0) || start <= (matchIndex[peer] ?? 0)
  const needsSnapshot = start <= log.base.index
  if (isLateRefusal || needsSnapshot) return

  const [attempt] = sentOfType(effects, "AppendEntries", peer)
  if (attempt?.prevLogIndex !== start - 1) {
    failProperty(
      `After ${formatConflict({ term, index })}, the next attempt has prevLogIndex ${start - 1} (rule 10)`,
      attempt ? `${id} sends prevLogIndex ${attempt.prevLogIndex} to ${peer}` : `${id} sends nothing to ${peer}`,
    )
  }
}
