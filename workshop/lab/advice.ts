/** Suggests the next action to a reader who runs a cluster by hand in the lab. */
import type { Message, RaftNode } from "../../projects/03-planning/contract.ts"
import { lastIndex, lastTerm, type ClusterState } from "../raft/scenes/replay.ts"
import { hasProject11 } from "../raft/scenes/reads.ts"
import { commandName, type AnyMessage } from "../raft/scenes/scene.ts"
import { expectedReply } from "../raft/scenes/replies.ts"
import { toMessageAction, type SceneAction } from "../raft/scenes/scene-action.ts"

export interface Advice {
  readonly situation: string
  readonly instruction: string
  /** The next action; `null` when all commands are committed. */
  readonly action: SceneAction | null
}

/** Returns advice for any cluster state. Following it always leads to a committed command. */
export function advise(state: ClusterState): Advice {
  const { nodes } = state
  const term = Math.max(...nodes.map(({ currentTerm }) => currentTerm))
  const newest = nodes.filter(({ currentTerm }) => currentTerm === term)

  const leader = newest.find(({ role }) => role === "leader")
  if (leader) return adviseLeader(leader, state)

  const candidate = newest.find(({ role }) => role === "candidate")
  const voteAdvice = candidate && adviseCandidate(candidate, state)
  if (voteAdvice) return voteAdvice

  const [best] = nodes.filter(({ role }) => role !== "leader").toSorted(mostUpToDateFirst)
  return adviseTimeout(best?.id ?? "n1", state)
}

const mostUpToDateFirst = (a: RaftNode, b: RaftNode): number =>
  lastTerm(b.log) - lastTerm(a.log) || lastIndex(b.log) - lastIndex(a.log)

const numberWords: Readonly<Record<number, string>> = {
  2: "Two",
  3: "Three",
  4: "Four",
  5: "Five",
  6: "Six",
  7: "Seven",
}

function adviseTimeout(id: string, { nodes }: ClusterState): Advice {
  const isNew = nodes.every(({ currentTerm }) => currentTerm === 0)
  const situation = isNew
    ? `${numberWords[nodes.length] ?? ""} servers must keep the same log, and for that they need a leader.`
    : "There is no leader, and none of the messages in flight would lead to one being elected."

  return {
    situation,
    instruction: `You are the clock: let ${id} time out, so that it starts an election.`,
    action: { type: "timeout", server: id },
  }
}

const deliver = (message: Message, state: ClusterState): SceneAction => toMessageAction("deliver", message, state)

const adviseAnswer = (answer: Message, state: ClusterState): Advice => ({
  situation: `${answer.from} has replied, but the reply has not reached ${answer.to} yet.`,
  instruction: "Deliver the reply.",
  action: deliver(answer, state),
})

const adviseHeartbeat = (leaderId: string, situation: string): Advice => ({
  situation,
  instruction: "Make it send a heartbeat.",
  action: { type: "heartbeat", server: leaderId },
})

/** Returns advice that gets the candidate another vote; `null` if no message in flight can lead to a vote. */
function adviseCandidate({ id, currentTerm, votesGranted }: RaftNode, state: ClusterState): Advice | null {
  const current = state.inFlight.filter(({ term }) => term === currentTerm)

  const replies = current.filter((message) => message.type === "RequestVoteResponse")
  const vote = replies.find(({ from, to, voteGranted }) => to === id && voteGranted && !votesGranted.includes(from))
  if (vote) return adviseAnswer(vote, state)

  const request = current.find((message) => message.from === id && canLeadToVote(message, state))
  if (!request) return null

  const situation = `${id} wants to be the leader and asks the others for their votes.`
  const instruction = `You are the network: nothing arrives unless you deliver it. Deliver this request to ${request.to}.`
  return { situation, instruction, action: deliver(request, state) }
}

function canLeadToVote(message: Message, { nodes }: ClusterState): boolean {
  const receiver = nodes.find(({ id }) => id === message.to)
  if (message.type !== "RequestVote" || !receiver) return false

  // A leader of an older term does not vote at once, but this request makes it step down, so it can vote later.
  return receiver.role === "leader" || expectedReply(message, receiver).accepts
}

/** Returns advice that brings a waiting read closer to its answer; `null` if no read waits. */
function adviseRead(leader: RaftNode, state: ClusterState): Advice | null {
  if (!hasProject11(leader) || leader.reading.waiting.length === 0) return null

  const { id, currentTerm, reading } = leader
  const current = state.inFlight.filter(({ term }) => term === currentTerm)
  const messagesOfRound = (type: "Confirm" | "ConfirmResponse"): readonly Message[] =>
    current.filter((message: AnyMessage) => message.type === type && message.round === reading.round)

  const answer = messagesOfRound("ConfirmResponse").findLast(
    ({ from, to }) => to === id && !reading.acks.includes(from),
  )
  if (answer) return adviseAnswer(answer, state)

  const situation = `A read waits at ${id}, which must first hear from a majority that it is still the leader.`
  const request = messagesOfRound("Confirm").findLast(({ from, to }) => from === id && !reading.acks.includes(to))
  if (!request) return adviseHeartbeat(id, situation)
  return { situation, instruction: `Deliver its question to ${request.to}.`, action: deliver(request, state) }
}

function adviseLeader(leader: RaftNode, state: ClusterState): Advice {
  const { id, log, commitIndex, currentTerm, voters } = leader
  const last = lastIndex(log)

  const isAllCommitted = last > 0 && commitIndex === last
  if (isAllCommitted) return adviseRead(leader, state) ?? finalAdvice(leader)

  const needsCommand = last === 0 || lastTerm(log) < currentTerm
  if (needsCommand) {
    const situation = `A majority of the ${voters.length} servers have voted for ${id}, so it is the leader.`
    return {
      situation,
      instruction: "Now you are a client: send it a command.",
      action: { type: "propose", server: id },
    }
  }

  return adviseReplication(leader, state)
}

const lastCommandName = ({ log }: RaftNode): string => commandName(log.entries.at(-1)?.command)

const finalAdvice = (leader: RaftNode): Advice => ({
  situation: `A majority has ${lastCommandName(leader)}, so it is committed: it survives the loss of any one server. A server that knows this fills the box.`,
  instruction: "But if just one rule is wrong, even a command that a majority has can be lost.",
  action: null,
})

/** Returns advice that brings the leader's last entry closer to a majority. */
function adviseReplication(leader: RaftNode, state: ClusterState): Advice {
  const { id, log, currentTerm } = leader
  const matchIndexOf = (follower: string): number => leader.matchIndex[follower] ?? 0
  const current = state.inFlight.filter(({ term, type }) => term === currentTerm && !type.startsWith("RequestVote"))

  const isOutdated = (reply: Message): boolean =>
    reply.type === "AppendEntriesResponse" && reply.success && reply.matchIndex <= matchIndexOf(reply.from)
  const answer = current.findLast((message) => message.to === id && !isOutdated(message))
  if (answer) return adviseAnswer(answer, state)

  const requests = current.filter(({ from, to }) => from === id && matchIndexOf(to) < lastIndex(log))
  const request = requests.find((message) => "entries" in message && message.entries.length > 0) ?? requests.at(-1)
  if (!request) return adviseHeartbeat(id, `${id} has not heard from a majority.`)

  const situation = `${lastCommandName(leader)} is in ${id}'s log. One copy is not safe: ${id} could fail.`
  return { situation, instruction: `Deliver the message to ${request.to}.`, action: deliver(request, state) }
}
