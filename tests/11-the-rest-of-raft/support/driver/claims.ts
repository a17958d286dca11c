/** The comparisons behind the assertions of several chapters. A claim has a label, an actual and an expected value. */
import { hasOnlyFields, requireUsage } from "#suite"
import type { AppendEntries, Effect, ServerId } from "../../../../projects/03-planning/contract.ts"
import type { FullEffect } from "../../../../projects/11-the-rest-of-raft/contract.ts"
import { sent, sentOfType } from "../../../support/raft/build.ts"
import type { RowClaim, RowOutcome } from "../../../support/tables/claims.ts"
import { isServerId } from "../../../support/tables/words.ts"
import { isBasicEvent } from "../format.ts"
import type { ClaimSubject } from "./recent-events.ts"

export type ClaimBuilder = (subject: ClaimSubject) => RowClaim

/** A claim whose expected result is described in words. If the claim is false, the failure shows `got`. */
export const claimInWords = (label: string, isTrue: boolean, expected: string, got: unknown): RowClaim => ({
  label,
  got: isTrue ? expected : got,
  expected,
})

export type Bound = { readonly atLeast: number } | { readonly atMost: number } | { readonly exactly: number }

/** Claims that each of the numbers is within the bound. */
export function boundClaim(label: string, numbers: readonly number[], bound: Bound): RowClaim {
  const limits = hasOnlyFields(bound, ["atLeast", "atMost", "exactly"]) ? Object.values(bound) : []
  requireUsage(limits.length === 1 && Number.isInteger(limits[0]), "one bound: `atLeast`, `atMost` or `exactly`")
  requireUsage(!("atLeast" in bound) || bound.atLeast > 0, "`atLeast` above 0, or the assertion could not fail")

  const claim = (expected: string, isWithin: (value: number) => boolean) =>
    claimInWords(label, numbers.every(isWithin), expected, numbers.join(", "))
  if ("atLeast" in bound) return claim(`>= ${bound.atLeast}`, (value) => value >= bound.atLeast)
  if ("atMost" in bound) return claim(`<= ${bound.atMost}`, (value) => value <= bound.atMost)
  return claim(`= ${bound.exactly}`, (value) => value === bound.exactly)
}

export function appendsTo({ effects }: ClaimSubject, to: ServerId): readonly AppendEntries[] {
  requireUsage(isServerId(to), 'the receiver of the messages, as in { to: "n2" }')
  return sentOfType(effects, "AppendEntries", to)
}

export function prevLogIndexClaim(subject: ClaimSubject, to: ServerId, bound: Bound): RowClaim {
  const indexes = appendsTo(subject, to).map(({ prevLogIndex }) => prevLogIndex)
  const claim = boundClaim(`prevLogIndex in the messages to ${to}`, indexes, bound)

  const isMissing = subject.lastEvent?.type === "heartbeatTimeout" && indexes.length === 0
  return isMissing ? { label: `the AppendEntries to ${to}`, got: [], expected: "at least one" } : claim
}

export function appendCountClaim(subject: ClaimSubject, to: ServerId, bound: Bound): RowClaim {
  return boundClaim(`the number of AppendEntries to ${to}`, [appendsTo(subject, to).length], bound)
}

export function sentClaim(
  { effects }: ClaimSubject,
  type: string,
  receivers: readonly ServerId[],
  fields: object,
): RowClaim {
  const found = sent(effects).filter((message) => message.type === type)
  const others = found.filter((message) => !receivers.includes(message.to))
  const first = receivers.map((id) => found.find((message) => message.to === id))
  return {
    label: `the first ${type} to each server`,
    got: [...first, ...others],
    expected: receivers.map((id) => ({ to: id, ...fields })),
  }
}

export function notSentClaim({ effects }: ClaimSubject, type: string): RowClaim {
  return { label: `the ${type}s sent`, got: sent(effects).filter((message) => message.type === type), expected: [] }
}

export function peersClaim({ state }: ClaimSubject, expected: readonly ServerId[]): RowClaim {
  return { label: "the servers in nextIndex", got: Object.keys(state.nextIndex).toSorted(), expected }
}

/** Leaves out what project 11 adds, for the claims that it shares with projects 5 to 7. */
export function basicOutcomeOf(subject: ClaimSubject): RowOutcome {
  const { stateBefore, state, lastEvent } = subject
  return {
    before: stateBefore,
    state,
    ...(lastEvent && isBasicEvent(lastEvent) && { event: lastEvent }),
    get effects() {
      return subject.effects.filter(isShared)
    },
  }
}

/** Whether this effect type also exists in projects 3 to 7. */
function isShared(effect: FullEffect): effect is FullEffect & Effect {
  if (effect.type === "send") return isBasicEvent(effect.message)
  return ["accepted", "refused", "apply", "resetElectionTimer", "needSnapshot"].includes(effect.type)
}

/** Claims that the operator's last request is declined, or that it is not. */
export function declines(expected: boolean): ClaimBuilder {
  return ({ effects, lastOperatorRequest }) => {
    const declined = effects.filter((effect) => effect.type === "declined")
    const [first] = declined
    const isDeclined = declined.length === 1 && first?.why !== "" && first?.what === lastOperatorRequest?.type
    const wanted = expected ? `${lastOperatorRequest?.type} declined, once, with a reason` : "nothing is declined"
    return claimInWords("the reply to the operator", expected ? isDeclined : declined.length === 0, wanted, declined)
  }
}

/** Proposes a command, and checks whether the server accepts it. */
export function takesProposals(expected: boolean): ClaimBuilder {
  return ({ cluster, id }) => {
    const replies = cluster.propose(id, "another").filter(({ type }) => type === "accepted" || type === "refused")
    return {
      label: "the reply to a proposal",
      got: replies,
      expected: [expected ? { type: "accepted" } : { type: "refused", leader: null }],
    }
  }
}
