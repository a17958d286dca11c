/**
 * Chooses the servers of a cluster for the safety tests. The cluster may have any size and unusual names, and may be in
 * the middle of a membership change (section 6 of the paper).
 */
import type { RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import { edgeCaseNames } from "../../../workshop/raft/wrappers/edge-case-clusters.ts"
import type { Choices } from "./choices.ts"

export type Members = Pick<RaftNode, "voters" | "oldVoters">

/** The ways to name the servers. Each is a function from a server's number to its name. */
const namings = [(n: number) => `n${n}`, ...edgeCaseNames]

/** Every cluster has this many extra servers, which have no vote unless a membership change gives them one. */
const nonVoterCount = 2

/**
 * Chooses one of the cluster `sizes`. Returns that many names for voters, followed by the names of the extra servers.
 */
export function chooseNames(choose: Choices, sizes: readonly number[]): readonly ServerId[] {
  const size = choose.pick(sizes)
  const nameOf = choose.pick(namings)
  const isReversed = choose.chance(0.3)

  const names = Array.from({ length: size + nonVoterCount }, (_, i) => nameOf(i + 1))
  return isReversed ? names.reverse() : names
}

/** One or more consecutive names, wrapping around at the end of the list. */
export function chooseSubset(choose: Choices, names: readonly ServerId[]): readonly ServerId[] {
  const first = choose.upTo(names.length - 1)
  const count = 1 + choose.upTo(names.length - 1)
  return [...names, ...names].slice(first, first + count)
}

/** Chooses `voters` and `oldVoters`. Two times out of five, the cluster is in the middle of a membership change. */
export function chooseMembers(choose: Choices, names: readonly ServerId[]): Members {
  const regularVoters = names.slice(0, -nonVoterCount)
  const otherVoters = chooseSubset(choose, names)
  const stable = { voters: regularVoters, oldVoters: [] }
  return choose.pick([
    stable,
    stable,
    stable,
    { voters: regularVoters, oldVoters: otherVoters },
    { voters: otherVoters, oldVoters: regularVoters },
  ])
}

export const everyVoter = ({ voters, oldVoters }: Members): readonly ServerId[] => [
  ...new Set([...voters, ...oldVoters]),
]

/** Whether a majority of `voters` agrees and, during a membership change, also a majority of `oldVoters`. */
export function hasQuorum({ voters, oldVoters }: Members, agrees: (server: ServerId) => boolean): boolean {
  return [voters, oldVoters].every((list) => list.length === 0 || 2 * list.filter(agrees).length > list.length)
}
