/**
 * Decides whether the operations on one key are linearizable and, if they are not, narrows them down to a small
 * counterexample.
 */
import { weaken, type Constraint, type Problem } from "./constraint.ts"
import { findOrder } from "./find-order.ts"

/** The largest counterexample that is shrunk. A larger one would be too long for a useful explanation anyway. */
const maxExplained = 64

/** The search steps allowed for each attempt to remove an operation from an explanation. */
const stepsPerRemoval = 20_000

/**
 * Searches for a valid order. If there is none, returns some operations that have no valid order no matter which others
 * happened, sorted by return time.
 *
 * If there is a valid order, the search usually finds it quickly. If there is none, the search would have to try all
 * orders, which is infeasible after just a few unanswered requests. However, the cause is usually close to where the
 * search gets stuck. So after a short search, and again after the full one, the last few operations before that point
 * are checked in isolation.
 * @returns `undefined` if the result is unknown after `steps` steps
 */
export function linearize(problem: Problem, steps: number): "linearizable" | readonly Constraint[] | undefined {
  const shortSearch = steps / 20
  for (const maxSteps of [shortSearch, steps]) {
    const { found, stuck } = findOrder(problem, maxSteps)
    if (found === true || !stuck) return "linearizable"

    const suspects = findSuspects(problem, stuck, maxSteps / 2)
    if (suspects) return suspects
    if (found === false) return requiredUpTo(stuck, problem)
  }
  return undefined
}

/** Looks near `stuck` for a few operations that have no valid order. */
function findSuspects(problem: Problem, stuck: Constraint, maxSteps: number): readonly Constraint[] | undefined {
  const before = requiredUpTo(stuck, problem).slice(0, -1)
  // The operations that had returned before the stuck one was invoked. With many clients, the operations that
  // returned most recently are all concurrent with it.
  const completed = before.filter(({ returned }) => returned !== null && returned < stuck.invoked)

  // Try the last 0, 1, 2, 4, … operations.
  for (let size = 0; size <= before.length; size = Math.max(1, size * 2)) {
    for (const list of [completed, before]) {
      const latest = size === 0 ? [] : list.slice(-size)
      const suspects = [...latest, stuck]
      if (hasNoOrder(suspects, problem, maxSteps)) return suspects
    }
  }
  return undefined
}

/** All required operations that return before `last`, sorted by return time, followed by `last`. */
function requiredUpTo(last: Constraint, { constraints }: Problem): readonly Constraint[] {
  const returnTime = ({ returned }: Constraint): number => returned ?? Infinity
  const others = constraints.filter(
    (constraint) => constraint.mustTakeEffect && constraint !== last && constraint.returned !== null,
  )
  const earlier = others.filter((constraint) => returnTime(constraint) <= returnTime(last))
  return [...earlier.toSorted((a, b) => returnTime(a) - returnTime(b)), last]
}

function hasNoOrder(suspects: readonly Constraint[], problem: Problem, maxSteps: number): boolean {
  return findOrder(weaken(problem, new Set(suspects)), maxSteps).found === false
}

/**
 * Removes operations one by one as long as the rest have no valid order. It starts with the oldest, since those just
 * before the failure explain it best. Removed operations are treated as optional; otherwise, a read whose write was
 * removed would always be a violation.
 * @param suspects  operations without a valid order, sorted by return time
 */
export function shrinkCounterexample(problem: Problem, suspects: readonly Constraint[]): readonly Constraint[] {
  if (suspects.length > maxExplained) return suspects

  let kept = suspects
  for (const constraint of suspects) {
    const fewer = kept.filter((other) => other !== constraint)
    if (fewer.length > 0 && hasNoOrder(fewer, problem, stepsPerRemoval)) kept = fewer
  }
  return kept
}
