/** Measures how quickly a leader finds the first entry at which a follower's log differs. */
import { assertTrue, assertMatches, rethrow, assertEqual } from "#suite"
import type { AppendEntries, Conflict, Term } from "../../../../projects/03-planning/contract.ts"
import { logOf, vote } from "../../../support/raft/build.ts"
import type { LogPair } from "../../../support/raft/two-logs.ts"
import { FullCluster } from "../clusters/full-cluster.ts"
import { stepWith } from "../project.ts"
import { savedStateWith } from "../clusters/initial-states.ts"

/**
 * Counts how many times a follower with a different log refuses a new leader's entries before accepting them. Checks
 * each refusal and retry.
 */
export function countRefusals({ leaderTerms, followerTerms }: LogPair): number {
  const saved = {
    n1: savedStateWith({ currentTerm: 99, log: logOf(...leaderTerms) }),
    n2: savedStateWith({ currentTerm: 99, log: logOf(...followerTerms) }),
  }
  const cluster = new FullCluster(["n1", "n2"], { step: stepWith(["backtracking"]), saved })
  cluster.timeout("n1")
  cluster.loseAll()
  cluster.handle("n1", vote({ from: "n3", to: "n1", term: cluster.node("n1").currentTerm }))

  for (let refused = 0; refused < 200; refused++) {
    const [attempt] = attemptsIn(cluster)
    cluster.deliverWhere((message) => message === attempt)
    cluster.loseWhere(({ type }) => type === "AppendEntries")

    const reply = cluster.inFlight.find((message) => message.type === "AppendEntriesResponse")
    if (!attempt || !reply) break
    if (reply.success) return refused

    cluster.deliverWhere((message) => message === reply)
    const conflict = conflictAt(followerTerms, attempt.prevLogIndex)
    const lastOfTerm = conflict.term === null ? 0 : leaderTerms.lastIndexOf(conflict.term) + 1
    const expectedPrevLogIndex = lastOfTerm > 0 ? lastOfTerm : conflict.index - 1
    try {
      assertMatches(reply.conflict, conflict, "the conflict in n2's last refusal")
      const [next] = attemptsIn(cluster) // a trigger of project 5 may send more
      assertEqual(next?.prevLogIndex, expectedPrevLogIndex, "prevLogIndex in n1's attempt after that refusal")
    } catch (failure) {
      rethrow(failure, cluster.trace())
    }
  }

  assertTrue(false, {
    scenario: cluster.trace(),
    expected: "the leader to retry until n2 accepts",
    got: "no further attempt",
  })
  return Number.POSITIVE_INFINITY
}

const attemptsIn = ({ inFlight }: FullCluster): readonly AppendEntries[] =>
  inFlight.filter((message) => message.type === "AppendEntries").filter(({ to }) => to === "n2")

/** Returns the conflict that rule 8 requires from a follower whose log has these terms, if it refuses at `index`. */
function conflictAt(terms: readonly Term[], index: number): Conflict {
  const term = terms[index - 1]
  return term === undefined ? { term: null, index: terms.length + 1 } : { term, index: terms.indexOf(term) + 1 }
}
