/** The sentences on what a server does, without their full stop. They may also follow "In real Raft,". */
import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import { hasProject11 } from "../../raft/scenes/reads.ts"
import { isSame } from "./games.ts"
import {
  answers,
  believedHolders,
  filled,
  got,
  hasEffect,
  isWrite,
  lastTerm,
  leads,
  listed,
  messageOf,
  namesIn,
  now,
  replyIn,
  was,
  wasSaved,
  type Moment,
  type Row,
} from "./moment.ts"

const voted = (node: RaftNode, whom: string): boolean => node.votedFor === (whom === "itself" ? node.id : whom)

const refusesVote = (m: Moment, id: string, from: string): boolean =>
  answers(m, id, false) && got(m, "RequestVote")?.from === from && now(m, id).currentTerm === messageOf(m)?.term

const ignoresVote = (m: Moment, id: string): boolean =>
  got(m, "RequestVoteResponse")?.voteGranted === true &&
  messageOf(m)?.to === id &&
  now(m, id).votesGranted.length <= was(m, id).votesGranted.length

const elections: readonly Row[] = [
  [
    /^(n\d) is already in term (\d+), so (n\d) needs a later one$/,
    (m, voter, term, id) =>
      m.move.kind === "elect" &&
      m.move.voters.includes(voter) &&
      now(m, voter).currentTerm === +term &&
      now(m, id).currentTerm === +term + 1,
  ],
  [
    /^(n\d) starts an election for term (\d+), and votes for itself$/,
    (m, id, term) => m.input?.type === "electionTimeout" && now(m, id).currentTerm === +term && voted(now(m, id), id),
  ],
  [
    /^(n\d) votes for (n\d)$/,
    (m, id, from) => answers(m, id, true) && got(m, "RequestVote")?.from === from && voted(now(m, id), from),
  ],
  [
    /^(n\d) refuses to vote: it has already voted for (itself|n\d) in term (\d+)$/,
    (m, id, whom, term) => answers(m, id, false) && voted(was(m, id), whom) && was(m, id).currentTerm === +term,
  ],
  [
    /^(n\d) refuses to vote: it has (.+), and (n\d)'s log is empty$/,
    (m, id, names, from) =>
      refusesVote(m, id, from) && isSame(namesIn(now(m, id)), listed(names)) && namesIn(now(m, from)).length === 0,
  ],
  [
    /^(n\d) refuses to vote: its log is longer than (n\d)'s(, and ends in a later term|)$/,
    (m, id, from, later) =>
      refusesVote(m, id, from) &&
      namesIn(now(m, id)).length > namesIn(now(m, from)).length &&
      lastTerm(now(m, id)) > lastTerm(now(m, from)) === (later !== ""),
  ],
  [
    /^(n\d) refuses to vote: its last entry is from term (\d+), and (n\d)'s is from term (\d+)$/,
    (m, id, own, from, theirs) =>
      refusesVote(m, id, from) && lastTerm(now(m, id)) === +own && lastTerm(now(m, from)) === +theirs && +own > +theirs,
  ],
  [
    /^(n\d) counts (\d) votes, and needs (\d) of (\d)(?:, including a majority of the old (\d))?$/,
    (m, id, votes, needed, all, old) =>
      isSame([now(m, id).votesGranted.length, now(m, id).voters.length, (+all + 1) / 2], [+votes, +all, +needed]) &&
      now(m, id).oldVoters.length === +old &&
      (+votes < +needed || old !== ""),
  ],
  [
    /^(n\d) does not count this vote: it is for term (\d+), and \1 is in term (\d+)$/,
    (m, id, old, term) =>
      ignoresVote(m, id) && messageOf(m)?.term === +old && now(m, id).currentTerm === +term && +old < +term,
  ],
  [
    /^(n\d) does not count this vote: it has counted (n\d) already$/,
    (m, id, from) => ignoresVote(m, id) && messageOf(m)?.from === from && was(m, id).votesGranted.includes(from),
  ],
  [
    /^(n\d) does not count this vote: \1 is no longer a candidate$/,
    (m, id) => ignoresVote(m, id) && was(m, id).role !== "candidate",
  ],
  [
    /^(n\d) has won the election, and leads term (\d+)$/,
    (m, id, term) => was(m, id).role === "candidate" && leads(now(m, id), term),
  ],
  [/^(n\d) gives up its election$/, (m, id) => was(m, id).role === "candidate" && now(m, id).role === "follower"],
]

