/**
 * SPOILERS. A nemesis sees every step of a simulation, and returns attacks, in order to reproduce a ticket (a bug
 * report) in `tickets.ts`. These are written differently from the reference solution's, and must succeed too: see
 * `workshop/tests/raft/simulation/hunt.e2e.test.ts`.
 */

import type { Message, ServerId } from "../../projects/03-planning/contract.ts"
import type { CreateNemesis } from "../../projects/09-simulation/contract.ts"
import type { Attack } from "../../projects/09-simulation/given/attack.ts"
import type { TicketName } from "../../workshop/raft/loader/ticket.ts"

/**
 * Loses all messages but the vote requests to n3 and the votes that are granted. A server restarts as soon as it votes.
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

/** Delays all requests, so that a second server campaigns, and loses all that a leader sends. */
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

/** Keeps one follower away for most of the run, and kills the leader just before the end. */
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

/** Follows the ticket's trace literally: a follower is repaired, and then the leader dies. */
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
 * Crashes a leader when it gets its first entry or commits. Loses the entries of a leader's own term, and every
 * AppendEntries to the second leader that crashed with its first entry, so that this entry survives.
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

/** Crashes without isolating, so it has to lose the leader's last messages one by one. */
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
