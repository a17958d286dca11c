/** How a counterexample words project 11's requests, messages and effects, which project 8 does not know. */
import type { Json, Message, RaftNode, ServerId } from "../../../projects/03-planning/contract.ts"
import type { Transition } from "../../../projects/08-testing/contract.ts"
import type { Wording } from "../../../projects/08-testing/given/extensions.ts"
import type { FullEffect, FullMessage } from "../../../projects/11-the-rest-of-raft/contract.ts"
import { describeRead, readResults, waitingReads } from "./reads.ts"

export const requestWording: Wording = {
  proposal: describeRequest,
  messageDetails: describeMessage,
  remark: describeOutcome,
}

/** Like `requestWording`, but the tables also show which voters each server counts with. */
export const wordingWithVoters: Wording = {
  ...requestWording,
  status: (node) => `${node.role}, term ${node.currentTerm}, ${describeVoters(node)}`,
}

function describeRequest(server: ServerId, command: Json): string | undefined {
  const [word, ...rest] = typeof command === "string" ? command.split(" ") : []

  switch (word) {
    case "compact":
      return `${server} is told to compact its log`
    case "members":
      return `The operator asks ${server} to make ${rest.join(" ")} the voters`
    case "read":
      return `A client sends read ${rest.join(" ")} to ${server}`
    case "transfer":
      return `The operator asks ${server} to hand over to ${rest.join(" ")}`
    case "batch":
      return `Clients propose ${rest.join(" and ")} to ${server}`
    default:
      return undefined
  }
}

function describeMessage(basic: Message): string | undefined {
  const details = detailsOf(basic)
  return details === undefined ? undefined : [`term ${basic.term}`, ...details].join(", ")
}

/** What a message says besides its term, or `undefined` if basic Raft has this message too. */
function detailsOf(message: FullMessage): readonly string[] | undefined {
  switch (message.type) {
    case "InstallSnapshot":
      return [`${message.done ? "the" : "a part of the"} snapshot up to entry ${message.lastIncludedIndex}`]
    case "InstallSnapshotResponse":
      return [`${message.installed ? "has" : "still lacks"} the snapshot up to entry ${message.lastIncludedIndex}`]
    case "Confirm":
    case "ConfirmResponse":
      return [`round ${message.round}`]
    case "PreVote":
      return [`for term ${message.proposedTerm}`]
    case "PreVoteResponse":
      return [`${message.voteGranted ? "granted" : "refused"} for term ${message.proposedTerm}`]
    case "TimeoutNow":
      return []
    case "AppendEntries":
    case "AppendEntriesResponse":
    case "RequestVote":
    case "RequestVoteResponse":
      return undefined
  }
}

function describeOutcome(transition: Transition): string | undefined {
  const { before, after } = transition
  const effects: readonly FullEffect[] = transition.effects

  const held = waitingReads(after).filter((read) => !waitingReads(before).includes(read))
  const hasOtherVoters = describeVoters(before) !== describeVoters(after)
  const clauses = [
    ...effects.flatMap(describeEffect),
    ...(hasOtherVoters ? [`now counts with the ${describeVoters(after)}`] : []),
    ...held.map((read) => `holds read ${read} back`),
    ...readResults(transition).map(describeRead),
  ]

  return clauses.length === 0 ? undefined : `It ${clauses.join("; ")}.`
}

function describeEffect(effect: FullEffect): readonly string[] {
  if (effect.type === "restore") return ["installs the snapshot"]
  return effect.type === "declined" ? [`declines a request (${effect.why})`] : []
}

function describeVoters({ voters, oldVoters }: RaftNode): string {
  const old = oldVoters.length === 0 ? "" : ` and the old voters ${oldVoters.join(" ")}`
  return `voters ${voters.join(" ")}${old}`
}
