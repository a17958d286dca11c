/**
 * SPOILERS. This file says what is wrong with the Raft of each ticket (a bug report that students must reproduce).
 *
 * A ticket lists the preconditions of its failure, in order. Each has a `find`, which returns the moment at which a run
 * met the precondition, and a `hint` for a student whose runs do not get that far. A run is a list of `Happening`s,
 * such as steps and the starts of attacks. `Seen` is what a nemesis sees of one step.
 */

import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Seen } from "../../../projects/09-simulation/given/attack.ts"
import type { Happening } from "../../../projects/09-simulation/given/hunt.ts"
import type { Precondition, Ticket, TicketName } from "../../../workshop/raft/loader/ticket.ts"

type Step = Extract<Happening, { readonly type: "step" }>

const stepsOf = (run: readonly Happening[]): readonly Step[] => run.filter((happening) => happening.type === "step")

function findStep(run: readonly Happening[], predicate: (seen: Seen) => boolean): Step | undefined {
  return stepsOf(run).find(({ seen }) => predicate(seen))
}

function firstStep(predicate: (seen: Seen) => boolean): Precondition["find"] {
  return (run) => findStep(run, predicate)
}

const startsElection = ({ event, after }: Seen): boolean =>
  event.type === "electionTimeout" && after.role === "candidate"
const isElected = ({ before, after }: Seen): boolean => before.role !== "leader" && after.role === "leader"
const lastTerm = ({ log }: RaftNode): number => log.entries.at(-1)?.term ?? 0

// ---- A. ----

/**
 * The steps in which a server is asked for its vote, after it has voted for somebody else in that term and has
 * restarted.
 */
function askedAgain(run: readonly Happening[]): readonly Step[] {
  const votes = new Map<string, RaftNode>()
  const beforeRestart = new Map<string, RaftNode | undefined>()
  const found: Step[] = []

  for (const happening of run) {
    if (happening.type === "begins" && happening.kind === "crash") {
      beforeRestart.set(happening.server, votes.get(happening.server))
    }
    if (happening.type !== "step") continue

    const { event, after } = happening.seen
    if (after.votedFor !== null && after.votedFor !== after.id) votes.set(after.id, after)

    const old = beforeRestart.get(after.id)
    const isSecondRequest =
      event.type === "RequestVote" && old?.currentTerm === event.term && old.votedFor !== event.from
    if (isSecondRequest) found.push(happening)
  }
  return found
}

const ticketA: Ticket = {
  bug: "ticket-a",
  preconditions: [
    {
      description: "two servers were candidates in the same term",
      hint: "Both leaders were candidates in that term first. Usually the first candidate's request arrives before anybody else times out. What was it like that night?",
      find: firstStep((seen) => {
        const isOtherCandidate = (other: RaftNode) =>
          other.currentTerm === seen.after.currentTerm && other.votedFor === other.id
        return startsElection(seen) && seen.others.some(isOtherCandidate)
      }),
    },
    {
      description: "a server restarted in the middle of such an election, and heard from a candidate afterwards",
      hint: "Each candidate needs one more vote, and there is only one more server. At which moment could its restart matter? It hears nothing while it is down.",
      find: (run) => askedAgain(run)[0],
    },
    {
      description: "its reply reached a candidate that was still waiting",
      hint: "Look at the second candidate in the timeline. What makes it give up before the reply arrives, and who sends that?",
      find: (run) => {
        const replies = new Set<Seen["event"]>(askedAgain(run).flatMap(({ seen }) => seen.sent))
        const isWaitedFor = ({ event, before }: Seen): boolean =>
          replies.has(event) && "term" in event && event.term === before.currentTerm && before.role === "candidate"
        return findStep(run, isWaitedFor)
      },
    },
  ],
  invariant: {
    kind: "always",
    of: "step",
    name: "A vote survives a restart",
    broken: ({ before, after }) => {
      const hasForgotten =
        before.currentTerm === after.currentTerm && before.votedFor !== null && after.votedFor === null
      return hasForgotten ? `${after.id} forgot its vote for ${before.votedFor}` : null
    },
  },
  cause:
    "This Raft saves its vote for itself, but not a vote that it grants. A server that restarts can vote a second time in the same term, and then two candidates each have a majority. Figure 2 lists `votedFor` as persistent state.",
}

// ---- B. ----

/**
 * Whether a server refuses its vote because the candidate's log is behind: after the request, its vote is still free.
 */
const refusesOldLog = ({ event, after }: Pick<Seen, "event" | "after">): boolean =>
  event.type === "RequestVote" && event.term === after.currentTerm && after.votedFor === null

/**
 * Returns the rest of a run, from the crash of a leader that never restarts. Returns nothing if there is no such crash,
 * or if another server is also down when the attacks end.
 */
function afterLeaderCrash(run: readonly Happening[]): readonly Happening[] {
  const [dead, ...alsoDown] = run.find(({ type }) => type === "attacksEnd")?.down ?? []
  if (alsoDown.length > 0) return []

  const crashAt = run.findLastIndex(
    (happening) => happening.type === "begins" && happening.kind === "crash" && happening.server === dead,
  )
  const nodesBefore = run[crashAt - 1]?.nodes ?? []
  const wasLeader = nodesBefore.some(({ id, role }) => id === dead && role === "leader")
  return wasLeader ? run.slice(crashAt) : []
}

