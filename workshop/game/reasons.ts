/**
 * Puts into words why a server refuses a request, ignores a vote, or does not yet commit or answer a read. Each reason
 * states a fact about the server's state, so it is true of a flawed Raft too.
 */
import type { Entry, Index, RaftNode } from "../../projects/03-planning/contract.ts"
import { hasProject11 } from "../raft/requests/reads.ts"
import { entryName, refusalReasonOf } from "../raft/scenes/replies.ts"
import type { AnyMessage } from "../raft/scenes/scene.ts"
import { majorityOf } from "../raft/scenes/replay.ts"

/**
 * Says why `node` refuses a request, in a clause such as `n2 refuses to vote: …`. Returns `null` if it only lacks the
 * entries before the new ones, which is routine and not worth a sentence.
 */
export function describeRefusal(node: RaftNode, request: AnyMessage): string | null {
  const reason = refusalReasonOf(node, request)
  switch (reason?.kind) {
    case "term":
      return `${node.id} refuses: ${reason.why}`
    case "second vote":
    case "log":
      return `${node.id} refuses to vote: ${reason.why}`
    case "other entry":
      return `${node.id} refuses: ${reason.why}. So ${request.from} has to send that entry too`
    case "missing entry":
    case undefined:
      return request.type === "RequestVote" ? `${node.id} refuses to vote` : null
  }
}

/** Says why a server does not count a vote (section 5.2). */
export function describeUncounted(node: RaftNode, { from, term }: AnyMessage): string {
  const { id, role, currentTerm, votesGranted } = node
  const start = `${id} does not count this vote`

  // The role is checked before the term, because this reason also holds for a flawed Raft that ignores a vote's term.
  if (role !== "candidate") return `${start}: ${id} is no longer a candidate`
  if (term < currentTerm) return `${start}: it is for term ${term}, and ${id} is in term ${currentTerm}`
  return votesGranted.includes(from) ? `${start}: it has counted ${from} already` : start
}

/** How many servers a leader knows to have an entry, including itself. */
export function copiesOf({ id, voters, matchIndex }: RaftNode, index: Index): number {
  return voters.filter((server) => server === id || (matchIndex[server] ?? 0) >= index).length
}

/** Says why a leader has not committed one of its entries (sections 5.3 and 5.4.2). */
export function describeUnsaved(leader: RaftNode, index: Index, entry: Entry): string {
  const { id, currentTerm, voters, nextIndex } = leader
  const start = `${id} does not call ${entryName(entry)} saved yet`

  const copies = copiesOf(leader, index)
  if (copies < majorityOf(leader)) {
    // The copies of servers that are about to join do not count.
    const allAreMembers = Object.keys(nextIndex).every((peer) => voters.includes(peer))
    const servers = allAreMembers ? "servers" : "members"
    const verb = copies === 1 ? "has" : "have"
    return `${start}: as far as it knows, only ${copies} of ${voters.length} ${servers} ${verb} it`
  }

  // A majority has this entry of the current term. A correct leader then waits only during a membership change. A
  // student's Raft may wait for an unknown reason, and then no reason is given.
  if (entry.term === currentTerm) {
    return leader.oldVoters.length === 0 ? start : `${start}: it also needs a majority of the old members`
  }
  return `${start}: a majority has it, but it is from an earlier term. It waits for an entry from term ${currentTerm} to reach a majority`
}

/** Says why a leader has not answered a read (section 8). */
export function describeWaiting(leader: RaftNode): string {
  // A waiting read's `index` is `null` until the leader believes that its commit index is up to date.
  const lacksCommitInTerm = hasProject11(leader) && leader.reading.waiting.at(-1)?.index === null
  return lacksCommitInTerm
    ? describeNoCommitInTerm(leader)
    : `${leader.id} does not answer the read yet: no majority has confirmed that it still leads`
}

/** Says that a read waits because the leader has not yet committed an entry of its own term. */
export const describeNoCommitInTerm = ({ id }: RaftNode): string =>
  `${id} does not answer the read yet: it has not saved an entry from its own term, so it cannot know what is saved`
