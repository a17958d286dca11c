import { weaken, type Claim, type Problem } from "./claim.ts"
import { findOrder } from "./find-order.ts"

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
export function linearize(problem: Problem, steps: number): "linearizable" | readonly Claim[] | undefined {
  for (const maxSteps of [steps / 20, steps]) {
    const { found, stuck } = findOrder(problem, maxSteps)
    if (found === true || !stuck) return "linearizable"
    const part = findSuspects(problem, stuck, maxSteps / 2)
    if (part) return part
    if (found === false) return requiredUpTo(stuck, problem)
  }
  return undefined
}

/** Looks near `stuck` for a few operations that have no valid order. */
function findSuspects(problem: Problem, stuck: Claim, maxSteps: number): readonly Claim[] | undefined {
  const before = requiredUpTo(stuck, problem).slice(0, -1)
  // The operations that had returned before the stuck one was invoked. With many clients, the operations that
  // returned most recently are all concurrent with it.
  const over = before.filter(({ returned }) => returned !== null && returned < stuck.invoked)
  for (let size = 0; size <= before.length; size = Math.max(1, size * 2)) {
    for (const list of [over, before]) {
      const part = [...(size === 0 ? [] : list.slice(-size)), stuck]
      if (hasNoOrder(part, problem, maxSteps)) return part
    }
  }
  return undefined
}

/** All required operations that return before `last`, sorted by return time, followed by `last`. */
function requiredUpTo(last: Claim, { claims }: Problem): readonly Claim[] {
  const end = last.returned ?? Infinity
  const until = claims.flatMap((claim) => {
    const { required, returned } = claim
    return required && claim !== last && returned !== null && returned <= end ? [{ claim, returned }] : []
  })
  return [...until.sort((a, b) => a.returned - b.returned).map(({ claim }) => claim), last]
}

function hasNoOrder(part: readonly Claim[], problem: Problem, maxSteps: number): boolean {
  return findOrder(weaken(problem, new Set(part)), maxSteps).found === false
}

/**
 * Removes operations one by one as long as the rest have no valid order. It starts with the oldest, since those just
 * before the failure explain it best. Removed operations are treated as optional; otherwise, a read whose write was
 * removed would always be a violation.
 * @param part  operations without a valid order, sorted by return time
 */
export function smallestPart(problem: Problem, part: readonly Claim[]): readonly Claim[] {
  if (part.length > 64) return part // too many for a useful explanation
  let kept = part
  for (const claim of part) {
    const fewer = kept.filter((each) => each !== claim)
    if (fewer.length > 0 && hasNoOrder(fewer, problem, 20_000)) kept = fewer
  }
  return kept
}
