/**
 * Decides whether finding no violation means anything. A tool has three verdicts: a violation, none found, or too
 * little was tested. All tools share this rule for the last, since a cluster that does nothing is perfectly safe.
 */
import { count } from "../../lib/text/list.ts"

/** The names of two of project 8's `sometimes` properties. Every safety property is about leaders or their entries. */
export const leaderElected = "a leader is elected"
export const entryCommitted = "an entry is committed"
export const essentialSituations: readonly string[] = [leaderElected, entryCommitted]

/**
 * The fewest tries after which finding nothing counts as a pass. It is a low bar: with three servers, about half of the
 * searches for Figure 8 need more than 200 schedules.
 */
export const enoughTries = { schedule: 200, run: 50 }

export interface Tries {
  readonly unit: keyof typeof enoughTries
  /** Tries in edge-case clusters, which follow the ordinary ones, are not counted. */
  readonly count: number
}

/** What a tool has done without finding a violation. */
export interface Tested {
  /** The situations, such as `leaderElected`, that never occurred. */
  readonly never: readonly string[]
  /** For a random search. A single run is judged as that run, and a model checker's search by its bounds. */
  readonly tries?: Tries | undefined
}

export const isStuck = ({ never }: Tested): boolean => never.some((name) => essentialSituations.includes(name))

export const isTooFew = ({ unit, count }: Tries): boolean => count < enoughTries[unit]

/** Says what has never happened, if too little was tested. The text is a clause, without a final full stop. */
export function describeTooLittle({ never, tries }: Tested): string | undefined {
  const gaps: string[] = []
  if (never.includes(leaderElected)) gaps.push("no leader was ever elected")
  else if (never.includes(entryCommitted)) gaps.push("no entry was ever committed")

  if (tries && isTooFew(tries)) {
    gaps.push(`${count(tries.count, tries.unit)} ${tries.count === 1 ? "is" : "are"} too few to mean much`)
  }

  return gaps.length === 0 ? undefined : gaps.join(", and ")
}
