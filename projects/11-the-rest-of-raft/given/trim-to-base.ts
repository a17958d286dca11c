/** Provided, for chapter 3: what a follower does with a message that repeats entries which it has discarded. */
import type { AppendEntries, Log } from "../../03-planning/contract.ts"

type Batch = Pick<AppendEntries, "prevLogIndex" | "prevLogTerm" | "entries">

/**
 * If a message starts below the log's base, returns the part that starts at the base. Otherwise project 4 would refuse
 * the message, and the leader would go further back, where it is refused again.
 *
 * Discarded entries were committed, so the leader has the same ones. (A leader with a stale term may not, but project
 * 7 stops its message.)
 */
export function trimToBase<M extends Batch>(message: M, { base }: Log): M {
  const discarded = base.index - message.prevLogIndex
  if (discarded <= 0) return message

  const entryAtBase = message.entries[discarded - 1] // a very late message ends below the base
  return {
    ...message,
    prevLogIndex: base.index,
    prevLogTerm: entryAtBase?.term ?? base.term,
    entries: message.entries.slice(discarded),
  }
}
