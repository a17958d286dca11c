/**
 * Records which situations have occurred in the runs of a Raft behind `--program`, so that the report can say what was
 * tested and what was not.
 */

import type { Entry, RaftEvent } from "../../../projects/03-planning/contract.ts"
import type { Assumptions } from "./assumptions.ts"
import { isFromLeader, type ObservedServer } from "./observe.ts"
import { choiceIn, type ProgramNode } from "./program-node.ts"
import type { Reply } from "./protocol.ts"

/**
 * An optional field that some reply has had, or a situation that has occurred in some run. Any check that depends on it
 * counts as untested until then.
 */
type Occurrence =
  | ("vote" | "save" | "apply" | "reset" | "base" | "choices")
  | ("commit" | "restart" | "leader change" | "old entries" | "unknown entries")
  | ("snapshot" | "snapshot from a leader" | "snapshot from the disk" | "choice")

/** What is not tested if the adapter never reports an optional field. */
const untestedWithoutField = [
  { field: "vote", description: "forgotten votes" },
  { field: "apply", description: "applying commands" },
  { field: "reset", description: "when the election timer is reset" },
  { field: "base", description: "snapshots" },
] as const

/**
 * The parts of docs/reference/raft-on-one-page.md that no check demands, because an adapter does not show them, or
 * because correct Rafts differ in them. Every other rule on that page is checked.
 */
const uncheckedRules = [
  "the election timer: that its timeout is random, that it is reset when an election starts or a leader steps down, and that a reply or a newer term does not reset it",
  "saving: that a server saves before it sends, and saves a term in which it has neither voted nor stored an entry",
  "speed: that a leader sends at once when it is elected or refused, appends a no-op entry, or handles a reply that comes after its next request",
  "rules that a design can break without harm: those on `nextIndex` and `matchIndex`, never lowering `commitIndex`, answering a stale request, and checking the log for a heartbeat. Only the harm is looked for",
]

const neverTested =
  "your own timers, network, files, state machine and replies to clients; reads; commands sent to followers; membership changes; a crash in the middle of a call"

export class Coverage {
  readonly occurred = new Set<Occurrence>()
  /**
   * Describes the first time that a candidate withdrew its vote for itself after losing the election, if that has
   * happened.
   */
  givenUpVote: string | undefined

  /** @param event  `null` for a restart */
  note(before: ProgramNode, event: RaftEvent | null, reply: Reply, { node, added }: ObservedServer): void {
    const { occurred } = this
    const { vote, save, apply, reset, base, choices } = reply
    if (vote) occurred.add("vote")
    if (save && !occurred.has("save") && Object.keys(save).length > 0) occurred.add("save")
    if (apply) occurred.add("apply")
    if (typeof reset === "boolean") occurred.add("reset")
    if (base) occurred.add("base")
    if (choices?.length) occurred.add("choices")

    if (event === null) occurred.add("restart")
    if (event?.type === "propose" && choiceIn(event.command) !== null) occurred.add("choice")

    const hasCommand = (index: number): boolean => (node.log.entries[index - 1]?.command ?? null) !== null
    if (hasCommand(node.commitIndex)) occurred.add("commit")
    if (node.snapshotIndex > before.snapshotIndex && hasCommand(node.snapshotIndex)) {
      if (event === null) occurred.add("snapshot from the disk")
      else if (node.snapshotIndex > before.log.entries.length) occurred.add("snapshot from a leader")
      else occurred.add("snapshot")
    }

    const isOld = ({ term, command }: Entry): boolean => command !== null && term < node.currentTerm
    if (node.role === "leader" && before.role !== "leader" && node.log.entries.some(isOld)) {
      occurred.add("leader change")
    }

    const isAppend = isFromLeader(event, node.currentTerm) && event.type === "AppendEntries"
    const lastAdded = added.at(-1)
    if (isAppend && lastAdded && lastAdded.term < event.term) occurred.add("old entries")
  }

  /** Says what was tested and what was not, for a verdict that finds nothing wrong. */
  summarize(assumptions: Assumptions): CoverageSummary {
    const { occurred, givenUpVote } = this

    const tested = ["the five properties of Figure 3", "exceptions and hangs"]
    if (occurred.has("commit")) tested.push("a majority for each commit")
    if (occurred.has("vote")) tested.push("forgotten votes")
    if (occurred.has("apply") && occurred.has("commit")) tested.push("the order of applied commands")
    if (occurred.has("snapshot")) tested.push("snapshots")

    const warnings: string[] = []
    if (givenUpVote !== undefined) {
      warnings.push(
        `A candidate gives up its own vote after it has lost: ${givenUpVote}. That alone does no harm, but Figure 2 keeps a vote until the term ends.`,
      )
    }

    const untested = [
      ...this.#untestedSituations(assumptions),
      ...this.#untestedFeatures(),
      ...uncheckedRules,
      neverTested,
    ]
    return { tested: tested.join(", "), untested, warnings }
  }

  #untestedSituations({ ordered, duplicates, restarts }: Assumptions): readonly string[] {
    const { occurred } = this
    const untested: string[] = []

    if (!occurred.has("commit")) untested.push("committing: no client's command was ever committed")
    if (!occurred.has("leader change")) {
      untested.push("a change of leader: no leader ever took over a command from an earlier term")
    } else if (!occurred.has("old entries")) {
      untested.push(
        "Figure 8: no follower ever received entries from an earlier term without one from the leader's own. If your Raft limits the entries in a message, set that limit to `maxEntries`",
      )
    }

    if (!occurred.has("restart")) untested.push(restarts ? "restarts: no server crashed" : "restarts (--no-restarts)")
    if (ordered) untested.push("duplicated and reordered messages (--ordered)")
    else if (!duplicates) untested.push("duplicated messages (--no-duplicates)")

    return untested
  }

  /** The optional parts of the protocol that the adapter lacks, or that no run has used. */
  #untestedFeatures(): readonly string[] {
    const { occurred } = this
    const untested = untestedWithoutField
      .filter(({ field }) => !occurred.has(field))
      .map(({ field, description }) => `${description}: the adapter reports no \`${field}\``)

    if (occurred.has("snapshot")) {
      if (!occurred.has("snapshot from a leader")) untested.push("sending snapshots: no follower ever installed one")
      if (!occurred.has("snapshot from the disk")) untested.push("saving snapshots: no server ever restarted with one")
    } else if (occurred.has("base")) {
      untested.push("snapshots: no server ever took one")
    }

    if (occurred.has("unknown entries")) {
      untested.push("some steps in which a server discarded entries before they could be seen")
    }
    if (occurred.has("choices") && !occurred.has("choice")) {
      untested.push("the adapter's `choices`, which only `search` makes")
    }

    return untested
  }
}

export interface CoverageSummary {
  readonly tested: string
  readonly untested: readonly string[]
  /** What the Raft does against the paper's rules, but without violating safety. */
  readonly warnings: readonly string[]
}
