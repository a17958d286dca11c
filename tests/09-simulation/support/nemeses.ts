/**
 * SPOILERS. Alternative solutions to the hunt. A *nemesis* sees every step of a simulation and returns attacks, in
 * order to reproduce a ticket (a bug report) in `tickets.ts`. These nemeses use other strategies than the reference
 * solution. `workshop/tests/raft/simulation/hunt.e2e.test.ts` checks that they succeed too.
 */

import type { Message, ServerId } from "../../../projects/03-planning/contract.ts"
import type { CreateNemesis } from "../../../projects/09-simulation/contract.ts"
import type { Attack } from "../../../projects/09-simulation/given/attack.ts"
import type { TicketName } from "../../../workshop/raft/loader/ticket.ts"

/**
 * For ticket A. Drops all messages except vote requests to n3 and granted votes. Restarts a server as soon as it votes.
 */
const onlyN3Votes: CreateNemesis =
  () =>
  ({ sent }) =>
    sent.map((message): Attack => {
      if (message.type === "RequestVoteResponse" && message.voteGranted) {
        return { kind: "crash", server: message.from, for: 0 }
      }
      const getsThrough = message.type === "RequestVote" && message.to === "n3"
      return getsThrough ? { kind: "delay", message, by: 0 } : { kind: "drop", message }
    })

/**
 * For ticket A. Delays all vote requests, so that a second server becomes a candidate, and drops every AppendEntries.
 * Restarts a server as soon as it votes.
 */
const secondCandidate: CreateNemesis =
  () =>
  ({ event, after, sent }) => {
    if (event.type === "RequestVote" && after.votedFor === event.from) {
      return [{ kind: "crash", server: after.id, for: 2 }]
    }

    const attacks: Attack[] = []
    for (const message of sent) {
      if (message.type === "AppendEntries") attacks.push({ kind: "drop", message })
      if (message.type === "RequestVote") attacks.push({ kind: "delay", message, by: 150 })
    }
    return attacks
  }

/**
 * For ticket B. Isolates one follower and speeds up its timers (`hurry`). Crashes the leader just before the run ends.
 */
const longAbsence: CreateNemesis = () => {
  let hasBegun = false
  let hasEnded = false
  return ({ now, after, others: [away] }) => {
    if (after.role !== "leader" || !away || hasEnded) return []
    if (!hasBegun) {
      hasBegun = true
      return [
        { kind: "isolate", server: away.id, for: Infinity },
        { kind: "hurry", server: away.id, for: Infinity },
      ]
    }

    hasEnded = now > 2_900 // a run has three seconds
    return hasEnded ? [{ kind: "crash", server: after.id, for: Infinity }] : []
  }
}

/** For ticket B. Re-enacts the report: the leader dies while one follower is down for repairs. */
const repair: CreateNemesis = () => {
  let repaired: ServerId | undefined
  return ({ after, others, down }) => {
    if (after.role !== "leader") return []
    if (repaired === undefined) {
      repaired = others[1]?.id ?? ""
      return [{ kind: "crash", server: repaired, for: 500 }]
    }

    const isOnlyRepairedDown = down.includes(repaired) && down.length === 1
    if (!isOnlyRepairedDown || after.commitIndex < 3) return []

    return [
      { kind: "isolate", server: after.id, for: Infinity },
      ...others.map(({ id }): Attack => ({ kind: id === repaired ? "hurry" : "isolate", server: id, for: Infinity })),
      { kind: "crash", server: after.id, for: Infinity },
    ]
  }
}

/**
 * For ticket C. Crashes a leader when it appends its first entry, or when it commits. Drops every message with an entry
 * of the leader's own term. Also drops every AppendEntries to the second leader that was crashed with its first entry,
 * so that this entry is not overwritten.
 */
const shieldSecondLeader: CreateNemesis = () => {
  const failed: ServerId[] = []
  return ({ before, after, sent }) => {
    if (after.role !== "leader") return []

    const isLost = (message: Message): boolean =>
      message.type === "AppendEntries" &&
      (message.to === failed[1] || message.entries.some(({ term }) => term === after.currentTerm))
    const attacks = sent.filter(isLost).map((message): Attack => ({ kind: "drop", message }))

    const isFirstEntry = before.log.entries.length === 0 && after.log.entries.length > 0
    if (isFirstEntry) failed.push(after.id)
    const shouldCrash = isFirstEntry || after.commitIndex > before.commitIndex
    return shouldCrash ? [...attacks, { kind: "crash", server: after.id, for: 200 }] : attacks
  }
}

/**
 * For ticket C. Crashes a leader whenever it gets a proposal or commits, and drops the messages of that step. Speeds up
 * the crashed server's timers, so that it soon campaigns again.
 */
const takingTurns: CreateNemesis =
  () =>
  ({ event, before, after, sent }) => {
    const shouldCrash = event.type === "propose" || after.commitIndex > before.commitIndex
    if (after.role !== "leader" || !shouldCrash) return []
    return [
      ...sent.map((message): Attack => ({ kind: "drop", message })),
      { kind: "crash", server: after.id, for: 250 },
      { kind: "hurry", server: after.id, for: 3_000 },
    ]
  }

export const otherNemeses: Readonly<Record<TicketName, Readonly<Record<string, CreateNemesis>>>> = {
  A: { onlyN3Votes, secondCandidate },
  B: { longAbsence, repair },
  C: { shieldSecondLeader, takingTurns },
}