const terms: readonly Row[] = [
  [
    /^(n\d) refuses: it is in term (\d+), and the message is from term (\d+)$/,
    (m, id, term, old) =>
      answers(m, id, false) && now(m, id).currentTerm === +term && messageOf(m)?.term === +old && +old < +term,
  ],
  [
    /^(n\d) does not confirm: it is in term (\d+)$/,
    (m, id, term) =>
      answers(m, id, undefined) && now(m, id).currentTerm === +term && (messageOf(m)?.term ?? +term) < +term,
  ],
  [/^(n\d) does not reply$/, (m, id) => answers(m, id, undefined)],
  [
    /^(n\d) tells (n\d) that it is in term (\d+)$/,
    (m, id, to, term) => answers(m, id, false) && replyIn(m)?.to === to && replyIn(m)?.term === +term,
  ],
  [
    /^(n\d) hears of term (\d+), and stops leading$/,
    (m, id, term) => was(m, id).role === "leader" && now(m, id).role === "follower" && messageOf(m)?.term === +term,
  ],
  [
    /^(n\d) goes back to term (\d+)(, and stops leading|)$/,
    (m, id, term, stops) =>
      was(m, id).currentTerm > +term &&
      now(m, id).currentTerm === +term &&
      (was(m, id).role === "leader" && now(m, id).role !== "leader") === (stops !== ""),
  ],
  [
    /^(n\d) restarts as a follower in term (\d+), with its log and (?:no vote|its vote for (itself|n\d))(, but no longer knows what is saved|)$/,
    (m, id, term, whom, forgets) =>
      isSame([m.input?.type, now(m, id).role, now(m, id).currentTerm], ["restart", "follower", +term]) &&
      isSame(was(m, id).log, now(m, id).log) &&
      (whom === "" ? now(m, id).votedFor === null : voted(now(m, id), whom)) &&
      (was(m, id).commitIndex > 0 && now(m, id).commitIndex === 0) === (forgets !== ""),
  ],
  [
    /^(n\d) still knows that it voted for (itself|n\d) in term (\d+)$/,
    (m, id, whom, term) => voted(was(m, id), whom) && voted(now(m, id), whom) && now(m, id).currentTerm === +term,
  ],
]

/** Whether the only change in a log is that `removed` at its end has given way to `added`. */
function changesLog(m: Moment, id: string, removed: readonly string[], added: readonly string[]): boolean {
  const kept = namesIn(was(m, id)).slice(0, namesIn(was(m, id)).length - removed.length)
  return isSame(
    [namesIn(was(m, id)), namesIn(now(m, id))],
    [removed, added].map((end) => [...kept, ...end]),
  )
}

const fills = (m: Moment, id: string, names: string, verb: string): boolean =>
  isSame(
    filled(now(m, id))
      .filter((each) => isWrite(each) && !filled(was(m, id)).includes(each))
      .filter((each) => names.includes(each)),
    listed(names),
  ) && listed(names).length > 1 === (verb === "are")

const isNew = (m: Moment, names: string): boolean => listed(names).every((name) => !wasSaved(m.was, name))

const holdsBack = (leader: RaftNode, name: string): boolean =>
  leader.role === "leader" && namesIn(leader).lastIndexOf(name) >= leader.commitIndex

const hasMajority = (leader: RaftNode, name: string, servers = leader.voters): boolean =>
  believedHolders(leader, name, servers) > servers.length / 2

