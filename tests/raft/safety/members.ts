/**
 * The servers of a cluster: any number, with any names, and perhaps in the middle of a membership change (section 6).
 */
import type { RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import { edgeCaseNames } from "../../../workshop/raft/loader/edge-case-clusters.ts"
import type { Choices } from "./choices.ts"

export type Members = Pick<RaftNode, "voters" | "oldVoters">

const namings = [(n: number) => `n${n}`, ...edgeCaseNames]

const nonVoterCount = 2

/** Names for the voters of a cluster, followed by those of the servers without a vote. */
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

/** A configuration, which is in the middle of a change two times out of five. */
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

export function hasQuorum({ voters, oldVoters }: Members, agrees: (server: ServerId) => boolean): boolean {
  return [voters, oldVoters].every((list) => list.length === 0 || 2 * list.filter(agrees).length > list.length)
}
