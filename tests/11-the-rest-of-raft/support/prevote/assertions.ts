/** The assertions of chapter 6. Some give the server further inputs, to find out how it would react. */
import { isEqual, requireOnlyFields } from "#suite"
import type { ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullNode } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { requestVote, sentOfType } from "../../../support/raft/build.ts"
import { lastIndex } from "../../../support/reference.ts"
import { claimInWords, type ClaimBuilder } from "../driver/claims.ts"
import type { ClaimSubject } from "../driver/recent-events.ts"
import { assertionOf, type TestServer } from "../driver/test-server.ts"
import { requireServerId } from "../driver/usage.ts"

export const assertElectionStarted = assertionOf(campaigns(true))
export const assertNoElectionStarted = assertionOf(campaigns(false))

export const assertPreVoteGranted = assertionOf(answersPreVote(true))
export const assertPreVoteRefused = assertionOf(answersPreVote(false))

export const assertStillLeads = assertionOf(leads(true))
export const assertSteppedDownInSameTerm = assertionOf(leads(false))

/** Sends the server RequestVotes and PreVotes, which it must ignore, as after it has recently heard from a leader. */
export const assertIgnoresCandidates = assertionOf(({ cluster, id, state }) => {
  const { currentTerm: term, log } = state
  const preVote = {
    type: "PreVote",
    from: "n3",
    to: id,
    lastLogIndex: lastIndex(log) + 1,
    lastLogTerm: term,
  } as const
  // Requests from the current term and from newer ones. A candidate has no entry from the term of its election.
  const voteRequests = [
    requestVote({ from: "n3", to: id, term, lastLogIndex: term > 1 ? 9 : 0, lastLogTerm: term - 1 }),
    ...[1, 7].map((newer) =>
      requestVote({ from: "n3", to: id, term: term + newer, lastLogIndex: 9, lastLogTerm: term }),
    ),
  ]
  const preVotes = [0, 3].map((newer) => ({ ...preVote, term: term + newer, proposedTerm: term + newer + 1 }))

  // This stops at the first reaction, so that a failure shows that step.
  const reacts = [...voteRequests, ...preVotes].some((event) => {
    const effects = cluster.handle(id, event)
    return effects.length > 0 || !isUnchanged({ effects }, state, cluster.node(id))
  })
  return claimInWords("whether it reacts", !reacts, "no: it has recently heard from a leader", "yes")
})

/** Sends the server the RequestVote of an up-to-date candidate in the next term, which it must grant. */
export const assertGrantsVotes = assertionOf(({ cluster, id, state: { currentTerm } }) => {
  const effects = cluster.handle(
    id,
    requestVote({ from: "n3", to: id, term: currentTerm + 1, lastLogIndex: 9, lastLogTerm: currentTerm }),
  )
  return {
    label: "its vote",
    got: sentOfType(effects, "RequestVoteResponse"),
    expected: [{ to: "n3", voteGranted: true }],
  }
})

/**
 * Plays two more heartbeats, and delivers everything but TimeoutNow. Then exactly one TimeoutNow must be in flight to
 * that server, and none to any other.
 */
export function assertEventualTimeoutNow(leader: TestServer, expected: { readonly to: ServerId }): void {
  requireOnlyFields(expected, ["to"])
  requireServerId(expected.to)
  leader.check(eventuallyTells([expected.to]))
}

/** Like `assertEventualTimeoutNow`, but none may be in flight afterwards. */
export const assertNoEventualTimeoutNow = assertionOf(eventuallyTells([]))

export const assertNoTimeoutNowInFlight = assertionOf(({ cluster }) => ({
  label: "TimeoutNow",
  got: cluster.inFlight.filter(({ type }) => type === "TimeoutNow"),
  expected: [],
}))

export const assertAllLogsAsLongAs = assertionOf(({ cluster, state }) => {
  const ends = cluster.nodes.map(({ log }) => lastIndex(log))
  return { label: "the ends of all logs", got: ends, expected: ends.map(() => lastIndex(state.log)) }
})

function eventuallyTells(expected: readonly ServerId[]): ClaimBuilder {
  return ({ cluster, id }) => {
    for (let round = 0; round < 2; round++) {
      cluster.heartbeat(id)
      cluster.deliverWhere(({ type }) => type !== "TimeoutNow")
    }

    const receivers = cluster.inFlight.filter(({ type }) => type === "TimeoutNow").map(({ to }) => to)
    return { label: "servers that receive TimeoutNow", got: receivers, expected }
  }
}

/** Claims that the server has started an election, or that it has not. */
function campaigns(expected: boolean): ClaimBuilder {
  return ({ state: { role, currentTerm } }) => {
    const wanted = expected ? "it starts an election" : "it does not start an election"
    return claimInWords("its role", (role !== "follower") === expected, wanted, `a ${role} in term ${currentTerm}`)
  }
}

/** Claims that the server grants or refuses the PreVote that it has just received, and does nothing else. */
function answersPreVote(voteGranted: boolean): ClaimBuilder {
  return ({ effects, lastEvent, stateBefore, state }) => {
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
}

/**
 * Claims that the server still leads, or that check-quorum has made it step down. Either way, its term must still be 1.
 */
function leads(expected: boolean): ClaimBuilder {
  return ({ state: { role, currentTerm } }) => {
    const isTrue = (role === "leader") === expected && currentTerm === 1
    const wanted = expected ? "it is still the leader in term 1" : "it steps down, and its term stays 1"

    // Add a hint for a common mistake: the student's check-quorum makes n1 a follower, and then project 7's handler
    // sees the same `electionTimeout` and starts an election.
    const hasStartedElection = !expected && role === "candidate" && currentTerm === 2
    const why = hasStartedElection ? " (project 7's handler sees every `electionTimeout` that no guard stops)" : ""
    return claimInWords("its role", isTrue, wanted, `a ${role} in term ${currentTerm}${why}`)
  }
}

/** The Figure 2 fields that an ignored event must not change. */
function figure2Fields({ currentTerm, votedFor, role, log, commitIndex }: FullNode): object {
  return { currentTerm, votedFor, role, log, commitIndex }
}

/** Whether the events left the Figure 2 state unchanged and did not restart the timer. */
const isUnchanged = ({ effects }: Pick<ClaimSubject, "effects">, before: FullNode, after: FullNode): boolean =>
  isEqual(figure2Fields(before), figure2Fields(after)) && !effects.some(({ type }) => type === "resetElectionTimer")
