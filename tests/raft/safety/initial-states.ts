/**
 * The random states in which the safety tests' runs begin. None is a candidate, so it does not matter how a project
 * counts votes.
 */
import type { RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import * as build from "../build.ts"
import { lastIndex } from "../reference.ts"
import type { Choices } from "./choices.ts"
import type { LeaderLogs } from "./leader-logs.ts"
import { everyVoter, chooseMembers, chooseNames } from "./members.ts"

/** A follower or a leader. A follower may have any `nextIndex` and `matchIndex`, left from a term that it led. */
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

/** Followers, with the logs that some earlier leaders have left them. */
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
