import type { Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import { lastIndexOf, entryAt, lastTermOf } from "./replay.ts"

export type Request = Extract<Message, { type: "RequestVote" | "AppendEntries" }>

/** Returns the reply that Figure 2 requires for a request, and the reason. */
export function expectedAnswer(message: Request, node: RaftNode): readonly [yes: boolean, why: string] {
  const { term, from } = message
  const { currentTerm, votedFor, log, id } = node
  if (term < currentTerm)
    return [false, `the message has term ${term}, but ${id} is already in term ${currentTerm} (5.1)`]
  if (message.type === "AppendEntries") return checkPreviousEntry(message, node)
  if (term === currentTerm && votedFor !== null && votedFor !== from)
    return [false, `${id} already voted for ${votedFor} in term ${term} (5.2)`]
  const { lastLogIndex, lastLogTerm } = message
  const [index, last] = [lastIndexOf(log), lastTermOf(log)]
  const yes = lastLogTerm > last || (lastLogTerm === last && lastLogIndex >= index)
  if (lastLogTerm === last && lastLogIndex === index) return [yes, `${from}'s log is as up to date as ${id}'s (5.4.1)`]
  const what =
    lastLogTerm === last
      ? `has ${lastLogIndex} entries and ${id}'s has ${index}`
      : `ends in term ${lastLogTerm} and ${id}'s in term ${last}`
  return [yes, `${from}'s log ${what}, so ${from}'s is ${yes ? "more" : "less"} up to date (5.4.1)`]
}

function checkPreviousEntry(
  { prevLogIndex, prevLogTerm }: Extract<Message, { type: "AppendEntries" }>,
  { id, log }: RaftNode,
): readonly [yes: boolean, why: string] {
  if (prevLogIndex < log.base.index) return [true, `${id} has a snapshot up to entry ${log.base.index} (7)`]
  if (prevLogIndex === 0) return [true, "the message starts at the first entry (5.3)"]
  const has = prevLogIndex === log.base.index ? log.base.term : entryAt(log, prevLogIndex)?.term
  const before = `entry ${prevLogIndex} from term ${prevLogTerm}`
  if (has === prevLogTerm) return [true, `${id} also has ${before} (5.3)`]
  const instead = has === undefined ? "has no such entry" : `has one from term ${has} at that index`
  return [false, `the message expects ${before}, but ${id} ${instead} (5.3)`]
}
