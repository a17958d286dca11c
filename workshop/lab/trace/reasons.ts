/**
 * Explains why a server has to do what it does in a step. A reason follows from the event and the server's state before
 * it, and not from what the server then did. So it is also true of a step in which the Raft makes a mistake.
 */
import type {
  AppendEntries,
  AppendEntriesResponse,
  Json,
  RaftNode,
  RequestVote,
  RequestVoteResponse,
} from "../../../projects/03-planning/contract.ts"
import type { Action } from "../../../projects/08-testing/contract.ts"
import { formatList } from "../../lib/text/list.ts"
import { ruleForMerging } from "../../raft/scenes/check-step.ts"
import { hasProject11 } from "../../raft/requests/reads.ts"
import { entryAt, lastIndex, lastTerm, majorityOf } from "../../raft/scenes/replay.ts"
import { expectedReply, refusalReasonOf } from "../../raft/scenes/replies.ts"
import { requestOf } from "../../raft/scenes/scene-action.ts"
import type { AnyMessage } from "../../raft/scenes/scene.ts"
import { nameCommand } from "./step.ts"

/** Some rules of one project's spec. */
export interface Citation {
  readonly project: number
  readonly rules: readonly number[]
}

export interface Reason extends Citation {
  /** One or two sentences. */
  readonly text: string
}

const reason = (project: number, rules: readonly number[], text: string): Reason => ({ project, rules, text })

/** Whether a reason helps to understand why a step breaks these rules. */
export function isAbout({ project, rules }: Reason, broken: Citation): boolean {
  const breaks = (inProject: number, rule: number) => broken.project === inProject && broken.rules.includes(rule)

  // These rules of later projects depend on whether a message matches the log.
  if (project === 4) return broken.project === 4 || breaks(5, 16) || breaks(6, 4)
  if (project === 6) return broken.project === 6 && !breaks(6, 6)
  return rules.some((rule) => breaks(project, rule))
}

/** @param node  the server at which the action happens, before it does */
export function reasonsFor(action: Action, node: RaftNode): readonly Reason[] {
  switch (action.type) {
    case "deliver":
    case "duplicate":
      return reasonsForMessage(action.message, node)
    case "drop":
      return []
    case "crash":
      return [reason(8, [13], "Its term, its vote and its log are on disk. It forgets everything else.")]
    case "timeout":
      if (node.role === "leader") return [reason(7, [7], "A leader has nobody to replace.")]
      return [reason(7, [5, 6], timeoutText(node))]
    case "heartbeat":
      return [reason(5, [5], node.role === "leader" ? heartbeatText : "Only a leader may send AppendEntries.")]
    case "propose":
      return reasonsForProposal(action, node)
  }
}

const timeoutText = ({ id, currentTerm }: RaftNode): string =>
  `${id} has not heard from a leader in time. It must move to term ${currentTerm + 1}, vote for itself, and ask the others for their votes.`

const heartbeatText =
  "A leader sends AppendEntries at regular intervals. They keep the followers from timing out, and bring them any entries that they lack."

function reasonsForProposal(action: Extract<Action, { type: "propose" }>, node: RaftNode): readonly Reason[] {
  // To a Raft without project 11, an operator's request is a command like any other.
  switch (hasProject11(node) ? requestOf(action) : null) {
    case "members":
      return [reason(11, [20], "The leader changes the membership by adding configuration entries to its log.")]
    case "compact":
      return [reason(11, [11], "A snapshot replaces the entries that the server has applied.")]
    case "read":
      return [reason(11, [31, 32], "Before a leader answers a read, a majority must confirm that it still leads.")]
    case "choose":
      return []
    case null:
      if (node.role !== "leader") return [reason(5, [9], `Only a leader accepts commands, and ${node.id} isn't one.`)]
      return reasonsForAppending(action.command, node)
  }
}

function reasonsForAppending(command: Json, leader: RaftNode): readonly Reason[] {
  const { log, currentTerm: term } = leader
  const appending = reason(
    5,
    [8],
    `A leader appends a client's command to its log, as an entry of its own term ${term}.`,
  )
  return [appending, ...reasonsForCommit({ ...leader, log: { ...log, entries: [...log.entries, { term, command }] } })]
}

