/** The assertions that only chapter 2 needs. Like a `TestServer`'s own, they are about its recent inputs. */
import { requireUsage, requireOnlyFields } from "#suite"
import type { Conflict, Index, ServerId, Term } from "../../../../projects/03-planning/contract.ts"
import { sent } from "../../../support/raft/build.ts"
import { nextAboveMatchClaim } from "../../../support/tables/claims.ts"
import { appendsTo, boundClaim, claimInWords, prevLogIndexClaim } from "../driver/claims.ts"
import type { ClaimSubject } from "../driver/recent-events.ts"
import { assertionOf, type TestServer } from "../driver/test-server.ts"

interface ExpectedConflict {
  readonly index: Index | { readonly min: Index; readonly max: Index }
  readonly term: Term | null
}

/** One of the server's replies reports this conflict. */
export function assertConflict(server: TestServer, expected: ExpectedConflict): void {
  requireOnlyFields(expected, ["index", "term"])
  const { index, term } = expected
  const { min, max } = typeof index === "object" ? index : { min: index, max: index }
  requireUsage(min <= max && term !== undefined, "a `term`, and an `index`: a number or { min, max }")

  const indexes = min === max ? min : `${min}-${max}`
  server.check((subject) => {
    const got = conflictsIn(subject)
    const isTrue = got.some((conflict) => conflict.term === term && conflict.index >= min && conflict.index <= max)
    return claimInWords("conflicts in its replies", isTrue, `index ${indexes}, term ${term}`, got)
  })
}

export const assertNoConflict = assertionOf((subject) => ({
  label: "conflicts in its replies",
  got: conflictsIn(subject),
  expected: [],
}))

/** No AppendEntries to that follower starts after the `nextIndex` that the leader had before the recent inputs. */
export function assertNoAttemptStartsLater(leader: TestServer, options: { readonly to: ServerId }): void {
  requireOnlyFields(options, ["to"])
  const { to } = options
  leader.check((subject) => prevLogIndexClaim(subject, to, { atMost: (subject.stateBefore.nextIndex[to] ?? 1) - 1 }))
}

/** At least one AppendEntries to that follower has such a prevLogIndex. */
export function assertLowestPrevLogIndex(
  leader: TestServer,
  expected: { readonly to: ServerId; readonly atMost: Index },
): void {
  requireOnlyFields(expected, ["to", "atMost"])
  const { to, atMost } = expected

  leader.check((subject) => {
    const lowest = Math.min(...appendsTo(subject, to).map(({ prevLogIndex }) => prevLogIndex))
    return boundClaim(`the lowest prevLogIndex in the messages to ${to}`, [lowest], { atMost })
  })
}

export const assertNextIndexAboveMatchIndex = assertionOf(({ state }) => nextAboveMatchClaim(state))

function conflictsIn({ effects }: ClaimSubject): readonly Conflict[] {
  return sent(effects).flatMap((message) => ("conflict" in message && message.conflict ? [message.conflict] : []))
}
