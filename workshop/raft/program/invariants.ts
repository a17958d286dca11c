/**
 * The invariants for a Raft that runs as an external program (`--program`). They are checked besides the safety
 * properties of Figure 3, and each holds for a Raft of any design.
 */

import type { RaftNode } from "../../../projects/03-planning/contract.ts"
import type { Always, Transition, Violation } from "../../../projects/08-testing/contract.ts"
import type { Invariant, Invariants } from "../invariants/invariants.ts"
import { isProgramNode, type ProgramNode } from "./program-node.ts"
import type { ServerFailure } from "./protocol.ts"

export const voteNeverForgotten = "A vote is never forgotten (section 5.2)"
export const committedOnMajority = "A committed entry is on a majority (section 5.3)"
const electedByMajority = "A leader has the votes of a majority (section 5.2)"
export const appliedInOrder = "Committed commands are applied in order, each once (Figure 2)"
export const snapshotsAreCommitted = "A snapshot stands for the committed entries (section 7)"
export const stateMachineNeverGoesBack = "A state machine never goes back (section 7)"

export const failureInvariants: Readonly<Record<ServerFailure["kind"], string>> = {
  exception: "A server never throws an exception",
  hang: "A server never hangs",
  exit: "A server never exits",
}

const invariant = (name: string, broken: Invariant["broken"]): Invariant => ({
  kind: "always",
  of: "step",
  name,
  broken,
})

/**
 * Makes an invariant that `program-raft.ts` checks, because it needs more than a server's states before and after a
 * step. The returned invariant only reads the result from the server's `report`.
 */
const reportedInvariant = (name: string): Invariant =>
  invariant(name, ({ before, after }) => {
    const broken = after !== before && isProgramNode(after) ? after.report.broken : null
    return broken?.property === name ? broken.what : null
  })

const majorities: readonly Always[] = [
  { kind: "always", of: "state", name: electedByMajority, broken: earlyLeader },
  { kind: "always", of: "state", name: committedOnMajority, broken: earlyCommit },
]

/**
 * The invariants and additional safety properties for a Raft behind `--program`. A search stops at the first violated
 * property. After a broken invariant, it goes on to see whether a property is violated too.
 */
export const programInvariants: Invariants = {
  // The most serious invariant comes first: a forgotten vote can elect two leaders, whereas a mistake in Figure 13
  // rarely violates safety.
  invariants: [
    reportedInvariant(voteNeverForgotten),
    invariant("Committed entries stay in the log (section 5.3)", ({ before, after }) => lostEntry(before, after)),
    invariant("The terms in a log never go down (section 5.3)", ({ before, after }) => fallingTerm(before, after)),
    invariant("A server's term is never behind its log (Figure 2)", ({ after }) => termBehindLog(after)),
    invariant("Entries after a snapshot stay unless they conflict with it (Figure 13)", ({ before, after }) =>
      wrongEntriesAfterSnapshot(before, after),
    ),
  ],
  maxCheckedSteps: Infinity,
  moreProperties: [
    ...majorities,
    ...[...Object.values(failureInvariants), appliedInOrder, snapshotsAreCommitted, stateMachineNeverGoesBack].map(
      reportedInvariant,
    ),
  ],
}

/**
 * Lists the servers of which something may be true, which includes every stale one.
 * @returns `null` if they are a majority
 */
function minorityThat(nodes: readonly RaftNode[], holds: (node: RaftNode) => boolean): string | null {
  const servers = nodes.filter((node) => holds(node) || (isProgramNode(node) && node.isStale))
  return 2 * servers.length > nodes.length ? null : servers.map(({ id }) => id).join(", ")
}

/**
 * Finds a leader that cannot have won. An adapter does not report which votes a candidate has counted, but a server
 * that has voted in a term has at least reached that term.
 */
function earlyLeader({ before, after, nodes }: Transition): string | null {
  const { id, role, currentTerm } = after
  if (role !== "leader" || (before.role === "leader" && before.currentTerm === currentTerm)) return null

  const voters = minorityThat(nodes, (node) => node.currentTerm >= currentTerm)
  if (voters === null) return null
  return `${id} leads term ${currentTerm}, but that term has been reached only by ${voters}`
}

/**
 * Finds a commit without a majority. Project 8's "leaders count only what followers have" cannot: it reads
 * `matchIndex`, which an adapter does not report.
 */
function earlyCommit({ before, after, nodes }: Transition): string | null {
  const { id, role, log, commitIndex } = after
  if (role !== "leader" || commitIndex <= before.commitIndex) return null

  const term = log.entries[commitIndex - 1]?.term
  const holders = minorityThat(nodes, (node) => node.log.entries[commitIndex - 1]?.term === term)
  if (holders === null) return null
  return `${id} considers entry ${commitIndex} committed, but it is only on ${holders}`
}

/**
 * Finds a new snapshot whose term differs from that of the last entry that it replaces. The consistency check for the
 * first entry after the snapshot depends on this term (section 7).
 */
