import type { Message, RaftNode } from "../../projects/03-planning/contract.ts"
import { lastIndexOf, entryAt, lastTermOf, type ClusterState } from "../raft/scenes/replay.ts"
import { hasProject11 } from "../raft/scenes/reads.ts"
import { commandName, formatAction, type AnyMessage } from "../raft/scenes/scene.ts"
import { expectedAnswer } from "../raft/scenes/replies.ts"

export interface Advice {
  readonly situation: string
  readonly instruction: string
  /** The next action, in scene notation; `null` when all commands are committed. */
  readonly action: string | null
}

/** Returns advice for any cluster state. Following it always leads to a committed command. */
export function advise(state: ClusterState): Advice {
  const { nodes } = state
  const term = Math.max(...nodes.map(({ currentTerm }) => currentTerm))
  const newest = nodes.filter(({ currentTerm }) => currentTerm === term)
  const leader = newest.find(({ role }) => role === "leader")
  if (leader) return adviseLeader(leader, state)
  const candidate = newest.find(({ role }) => role === "candidate")
  const [best] = nodes
    .filter(({ role }) => role !== "leader")
    .toSorted((a, b) => lastTermOf(b.log) - lastTermOf(a.log) || lastIndexOf(b.log) - lastIndexOf(a.log))
  return (candidate && adviseCandidate(candidate, state)) ?? adviseTimeout(best?.id ?? "n1", state)
}

function adviseTimeout(id: string, { nodes }: ClusterState): Advice {
  const isNew = nodes.every(({ currentTerm }) => currentTerm === 0)
  const situation = isNew
    ? `${["Two", "Three", "Four", "Five", "Six", "Seven"][nodes.length - 2] ?? ""} servers must keep the same log, and for that they need a leader.`
    : "There is no leader, and none of the messages in flight would lead to one being elected."
  return {
    situation,
    instruction: `You are the clock: let ${id} time out, so that it starts an election.`,
    action: `t${id.slice(1)}`,
  }
}

const deliver = (message: Message, state: ClusterState): string => formatAction({ type: "deliver", message }, state)

const adviseAnswer = (answer: Message, state: ClusterState): Advice => ({
  situation: `${answer.from} has replied, but the reply has not reached ${answer.to} yet.`,
  instruction: "Deliver the reply.",
  action: deliver(answer, state),
})

/** Returns advice that gets the candidate another vote; `null` if no message in flight can lead to a vote. */
function adviseCandidate({ id, currentTerm, votesGranted }: RaftNode, state: ClusterState): Advice | null {
  const current = state.inFlight.filter(({ term }) => term === currentTerm)
  const vote = current.find(
    (each) =>
      each.type === "RequestVoteResponse" && each.to === id && each.voteGranted && !votesGranted.includes(each.from),
  )
  if (vote) return adviseAnswer(vote, state)
  const request = current.find((each) => {
    const receiver = state.nodes.find((node) => node.id === each.to)
    if (each.type !== "RequestVote" || each.from !== id || !receiver) return false
    return receiver.role === "leader" || expectedAnswer(each, receiver)[0] // an old leader steps down and votes later
  })
  if (!request) return null
  const situation = `${id} wants to be the leader and asks the others for their votes.`
  const instruction = `You are the network: nothing arrives unless you deliver it. Deliver this request to ${request.to}.`
  return { situation, instruction, action: deliver(request, state) }
}

/** Returns advice that brings a waiting read closer to its answer; `null` if no read waits. */
function adviseRead(leader: RaftNode, state: ClusterState): Advice | null {
  if (!hasProject11(leader) || leader.reading.waiting.length === 0) return null
  const { id, currentTerm, reading } = leader
  const inFlight: readonly AnyMessage[] = state.inFlight
  const find = (type: AnyMessage["type"], own: "from" | "to"): Message | undefined =>
    state.inFlight[
      inFlight.findLastIndex(
        (each) =>
          each.type === type &&
          "round" in each &&
          each.round === reading.round &&
          each.term === currentTerm &&
          each[own] === id &&
          !reading.acks.includes(own === "to" ? each.from : each.to),
      )
    ]
  const answer = find("ConfirmResponse", "to")
  const request = find("Confirm", "from")
  if (answer) return adviseAnswer(answer, state)
  const situation = `A read waits at ${id}, which must first hear from a majority that it is still the leader.`
  return request
    ? { situation, instruction: `Deliver its question to ${request.to}.`, action: deliver(request, state) }
    : { situation, instruction: "Make it send a heartbeat.", action: `h${id.slice(1)}` }
}

function adviseLeader(leader: RaftNode, state: ClusterState): Advice {
  const { id, log, commitIndex, currentTerm, matchIndex, voters } = leader
  const last = lastIndexOf(log)
  const n = id.slice(1)
  const name = commandName(entryAt(log, last)?.command)
  if (last > 0 && commitIndex === last) {
    const read = adviseRead(leader, state)
    if (read) return read
    const situation = `A majority has ${name}, so it is committed: it survives the loss of any one server. A server that knows this fills the box.`
    return {
      situation,
      instruction: "But if just one rule is wrong, even a command that a majority has can be lost.",
      action: null,
    }
  }
  if (last === 0 || lastTermOf(log) < currentTerm) {
    const situation = `A majority of the ${voters.length} servers have voted for ${id}, so it is the leader.`
    return { situation, instruction: "Now you are a client: send it a command.", action: `p${n}` }
  }
  const isOutdated = (each: Message): boolean =>
    each.type === "AppendEntriesResponse" && each.success && each.matchIndex <= (matchIndex[each.from] ?? 0)
  const current = state.inFlight.filter(({ term, type }) => term === currentTerm && !type.startsWith("RequestVote"))
  const answer = current.findLast((each) => each.to === id && !isOutdated(each))
  if (answer) return adviseAnswer(answer, state)
  const requests = current.filter(({ from, to }) => from === id && (matchIndex[to] ?? 0) < last)
  const request = requests.find((each) => "entries" in each && each.entries.length > 0) ?? requests.at(-1)
  if (!request) {
    return {
      situation: `${id} has not heard from a majority.`,
      instruction: "Make it send a heartbeat.",
      action: `h${n}`,
    }
  }
  const situation = `${name} is in ${id}'s log. One copy is not safe: ${id} could fail.`
  return { situation, instruction: `Deliver the message to ${request.to}.`, action: deliver(request, state) }
}
