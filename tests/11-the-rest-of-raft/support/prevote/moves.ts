/** The random moves of chapter 6's random walks. */
import type { Term } from "../../../../projects/03-planning/contract.ts"
import type { Random } from "../../../../workshop/lib/random.ts"
import { heartbeatTimeout, refusalFrom, requestVoteFrom, successFrom, voteFrom } from "../../../support/inputs.ts"
import { lastIndex } from "../../../support/reference.ts"
import {
  confirmFrom,
  confirmResponseFrom,
  minimumElectionTimeout,
  preVoteFrom,
  preVoteResponseFrom,
  snapshotResponseFrom,
  timeoutNowFrom,
  transferLeadershipTo,
  type ServerInput,
} from "../inputs.ts"
import { makeWeightedMove, peersOf, randomVoters, type RandomWalk } from "../random-walks/walk.ts"
import { lastTermOf } from "./model.ts"

/**
 * Gives n1 a random event that concerns elections.
 * @param transferWeight  1 to include the events of leadership transfers, and 0 to leave them out
 */
export function moveInElections(walk: RandomWalk, random: Random, transferWeight: number): void {
  const { role, currentTerm: term, log } = walk.node
  const isLeader = role === "leader"
  const deliver = (input: ServerInput) => () => walk.handle(input)

  const senders = [...peersOf(walk.node), ...Object.keys(walk.node.nextIndex), walk.name("n5")]
  const from = random.pick(senders)
  const anyTerm = term + random.pick([-1, 0, 0, 0, 0, 0, 1, 2])
  // The term of a message from another leader. A term has only one leader, so avoid a term that n1 has led.
  const leadersTerm = anyTerm === term && walk.hasLed ? term - 1 : anyTerm

  // Choose how a candidate's last entry differs from n1's. If its log is longer but ends in an older term, make the log
  // huge: even then, n1 must refuse.
  const extraEntries = random.below(3) - 1
  const extraTerms = random.pick([-1, 0, 0, 1])
  const lastLogIndex = lastIndex(log) + (extraEntries > 0 && extraTerms < 0 ? 1e12 : extraEntries)
  const lastLog = (electionTerm: number) => {
    // A candidate has no entry from the term of its election.
    const lastLogTerm = Math.min(lastTermOf(walk.node) + extraTerms, electionTerm - 1)
    return { lastLogIndex, lastLogTerm: Math.max(0, lastLogTerm) }
  }

  const replyIn = random.pick<(term: Term) => ServerInput>([
    (term) => successFrom(from, { term, matchIndex: "last" }),
    (term) => successFrom(from, { term, matchIndex: lastIndex(log) - 1 }),
    (term) => refusalFrom(from, { term }),
    (term) => confirmResponseFrom(from, { term }),
    (term) => snapshotResponseFrom(from, { term, received: 0 }),
  ])
  const commands = ["a", null, "c"].slice(random.below(3))
  const fromLeader = random.pick([walk.heartbeatIn(leadersTerm), confirmFrom("n2", { term: leadersTerm })])
  const replyTerm = random.pick([term, term, term, term, term - 1])
  const successor = walk.name(`n${1 + random.below(4)}`)

  makeWeightedMove(random, [
    { weight: isLeader ? 5 : 10, move: () => walk.timeOut() },
    { weight: 4, move: deliver(minimumElectionTimeout) },
    { weight: isLeader ? 0 : 5 + 10 * transferWeight, move: () => walk.elect() },
    { weight: isLeader ? 3 : 8, move: deliver(preVoteFrom(from, { term: anyTerm, ...lastLog(anyTerm + 1) })) },
    { weight: isLeader ? 2 : 3, move: deliver(requestVoteFrom(from, { term: anyTerm, ...lastLog(anyTerm) })) },
    {
      weight: 1,
      move: deliver(requestVoteFrom(from, { term: anyTerm, ...lastLog(anyTerm), leadershipTransfer: true })),
    },
    { weight: isLeader ? 1 : 15, move: deliver(preVoteResponseFrom(from, { voteGranted: true })) },
    {
      weight: isLeader ? 1 : 2,
      move: deliver(preVoteResponseFrom(from, { term: anyTerm, proposedTerm: term + 1, voteGranted: false })),
    },
    { weight: 1, move: deliver(preVoteResponseFrom(from, { term: term - 1, voteGranted: true })) },
    { weight: role === "candidate" ? 8 : 1, move: deliver(voteFrom(from, { voteGranted: true })) },
    { weight: isLeader ? 1 : 4, move: deliver(fromLeader) },
    { weight: isLeader ? 21 : 1, move: deliver(replyIn(replyTerm)) },
    { weight: isLeader ? 10 : 0, move: deliver(successFrom(from, { matchIndex: "last" })) },
    { weight: isLeader ? 4 : 1, move: deliver(heartbeatTimeout) },
    { weight: 1 + 5 * transferWeight, move: () => walk.handle({ type: "proposeAll", commands }) },
    {
      weight: isLeader ? 2 : 0,
      move: () => walk.handle({ type: "changeMembership", voters: randomVoters(walk, random) }),
    },
    { weight: isLeader ? 10 * transferWeight : transferWeight, move: deliver(transferLeadershipTo(successor)) },
    { weight: isLeader ? 0 : 3 * transferWeight, move: deliver(timeoutNowFrom("n2", { term: leadersTerm })) },
  ])
}
