/** The states in which runs begin. None is a candidate, so it does not matter how a project counts votes. */
import type { RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import * as build from "../build.ts"
import { endOf } from "../build.ts"
import type { Choices } from "./choices.ts"
import type { Leaders } from "./leaders.ts"
import { everyVoter, someMembers, someNames } from "./members.ts"

/** A follower or a leader. A follower may have any `nextIndex` and `matchIndex`, left from a term that it led. */
export function someServer(choose: Choices, leaders: Leaders, names: readonly ServerId[]): RaftNode {
  const members = someMembers(choose, names)
  const leads = choose.chance(0.3)
  const id = choose.pick(choose.chance(0.15) ? names : everyVoter(members)) // it may be joining, or leaving
  const currentTerm = leaders.termAfter(leaders.latest)
  const whole = leads ? leaders.grow(currentTerm) : leaders.logBefore(currentTerm)
  const commitIndex = whole.base.index + choose.newRow().pick([0, choose.upTo(whole.entries.length)])
  leaders.commit(whole, commitIndex)
  const fields = {
    ...members,
    currentTerm,
    log: leaders.compact(whole, commitIndex),
    commitIndex,
    lastApplied: commitIndex,
  }
  const peers = (choose.chance(0.3) ? names : everyVoter(members)).filter((peer) => peer !== id)
  const forPeers = (index: () => number) => Object.fromEntries(peers.map((peer) => [peer, index()]))
  if (leads) {
    const nextIndex = forPeers(
      () => endOf(whole) + 1 - choose.pick([choose.upTo(whole.entries.length), choose.upTo(fields.log.entries.length)]),
    )
    return build.leader(id, { ...fields, nextIndex, matchIndex: forPeers(() => 0) })
  }
  const hasLed = choose.chance(0.4)
  const match = endOf(whole) + choose.size(3)
  const progress = hasLed ? { matchIndex: forPeers(() => match), nextIndex: forPeers(() => match + 1) } : {}
  return build.server(id, { ...fields, ...progress, votedFor: choose.pick([null, choose.pick(names)]) })
}

/** Followers, with the logs that some earlier leaders have left them. */
export function someFollowers(choose: Choices, leaders: Leaders): readonly RaftNode[] {
  const members = someMembers(choose, someNames(choose, [3, 3, 3, 2, 4, 5]))
  const currentTerm = leaders.latest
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