function reasonsForMessage(message: AnyMessage, node: RaftNode): readonly Reason[] {
  const { id, currentTerm, role } = node
  const isReply = message.type.endsWith("Response")
  if (message.term < currentTerm) {
    const text = `The message is from term ${message.term}, but ${id} is already in term ${currentTerm}. A message with a stale term must change nothing.`
    return [reason(7, [isReply ? 4 : 3], text)]
  }
  if (message.term === currentTerm) return reasonsInTerm(message, node)

  const duty = role === "follower" ? "adopt it" : "adopt it and become a follower"
  const newerTerm = reason(
    7,
    [1],
    `Term ${message.term} is newer than ${id}'s term ${currentTerm}, so ${id} must ${duty}.`,
  )
  if (isReply) return [newerTerm]

  const inNewTerm: RaftNode = { ...node, currentTerm: message.term, role: "follower", votedFor: null }
  return [newerTerm, ...reasonsInTerm(message, inNewTerm)]
}

function reasonsInTerm(message: AnyMessage, node: RaftNode): readonly Reason[] {
  switch (message.type) {
    case "RequestVote":
      return [reasonForVote(message, node)]
    case "RequestVoteResponse":
      return [reasonForCounting(message, node)]
    case "AppendEntries":
      return reasonsForEntries(message, node)
    case "AppendEntriesResponse":
      return reasonsForReply(message, node)
    case "InstallSnapshot":
      return [
        reason(11, [13, 15], "The leader has discarded entries that this server needs, so it sends its snapshot."),
      ]
    case "InstallSnapshotResponse":
      return [reason(11, [18], "Once a follower has the snapshot, the leader can go on with the entries after it.")]
    case "Confirm":
      return [reason(11, [32], "The leader has a read to answer, and must know that it hasn't been replaced.")]
    case "ConfirmResponse":
      return [reason(11, [32, 33], "The leader may answer its waiting reads once a majority has confirmed it.")]
  }
}