export function wrongSnapshotTerm(before: ProgramNode, after: ProgramNode): Violation | null {
  const { id, log, snapshotIndex: index, snapshotTerm } = after
  if (index === before.snapshotIndex && snapshotTerm === before.snapshotTerm) return null

  const term = log.entries[index - 1]?.term
  if (term === undefined || snapshotTerm === null || snapshotTerm === term) return null

  const what = `${id}'s log begins after entry ${index} of term ${snapshotTerm}, but the committed entry ${index} is from term ${term}`
  return { property: snapshotsAreCommitted, what }
}

/**
 * Describes how a server has forgotten or changed its vote within a term; `null` if it has not. Two harmless cases are
 * allowed: going back from a term in which it had not voted, and moving its vote to the server that has won the term.
 */
export function forgottenVote(before: RaftNode, { id, currentTerm, votedFor, leader }: RaftNode): string | null {
  if (before.votedFor === null || currentTerm > before.currentTerm) return null

  const isSameTerm = currentTerm === before.currentTerm
  const votesForWinner = votedFor !== null && votedFor === leader
  if (isSameTerm && (votedFor === before.votedFor || votesForWinner)) return null

  const earlier = `in term ${before.currentTerm}, ${id} voted for ${before.votedFor}`
  if (!isSameTerm) return `${earlier}, and now it is back in term ${currentTerm}`
  if (votedFor === null) return `${earlier}, and now it has no vote`
  return `${earlier}, and now it votes for ${votedFor}`
}

/**
 * Whether a server that voted for itself can no longer win that term. Figure 2 has it keep the vote. But only the
 * server itself ever counts that vote, so it does no harm by giving it up.
 */
export function hasLostElection(before: RaftNode, after: RaftNode): boolean {
  if (before.votedFor !== before.id || after.currentTerm !== before.currentTerm || after.role !== "follower") {
    return false
  }
  return before.role === "candidate" || (before.role === "follower" && after.leader !== null)
}

/**
 * Checks what a server does with the rest of its log when it installs a snapshot (Figure 13). If the log conflicts with
 * the snapshot, the later entries must go, or the log would be one that no leader ever had. If it agrees, they must
 * stay, since the leader may have counted them. The second case is reported only if the log ends in the current term,
 * because only then is the leader certain to have sent them.
 */
function wrongEntriesAfterSnapshot(before: RaftNode, after: RaftNode): string | null {
  if (!isProgramNode(before) || !isProgramNode(after) || after.report.call === "start") return null

  const { id, snapshotIndex: index, log, currentTerm } = after
  const old = before.log.entries
  if (index <= before.snapshotIndex || old.length <= index) return null

  const oldTerm = old[index - 1]?.term
  const snapshotTerm = log.entries[index - 1]?.term
  const conflicts = oldTerm !== snapshotTerm
  const intro = `${id} has a snapshot that ends with entry ${index} of term ${snapshotTerm}`

  const keepsRest = log.entries[index]?.term === old[index]?.term
  if (conflicts && keepsRest) {
    return `${intro}. Its own entry ${index} was from term ${oldTerm}, but it keeps the entries after that one`
  }

  const deletesRest = log.entries.length === index
  if (!conflicts && deletesRest && old.at(-1)?.term === currentTerm) {
    return `${intro}. It had that entry too, but it deletes the entries after it, which the leader may count on`
  }
  return null
}

/**
 * Finds an entry that follows one from a later term, such as a removed entry that a restart has brought back. No leader
 * ever had such a log. How a log fits its snapshot is left to `wrongEntriesAfterSnapshot`.
 */
function fallingTerm(before: RaftNode, after: RaftNode): string | null {
  if (after.log === before.log || !isProgramNode(after)) return null

  const { id, log, snapshotIndex } = after
  const termAt = (index: number): number => log.entries[index - 1]?.term ?? 0
  for (let index = snapshotIndex + 2; index <= log.entries.length; index++) {
    const previous = termAt(index - 1)
    const term = termAt(index)
    if (term < previous) return `${id}'s entry ${index} is from term ${term}, but follows one from term ${previous}`
  }
  return null
}

/**
 * Finds a server that has saved an entry, but not the term in which it got that entry. After a restart, it would let an
 * older leader overwrite an entry that it has confirmed.
 */
function termBehindLog({ id, log, currentTerm }: RaftNode): string | null {
  const lastTerm = log.entries.at(-1)?.term ?? currentTerm
  return lastTerm > currentTerm ? `${id} is in term ${currentTerm}, but has an entry from term ${lastTerm}` : null
}

/**
 * Finds an applied entry that has left the log. A restart, which shows as a lower `lastApplied`, is exempt. A
 * server may lose an entry in a crash if the other servers that have the entry are a majority by themselves.
 */
function lostEntry(before: RaftNode, { id, log, lastApplied }: RaftNode): string | null {
  if (log === before.log || lastApplied < before.lastApplied) return null
  const at = before.log.entries
    .slice(0, before.lastApplied)
    .findIndex(({ term, command }, i) => log.entries[i]?.term !== term || log.entries[i].command !== command)
  return at === -1 ? null : `${id} considered entry ${at + 1} committed, and no longer has it`
}
