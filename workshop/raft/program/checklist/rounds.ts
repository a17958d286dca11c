/**
 * Chooses what to show of a run in which something has not happened. Such a run cannot be shrunk, and its last actions
 * may all be those of a server that does nothing wrong. So we show the last attempt of each server that has made one.
 */

import type { Action } from "../../../../projects/08-testing/contract.ts"

/** An event that a scenario causes at a server, such as a timeout, and the messages that follow until the next one. */
export interface Round {
  /** `null` for messages that were already in flight. */
  readonly cause: Exclude<Action, { readonly message: unknown }> | null
  /** The positions of its first and last actions, counted from 1. */
  readonly first: number
  readonly last: number
}

/**
 * The run is cut once each server has had this many rounds of a kind in vain. The first ones may fail for a good
 * reason, as when a candidate's term is behind, or when a voter's own timer has yet to fire.
 */
const roundsInVain = 6

interface Positions {
  /** The number of actions before those that the verdict is about. */
  readonly watchedFrom: number
  /** The position of the last action that has got the cluster any further. */
  readonly lastProgress: number
}

/** Returns each server's last round of each kind, in order. The run can be cut after the last of them. */
export function lastRounds(actions: readonly Action[], { watchedFrom, lastProgress }: Positions): readonly Round[] {
  const stuck = divideIntoRounds(actions, watchedFrom).filter(({ last }) => last >= lastProgress)
  const kindOf = ({ cause }: Round): string => (cause ? `${cause.server} ${cause.type}` : "")
  const kinds = [...new Set(stuck.map(kindOf))].map((kind) => stuck.filter((round) => kindOf(round) === kind))

  const end = Math.max(...kinds.flatMap((rounds) => rounds.slice(0, roundsInVain)).map(({ last }) => last))
  const lastOfEachKind = kinds.flatMap((rounds) => rounds.findLast(({ last }) => last <= end) ?? [])
  return lastOfEachKind.toSorted((a, b) => a.first - b.first)
}

function divideIntoRounds(actions: readonly Action[], from: number): readonly Round[] {
  const rounds: Round[] = []
  for (const [i, action] of actions.slice(from).entries()) {
    const position = from + i + 1
    if ("message" in action) {
      const round = rounds.pop() ?? { cause: null, first: position }
      rounds.push({ ...round, last: position })
    } else {
      rounds.push({ cause: action, first: position, last: position })
    }
  }
  return rounds
}

const causes = { timeout: "election timeout", heartbeat: "heartbeat", propose: "command from a client", crash: "crash" }

/** A phrase such as "n1's last election timeout". */
export const describeRound = ({ cause }: Round): string =>
  cause ? `${cause.server}'s last ${causes[cause.type]}` : "The messages that were in flight"
