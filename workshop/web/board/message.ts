/** What the board shows of a message in flight. `draw-message.ts` draws it for every page and picture. */
import type { Index, Term } from "../../../projects/03-planning/contract.ts"
import type { AnyMessage } from "../../raft/scenes/scene.ts"
import { shownEntry, type ShownEntry } from "./row.ts"

/** A message as the board draws it. A field that is missing is not drawn. */
export interface ShownMessage {
  /** A server, or `client`. */
  readonly from: string
  readonly to: string
  /** The caption beside the bubble. Default: the sender and the receiver, as in "n1 to n2". */
  readonly label?: string | undefined
  readonly term?: Term | undefined
  /** A third line, under the label and the term. */
  readonly detail?: string | undefined
  /** The text in the bubble, in one or two lines. */
  readonly words: readonly string[]
  /** The entries of an AppendEntries. They are drawn instead of `words` if the board has columns for their indexes. */
  readonly carries?: CarriedEntries | undefined
  /** What has become of it, for a screen reader. Default: `detail`, or that it is on its way. */
  readonly status?: string
  /** A class by which a page animates it. */
  readonly motion?: "travels" | "arrives" | "lost" | undefined
}

export interface CarriedEntries {
  readonly prevIndex: Index
  readonly prevTerm?: Term | undefined
  readonly entries: readonly ShownEntry[]
}

export function shownMessage(message: AnyMessage): ShownMessage {
  const { from, to, term } = message
  return { from, to, term, words: wordsOf(message), carries: carriedBy(message) }
}

function carriedBy(message: AnyMessage): CarriedEntries | undefined {
  if (message.type !== "AppendEntries") return undefined

  const { prevLogIndex, prevLogTerm, entries } = message
  if (prevLogIndex === 0 && entries.length === 0) return undefined
  return { prevIndex: prevLogIndex, prevTerm: prevLogTerm, entries: entries.map(shownEntry) }
}

function wordsOf(message: AnyMessage): readonly string[] {
  switch (message.type) {
    case "RequestVote": {
      const { lastLogIndex, lastLogTerm } = message
      const last = `My last entry: index ${lastLogIndex}, term ${lastLogTerm}`
      return ["Vote for me?", lastLogIndex === 0 ? "My log is empty" : last]
    }
    case "RequestVoteResponse":
      return [message.voteGranted ? "Yes, you have my vote" : "No"]
    case "AppendEntries": {
      const { prevLogIndex, entries } = message
      if (entries.length === 0) return ["I am the leader"]

      const first = prevLogIndex + 1
      return [entries.length === 1 ? `Add entry ${first}` : `Add entries ${first} to ${prevLogIndex + entries.length}`]
    }
    case "AppendEntriesResponse":
      return [message.success ? `I have it, up to entry ${message.matchIndex}` : "No"]
    case "InstallSnapshot":
      return ["Take my snapshot", `up to entry ${message.lastIncludedIndex}, term ${message.lastIncludedTerm}`]
    case "InstallSnapshotResponse":
      return [message.installed ? "I have the snapshot" : "Send the next chunk"]
    case "Confirm":
      return ["Am I still the leader?"]
    case "ConfirmResponse":
      return ["Yes, you are"]
  }
}

/** A message in words, for a screen reader. */
export function describeShownMessage({ from, to, status, detail, words }: ShownMessage): string {
  return `From ${from} to ${to}, ${status ?? detail ?? "on its way"}: “${words.join(" ")}”.`
}
