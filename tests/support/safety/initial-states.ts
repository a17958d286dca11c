/**
 * Generates the random server states in which the runs of the safety tests begin (see `safety-test.ts`). No server
 * begins as a candidate, so these states do not depend on how a project stores the votes that it has counted.
 */
import type { RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import * as build from "../raft/build.ts"
import { lastIndex } from "../reference.ts"
import type { Choices } from "./choices.ts"
import type { LeaderLogs } from "./leader-logs.ts"
import { everyVoter, chooseMembers, chooseNames } from "./members.ts"

/**
 * Generates one server, which is a follower or a leader. A follower may still have a `nextIndex` and a `matchIndex`
 * from an earlier term in which it was the leader.
 */
export function chooseServer(choose: Choices, leaders: LeaderLogs, names: readonly ServerId[]): RaftNode {
  const members = chooseMembers(choose, names)
  const leads = choose.chance(0.3)
  const mayBeNonVoter = choose.chance(0.15) // a server that is joining or leaving
  const id = choose.pick(mayBeNonVoter ? names : everyVoter(members))

  const currentTerm = leaders.termAfter(leaders.latestTerm)
  const wholeLog = leads ? leaders.appendRandomEntries(currentTerm) : leaders.logBefore(currentTerm)
  choose.beginGroup()
  const committedCount = choose.pick([0, choose.upTo(wholeLog.entries.length)])
  const commitIndex = wholeLog.base.index + committedCount
  leaders.commit(wholeLog, commitIndex)

  const fields = {
    ...members,
    currentTerm,
    log: leaders.compact(wholeLog, commitIndex),
    commitIndex,
    lastApplied: commitIndex,
  }

  // The servers that have a nextIndex and a matchIndex. Sometimes they include servers without a vote.
  const tracked = choose.chance(0.3) ? names : everyVoter(members)
  const peers = tracked.filter((peer) => peer !== id)
  const forPeers = (index: () => number) => Object.fromEntries(peers.map((peer) => [peer, index()]))

  if (leads) {
    const nextIndex = forPeers(() => {
      const anyLag = choose.upTo(wholeLog.entries.length)
      const lagAboveBase = choose.upTo(fields.log.entries.length)
      return lastIndex(wholeLog) + 1 - choose.pick([anyLag, lagAboveBase])
    })
    return build.leader(id, { ...fields, nextIndex, matchIndex: forPeers(() => 0) })
  }

  const hasLed = choose.chance(0.4)
  const match = lastIndex(wholeLog) + choose.usuallySmall(3)
  const progress = hasLed ? { matchIndex: forPeers(() => match), nextIndex: forPeers(() => match + 1) } : {}
  const votedFor = choose.pick([null, choose.pick(names)])
  return build.server(id, { ...fields, ...progress, votedFor })
}

/** Generates a whole cluster of followers. Each has a prefix of the log of some earlier leader. */
export function chooseFollowers(choose: Choices, leaders: LeaderLogs): readonly RaftNode[] {
  const clusterSizes = [3, 3, 3, 2, 4, 5]
  const members = chooseMembers(choose, chooseNames(choose, clusterSizes))
  const currentTerm = leaders.latestTerm
  const { index } = leaders.committed.base

  return everyVoter(members).map((id) => {
    const fields = {
      ...members,
      currentTerm,
      log: leaders.logBefore(currentTerm + 1),
      commitIndex: index,
      lastApplied: index,
    }
    return build.server(id, fields)
  })
}
