/** What the runs of a program have tested, and what they have not. */

import type { Entry, RaftEvent } from "../../../projects/03-planning/contract.ts"
import type { Assumptions } from "./assumptions.ts"
import { isFromLeader, type Observed } from "./observe.ts"
import { choiceIn, type ProgramNode } from "./program-node.ts"
import type { Reply } from "./protocol.ts"

/** A check that depends on one of these has not been made until it has occurred. */
type Occurrence =
  | ("vote" | "save" | "apply" | "reset" | "base" | "choices")
  | ("commit" | "restart" | "succession" | "old entries" | "unknown entries")
  | ("snapshot" | "snapshot from a leader" | "snapshot from the disk" | "choice")

/** How the list of what was not tested words the items that depend on the adapter. */
export type Gaps = Readonly<Record<keyof typeof gapsOfAnyAdapter, string>>

const gapsOfAnyAdapter = {
  figure8: "If your Raft limits the entries in a message, set that limit to `maxEntries`",
  duplicates: "duplicated messages (--no-duplicates)",
  vote: "forgotten votes: the adapter reports no `vote`",
  apply: "applying commands: the adapter reports no `apply`",
  reset: "when the election timer is reset: the adapter reports no `reset`",
  base: "snapshots: the adapter reports no `base`",
  choices: "the adapter's `choices`, which only `search` makes",
  always:
    "your own timers, network, files, state machine and replies to clients; reads; commands sent to followers; membership changes; a crash in the middle of a call",
}

export class Coverage {
  readonly occurred = new Set<Occurrence>()
  /** The first time that a candidate gave up its own vote after it had lost. */
  givenUpVote: string | undefined

  /** @param event  `null` for a restart */
  note(before: ProgramNode, event: RaftEvent | null, reply: Reply, { node, added }: Observed): void {
    const { occurred } = this
    const { vote, save, apply, reset, base, choices } = reply
    if (vote) occurred.add("vote")
    if (save && !occurred.has("save") && Object.keys(save).length > 0) occurred.add("save")
    if (apply?.length) occurred.add("apply")
    if (typeof reset === "boolean") occurred.add("reset")
    if (base) occurred.add("base")
    if (choices?.length) occurred.add("choices")
    if (event === null) occurred.add("restart")
    if (event?.type === "propose" && choiceIn(event.command) !== null) occurred.add("choice")
    const hasCommand = (index: number): boolean => (node.log.entries[index - 1]?.command ?? null) !== null
    if (hasCommand(node.commitIndex)) occurred.add("commit")
    if (node.snapshotIndex > before.snapshotIndex && hasCommand(node.snapshotIndex)) {
      const isForeign = node.snapshotIndex > before.log.entries.length
      occurred.add(event === null ? "snapshot from the disk" : isForeign ? "snapshot from a leader" : "snapshot")
    }
    const isOld = ({ term, command }: Entry): boolean => command !== null && term < node.currentTerm
    if (node.role === "leader" && before.role !== "leader" && node.log.entries.some(isOld)) occurred.add("succession")
    const isAppend = isFromLeader(event, node.currentTerm) && event.type === "AppendEntries"
    if (isAppend && (added.at(-1)?.term ?? Infinity) < event.term) occurred.add("old entries")
  }

  /** For a verdict that finds nothing wrong. */
  summarize({ ordered, duplicates, restarts }: Assumptions, gaps: Gaps = gapsOfAnyAdapter): Summary {
    const { occurred, givenUpVote } = this
    const when = (what: Occurrence, ...texts: readonly string[]) => (occurred.has(what) ? texts : [])
    const unless = (what: Occurrence, text: string): readonly string[] => (occurred.has(what) ? [] : [text])
    const tested = [
      "the five properties of Figure 3",
      "exceptions and hangs",
      ...when("commit", "a majority for each commit"),
      ...when("vote", "forgotten votes"),
      ...when("apply", "the order of applied commands"),
      ...when("snapshot", "snapshots"),
    ]
    const figure8 = `Figure 8: no follower ever received entries from an earlier term without one from the leader's own. ${gaps.figure8}`
    const untested = [
      ...unless("commit", "committing: no client's command was ever committed"),
      ...unless("succession", "a change of leader: no leader ever took over a command from an earlier term"),
      ...when("succession", ...unless("old entries", figure8)),
      ...unless("restart", restarts ? "restarts: no server crashed" : "restarts (--no-restarts)"),
      ...(ordered ? ["duplicated and reordered messages (--ordered)"] : []),
      ...(ordered || duplicates ? [] : [gaps.duplicates]),
      ...unless("vote", gaps.vote),
      ...unless("apply", gaps.apply),
      ...unless("reset", gaps.reset),
      ...unless("base", gaps.base),
      ...when("base", ...unless("snapshot", "snapshots: no server ever took one")),
      ...when("snapshot", ...unless("snapshot from a leader", "sending snapshots: no follower ever installed one")),
      ...when("snapshot", ...unless("snapshot from the disk", "saving snapshots: no server ever restarted with one")),
      ...when("unknown entries", "some steps in which a server discarded entries before they could be seen"),
      ...when("choices", ...unless("choice", gaps.choices)),
      gaps.always,
    ]
    const warnings =
      givenUpVote === undefined
        ? []
        : [
            `A candidate gives up its own vote after it has lost: ${givenUpVote}. That alone does no harm, but Figure 2 keeps a vote until the term ends.`,
          ]
    return { tested: tested.join(", "), untested, warnings }
  }
}

export interface Summary {
  readonly tested: string
  readonly untested: readonly string[]
  /** What the Raft does against the paper's rules, but without harm. */
  readonly warnings: readonly string[]
}
