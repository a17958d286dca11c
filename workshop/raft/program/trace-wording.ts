/** How the trace of a counterexample describes a Raft behind `--program`, which has its own messages and snapshots. */

import type { Message } from "../../../projects/03-planning/contract.ts"
import type { Transition } from "../../../projects/08-testing/contract.ts"
import type { Wording } from "../../../projects/08-testing/given/extensions.ts"
import { choiceIn, isProgramNode, snapshotCommand, type ProgramNode } from "./program-node.ts"

export const wording: Wording = {
  proposal: (server, command) => {
    if (command === snapshotCommand) return `${server} is asked to take a snapshot`

    const choice = choiceIn(command)
    return choice === null ? undefined : `On ${server}, ${choice}`
  },

  messageName: (message) => ("name" in message ? String(message.name) : undefined),

  // A program's message need not carry a term: we know only its sender's.
  messageDetails: (message) =>
    "text" in message ? `sent in term ${message.term}; ${String(message.text)}` : undefined,

  applied: (transition) => reportOf(transition)?.did,

  remark: (transition) => {
    const report = reportOf(transition)
    if (report?.note) return report.note

    // The effect of a choice shows only in later steps, so the trace must not say that nothing changes.
    return report?.call === "choose" ? "" : undefined
  },

  // Entries that the program has only in its snapshot are in parentheses.
  cell: (node, index) => {
    if (!isProgramNode(node) || index > node.snapshotIndex) return undefined
    return index < node.snapshotIndex ? "(·)" : `(${node.snapshotTerm ?? "?"})`
  },

  status: (node) => {
    if (!isProgramNode(node) || !node.isStale) return undefined
    return `${node.role}, term ${node.currentTerm}, when last seen`
  },
}

/** Compares two messages by their text. Their serial numbers may differ even if they say the same. */
export function isEquivalent(a: Message, b: Message): boolean {
  return "text" in a && "text" in b && a.text === b.text
}

/**
 * Returns the report of the call that a step made. If the state is the same object as before, no call was made, and the
 * result is `undefined`.
 */
function reportOf({ before, after }: Transition): ProgramNode["report"] | undefined {
  return after !== before && isProgramNode(after) ? after.report : undefined
}