const ticketB: Ticket = {
  bug: "timer-reset-on-refusal",
  preconditions: [
    {
      description: "a leader crashed for good, and the other two were up in the end",
      hint: "The ticket says that the machine died. How long must the crash last? And the other two must not meet the same fate.",
      find: (run) => afterLeaderCrash(run)[0],
    },
    {
      description: "one of the two campaigned, although it could not win",
      hint: "One of them had just been repaired. What does a server lack that has been away, and why does that matter in an election? It must still lack that when the leader dies.",
      find: (run) => findStep(afterLeaderCrash(run), refusesOldLog),
    },
    {
      description: "it campaigned ten times in a row, and the other not once",
      hint: "As soon as the other server campaigns, it wins. Who must time out first, every time, even after your nemesis has had to stop? Read the end of the ticket again.",
      find: (run) => {
        let inARow = 0
        return findStep(afterLeaderCrash(run), (seen) => {
          if (seen.after.role === "leader") inARow = 0
          else if (refusesOldLog(seen)) inARow++
          return inARow === 10
        })
      },
    },
  ],
  invariant: {
    kind: "always",
    of: "step",
    name: "A refusal leaves the timer alone",
    broken: ({ before, after, effects }) => {
      if (after.votedFor !== null || before.currentTerm === after.currentTerm) return null

      const refusal = effects.find((effect) => effect.type === "send" && effect.message.type === "RequestVoteResponse")
      if (refusal?.type !== "send") return null
      if (!effects.some(({ type }) => type === "resetElectionTimer")) return null
      return `${after.id} refuses ${refusal.message.to}, whose log is behind, and restarts its own election timer`
    },
  },
  cause:
    "This Raft restarts its election timer when it refuses a vote. A server that cannot win, but always times out first, keeps the one that could win from ever campaigning. Nothing is lost, so no safety property notices. Figure 2 restarts the timer only for a vote that is granted.",
}

// ---- C. ----

/** Whether a follower's log now ends with an entry from before its leader's term. */
function takesOldEntry({ event, before, after }: Seen): boolean {
  if (event.type !== "AppendEntries") return false

  const hasLogChanged = lastTerm(before) !== lastTerm(after) || before.log.entries.length !== after.log.entries.length
  return hasLogChanged && lastTerm(after) < event.term
}

/**
 * Whether `server` lacks the entry that `holder` has at `index`, but has an entry from a later term. With that later
 * entry, it can still win an election and overwrite the holder's entry.
 */
function isRival(server: RaftNode, holder: RaftNode, index: number): boolean {
  const term = holder.log.entries[index - 1]?.term ?? Infinity
  return lastTerm(server) > term && server.log.entries[index - 1]?.term !== term
}

const ticketC: Ticket = {
  bug: "commit-old-term",
  preconditions: [
    {
      description: "a leader was elected with an entry that no other server had",
      hint: "The write must have been in some log, and not in all of them. When does only one server have an entry? How can you keep it that way?",
      find: firstStep((seen) => {
        const lastOffset = seen.after.log.entries.length - 1
        const term = lastTerm(seen.after)
        return isElected(seen) && term > 0 && seen.others.every(({ log }) => log.entries[lastOffset]?.term !== term)
      }),
    },
    {
      description: "a follower received an entry from an earlier term, and none from the leader's own",
      hint: "A leader that has come back needs a moment to pass on what it has. Do you crash it too early? If a new command arrives first, do you crash it too late?",
      find: firstStep(takesOldEntry),
    },
    {
      description: "meanwhile, the third server had an entry from a later term instead",
      hint: "None of the leaders stayed for long. What has to happen to the second leader? A run has only three seconds, so each election that you can fit in is another chance.",
      find: firstStep(
        (seen) =>
          takesOldEntry(seen) && seen.others.some((other) => isRival(other, seen.after, seen.after.log.entries.length)),
      ),
    },
    {
      description: "the entry was committed while the third server still lacked it",
      hint: "The write has to be committed, and the third server must not hear of it. Until when must the leader last, and not a moment longer?",
      find: firstStep(({ before, after, others }) => {
        if (after.role !== "leader" || after.commitIndex <= before.commitIndex) return false
        return others.some((other) => isRival(other, after, after.commitIndex))
      }),
    },
  ],
  invariant: {
    kind: "always",
    of: "step",
    name: "A leader counts copies only of its own term's entries",
    broken: ({ before, after }) => {
      const term = after.log.entries[after.commitIndex - 1]?.term ?? after.currentTerm
      if (after.role !== "leader" || after.commitIndex <= before.commitIndex || term === after.currentTerm) return null
      return `${after.id}, leader of term ${after.currentTerm}, commits entry ${after.commitIndex} of term ${term}`
    },
  },
  cause:
    "This Raft commits an entry from an earlier term as soon as a majority has it. But a server with a later entry at that index can still win, and overwrites it. This is the paper's Figure 8 (section 5.4.2).",
}

export const tickets: Readonly<Record<TicketName, Ticket>> = { A: ticketA, B: ticketB, C: ticketC }
