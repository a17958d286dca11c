/** Compares the lab's state before and after the same actions have run again, after a save or on another Raft. */
import { firstWrongStep, type LabState, type WrongStep } from "./lab-state.ts"

/** Whether both runs are of the same Raft, with fallbacks for the same functions. */
export function isSameRaft(before: LabState, after: LabState): boolean {
  return (
    after.raft === before.raft &&
    after.replay.label === before.replay.label &&
    after.replay.fallbacks === before.replay.fallbacks
  )
}

/** The step at which the run used to go wrong, if it no longer does. */
export function fixedStep(before: LabState, after: LabState): WrongStep | null {
  if (firstWrongStep(after.replay)) return null

  // A run that is safe because the reference has taken over says nothing about a fix.
  if (!isSameRaft(before, after)) return null

  return firstWrongStep(before.replay) ?? before.fixed
}

/** The page stays at its step, unless the run now goes wrong or departs from the notes at another one. */
export function stepAfterRerun(before: LabState, after: LabState): number {
  const wasWrongAt = firstWrongStep(before.replay)?.at
  const isWrongAt = firstWrongStep(after.replay)?.at
  if (isWrongAt !== wasWrongAt) return isWrongAt ?? wasWrongAt ?? after.at

  if (after.departure !== before.departure) return after.departure ?? after.at
  return after.at
}
