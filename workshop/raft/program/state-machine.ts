/** Follows what a Raft gives to its state machine, and compares that with the committed commands. */

import type { Entry } from "../../../projects/03-planning/contract.ts"
import type { Violation } from "../../../projects/08-testing/contract.ts"
import { clip } from "../../lib/text/style.ts"
import type { ClusterHistory } from "./cluster.ts"
import type { ProgramNode } from "./program-node.ts"
import type { Reply, Restore } from "./protocol.ts"
import { appliedInOrder, stateMachineNeverGoesBack, snapshotsAreCommitted } from "./invariants.ts"

export interface StateMachine {
  /** The index of the last command that was applied, or of the last snapshot that it was restored from. */
  readonly index: number
  /** Whether a command was applied since the last snapshot was asked for or restored. */
  readonly hasNewCommands: boolean
  /**
   * Set once this state machine can no longer be checked: after a violation, or after it has applied or restored
   * entries whose commit could not be seen.
   */
  readonly isUnverifiable?: true
}

export const emptyStateMachine: StateMachine = { index: 0, hasNewCommands: false }

interface ApplyResult {
  readonly machine: StateMachine
  /** What was applied, as clauses such as "applies x=1". */
  readonly did: readonly string[]
  readonly broken: Violation | null
}

/** An item of a reply's `apply`. */
type Item = { readonly command: string; readonly index?: number } | Restore

/**
 * Checks each item of a reply's `apply` against the committed entries, and returns the state machine afterwards.
 * @param node  the state after the call
 */
export function applyAll(
  before: StateMachine,
  node: ProgramNode,
  { apply }: Reply,
  cluster: ClusterHistory,
): ApplyResult {
  const items = (apply ?? [])
    .filter((item) => item !== null)
    .map((item): Item => (typeof item === "string" ? { command: item } : item))
  const did = describeItems(items)

  let machine = before
  for (const item of items) {
    if (machine.isUnverifiable) break

    const next = "commands" in item ? restore(machine, node, item, cluster) : applyOne(machine, node, item, cluster)
    if ("property" in next) {
      return { machine: { ...machine, hasNewCommands: true, isUnverifiable: true }, did, broken: next }
    }
    machine = next
  }
  return { machine, did, broken: null }
}

/** Returns a clause for each snapshot, and one for each run of commands between snapshots. */
function describeItems(items: readonly Item[]): readonly string[] {
  const groups: (string[] | Restore)[] = []
  for (const item of items) {
    const last = groups.at(-1)
    if ("commands" in item) groups.push(item)
    else if (Array.isArray(last)) last.push(item.command)
    else groups.push([item.command])
  }

  return groups.map((group) => {
    if (Array.isArray(group)) return `applies ${formatCommands(group)}`
    return `restores its state machine from ${describeSnapshot(group)}, which holds ${formatCommands(commandsIn(group))}`
  })
}

function applyOne(
  machine: StateMachine,
  node: ProgramNode,
  { command: text, index: claimed }: { readonly command: string; readonly index?: number },
  { commands }: ClusterHistory,
): StateMachine | Violation {
  const { id, log, commitIndex, lastApplied, snapshotIndex } = node
  let { index } = machine
  while (log.entries[index]?.command === null) index++ // skip no-op entries

  // A thread may still be applying entries after the commit index has fallen.
  const next = index < Math.max(commitIndex, lastApplied) ? log.entries[index] : undefined
  const hasRightIndex = claimed === undefined || claimed === index + 1
  const isNext = next !== undefined && next.command === commands.decode(text) && hasRightIndex
  if (isNext) return { index: index + 1, hasNewCommands: true }
  if (node.isStale) return { index, hasNewCommands: false, isUnverifiable: true }

  const where = index < snapshotIndex ? ", which only its snapshot has" : ""
  const expected = next
    ? `the next command is ${formatCommand(commands.textOf(next.command))}, in entry ${index + 1}${where}`
    : `it has no committed command left to apply: its commit index is ${commitIndex}`
  const asEntry = claimed === undefined ? "" : ` as entry ${claimed}`
  return { property: appliedInOrder, what: `${id} applied ${formatCommand(text)}${asEntry}, but ${expected}` }
}

function restore(
  machine: StateMachine,
  { id }: ProgramNode,
  snapshot: Restore,
  cluster: ClusterHistory,
): StateMachine | Violation {
  const { committed, commands } = cluster
  const textsOf = (entries: readonly Entry[]): readonly string[] =>
    entries.filter(({ command }) => command !== null).map(({ command }) => commands.textOf(command))

  const restored = `${id} restored its state machine from ${describeSnapshot(snapshot)}`
  const held = commandsIn(snapshot)
  const index = snapshot.index ?? indexOfCommand(committed, held.length)

  if (cluster.hasGaps && (index > committed.length || held.length > textsOf(committed).length)) {
    return { index, hasNewCommands: false, isUnverifiable: true }
  }
  if (index > committed.length) {
    return { property: snapshotsAreCommitted, what: `${restored}, but no server has committed that entry` }
  }

  const expected = textsOf(committed.slice(0, index))
  if (held.length !== expected.length || held.some((text, i) => text !== expected[i])) {
    const what = `${restored}. It holds ${formatCommands(held)}, but the committed entries up to ${index} have ${formatCommands(expected)}`
    return { property: snapshotsAreCommitted, what }
  }

  const undoneCommands = textsOf(committed.slice(index, machine.index))
  if (undoneCommands.length > 0) {
    return {
      property: stateMachineNeverGoesBack,
      what: `${restored}, but had already applied entry ${machine.index}, which is not in it`,
    }
  }
  return { index, hasNewCommands: false }
}

/** The index of the entry with the nth command, or of the last entry if there are fewer. */
function indexOfCommand(entries: readonly Entry[], n: number): number {
  let index = 0
  let commands = 0
  while (commands < n && index < entries.length) {
    if (entries[index]?.command !== null) commands++
    index++
  }
  return index
}

const describeSnapshot = ({ index }: Restore): string =>
  typeof index === "number" ? `a snapshot up to entry ${index}` : "a snapshot"

const commandsIn = ({ commands }: Restore): readonly string[] => (commands ?? []).filter((text) => text !== null)

/** Formats a command as it was proposed, without the `=` that `Commands.encode` may add. */
const formatCommand = (text: string): string => clip(text.replace(/^=/, ""), 60)

/**
 * Formats a list of commands. Of a long list, only the last eight are shown, since two lists most often differ at the
 * end.
 */
function formatCommands(texts: readonly string[]): string {
  const last = texts.slice(-8).map(formatCommand)
  if (texts.length > last.length) return `${texts.length} commands, ending with ${last.join(", ")}`
  return texts.length === 0 ? "no commands" : last.join(", ")
}
