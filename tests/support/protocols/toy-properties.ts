/** Small properties that tests pass to the project under test, and functions that make them. */
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Always, Transition, Property, Sometimes } from "../../../projects/08-testing/contract.ts"

/** The names of the three `sometimes` properties that the spec requires. */
export const sometimesNames = ["a leader is elected", "an entry is committed", "entries are committed in two terms"]

/** Properties of the protocols in project 8's `protocols.ts`. Those protocols keep their counters in `commitIndex`. */
export const toyProperties = {
  never: (n: number) => noServer(`never-${n}`, ({ commitIndex }) => commitIndex === n),
  votesBelow: (n: number) => noServer(`votes-below-${n}`, ({ votesGranted }) => votesGranted.length >= n),
  noLeaderWithVotesAt1: noServer("no-leader-with-votes-at-1", ({ commitIndex, role, votesGranted }) => {
    return commitIndex === 1 && role === "leader" && votesGranted.length > 0
  }),
  stateMachineNeverGoesBack: noStep("never-back", ({ before, after }) => after.commitIndex < before.commitIndex),
  noResetAt2: noStep("no-reset-at-2", ({ after, effects }) => effects.length > 0 && after.commitIndex === 2),

  stepsTo: (n: number) => happens(`steps-to-${n}`, "step", ({ after }) => after.commitIndex === n),
  reaches: (n: number) =>
    happens(`reaches-${n}`, "state", ({ nodes }) => nodes.some(({ commitIndex }) => commitIndex === n)),
  stepsBack: happens("steps-back", "step", ({ before, after, effects }) => {
    return before.commitIndex === 1 && after.commitIndex === 0 && effects.length > 0
  }),
  standsStill: happens("stands-still", "step", ({ before, after }) => before.commitIndex === after.commitIndex),
  allLead: happens("all-lead", "state", ({ nodes }) => nodes.every(({ role }) => role === "leader")),
  hearsWhoWon: happens("hears-who-won", "step", ({ after }) => after.leader !== null),
  hasTwoVotes: happens("has-two-votes", "step", ({ after }) => after.votesGranted.length === 2),
}

export function stateProperty(name: string, broken: Always["broken"]): Always {
  return { kind: "always", name, of: "state", broken }
}

/** A property that always holds and passes every transition to `onTransition`. */
export function observer(onTransition: (transition: Transition) => void): Always {
  return stateProperty("an observer", (transition) => {
    onTransition(transition)
    return null
  })
}

/** A property that has a bug of its own, which says nothing about the Raft. */
export const throwingProperty = stateProperty("a faulty property", () => {
  throw new RangeError("no verdict")
})

/** A property of a state: broken when `isForbidden` is true for any server. */
export function noServer(name: string, isForbidden: (node: RaftNode) => boolean): Always {
  return stateProperty(name, ({ nodes }) => {
    const bad = nodes.find(isForbidden)
    return bad ? `${bad.id} is in a forbidden state` : null
  })
}

export function happens(name: string, of: Sometimes["of"], condition: (transition: Transition) => boolean): Sometimes {
  return { kind: "sometimes", name, of, happens: condition }
}

function noStep(name: string, isForbidden: (transition: Transition) => boolean): Property {
  const broken = (transition: Transition) =>
    isForbidden(transition) ? `${transition.after.id} took a forbidden step` : null
  return { kind: "always", name, of: "step", broken }
}