const logs: readonly Row[] = [
  [/^(n\d) adds (.+) to its log$/, (m, id, added) => changesLog(m, id, [], listed(added))],
  [/^(n\d) deletes (.+)$/, (m, id, removed) => changesLog(m, id, listed(removed), [])],
  [/^(n\d) replaces (.+) with (.+)$/, (m, id, removed, added) => changesLog(m, id, listed(removed), listed(added))],
  [
    /^(n\d) keeps (.+)$/,
    (m, id, names) => [was, now].every((at) => listed(names).every((name) => namesIn(at(m, id)).includes(name))),
  ],
  [
    /^(n\d) (refuses:|says yes, although) its entry (\d+) is from term (\d+), and (n\d)'s is from term (\d+)(\. So \5 has to send that entry too|)$/,
    (m, id, verb, index, own, from, theirs, goesBack) =>
      answers(m, id, verb !== "refuses:") &&
      (verb === "refuses:") === (goesBack !== "") &&
      own !== theirs &&
      now(m, id).log.entries[+index - 1]?.term === +own &&
      isSame([messageOf(m)?.from, got(m, "AppendEntries")?.prevLogIndex], [from, +index]) &&
      got(m, "AppendEntries")?.prevLogTerm === +theirs,
  ],
  [
    /^(n\d) does not take this reply to mean that (n\d) has (.+)$/,
    (m, id, from, names) => listed(names).every((name) => believedHolders(now(m, id), name, [from]) === 0),
  ],
  [
    /^(n\d) says that (.+) (is|are) saved$/,
    (m, id, names, verb) => fills(m, id, names, verb) && isNew(m, names) && now(m, id).role === "leader",
  ],
  [
    /^(n\d) believes that (.+) (is|are) saved$/,
    (m, id, names, verb) => fills(m, id, names, verb) && isNew(m, names) && now(m, id).role === "follower",
  ],
  [
    /^(n\d) learns that (.+) (is|are) saved$/,
    (m, id, names, verb) => fills(m, id, names, verb) && listed(names).every((name) => wasSaved(m.was, name)),
  ],
  [
    /^(n\d) does not call (.+) saved yet: as far as it knows, only (\d) of (\d) (?:servers|members) (?:has|have) it$/,
    (m, id, name, copies, all) =>
      holdsBack(now(m, id), name) &&
      isSame([believedHolders(now(m, id), name), now(m, id).voters.length], [+copies, +all]) &&
      +copies < +all / 2,
  ],
  [
    /^(n\d) does not call (.+) saved yet: a majority has it, but it is from an earlier term. It waits for an entry from term (\d+) to reach a majority$/,
    (m, id, name, term) =>
      holdsBack(now(m, id), name) &&
      hasMajority(now(m, id), name) &&
      leads(now(m, id), term) &&
      now(m, id).log.entries.some((entry) => entry.command === name && entry.term < +term),
  ],
  [
    /^(n\d) does not call (.+) saved yet: it also needs a majority of the old members$/,
    (m, id, name) =>
      holdsBack(now(m, id), name) &&
      hasMajority(now(m, id), name) &&
      !hasMajority(now(m, id), name, now(m, id).oldVoters),
  ],
]

const hasOwnCommit = ({ log, commitIndex, currentTerm }: RaftNode): boolean =>
  log.entries[commitIndex - 1]?.term === currentTerm

const isUnconfirmed = (node: RaftNode): boolean =>
  hasProject11(node) && node.reading.waiting.some(({ round }) => round > node.reading.confirmed)

const readsAndMembers: readonly Row[] = [
  [
    /^(n\d) answers the read with (.+)$/,
    (m, id, names) => hasEffect(m, "readable") && isSame(filled(now(m, id)).filter(isWrite), listed(names)),
  ],
  [/^(n\d) turns the read away$/, (m, id) => hasEffect(m, "notReadable") && now(m, id).role !== "leader"],
  [
    /^(n\d) does not answer the read yet: no majority has confirmed that it still leads$/,
    (m, id) => isUnconfirmed(now(m, id)),
  ],
  [
    /^(n\d) does not answer the read yet: it has not saved an entry from its own term, so it cannot know what is saved$/,
    (m, id) => now(m, id).role === "leader" && !hasOwnCommit(now(m, id)),
  ],
  [
    /^(n\d) will make (.+) members once they have its log$/,
    (m, id, names) => listed(names).every((each) => each in now(m, id).nextIndex && !now(m, id).voters.includes(each)),
  ],
  [
    /^(n\d) now needs (\d) of (\d) servers(?:, and also a majority of the old (\d))?$/,
    (m, id, needed, all, old) =>
      isSame([now(m, id).voters.length, now(m, id).oldVoters.length, (+all + 1) / 2], [+all, +old, +needed]),
  ],
  [
    /^(n\d) needs a majority of the old members as well as of the new ones, until the change is saved$/,
    (m, id) => now(m, id).oldVoters.length > 0,
  ],
]

export const stepRows: readonly Row[] = [...elections, ...terms, ...logs, ...readsAndMembers]
