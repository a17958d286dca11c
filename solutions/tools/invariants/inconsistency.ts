import type { Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import { entryAt, sameEntry } from "../../../projects/08-testing/given/entries.ts"
import { lastIndex, termAt } from "../../08-testing/log.ts"

/** Describes how a message contradicts its sender's state. Returns `null` if it does not. */
export function findInconsistency(before: RaftNode, after: RaftNode, message: Message): string | null {
  const problem = envelopeProblem(before, after, message)
  if (problem !== null) return problem

  switch (message.type) {
    case "AppendEntries":
      return entriesProblem(before, after, message)
    case "AppendEntriesResponse":
      return message.success && message.matchIndex > lastIndex(after.log) ? "its log ends before matchIndex" : null
    case "RequestVote": {
      const { lastLogIndex, lastLogTerm } = message
      if (lastLogIndex !== lastIndex(after.log)) return "lastLogIndex is not the index of its last entry"
      if (lastLogTerm !== termAt(after.log, lastIndex(after.log))) {
        return "lastLogTerm is not the term of its last entry"
      }
      return after.votedFor === after.id ? null : "it asks for votes but has not voted for itself"
    }
    case "RequestVoteResponse":
      if (!message.voteGranted || after.votedFor === message.to) return null
      return "it grants a vote but has not set votedFor to the candidate"
    default:
      return null // project 11 has more message types
  }
}

function envelopeProblem(before: RaftNode, after: RaftNode, { from, to, term, type }: Message): string | null {
  if (from !== after.id) return `from is not ${after.id}`

  // A reply goes to the request's sender, even if that server is not a voter (project 11).
  const isLeader = after.role === "leader"
  const knows = ({ voters, oldVoters, nextIndex }: RaftNode): boolean =>
    voters.includes(to) || oldVoters.includes(to) || (isLeader && to in nextIndex)
  const isValidReceiver = knows(after) || knows(before) || type.endsWith("Response")
  if (to === after.id || !isValidReceiver) {
    return "its receiver is not another server in the cluster"
  }

  return term === after.currentTerm ? null : `its term is not ${after.id}'s term, ${String(after.currentTerm)}`
}

function entriesProblem(
  before: RaftNode,
  after: RaftNode,
  { prevLogIndex, prevLogTerm, entries, leaderCommit }: Extract<Message, { type: "AppendEntries" }>,
): string | null {
  // A removed leader steps down in the step that commits its removal, but may still send messages in that step (project
  // 11).
  const ledThisTerm = before.role === "leader" && before.currentTerm === after.currentTerm
  if (after.role !== "leader" && !ledThisTerm) return `${after.id} is not a leader`

  if (termAt(after.log, prevLogIndex) !== prevLogTerm) {
    return `prevLogTerm is not the term of entry ${String(prevLogIndex)}`
  }
  const mismatch = entries.findIndex((entry, i) => !sameEntry(entryAt(after.log, prevLogIndex + 1 + i), entry))
  if (mismatch !== -1) return `its entry ${String(prevLogIndex + 1 + mismatch)} is not the one in the leader's log`

  const isInRange = leaderCommit >= before.commitIndex && leaderCommit <= after.commitIndex
  return isInRange ? null : `leaderCommit is not the leader's commitIndex, ${String(after.commitIndex)}`
}
