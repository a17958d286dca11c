/** The functions from which `claims.ts` builds its phrases. `rows.ts` explains the notation. */
import { isEqual } from "#suite"
import type { AppendEntries, ServerId } from "../../../projects/03-planning/contract.ts"
import type { FullMessage, FullNode } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { sentOf } from "../../raft/build.ts"
import type { RowClaim } from "../../raft/claims.ts"
import { natural } from "../../raft/notation.ts"
import type { Scene } from "./acts.ts"

/** A scene and the server that a phrase refers to, with its state now and before the most recent cell's events. */
export interface Subject extends Scene {
  readonly id: ServerId
  readonly state: FullNode
  readonly old: FullNode
}

/** Turns the values of a phrase into a comparison. */
export type Check = (subject: Subject, values: readonly string[]) => RowClaim

/** A claim whose expected result is described in words. If the claim is false, the failure shows `got`. */
export const fact = (what: string, isTrue: boolean, expected: string, got: unknown): RowClaim => ({
  what,
  got: isTrue ? expected : got,
  expected,
})

export const standsForElection =
  (expected: boolean): Check =>
  ({ state: { role, currentTerm } }) => {
    const wanted = expected ? "it starts an election" : "it does not start an election"
    return fact("its role", (role !== "follower") === expected, wanted, `a ${role} in term ${currentTerm}`)
  }

/** The Figure 2 fields that an ignored event must not change. */
export function figure2({ currentTerm, votedFor, role, log, commitIndex }: FullNode): object {
  return { currentTerm, votedFor, role, log, commitIndex }
}

/** Whether the events left the Figure 2 state unchanged and did not restart the timer. */
export const isUnchanged = ({ effects }: Pick<Subject, "effects">, before: FullNode, after: FullNode): boolean =>
  isEqual(figure2(before), figure2(after)) && !effects.some(({ type }) => type === "resetElectionTimer")

/** Checks the reply to a PreVote, and that the server does nothing else. */
export const answersPreVote =
  (voteGranted: boolean): Check =>
  ({ effects, last, old, state }) => {
    if (!isUnchanged({ effects }, old, state)) {
      return {
        what: "what it does apart from replying",
        got: { effects, state: figure2(state) },
        expected: "nothing: it only replies",
      }
    }

    const { from = "", proposedTerm = 0 } = last?.type === "PreVote" ? last : {}
    const answer = { to: from, term: state.currentTerm, proposedTerm, voteGranted }
    return { what: "the reply", got: sentOf(effects, "PreVoteResponse").slice(-1), expected: [answer] }
  }

/** Check-quorum: a leader steps down without starting a new term. */
export const leads =
  (expected: boolean): Check =>
  ({ state: { role, currentTerm } }) => {
    const isTrue = (role === "leader") === expected && currentTerm === 1
    const wanted = expected ? "it is still the leader in term 1" : "it steps down, and its term stays 1"

    // If another handler has already made n1 a follower, project 7's handler may start an election in response to the
    // same event.
    const hasStood = !expected && role === "candidate" && currentTerm === 2
    const why = hasStood ? ": after it stepped down, project 7's `electionTimeout` handler saw the same event" : ""
    return fact("its role", isTrue, wanted, `a ${role} in term ${currentTerm}${why}`)
  }

/** Whether the operator's last request is declined. */
export const declines =
  (expected: boolean): Check =>
  ({ effects, request }) => {
    const declined = effects.filter((effect) => effect.type === "declined")
    const [first] = declined
    const isDeclined = declined.length === 1 && first?.why !== "" && first?.what === request?.type
    const wanted = expected ? `${request?.type} declined, once, with a reason` : "nothing is declined"
    return fact("the reply to the operator", expected ? isDeclined : declined.length === 0, wanted, declined)
  }

export const takesProposals =
  (expected: boolean): Check =>
  ({ cluster, id }) => {
    const answers = cluster.propose(id, "another").filter(({ type }) => type === "accepted" || type === "refused")
    return {
      what: "the reply to a proposal",
      got: answers,
      expected: [expected ? { type: "accepted" } : { type: "refused", leader: null }],
    }
  }

export const reads =
  (result: string): Check =>
  ({ cluster }, numbers) => {
    const got = numbers.map((read) => `${read}: ${cluster.machines.readResults.get(natural(read)) ?? "no reply yet"}`)
    return { what: "the replies to reads", got, expected: numbers.map((read) => `${read}: ${result}`) }
  }

/** `sent n2 >= 5`: a number computed from the AppendEntries to a server. */
export const measure =
  (what: string, numbersIn: (appends: readonly AppendEntries[]) => readonly number[]): Check =>
  ({ effects }, [id = "", sign = "", limit]) => {
    const got = numbersIn(sentOf(effects, "AppendEntries", id))
    const isTrue = got.every((value) => {
      if (sign === "<=") return value <= natural(limit)
      if (sign === ">=") return value >= natural(limit)
      return value === natural(limit)
    })
    return fact(`${what} ${id}`, isTrue, `${sign} ${limit}`, got.join(", "))
  }

/** The length of a message's entries as JSON, in characters. */
export const sizeOf = (message: FullMessage): number =>
  "entries" in message ? message.entries.reduce((size, entry) => size + JSON.stringify(entry).length, 0) : 0

/** Checks the last reply to a snapshot part. */
export function answers({ effects, last }: Subject, index: string | undefined, fields: object): RowClaim {
  const to = last && "from" in last ? last.from : ""
  const answer = { to, lastIncludedIndex: natural(index), ...fields }
  return { what: "the reply to the part", got: sentOf(effects, "InstallSnapshotResponse").at(-1), expected: answer }
}
