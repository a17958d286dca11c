import type { Message, RaftNode } from "../../../projects/03-planning/contract.ts"
import { lastIndexOf, entryAt, lastTermOf } from "./replay.ts"

export type Request = Extract<Message, { type: "RequestVote" | "AppendEntries" }>

/** Returns the answer that Figure 2 requires for a request, and the reason. */
export function expectedAnswer(message: Request, node: RaftNode): readonly [yes: boolean, why: string] {
  const { term, from } = message
  const { currentTerm, votedFor, log, id } = node
  if (term < currentTerm)
    return [false, `the message has term ${term}, but ${id} is already in term ${currentTerm} (5.1)`]
  if (message.type === "AppendEntries") return checkPreviousEntry(message, node)
  if (term === currentTerm && votedFor !== null && votedFor !== from)
    return [false, `${id} has voted for ${votedFor} in term ${term} (5.2)`]
  const { lastLogIndex, lastLogTerm } = message
  const [index, last] = [lastIndexOf(log), lastTermOf(log)]
  const yes = lastLogTerm > last || (lastLogTerm === last && lastLogIndex >= index)
  if (lastLogTerm === last && lastLogIndex === index)
    return [yes, `the log of ${from} is as up to date as that of ${id} (5.4.1)`]
  const what =
    lastLogTerm === last
      ? `has ${lastLogIndex} entries, that of ${id} has ${index}`
      : `ends with term ${lastLogTerm}, that of ${id} ends with term ${last}`
  return [yes, `the log of ${from} ${what}, so it is ${yes ? "more" : "less"} up to date (5.4.1)`]
}

function checkPreviousEntry(
  { prevLogIndex, prevLogTerm }: Extract<Message, { type: "AppendEntries" }>,
  { id, log }: RaftNode,
): readonly [yes: boolean, why: string] {
  if (prevLogIndex < log.base.index) return [true, `${id} has a snapshot up to entry ${log.base.index} (7)`]
  if (prevLogIndex === 0) return [true, "the message begins at the first entry (5.3)"]
  const has = prevLogIndex === log.base.index ? log.base.term : entryAt(log, prevLogIndex)?.term
  const before = `entry ${prevLogIndex} of term ${prevLogTerm}`
  if (has === prevLogTerm) return [true, `${id} also has ${before} (5.3)`]
  const instead = has === undefined ? "has no such entry" : `has one from term ${has} at that index`
  return [false, `the message continues after ${before}, but ${id} ${instead} (5.3)`]
}
