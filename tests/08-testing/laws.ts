import type { RaftNode } from "../../projects/03-planning/contract.ts"
import type { Always, Moment, Property, Sometimes } from "../../projects/08-testing/contract.ts"
import { figure3 } from "../raft/reference.ts"
import { unreadable } from "../raft/notation.ts"

/** The names of the three `sometimes` properties that the spec requires. */
export const sometimesNames = ["a leader is elected", "an entry is committed", "entries are committed in two terms"]

/** Properties of the protocols in `protocols.ts`, by name. In a row, the `n` in a name such as `never-n` is replaced by a number. */
const laws: Readonly<Record<string, (name: string, n: number) => Property>> = {
  "never-n": (name, n) => noServer(name, ({ commitIndex }) => commitIndex === n),
  "votes-below-n": (name, n) => noServer(name, ({ votesGranted }) => votesGranted.length >= n),
  "no-noted-leader": (name) =>
    noServer(name, ({ commitIndex, role, votesGranted }) => {
      return commitIndex === 1 && role === "leader" && votesGranted.length > 0
    }),
  "never-back": (name) => noStep(name, ({ before, after }) => after.commitIndex < before.commitIndex),
  "no-reset-at-2": (name) => noStep(name, ({ after, effects }) => effects.length > 0 && after.commitIndex === 2),

  "steps-to-n": (name, n) => happens(name, "step", ({ after }) => after.commitIndex === n),
  "reaches-n": (name, n) => happens(name, "state", ({ nodes }) => nodes.some(({ commitIndex }) => commitIndex === n)),
  "steps-back": (name) =>
    happens(name, "step", ({ before, after, effects }) => {
      return before.commitIndex === 1 && after.commitIndex === 0 && effects.length > 0
    }),
  "stands-still": (name) => happens(name, "step", ({ before, after }) => before.commitIndex === after.commitIndex),
  "all-lead": (name) => happens(name, "state", ({ nodes }) => nodes.every(({ role }) => role === "leader")),
  "hears-who-won": (name) => happens(name, "step", ({ after }) => after.leader !== null),
  "has-two-votes": (name) => happens(name, "step", ({ after }) => after.votesGranted.length === 2),
}

export function stateProperty(name: string, broken: Always["broken"]): Always {
  return { kind: "always", name, of: "state", broken }
}

/** A property that always holds and passes every moment to `see`. */
export function observer(see: (moment: Moment) => void): Always {
  return stateProperty("an observer", (moment) => {
    see(moment)
    return null
  })
}

/** A property of a state: broken when `is` is true for any server. */
export function noServer(name: string, is: (node: RaftNode) => boolean): Always {
  return stateProperty(name, ({ nodes }) => {
    const bad = nodes.find(is)
    return bad ? `${bad.id} is in a forbidden state` : null
  })
}

export function happens(name: string, of: Sometimes["of"], is: (moment: Moment) => boolean): Sometimes {
  return { kind: "sometimes", name, of, happens: is }
}

function noStep(name: string, is: (moment: Moment) => boolean): Property {
  const broken = (moment: Moment) => (is(moment) ? `${moment.after.id} took a forbidden step` : null)
  return { kind: "always", name, of: "step", broken }
}

/** The properties with the given name: a single one, or five for `figure-3`. */
export function lawsOf(name: string): readonly Property[] {
  if (name === "figure-3") return figure3
  const make = laws[name.replace(/\d+$/, "n")] ?? laws[name] ?? unreadable(name, Object.keys(laws).join(", "))
  return [make(name, Number(/\d+$/.exec(name)?.[0]))]
}
