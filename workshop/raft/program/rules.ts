/** What a program is judged by, besides Figure 3 and exceptions. Each rule holds for a Raft of any design. */

import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Always, Moment } from "../../../projects/08-testing/contract.ts"
import type { Law, Laws } from "../link/laws.ts"
import type { ProgramRaft } from "./program-raft.ts"

export const votesStay = "A vote is never forgotten (section 5.2)"
export const majorityFirst = "A committed entry is on a majority (section 5.3)"

export function rulesFor(subject: ProgramRaft): Laws {
  const law = (name: string, broken: Law["broken"]): Law => ({ kind: "always", of: "step", name, broken })
  const laws = [
    law(votesStay, ({ before, after }) => forgottenVote(before, after)),
    law("Committed entries stay in the log (section 5.3)", ({ before, after }) => lostEntry(before, after)),
    law("Committed commands are applied in order, each once (Figure 2)", ({ after }) => subject.misapplied(after)),
  ]
  const majority: Always = { kind: "always", of: "state", name: majorityFirst, broken: earlyCommit }
  return { laws, watchedSteps: Infinity, moreProperties: [majority] }
}

/** It takes the place of project 8's "leaders count only what followers have", which reads our `matchIndex`. */
function earlyCommit({ before, after, nodes }: Moment): string | null {
  const { id, role, log, commitIndex } = after
  if (role !== "leader" || commitIndex <= before.commitIndex) return null
  const term = log.entries[commitIndex - 1]?.term
  const holders = nodes.filter((node) => node.log.entries[commitIndex - 1]?.term === term).map((node) => node.id)
  if (2 * holders.length > nodes.length) return null
  return `${id} considers entry ${commitIndex} committed, but it is only on ${holders.join(", ")}`
}

/** A term that is lost without a vote does no harm. Nor does a vote that moves to the server that has won the term. */
function forgottenVote(before: RaftNode, { id, currentTerm, votedFor, leader }: RaftNode): string | null {
  if (before.votedFor === null || currentTerm > before.currentTerm) return null
  const isSameTerm = currentTerm === before.currentTerm
  if (isSameTerm && (votedFor === before.votedFor || (votedFor !== null && votedFor === leader))) return null
  const now = !isSameTerm
    ? `is back in term ${currentTerm}`
    : votedFor === null
      ? "has no vote"
      : `votes for ${votedFor}`
  return `in term ${before.currentTerm}, ${id} voted for ${before.votedFor}, and now it ${now}`
}

/** A restart, which sets `lastApplied` to 0, may lose entries that a majority has without this server. */
function lostEntry(before: RaftNode, { id, log, lastApplied }: RaftNode): string | null {
  if (log === before.log || lastApplied < before.lastApplied) return null
  const at = before.log.entries
    .slice(0, before.lastApplied)
    .findIndex(({ term, command }, i) => log.entries[i]?.term !== term || log.entries[i].command !== command)
  return at === -1 ? null : `${id} considered entry ${at + 1} committed, and no longer has it`
}