function reasonForVote(request: RequestVote, node: RaftNode): Reason {
  const { accepts, why } = expectedReply(request, node)
  if (refusalReasonOf(node, request)?.kind === "second vote") return reason(7, [14], `${node.id} must refuse: ${why}.`)

  const aboutLogs = request.lastLogTerm === lastTerm(node.log) ? 17 : 16
  if (!accepts) return reason(7, [aboutLogs], `${node.id} must refuse: ${why}.`)

  const vote = `${node.id} has voted for nobody else in term ${request.term}, so it must vote and set votedFor`
  return reason(7, [14, aboutLogs], `${why.replace(/^its/, `${node.id}'s`)}. ${vote}.`)
}

function reasonForCounting({ from, voteGranted }: RequestVoteResponse, node: RaftNode): Reason {
  const { id, role, votesGranted, voters, oldVoters } = node
  if (role === "leader") return reason(7, [9], `${id} has already won, so this reply makes no difference.`)
  if (role === "follower") return reason(7, [9], `${id} is not a candidate, so this reply makes no difference.`)
  if (oldVoters.length > 0) return reason(7, [9, 10], `${id} needs a majority of both lists of voters.`)

  const votes = new Set(voteGranted ? [...votesGranted, from] : votesGranted)
  const verdict = votes.size >= majorityOf(node) ? "which is a majority" : `and a majority is ${majorityOf(node)}`
  const tally = `${id} has ${votes.size} of ${voters.length} votes (${formatList([...votes])}), ${verdict}.`

  if (!voteGranted) return reason(7, [9, 10], `${from} has refused. ${tally}`)
  if (votesGranted.includes(from)) return reason(7, [9, 10], `${from}'s vote was counted before. ${tally}`)
  return reason(7, [9, 10], tally)
}

function reasonsForEntries(request: AppendEntries, node: RaftNode): readonly Reason[] {
  const { id, role, log, commitIndex } = node
  if (role === "leader") return [reason(5, [18], `${id} leads this term itself, so it accepts no entries.`)]

  const reasons: Reason[] = []
  if (role === "candidate") reasons.push(reason(7, [18], `${request.from} has won this term, so ${id} must follow it.`))

  const { accepts, why } = expectedReply(request, node)
  if (!accepts) {
    const rule = request.prevLogIndex > lastIndex(log) ? 5 : 6
    reasons.push(reason(4, [rule], `The message doesn't match ${id}'s log, so ${id} must refuse it: ${why}.`))
    if (request.leaderCommit > commitIndex) {
      reasons.push(reason(6, [4], `It must also ignore leaderCommit, since its own entries may not be the leader's.`))
    }
    return reasons
  }

  reasons.push(reason(4, [6], `${id} must accept: ${why}.`))
  if (request.prevLogIndex >= log.base.index) reasons.push(...reasonsForMerging(request, node))

  const proven = request.prevLogIndex + request.entries.length
  if (lastIndex(log) > proven && ruleForMerging(node, request) !== 10) {
    reasons.push(reason(5, [19], `The message proves only that the logs agree up to index ${proven}.`))
  }
  if (request.leaderCommit > commitIndex) {
    const limit = request.leaderCommit > proven ? `, but the message covers only the entries up to ${proven}` : ""
    reasons.push(reason(6, [3], `The leader has committed up to entry ${request.leaderCommit}${limit}.`))
  }
  return reasons
}

function reasonsForMerging(request: AppendEntries, node: RaftNode): readonly Reason[] {
  const { prevLogIndex, entries } = request
  const rule = ruleForMerging(node, request)

  if (rule === 10) {
    const offset = entries.findIndex(({ term }, i) => entryAt(node.log, prevLogIndex + 1 + i)?.term !== term)
    const index = prevLogIndex + 1 + offset
    const terms = `term ${entryAt(node.log, index)?.term ?? 0}, and the leader's is from term ${entries[offset]?.term ?? 0}`
    return [reason(4, [10], `Its entry ${index} is from ${terms}, so that entry and all after it must go.`)]
  }

  const hasLaterEntries = lastIndex(node.log) > prevLogIndex + entries.length
  const keep = hasLaterEntries ? " Nothing conflicts, so it must keep its later entries too." : ""
  if (rule === 11) return [reason(4, [11], `It has the message's entries already.${keep}`)]
  if (rule === 12 && hasLaterEntries) return [reason(4, [12], "A message without entries must leave the log as it is.")]
  return []
}

function reasonsForReply({ from, success, matchIndex }: AppendEntriesResponse, node: RaftNode): readonly Reason[] {
  const { id, role } = node
  if (role !== "leader") return [reason(5, [14], `${id} is not the leader, so it has no use for this reply.`)]

  const known = node.matchIndex[from] ?? 0
  if (!success) {
    const isLate = node.nextIndex[from] === known + 1
    if (isLate) return [reason(5, [13], `The logs are known to agree up to index ${known}, so this refusal is late.`)]
    return [reason(5, [11], `${from}'s log doesn't match where ${id} had guessed, so nextIndex must move back.`)]
  }

  if (matchIndex < known) {
    return [reason(5, [12], `This reply is late: ${from} has already confirmed the entries up to ${known}.`)]
  }

  const extent = matchIndex === 0 ? "confirms no entries" : `confirms the entries up to ${matchIndex}`
  const isPartial = matchIndex < lastIndex(node.log)
  const confirmation = reason(5, [10], `${from} ${extent}${isPartial ? ", and says nothing of later ones" : ""}.`)
  return [confirmation, ...reasonsForCommit({ ...node, matchIndex: { ...node.matchIndex, [from]: matchIndex } })]
}

/** Says whether a leader may commit anything, now that it has these values of `matchIndex`. */
function reasonsForCommit(leader: RaftNode): readonly Reason[] {
  const { id, log, voters, oldVoters, commitIndex, currentTerm, matchIndex } = leader
  if (oldVoters.length > 0 || commitIndex === lastIndex(log)) return []

  const holdersOf = (index: number) => voters.filter((voter) => voter === id || (matchIndex[voter] ?? 0) >= index)
  let onMajority = lastIndex(log)
  while (onMajority > commitIndex && holdersOf(onMajority).length < majorityOf(leader)) onMajority--

  const index = Math.max(onMajority, commitIndex + 1)
  const entry = entryAt(log, index)
  if (!entry) return []

  const copies = `${nameCommand(entry.command)} is known to be on ${holdersOf(index).length} of ${voters.length} servers`
  if (onMajority <= commitIndex) return [reason(6, [1], `So far, ${copies}, and a majority is ${majorityOf(leader)}.`)]
  if (entry.term === currentTerm) {
    const later = index < lastIndex(log) ? ` The next entry is known to be on only ${holdersOf(index + 1).length}.` : ""
    // Students read this long before they discover rule 9, so the entry's term is mentioned only where it matters.
    return [reason(6, [1], `Now ${copies}, a majority.${later}`)]
  }

  const text = `A majority has ${nameCommand(entry.command)}, but that entry is from term ${entry.term}, and ${id} leads term ${currentTerm}. A leader counts only the copies of entries from its own term.`
  return [reason(6, [9], text)]
}
