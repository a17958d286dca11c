/**
 * The functions from which `claims.ts` builds its claims. A claim is the assertion that one phrase in the result of a
 * row stands for: an actual and an expected value. `rows.ts` explains the notation.
 */
import { isEqual, failOnSlip } from "#suite"
import type { AppendEntries } from "../../../../projects/03-planning/contract.ts"
import type { FullMessage, FullNode } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { sentOfType } from "../../../support/raft/build.ts"
import type { RowClaim } from "../../../support/tables/claims.ts"
import { natural, oneOf, serverId, type Words } from "../../../support/tables/words.ts"
import { boundClaim, claimInWords, type Bound } from "../driver/claims.ts"
import type { ClaimSubject } from "../driver/recent-events.ts"

/** Turns the words of a phrase into a comparison. */
export type ClaimBuilder = (subject: ClaimSubject, words: Words) => RowClaim

/** Claims that the server has started an election, or that it has not. */
export const campaigns =
  (expected: boolean): ClaimBuilder =>
  ({ state: { role, currentTerm } }) => {
    const wanted = expected ? "it starts an election" : "it does not start an election"
    return claimInWords("its role", (role !== "follower") === expected, wanted, `a ${role} in term ${currentTerm}`)
  }

/** The Figure 2 fields that an ignored event must not change. */
export function figure2Fields({ currentTerm, votedFor, role, log, commitIndex }: FullNode): object {
  return { currentTerm, votedFor, role, log, commitIndex }
}

/** Whether the events left the Figure 2 state unchanged and did not restart the timer. */
export const isUnchanged = ({ effects }: Pick<ClaimSubject, "effects">, before: FullNode, after: FullNode): boolean =>
  isEqual(figure2Fields(before), figure2Fields(after)) && !effects.some(({ type }) => type === "resetElectionTimer")

/** Claims that the server grants or refuses the PreVote that it has just received, and does nothing else. */
export const answersPreVote =
  (voteGranted: boolean): ClaimBuilder =>
  ({ effects, lastEvent, stateBefore, state }) => {
    if (!isUnchanged({ effects }, stateBefore, state)) {
      return {
        label: "what it does apart from replying",
        got: { effects, state: figure2Fields(state) },
        expected: "nothing: it only replies",
      }
    }

    const { from = "", proposedTerm = 0 } = lastEvent?.type === "PreVote" ? lastEvent : {}
    const reply = { to: from, term: state.currentTerm, proposedTerm, voteGranted }
    return { label: "the reply", got: sentOfType(effects, "PreVoteResponse").slice(-1), expected: [reply] }
  }

/**
 * Claims that the server still leads, or that check-quorum has made it step down. Either way, its term must still be 1.
 */
export const leads =
  (expected: boolean): ClaimBuilder =>
  ({ state: { role, currentTerm } }) => {
    const isTrue = (role === "leader") === expected && currentTerm === 1
    const wanted = expected ? "it is still the leader in term 1" : "it steps down, and its term stays 1"

    // Add a hint for a common mistake: the student's check-quorum makes n1 a follower, and then project 7's handler
    // sees the same `electionTimeout` and starts an election.
    const hasStartedElection = !expected && role === "candidate" && currentTerm === 2
    const why = hasStartedElection
      ? ": after it stepped down, project 7's `electionTimeout` handler saw the same event"
      : ""
    return claimInWords("its role", isTrue, wanted, `a ${role} in term ${currentTerm}${why}`)
  }

/** Claims that the operator's last request is declined, or that it is not. */
export const declines =
  (expected: boolean): ClaimBuilder =>
  ({ effects, lastOperatorRequest }) => {
    const declined = effects.filter((effect) => effect.type === "declined")
    const [first] = declined
    const isDeclined = declined.length === 1 && first?.why !== "" && first?.what === lastOperatorRequest?.type
    const wanted = expected ? `${lastOperatorRequest?.type} declined, once, with a reason` : "nothing is declined"
    return claimInWords("the reply to the operator", expected ? isDeclined : declined.length === 0, wanted, declined)
  }

/** Proposes a command, and checks whether the server accepts it. */
export const takesProposals =
  (expected: boolean): ClaimBuilder =>
  ({ cluster, id }) => {
    const replies = cluster.propose(id, "another").filter(({ type }) => type === "accepted" || type === "refused")
    return {
      label: "the reply to a proposal",
      got: replies,
      expected: [expected ? { type: "accepted" } : { type: "refused", leader: null }],
    }
  }

/** Claims that the reads with the given numbers (the row's first read is 1) have this result. */
export const readsHaveResult =
  (result: string): ClaimBuilder =>
  ({ cluster }, words) => {
    const numbers = words.takeSome(natural)
    const unknown = numbers.find((read) => read < 1 || read > cluster.reads)
    if (unknown !== undefined) failOnSlip(`there has been no read number ${unknown}`)

    const got = numbers.map((read) => `${read}: ${cluster.machines.readResults.get(read) ?? "no reply yet"}`)
    return { label: "the replies to reads", got, expected: numbers.map((read) => `${read}: ${result}`) }
  }

/**
 * Builds a claim such as `lastIndexSent n2 >= 5`. `numbersIn` computes numbers from the AppendEntries that were sent to
 * the named server, and each of the numbers must satisfy the comparison.
 */
export const compareAppends =
  (label: string, numbersIn: (appends: readonly AppendEntries[]) => readonly number[]): ClaimBuilder =>
  ({ effects }, words) => {
    const id = words.take(serverId)
    return boundClaim(`${label} ${id}`, numbersIn(sentOfType(effects, "AppendEntries", id)), parseBound(words))
  }

/** Parses `>= 5`. */
export function parseBound(words: Words): Bound {
  const sign = words.take(oneOf(["<=", "=", ">="]))
  const limit = words.take(natural)

  if (sign === "=") return { exactly: limit }
  return sign === "<=" ? { atMost: limit } : { atLeast: limit }
}

/** The length of a message's entries as JSON, in characters. */
export const sizeOf = (message: FullMessage): number =>
  "entries" in message ? message.entries.reduce((size, entry) => size + JSON.stringify(entry).length, 0) : 0

/**
 * Claims that the last InstallSnapshotResponse is about the snapshot that ends at `index`, and has the given fields.
 */
export function chunkReplyClaim({ effects, lastEvent }: ClaimSubject, index: number, fields: object): RowClaim {
  const to = lastEvent && "from" in lastEvent ? lastEvent.from : ""
  const reply = { to, lastIncludedIndex: index, ...fields }
  return {
    label: "the reply to the chunk",
    got: sentOfType(effects, "InstallSnapshotResponse").at(-1),
    expected: reply,
  }
}
