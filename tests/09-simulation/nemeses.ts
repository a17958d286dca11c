/** SPOILERS. Nemeses that are written differently from those of the solution, and must win too: see `workshop/tests/hunt.test.ts`. */

import type { Message, RaftNode, ServerId } from "../../projects/03-planning/contract.ts"
import type { Attack, CreateNemesis } from "../../projects/09-simulation/given/attack.ts"
import type { TicketName } from "../../workshop/raft/hunt/trial.ts"

/** Loses messages instead of delaying them: a candidate reaches only n3, and only n3's votes get through. */
const onlyTheThird: CreateNemesis =
  () =>
  ({ sent }) =>
    sent.map((message): Attack => {
      if (message.type === "RequestVoteResponse" && message.voteGranted)
        return { kind: "crash", server: message.from, for: 0 }
      const getsThrough = message.type === "RequestVote" && message.to === "n3"
      return getsThrough ? { kind: "delay", message, by: 0 } : { kind: "drop", message }
    })

/** Follows a script: holds back the first candidate's requests until a second one stands. */
const secondCandidate: CreateNemesis =
  () =>
  ({ event, after, sent }) => {
    if (event.type === "RequestVote" && after.votedFor === event.from)
      return [{ kind: "crash", server: after.id, for: 2 }]
    return sent.flatMap((message): readonly Attack[] => {
      if (message.type === "AppendEntries") return [{ kind: "drop", message }]
      return message.type === "RequestVote" ? [{ kind: "delay", message, by: 150 }] : []
    })
  }

/** Keeps one follower away for most of the run, and kills the leader just before the end. */
const longAbsence: CreateNemesis = () => {
  let [hasBegun, hasEnded] = [false, false]
  return ({ now, after, others: [away] }) => {
    if (after.role !== "leader" || !away || hasEnded) return []
    if (!hasBegun) {
      hasBegun = true
      return [
        { kind: "isolate", server: away.id, for: Infinity },
        { kind: "hurry", server: away.id, for: Infinity },
      ]
    }
    hasEnded = now > 2_900
    return hasEnded ? [{ kind: "crash", server: after.id, for: Infinity }] : []
  }
}

/** Tells the ticket as it stands: a repair, and then the leader's death. */
const repair: CreateNemesis = () => {
  let repaired: ServerId | undefined
  return ({ after, others, down }) => {
    if (after.role !== "leader") return []
    if (repaired === undefined) {
      repaired = others[1]?.id ?? ""
      return [{ kind: "crash", server: repaired, for: 500 }]
    }
    if (!down.includes(repaired) || down.length > 1 || after.commitIndex < 3) return []
    return [
      { kind: "isolate", server: after.id, for: Infinity },
      ...others.map(({ id }): Attack => ({ kind: id === repaired ? "hurry" : "isolate", server: id, for: Infinity })),
      { kind: "crash", server: after.id, for: Infinity },
    ]
  }
}

/** No crash: only loses messages. A leader is heard only while it has an old entry that the other leader's log contradicts. */
const censor: CreateNemesis = () => ({ after, sent, others }) => {
  const lastTerm = ({ log }: RaftNode): number => log.entries.at(-1)?.term ?? 0
  const rival = others.find((each) => lastTerm(each) > lastTerm(after))
  const mayReplicate = rival !== undefined && after.commitIndex === 0 && lastTerm(after) > 0
  const hasLed = after.log.entries.length > 0
  const isCensored = ({ type, from, to }: Message): boolean => {
    if (type === "AppendEntries") return !mayReplicate || to === rival.id
    // n3 only votes, and the other two take turns.
    return type === "RequestVote" && (from === "n3" || to !== "n3" || (hasLed && !rival && after.commitIndex === 0 && others.every(({ commitIndex }) => commitIndex === 0)))
  }
  return sent.filter(isCensored).map((message) => ({ kind: "drop", message }))
}

/** Crashes without isolating, so it has to lose the leader's last messages one by one. */
const takingTurns: CreateNemesis =
  () =>
  ({ event, before, after, sent }) => {
    const isDue = event.type === "propose" || after.commitIndex > before.commitIndex
    if (after.role !== "leader" || !isDue) return []
    return [
      ...sent.map((message): Attack => ({ kind: "drop", message })),
      { kind: "crash", server: after.id, for: 250 },
      { kind: "hurry", server: after.id, for: 3_000 },
    ]
  }

export const otherNemeses: Readonly<Record<TicketName, Readonly<Record<string, CreateNemesis>>>> = {
  A: { onlyTheThird, secondCandidate },
  B: { longAbsence, repair },
  C: { censor, takingTurns },
}
