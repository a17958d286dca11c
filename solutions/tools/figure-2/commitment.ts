// Checks a step against the rules for committing and applying entries (sections 5.3 and 5.4.2). The numbers passed to
// `breach` and its helpers are those of the rules in project 6's spec. `observe.ts` explains `during` and the other
// fields of a step.

import type { Index, RaftNode } from "../../../projects/03-planning/contract.ts"
import { lastIndex, termAt } from "../../08-testing/log.ts"
import { isQuorum, lastNew, type Observed } from "./observe.ts"
import { breachIn, type Breach, type Rule } from "./rule.ts"

const breach = breachIn(6)

export const commitmentRules: readonly Rule[] = [leaderCommits, followerCommits, appliesAtOnce]

/** A leader commits up to the last entry of its own term that a majority has. */
function leaderCommits({ before, after }: Observed): Breach | null {
  const { id, role, log, currentTerm, matchIndex, commitIndex, oldVoters } = after
  if (role !== "leader") return null

  const isOnMajority = (n: Index) => isQuorum(after, (server) => server === id || (matchIndex[server] ?? 0) >= n)
  const canCommit = (n: Index) => termAt(log, n) === currentTerm && isOnMajority(n)

  let n = lastIndex(log)
  while (n > before.commitIndex && !canCommit(n)) n--
  if (commitIndex === n) return null

  if (commitIndex < before.commitIndex) return wrongCommitIndex([5], n, after)
  if (commitIndex > n && isOnMajority(commitIndex)) return wrongCommitIndex([9], n, after)
  return wrongCommitIndex(oldVoters.length > 0 ? [1, 2] : [1], n, after)
}

/** A follower commits up to leaderCommit, but not past the last entry that the leader's message covers. */
function followerCommits({ during, after, fromLeader, merged }: Observed): Breach | null {
  const proven = fromLeader && merged ? Math.min(fromLeader.leaderCommit, lastNew(fromLeader)) : 0
  const expected = Math.max(during.commitIndex, proven)
  if (after.role === "leader" || after.commitIndex === expected) return null

  if (after.commitIndex < during.commitIndex) return wrongCommitIndex([5], expected, after)
  if (!fromLeader) return wrongCommitIndex([1], expected, after) // only a leader commits by counting
  return wrongCommitIndex(merged ? [3] : [4], expected, after)
}

function wrongCommitIndex(rules: readonly number[], expected: Index, { commitIndex }: RaftNode): Breach {
  return breach(rules, `commitIndex ${String(expected)}`, `commitIndex ${String(commitIndex)}`)
}

function appliesAtOnce({ after: { lastApplied, commitIndex } }: Observed): Breach | null {
  if (lastApplied === commitIndex) return null
  return breach([6], `lastApplied ${String(commitIndex)}, like commitIndex`, `lastApplied ${String(lastApplied)}`)
}
